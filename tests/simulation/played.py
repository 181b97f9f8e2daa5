"""The world with played hosts. It keeps the state after each step, so sequences that begin alike run their beginning once."""

from __future__ import annotations

import hashlib
import json
import pickle
import shutil
import tarfile
from pathlib import Path

from tests.archives import unpack_archive
from tests.bench.played import update
from tests.bench.played.cluster import ROOT, Cluster
from tests.bench.played.etcd import EVENTS, INSTANCES, Instance
from tests.bench.played.host import Host
from tests.bench.played.machine import CHECK
from tests.simulation import view
from tests.simulation.steps import Setup, Step
from tests.simulation.view import Outage, Outcome, View
from tests.simulation.world import World

NEEDS_SPACE = ["artifacts", "certificates", "components", "copy", "etcd_drill", "etcd_snapshot"]
FAULTS = {
    "stop": {"dead": True},
    "start": {"dead": False},
    "fill_disk": {"fails": NEEDS_SPACE},
    "free_disk": {"fails": []},
}
INTERRUPTING = ("components", "etcd_member", "host_reset", "shutdown")
NO_ANSWER = "The played host cannot answer"


class PlayedWorld(World):
    """C(runs) counts the playbooks that have really run, and C(cpu) their seconds."""

    def __init__(self, folder: Path, *, collection: Path = ROOT) -> None:
        # Files of a checkout name the path of the remote. So each state is unpacked at the same place.
        super().__init__(folder / "world")
        self._saved, self._collection = folder / "states", collection
        self._saved.mkdir(parents=True, exist_ok=True)
        self._history = self._unpacked = ""
        self.runs, self.cpu = 0, 0.0

    def begin(self, setup: Setup) -> View:
        self._history = str(setup)
        if not self._state().exists():
            self._unpacked = ""
            self._save(Outcome(), super().begin(setup))
        return self._load()[1]

    def perform(self, step: Step) -> tuple[Outcome, View]:
        former, self._history = self._history, f"{self._history}; {step}"
        if not self._state().exists():
            if self._unpacked != former:
                shutil.rmtree(self.folder, ignore_errors=True)
                unpack_archive(self._state(former).with_suffix(".tar"), self.folder)
            self._unpacked = ""
            self._save(*super().perform(step))
        return self._load()

    def _state(self, history: str = "") -> Path:
        return self._saved / hashlib.sha256((history or self._history).encode()).hexdigest()[:20]

    def _save(self, outcome: Outcome, seen: View) -> None:
        with tarfile.open(self._state().with_suffix(".tar"), "w:gz", compresslevel=1) as tar:
            tar.add(self.folder, ".")
        self._state().write_bytes(pickle.dumps((outcome, seen)))
        self._unpacked = self._history

    def _load(self) -> tuple[Outcome, View]:
        return pickle.loads(self._state().read_bytes())  # noqa: S301 - it has written them itself

    # --- the hosts

    def _cluster(self) -> Cluster:
        cluster = Cluster(self.folder, masters=0)
        cluster.collection = self._collection
        return cluster

    def _host(self, name: str) -> Host:
        return Host(self.folder / "hosts", name)

    def _all(self) -> list[Host]:
        return self._host("m1").everyone()

    def _prepare(self) -> dict:
        return {name: value for name, value in self._cluster().variables.items() if name != "etcd_snapshot_destination"}

    def _create(self, name: str) -> dict:
        cluster = self._cluster()
        cluster.add("workers", name, f"198.18.{'mws'.index(name[0]) + 1}.{int(name[1:])}")
        return cluster.groups["workers"][name]

    def _change_host(self, name: str, verb: str) -> None:
        host = self._host(name)
        if verb == "empty":
            host.empty()
        else:
            host.state.update(FAULTS[verb])
            host.save()

    def _hosts(self) -> dict[str, view.Host | None]:
        return {host.name: None if host.state.get("dead") else _seen(host) for host in self._all()}

    def _run(self, step: Step, arguments: list[str]) -> Outcome:
        outages = _Outages(self)
        interim_hosts = []
        room_at_drains = []

        def watch(name: str, module: str, module_arguments: dict, answer: dict) -> None:
            outages.watch(name, module, module_arguments, answer)
            if module_arguments.get("state") == "drained":
                room_at_drains.append(_read_room(self._all()))
            if answer.get("changed") and not module_arguments.get(CHECK):
                interim_hosts.extend((name, state) for state in _collect_states(self._host(name)))

        cluster = self._cluster()
        cluster.inventory = self.checkout(step.subject)
        cluster.watch = watch
        if (cluster.inventory / view.UPDATED).exists():
            cluster.collection = update.collection(self._saved.with_name("update"))
            update.add_programs(self.folder / "programs")
        inventory = json.loads((cluster.inventory / view.INVENTORY).read_text())
        cluster.variables = inventory.pop("all")["vars"]
        cluster.groups = {group: one["hosts"] for group, one in inventory.items()}
        run = cluster.playbook(step.verb, *arguments, kill_after=step.kill_after)
        self.runs, self.cpu = self.runs + 1, self.cpu + run.cpu
        if NO_ANSWER in run.output:
            raise NotImplementedError(f"'{step}': {run.output[run.output.index(NO_ANSWER) :][:3000]}")
        calls = [(name, module, given) for name, module, given in run.calls if not given.get(CHECK)]
        return Outcome(
            run.code,
            run.output,
            tuple(outages.found),
            interim_hosts=tuple(interim_hosts),
            drained=tuple(given.get("name") for _name, _module, given in calls if given.get("state") == "drained"),
            waves=tuple(map(tuple, run.waves)),
            rebooted=tuple(name for name, module, _given in calls if module == "shutdown"),
            late_room=_describe_gains(room_at_drains[0], _read_room(self._all())) if room_at_drains else (),
        )


def _read_room(hosts: list[Host]) -> dict[str, tuple[set[str], set[str]]]:
    """Return the keys of the labels and of the taints of each Node that has a running kubelet."""
    nodes = {host.name: host.state["node"] for host in hosts if host.state["node"] and host.runs("kubelet")}
    return {
        name: (set(node["metadata"]["labels"]), {taint["key"] for taint in node["spec"]["taints"] or ()})
        for name, node in nodes.items()
    }


def _describe_gains(before: dict, after: dict) -> tuple[str, ...]:
    gains = [f"{name} has started" for name in after.keys() - before.keys()]
    for name in after.keys() & before.keys():
        (old_labels, old_taints), (labels, taints) = before[name], after[name]
        gains += [f"{name} has got the label {key}" for key in labels - old_labels]
        gains += [f"{name} has lost the taint {key}" for key in old_taints - taints]
    return tuple(sorted(gains))


def _collect_states(host: Host) -> list[view.Host]:
    """Return the states that a host has had in the last module: before a rollback, if there was one, and now."""
    states = []
    if host.rollback_file.exists():
        contents = json.loads(host.rollback_file.read_text())
        host.rollback_file.unlink()
        states.append(view.Host({path: text for path, text in contents.items() if path in view.PATHS}))
    states.append(_seen(host))
    return states


def _seen(host: Host) -> view.Host:
    files = {path: text for path, text in host.state["contents"].items() if path in view.PATHS}
    if host.path(view.RECORDS).exists():
        files[view.RECORDS] = host.path(view.RECORDS).read_text()
    parts = [host.state[part] for part in ("artifacts", "certificates", "components", "data", "files")]
    state = json.dumps([files, *parts], sort_keys=True)
    is_updated = host.versions().get("runc", "").endswith(f".{update.PATCH}")
    return view.Host(
        files,
        hashlib.sha256(state.encode()).hexdigest(),
        not host.api_problem(),
        tuple(host.tokens()),
        is_updated,
        tuple(host.config_maps(view.ADDON)),
        _read_api_server(host),
        hashlib.sha256(json.dumps(parts, sort_keys=True).encode()).hexdigest(),
        versions=host.versions() if "kubelet" in host.state["components"] else {},
    )


def _read_api_server(host: Host) -> tuple[str, str] | None:
    if not host.runs("kube-apiserver"):
        return None
    binary = host.version("kube-apiserver").rpartition(".")[0]
    return binary, host.emulated("kube-apiserver") or binary


class _Outages:
    """Notes what is down after each change.

    A played restart takes no time, so it lasts until the run asks anybody about anything. A reboot lasts until the run waits for the components.
    """

    def __init__(self, world: PlayedWorld) -> None:
        self._world = world
        self._down = self._look()
        self._restarting: dict[str, set[str]] = {kind: set() for kind in self._down}
        self._rebooting: set[str] = set()
        self.found: list[Outage] = []

    def _look(self) -> dict[str, set[str]]:
        hosts = [host for host in self._world._all() if not host.name.startswith("w")]
        voters = {unit: _voters_down(hosts, instance) for unit, instance in INSTANCES.items()}
        if not any(host.events_servers() for host in hosts):
            # It is bootstrapped or given up, and nothing depends on it.
            voters[EVENTS.unit] = set()
        return {**voters, "kube-apiserver": {host.name for host in hosts if host.api_problem()}}

    def watch(self, name: str, module: str, arguments: dict, answer: dict) -> None:
        if module != "components":
            self._restarting = {kind: set() for kind in self._down}
        if module == "components_info":
            self._rebooting.discard(name)
        if not answer.get("changed") or arguments.get("_ansible_check_mode") or module not in INTERRUPTING:
            return
        if module == "shutdown":
            self._rebooting.add(name)
        former, self._down = self._down, self._look()
        for kind, down in self._down.items():
            if answer.get("actions", {}).get(kind) == "restart" and name not in former[kind]:
                self._restarting[kind].add(name)
            rebooting = {one for one in self._rebooting - down if self._world._host(one).runs(kind)}
            if taken := self._restarting[kind] | rebooting | (down - former[kind]):
                self.found.append(Outage(kind, frozenset(down | taken), frozenset(taken)))


def _voters_down(hosts: list[Host], instance: Instance) -> set[str]:
    """Without a quorum, all that have data."""
    if not (stores := [store for host in hosts if (store := host.store(instance)) and store.ready()]):
        return {host.name for host in hosts if host.store(instance)}
    return {
        one["name"] for store in stores for one in store.members if not one["learner"] and one["id"] not in store.live()
    }
