"""A cluster of played hosts, and runs of Ansible on it."""

from __future__ import annotations

import copy
import dataclasses
import datetime
import ipaddress
import json
import os
import re
import select
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority
from tests.bench.played.host import Host
from tests.bench.played.machine import CHECK, KEY
from tests.bench.played.server import serve
from tests.cluster.playbook import kill_process_tree
from tests.runner import prepare_job, sync_inventory

ROOT = Path(__file__).resolve().parents[3]
MINORS = ("1.36", "1.37")
FIRST_ADDRESS = ipaddress.ip_address("198.18.0.10")  # of the range for benchmarks
RENEWER_SECONDS = 30


@dataclasses.dataclass(frozen=True)
class Run:
    """C(cpu) is that of all processes, and C(memory) the MiB of all of them at their peak. C(calls) have host, module and arguments."""

    code: int
    output: str
    seconds: float
    cpu: float
    memory: float
    calls: list[tuple[str, str, dict]]

    def ok(self) -> Run:
        assert self.code == 0, self.output[-4000:]
        return self

    @property
    def waves(self) -> list[list[str]]:
        """The hosts that were drained, with those together that were cordoned at the same time."""
        waves: list[list[str]] = [[]]
        for _host, module, given in self.calls:
            if module != "node" or given.get("_ansible_check_mode") or not given.get("name"):
                continue
            if given.get("state") == "drained":
                waves[-1].append(given["name"])
            elif given["name"] in waves[-1]:
                waves.append([])
        return [sorted(wave) for wave in waves if wave]

    @property
    def changed(self) -> list[str]:
        return re.findall(r"(?m)^(\S+) +: ok=\d+ +changed=[1-9]", self.output)


class Cluster:
    """Masters m1, m2, ... and workers w0001, w0002, ... Programs are tiny files, so that only the number of hosts counts."""

    def __init__(self, folder: Path, *, masters: int = 3) -> None:
        self.folder, self.inventory, self._states = folder, folder / "inventory", folder / "hosts"
        self.inventory.mkdir(parents=True, exist_ok=True)
        self._states.mkdir(exist_ok=True)
        self.variables = {
            "ansible_connection": "played",
            "ansible_python_interpreter": "/usr/bin/python3",
            "artifacts_cache": str(folder / "cache"),
            "artifacts_directory": str(folder / "programs"),
            "artifacts_source": "directory",
            "cluster_pod_network": "10.128.0.0/11",
            "cluster_version": _component_table.versions(MINORS[0])["kubernetes"],
            "etcd_snapshot_destination": "",
        }
        self.groups = {"masters": {}, "workers": {}}
        self.collection = ROOT
        """The checkout whose playbooks run."""
        self.watch: Callable[[str, str, dict, dict], None] | None = None
        """Gets host, module, arguments and answer after each call."""
        self.prefix: Sequence[str] = ()
        """A command that starts Ansible, such as prlimit."""
        for minor in MINORS:
            for package, entry in _component_table.build_artifact_table().items():
                architecture = "any" if entry.get("control_node") else "amd64"
                (
                    programs := folder / "programs" / package / _component_table.versions(minor)[package] / architecture
                ).mkdir(parents=True, exist_ok=True)
                for name in entry["files"]:
                    (programs / name).write_text(str(programs / name))
        for number in range(1, masters + 1):
            self.add("masters", f"m{number}")

    def copy(self, folder: Path) -> Cluster:
        """An independent cluster in the same state, in a new folder."""
        other = copy.copy(self)
        other.folder = shutil.copytree(self.folder, folder, symlinks=True, dirs_exist_ok=True)
        other.inventory, other._states, other.groups = (
            folder / "inventory",
            folder / "hosts",
            copy.deepcopy(self.groups),
        )
        other.variables = json.loads(json.dumps(self.variables).replace(str(self.folder), str(folder)))
        return other

    def host(self, name: str) -> Host:
        return Host(self._states, name)

    def change(self, name: str, **state) -> None:
        host = self.host(name)
        host.state.update(state)
        host.save()

    def add(self, group: str, name: str, address: str = "") -> str:
        address = address or str(FIRST_ADDRESS + sum(map(len, self.groups.values())))
        self.groups[group][name] = {"node_address": address}
        if not (self._states / f"{name}.json").exists():
            Host.create(self._states, name, address)
        return name

    def move(self, addresses: dict[str, str]) -> None:
        """Give hosts other addresses, also in the inventory."""
        for name in addresses:
            (self._states / ".addresses" / self.host(name).state["address"]).unlink()
        for name, address in addresses.items():
            (self._states / ".addresses" / address).write_text(name)
            self.change(name, address=address)
            for hosts in self.groups.values():
                if name in hosts:
                    hosts[name] = {"node_address": address}

    def allow_backups(self) -> None:
        """Set what the playbook backup needs."""
        self.variables.pop("etcd_snapshot_destination", None)
        self.variables["pki_archive_passphrase"] = "passphrase of the archives"

    def add_workers(self, number: int) -> list[str]:
        """Put empty hosts into the inventory."""
        first = len(self.groups["workers"]) + 1
        return [self.add("workers", f"w{one:04}") for one in range(first, first + number)]

    def build(self, workers: int) -> None:
        """Run site for the masters and one worker. The others get what this one got, with their names and addresses."""
        (first,) = self.add_workers(1)
        calls = self.playbook("site").ok().calls
        others = self.add_workers(workers - 1)
        # Settings follow the size.
        calls += self.playbook("site", f"--limit=masters,{first}").ok().calls
        got = json.dumps(
            [(module, arguments) for name, module, arguments in calls if name == first and module != "host_facts"]
        )
        store, model = _authority.AuthorityStore(str(self.inventory / "pki")), self.host(first)
        node = json.dumps(model.state["node"])
        for host in map(self.host, others):
            for module, arguments in json.loads(
                got.replace(first, host.name).replace(model.state["address"], host.state["address"])
            ):
                for one in arguments["certificates"] if module == "certificates" else ():
                    subject = _x509.Subject(
                        **{field.name: one[field.name] for field in dataclasses.fields(_x509.Subject)}
                    )
                    life = datetime.timedelta(one["days"] or _pki_model.MAX_DAYS)
                    one["content"] = store.sign(one["authority"], subject, public_key=KEY.public_key(), life=life)
                getattr(host, module)(arguments)
            host.state["node"] = json.loads(node.replace(first, host.name))
            host.save()

    def playbook(self, name: str, *arguments: str, kill_after: tuple[str, int] | None = None) -> Run:
        """C(kill_after) is a host and a number. The run is killed when so many calls have changed this host, before it gets the last answer."""
        return self._run("playbook", f"quorate.kubernetes.{name}", *arguments, kill_after=kill_after)

    def own_playbook(self, path: Path, *arguments: str) -> Run:
        return self._run("playbook", str(path), *arguments)

    def ping(self) -> Run:
        return self._run("adhoc", "all", "--module-name=ping")

    def job(self, folder: Path, playbook: str, *, options: str = "", disabled=(), **variables) -> Run:
        """Run the text of a playbook as a job of AWX, in a new folder. Its project has the folder of the inventory, and no ansible.cfg."""
        source = self._write_inventory(shutil.copytree(self.inventory, folder / "project/inventory"))
        inventory, variables = sync_inventory(source, folder, disabled=disabled), {"awx_job_id": 7, **variables}
        command, settings = prepare_job(folder, playbook, inventory=inventory, options=options, variables=variables)
        settings |= {
            "ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"),
            "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
        }
        return self._execute(command, settings)

    def _write_inventory(self, folder: Path) -> Path:
        groups = {name: {"hosts": hosts} for name, hosts in self.groups.items()}
        (folder / "hosts.json").write_text(json.dumps({"all": {"vars": self.variables}, **groups}))
        return folder / "hosts.json"

    def _run(self, program: str, *arguments: str, kill_after: tuple[str, int] | None = None) -> Run:
        command = [sys.executable, "-m", "ansible", program, "-i", self._write_inventory(self.inventory), *arguments]
        return self._execute(
            [*self.prefix, *command], {"ANSIBLE_CONFIG": str(self.collection / "ansible.cfg")}, kill_after
        )

    def _execute(self, command: list, settings: dict[str, str], kill_after: tuple[str, int] | None = None) -> Run:
        environment = {
            **settings,
            "ANSIBLE_CONNECTION_PLUGINS": str(Path(__file__).with_name("connection_plugins")),
            "ANSIBLE_NOCOLOR": "1",
            "QUORATE_PLAYED_HOSTS": str(self._states),
        }
        began, memory, log, calls = time.monotonic(), 0.0, self.folder / "output.log", []
        victim, changes_left = kill_after or ("", -1)

        def watch(name: str, module: str, arguments: dict, answer: dict) -> bool:
            nonlocal changes_left
            if self.watch:
                self.watch(name, module, arguments, answer)
            counts = name == victim and bool(answer.get("changed")) and not arguments.get(CHECK)
            changes_left -= counts
            return counts and changes_left == 0

        # The renewers of the lock outlive the run. They inherit this pipe, so its end shows that they have released their claims.
        renewers, inherited = os.pipe()
        with serve(self._states, calls, watch) as hosts, log.open("w") as output, open(renewers, "rb"):
            environment = {**os.environ, **environment, "QUORATE_PLAYED": hosts}
            process = subprocess.Popen(
                command, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output, pass_fds=[inherited]
            )
            os.close(inherited)
            looked = began
            while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
                time.sleep(0.05)
                if changes_left == 0 and _waits_for_one_host(process.pid):
                    kill_process_tree(process.pid)
                if time.monotonic() - looked > 1:
                    memory, looked = max(memory, _memory(process.pid)), time.monotonic()
            seconds = time.monotonic() - began
            select.select([renewers], [], [], RENEWER_SECONDS)
        process.returncode = os.waitstatus_to_exitcode(ended[1])
        return Run(process.returncode, log.read_text(), seconds, ended[2].ru_utime + ended[2].ru_stime, memory, calls)


def _waits_for_one_host(process: int) -> bool:
    """Whether the other hosts have finished the task. A kill at that moment leaves the same state each time."""
    for _look in range(10):
        children = Path(f"/proc/{process}/task/{process}/children").read_text().split()
        if sum(map(_lives, children)) > 1:
            return False
        time.sleep(0.05)
    return True


def _lives(process: str) -> bool:
    try:
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


def _memory(process: int) -> float:
    """The MiB of a process and its descendants. A page that they share counts once."""
    try:
        own = re.search(r"(?m)^Pss: +(\d+)", Path(f"/proc/{process}/smaps_rollup").read_text())
        children = Path(f"/proc/{process}/task/{process}/children").read_text().split()
    except OSError:
        return 0
    return (int(own[1]) / 1024 if own else 0) + sum(_memory(int(child)) for child in children)
