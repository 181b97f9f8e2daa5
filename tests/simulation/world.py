"""Checkouts and a remote in a folder, and the steps on them. A subclass brings the hosts."""

from __future__ import annotations

import abc
import json
import os
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from unittest import mock

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.cluster.window import write_window
from tests.company_root import make_ca
from tests.simulation import keys, view
from tests.simulation.steps import FIRST, HOST_VERBS, Setup, Step
from tests.simulation.view import Outcome, View

CALLBACK_PLUGINS = Path(__file__).with_name("callback_plugins")
POOL = {"network": "10.0.1.0/24", "maximum": 5}
SETTINGS: dict[str, Callable[[str], dict]] = {
    "addon": lambda names: {
        "addons_extra": {} if names == "none" else {view.ADDON: {"objects": _objects(names.split(","))}}
    },
    "api_flag": lambda number: {"masters_api_server_flags": {"event-ttl": f"{number}h"}},
    "etcd_flag": lambda number: {"etcd_flags": {"snapshot-count": 10000 + int(number)}},
    "events": lambda store: {"cluster_events_store": store},
    "isolation": lambda mode: {"cluster_isolation": mode},
    "kubelet_flag": lambda number: {"workers_kubelet_flags": {"v": int(number)}},
    "minor": lambda minor: {"cluster_version": _component_table.versions(minor)["kubernetes"]},
    "drain": lambda word: {"workers_drain": word, "workers_drain_surge": word},
    "marks": lambda key: {"node_labels": {key: "yes"}, "node_taints": [f"{key}:PreferNoSchedule"]},
    "reserve": lambda word: {"workers_reserve_resources": word},
    "trusted_cas": lambda number: {"node_trusted_cas": [make_ca(f"proxy-{index}") for index in range(int(number))]},
    "uploads": lambda key: {
        "cluster_remote_member_settings": {}
        if key == "none"
        else {"type": "s3", "provider": "AWS", "secret_access_key": key}
    },
    "token_version": lambda number: {"cluster_pools": {"web": {**POOL, "token_version": int(number)}}},
}
GROUPS = {"m": "masters", "w": "workers", "s": "etcd_spares"}
"""By the first letter of a host."""
GIVEN = {
    "kubeconfig": ["pki_user=alice"],
    "reset": ["reset_confirmed=true"],
    "restore": ["restore_confirmed=kubernetes"],
    # No workloads are restarted, and no user data goes to a cloud.
    "rotate_ca": ["rotate_ignore_outdated_clients=true"],
}


class World(abc.ABC):
    def __init__(self, folder: Path) -> None:
        self.folder, self.remote = folder, folder / "remote"

    @abc.abstractmethod
    def _prepare(self) -> dict:
        """Begin without hosts. Returns the variables that the hosts need."""

    @abc.abstractmethod
    def _create(self, name: str) -> dict:
        """Create an empty host, unless it exists. Returns its variables."""

    @abc.abstractmethod
    def _change_host(self, name: str, verb: str) -> None: ...

    @abc.abstractmethod
    def _run(self, step: Step, arguments: list[str]) -> Outcome: ...

    @abc.abstractmethod
    def _hosts(self) -> dict[str, view.Host | None]: ...

    def checkout(self, name: str) -> Path:
        return self.folder / "checkouts" / name

    def begin(self, setup: Setup) -> View:
        """Empty hosts, and the first checkout with their inventory."""
        shutil.rmtree(self.folder, ignore_errors=True)
        self.remote.mkdir(parents=True)
        self.checkout(FIRST).mkdir(parents=True)
        # Few copies are kept, so that retention has work to do.
        variables = {
            **self._prepare(),
            "pki_archive_passphrase": keys.PASSPHRASE,
            "pki_archive_keep": 1,
            # So that outdated checkouts stay outdated. The state machine also runs with the copy.
            "pki_copy_on_masters": False,
            "cluster_remote_keep": 2,
        }
        if setup.remote:
            variables["cluster_remote"] = str(self.remote)
        if setup.pool:
            variables.update(SETTINGS["token_version"]("1"), artifacts_mirror="http://mirror.invalid")
        if setup.events:
            variables.update(SETTINGS["events"]("separate"))
        groups = {
            "masters": {name: self._create(name) for name in setup.members},
            "workers": {"w1": self._create("w1")},
        }
        groups["etcd"] = {name: {} for name in setup.members}
        inventory = {"all": {"vars": variables}, **{group: {"hosts": hosts} for group, hosts in groups.items()}}
        (self.checkout(FIRST) / view.INVENTORY).write_text(json.dumps(inventory))
        return self.view()

    def perform(self, step: Step) -> tuple[Outcome, View]:
        outcome = Outcome()
        if step.verb in HOST_VERBS:
            for name in step.subject.split(","):
                self._change_host(name, step.verb)
        elif step.verb in ("copy", "copy_pki", "clone"):
            self._copy(step)
        elif step.verb == "delete":
            (self.checkout(step.subject) / "pki" / step.words[0]).unlink(missing_ok=True)
        elif step.verb == "update":
            (self.checkout(step.subject) / view.UPDATED).touch()
        elif not step.is_run:
            self._edit(step)
        else:
            outcome = self._run_playbook(step)
            if outcome.code == 0 and step.value("remove_hosts") and "--check" not in step.words:
                # As the run tells its user.
                self._settle_spares(step.subject, outcome.output)
                self._edit(Step(step.subject, "drop", (step.value("remove_hosts"),)))
        return outcome, self.view()

    def _run_playbook(self, step: Step) -> Outcome:
        """Run a step. A preview of site judges other runs, so it must not share their shortcuts."""
        arguments = self._arguments(step)
        if step.verb != "site" or "--check" not in step.words:
            return self._run(step, arguments)
        with mock.patch.dict(os.environ, ANSIBLE_CALLBACK_PLUGINS=str(CALLBACK_PLUGINS)):
            outcome = self._run(step, arguments)
        if "The shortcuts are off." not in outcome.output:
            raise RuntimeError(f"The plugin in {CALLBACK_PLUGINS} has failed:\n{outcome.output[:2000]}")
        return outcome

    def view(self) -> View:
        checkouts = {path.name: _files(path) for path in sorted((self.folder / "checkouts").iterdir())}
        return View(self._hosts(), checkouts, _files(self.remote))

    def _copy(self, step: Step) -> None:
        part = "pki" if step.verb == "copy_pki" else ""
        source, target = self.checkout(step.words[0]) / part, self.checkout(step.subject) / part
        shutil.rmtree(target, ignore_errors=True)
        if step.verb == "clone":
            target.mkdir()
            shutil.copy(source / view.INVENTORY, target)
        elif source.exists():
            shutil.copytree(source, target)

    def _edit(self, step: Step) -> None:
        path, (argument,) = self.checkout(step.subject) / view.INVENTORY, step.words
        inventory = json.loads(path.read_text())
        if step.verb == "set":
            name, _equals, value = argument.partition("=")
            inventory["all"]["vars"].update(SETTINGS[name](value))
        elif step.verb == "add":
            inventory.setdefault(GROUPS[argument[0]], {"hosts": {}})["hosts"][argument] = self._create(argument)
        elif step.verb == "add_member":
            inventory["etcd"]["hosts"].update(
                {name: {} for name in argument.split(",") if name in inventory["masters"]["hosts"]}
            )
        else:
            for group in inventory.keys() - {"all"}:
                inventory[group]["hosts"] = {
                    name: one for name, one in inventory[group]["hosts"].items() if name not in argument.split(",")
                }
        path.write_text(json.dumps(inventory))

    def _settle_spares(self, checkout: str, output: str) -> None:
        if not (
            told := re.search(
                r"exactly the hosts (.+?), and take (.+?) out of the group etcd_spares", " ".join(output.split())
            )
        ):
            return
        path = self.checkout(checkout) / view.INVENTORY
        inventory = json.loads(path.read_text())
        spares = {name: inventory["etcd_spares"]["hosts"].pop(name) for name in told[2].split(", ")}
        inventory["etcd"]["hosts"] = {
            name: {**inventory["etcd"]["hosts"], **spares}[name] for name in told[1].split(", ")
        }
        path.write_text(json.dumps(inventory))

    def _arguments(self, step: Step) -> list[str]:
        saved = sorted(path.name for path in self.checkout(step.subject).glob("snapshots/*.db")) or ["none.db"]
        paths = {
            f"restore_snapshot={word}": f"restore_snapshot=snapshots/{name}"
            for word, name in (("first", saved[0]), ("last", saved[-1]))
        }
        if host := step.value("window"):
            paths[f"window={host}"] = f"@{write_window(self.folder, ends_at=host)}"
        words = [paths.get(word, word) for word in (*step.command[1:], *GIVEN.get(step.verb, ()))]
        return [word if word.startswith("-") else f"--extra-vars={word}" for word in words]


def _objects(names: list[str]) -> list[dict]:
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": view.ADDON}}
    return [
        namespace,
        *(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": view.ADDON}}
            for name in names
        ),
    ]


def _files(folder: Path) -> view.Files:
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}
