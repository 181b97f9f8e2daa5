"""Run the sequences of the simulation on the lab, under the probe. Each sequence replaces the hosts of the lab by empty ones."""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import os
import re
import shlex
import socket
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import yaml

from tests.cluster import availability, tls
from tests.cluster.api import Api, KubeconfigApi
from tests.cluster.hosts import run_parallel
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.monitor import AvailabilityMonitor, HealthCheck
from tests.cluster.playbook import run_and_kill
from tests.cluster.ssh import ssh_command
from tests.cluster.wait import wait_until
from tests.simulation import command, view
from tests.simulation.steps import Step
from tests.simulation.view import Outage, Outcome
from tests.simulation.world import World

COMMAND = "python -m tests.simulation.soak"
FOLDER = ROOT / ".cache/soak"
LAB_VARIABLES = ROOT / "inventories/lab/group_vars/all/lab.yml"
LAB_VERBS = {"stop": "kill", "start": "start", "empty": "replace"}
CLIENT = "w1"
"""The probe uses the load balancer of this host."""
SETTLE_SECONDS = 90
RETRY_SECONDS = 5


def address_of(name: str) -> str:
    """As in inventories/lab."""
    return f"192.168.77.{10 * ('mws'.index(name[0]) + 1) + int(name[1:])}"


class LabWorld(World):
    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self._is_up: dict[str, bool] = {}

    def _prepare(self) -> dict:
        for name in self._is_up:
            run_lab_command("destroy", f"--inventory={self._own_inventory(name)}")
        self._is_up = {}
        return yaml.safe_load(LAB_VARIABLES.read_text())

    def _own_inventory(self, name: str) -> Path:
        """The lab removes the hosts that an inventory no longer has. So each host has an inventory of its own."""
        return self.folder / f"{name}.json"

    def _create(self, name: str) -> dict:
        variables = {"ansible_host": address_of(name)}
        if name not in self._is_up:
            inventory = {"all": {"hosts": {name: variables}, "vars": yaml.safe_load(LAB_VARIABLES.read_text())}}
            self._own_inventory(name).write_text(json.dumps(inventory))
            run_lab_command("hosts", f"--inventory={self._own_inventory(name)}", "--fresh")
            self._is_up[name] = True
        return variables

    def _change_host(self, name: str, verb: str) -> None:
        if verb not in LAB_VERBS:
            raise NotImplementedError(f"The lab cannot {verb}, because its hosts share the disk of this machine.")
        run_lab_command(LAB_VERBS[verb], name)
        self._is_up[name] = verb != "stop"
        if verb == "start":
            self._settle([name])

    def _settle(self, names: list[str]) -> None:
        """Real API servers need time after a start, also if the run that started them was killed. Without a quorum they never get ready."""

        def are_ready() -> bool:
            return all(one["is_ready"] or view.ENCRYPTION not in one["files"] for one in map(_observe, names))

        with contextlib.suppress(AssertionError):
            wait_until("the API servers", are_ready, within=SETTLE_SECONDS, every=2)

    def _up(self, prefix: str = "") -> list[str]:
        return [name for name, is_up in self._is_up.items() if is_up and name.startswith(prefix)]

    def _hosts(self) -> dict[str, view.Host | None]:
        found = run_parallel(_observe, self._up())
        hosts = {
            name: view.Host(**one, tokens=self._tokens(name) if one["is_ready"] else ()) for name, one in found.items()
        }
        return {name: hosts.get(name) for name in self._is_up}

    def _client(self, master: str, *, first: str = "") -> tuple[str, Api] | None:
        """A checkout whose kubeconfig this API server accepts, and the client with it."""
        for path in sorted(self.folder.glob("checkouts/*/admin.kubeconfig"), key=lambda one: one.parent.name != first):
            with contextlib.suppress(OSError, AssertionError):
                (api := KubeconfigApi(path, server=f"https://{address_of(master)}:6443")).get(
                    "/api/v1/namespaces/default"
                )
                return path.parent.name, api
        return None

    def _tokens(self, master: str) -> tuple[str, ...]:
        if not (found := self._client(master)):
            return ()
        query = {"fieldSelector": "type=bootstrap.kubernetes.io/token"}
        listed = found[1].get("/api/v1/namespaces/kube-system/secrets", query=query)["items"]
        return tuple(base64.b64decode(one["data"]["token-secret"]).decode() for one in listed)

    def _probing_client(self, step: Step, ready: list[str]) -> Api | None:
        """None if requests may fail through no fault of the run."""
        if step.verb == "restore" or step.value("remove_force") or len(ready) < 3 or CLIENT not in self._up():
            return None
        found = self._client(ready[0], first=step.subject) if view.BALANCER in _observe(CLIENT)["files"] else None
        # A rotation renews only the kubeconfig of its own checkout.
        return found[1] if found and (found[0] == step.subject or step.verb != "rotate_ca") else None

    def _run(self, step: Step, arguments: list[str]) -> Outcome:
        masters = [name for name in self._is_up if name.startswith("m")]
        checks = {
            "etcd": {name: functools.partial(_accepts, name, 2379) for name in masters},
            "kube-apiserver": {name: _readiness(name) for name in masters},
        }
        up = {
            kind: {name for name, check in of_kind.items() if name in self._up() and check()}
            for kind, of_kind in checks.items()
        }
        # A host that has neither yet, or no longer, is not down.
        lost = set(masters).difference(self._up())
        monitors = {
            kind: AvailabilityMonitor({name: checks[kind][name] for name in up[kind]}, every=0.25) for kind in checks
        }
        api, probes = self._probing_client(step, sorted(up["kube-apiserver"])), {}
        # The probe comes first: it forks this process, which should have only one thread then.
        with contextlib.ExitStack() as stack:
            if api:
                addresses = {CLIENT: address_of(CLIENT)}
                probes = stack.enter_context(
                    availability.run_probes(api, addresses, [CLIENT], retry_seconds=RETRY_SECONDS)
                )
            for monitor in monitors.values():
                stack.enter_context(monitor)
            inventory = self.checkout(step.subject) / view.INVENTORY
            run = run_and_kill(step.verb, *arguments, inventory=inventory, should_kill=_counter(step.kill_after))
        if run.code < 0:
            self._settle(self._up("m"))
        taken = {kind: frozenset(monitor.most_unavailable) for kind, monitor in monitors.items()}
        problems = [
            one
            for probe in probes.values()
            for one in (*probe.result.failed, *(f"{name} is lost" for name in probe.result.lost))
        ]
        return Outcome(
            run.code,
            run.output,
            tuple(Outage(kind, names | lost, names) for kind, names in taken.items()),
            tuple(problems),
        )


def _observe(name: str) -> dict:
    script, remote = Path(__file__).with_name("on_host.py").read_text(), shlex.join(["python3", "-", *view.PATHS])
    done = subprocess.run(
        [*ssh_command(address_of(name)), remote], input=script, capture_output=True, text=True, check=False, timeout=120
    )
    assert done.returncode == 0, f"{name} cannot be observed: {done.stderr}"
    return json.loads(done.stdout)


def _accepts(name: str, port: int) -> bool:
    with contextlib.suppress(OSError), socket.create_connection((address_of(name), port), timeout=5):
        return True
    return False


def _readiness(name: str) -> HealthCheck:
    """Without etcd: during an election no API server has it."""
    return HealthCheck(
        f"https://{address_of(name)}:6443/readyz?exclude=etcd&exclude=etcd-readiness", context=tls.anonymous_context()
    )


def _counter(kill_after: tuple[str, int] | None) -> Callable[[str], bool]:
    """Says for each line of a run whether it reports the change after which the run is killed."""
    host, left = kill_after or ("", -1)

    def is_reached(line: str) -> bool:
        nonlocal left
        left -= bool(re.match(rf"changed: \[{host}[\] ]", line))
        return left == 0

    return is_reached


def main() -> int:
    options = command.parser(COMMAND, __doc__).parse_args()
    os.environ["ANSIBLE_CONFIG"] = str(ROOT / "ansible.cfg")
    code = command.explore(LabWorld(FOLDER), options, command=f"PYTHONPATH=collections {COMMAND}", real=True)
    print(
        f"The hosts of the last sequence still run, and its checkouts are in {FOLDER}. 'make destroy' removes the hosts."
    )
    return code


if __name__ == "__main__":
    sys.exit(main())
