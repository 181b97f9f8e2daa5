# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the steps that remove everything of the collection from a host.

The plan depends only on what is on the host, and the records are removed last. So the next run finishes a reset that
was interrupted.
"""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Collection, Iterable, Mapping, Sequence

from .. import _component_table

RUNTIMES = tuple(reversed(_component_table.list_role_components("container_runtime")))
"""Components of container runtimes, in the order in which they are stopped: each before those that it needs."""

NODE_COMPONENTS = frozenset({*RUNTIMES, *_component_table.list_packet_filter_components(), "kubelet"})
"""Components that leave more than files on a host: processes, mounts, network interfaces, and packet filter rules."""

RUNTIME_DIRECTORIES = (
    "/var/lib/kubelet",
    "/var/lib/containerd",
    "/run/containerd",
    "/run/flannel",
    "/run/nri",
    "/var/lib/cni",
    "/var/log/pods",
    "/var/log/containers",
    "/opt/containerd",
)

RUNTIME_DATA: Mapping[str, tuple[str, ...]] = {
    "crio": ("/var/lib/crio", "/run/crio"),
    "dockerd": ("/var/lib/docker", "/run/docker", "/var/lib/cri-dockerd"),
}
"""More directories with data of pods, by the program that made them.

Without this program the data belongs to somebody else, such as to another Docker.
"""

NETWORK_DATA = "/var/lib/cni"

SUBNET_DATA = "/run/flannel"
"""Until flanneld has started again, new pods would get addresses of the subnet in there."""

NAMESPACES = "/run/netns"

SHARED_DIRECTORIES = (NAMESPACES, "/etc/cni/net.d", "/usr/libexec/kubernetes/kubelet-plugins/volume/exec")
"""Directories that a node uses together with other programs. Files of those programs stay."""

# A running kubelet would restart the pods.
# A program stops slowly if another one that it needs is already down, so those are stopped last.
_STOP_FIRST = ("kubelet",)
_STOP_LAST = (
    "kube-apiserver",
    "api-load-balancer",
    "etcd-load-balancer",
    "etcd-events",
    "etcd",
    "container-images",
    *RUNTIMES,
)

# Directories of every Linux system, besides those directly below the root. They stay even if they are empty.
_STANDARD_DIRECTORIES = frozenset(
    [
        "/etc/default",
        "/etc/modules-load.d",
        "/etc/ssl",
        "/etc/sysctl.d",
        "/etc/systemd",
        "/etc/systemd/system",
        "/etc/NetworkManager",
        "/etc/NetworkManager/conf.d",
        "/usr/bin",
        "/usr/lib",
        "/usr/libexec",
        "/usr/local",
        "/usr/local/bin",
        "/usr/local/lib",
        "/usr/local/sbin",
        "/usr/sbin",
        "/var/cache",
        "/var/lib",
        "/var/log",
        "/var/spool",
        "/var/tmp",  # noqa: S108 - nothing is written there
    ]
)

_LEFTOVER = re.compile(r"\..+\.new")


class ResetError(Exception):
    """The reset would delete something that does not belong to the collection."""


@dataclasses.dataclass(frozen=True)
class ComponentUnit:
    """The systemd unit of a component.

    Attributes:
        name: name of the component.
        own: whether the collection installed the unit file. If not, the unit belongs to the operating system and keeps
            running.
        running: whether it runs.
        enabled: whether it is enabled, and can be disabled.
        stale: whether systemd still lists it as failed, or has loaded a unit file that is gone.
    """

    name: str
    own: bool = True
    running: bool = False
    enabled: bool = False
    stale: bool = False

    @property
    def service(self) -> str:
        return self.name + ".service"


@dataclasses.dataclass(frozen=True)
class PodRemains:
    """What pods and the pod network have left on a node.

    Attributes:
        processes: number of processes of pods and of container shims.
        slice: whether systemd has a slice for pods.
        cgroups: directories of the cgroup for pods, one in each hierarchy.
        mounts: mount points below the runtime directories, the last one first.
        links: network interfaces, those of pods first.
        routes: routes to the pods of other nodes, as arguments for C(ip route).
        namespaces: files of network namespaces.
        chains: number of chains for each of C(iptables) and C(ip6tables).
        tables: tables of nftables, each as family and name.
        directories: runtime directories that exist. One that cannot be removed, such as a mount point, is listed only
            if it is not empty.
    """

    processes: int = 0
    slice: bool = False
    cgroups: tuple[str, ...] = ()
    mounts: tuple[str, ...] = ()
    links: tuple[str, ...] = ()
    routes: tuple[str, ...] = ()
    namespaces: tuple[str, ...] = ()
    chains: Mapping[str, int] = dataclasses.field(default_factory=dict)
    tables: tuple[str, ...] = ()
    directories: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class ResetObservation:
    """Everything of the collection that is on a host.

    Attributes:
        units: units of the components.
        files: files of the collection, in the order in which they are removed.
        entries: for each directory of the collection, the names in it. Mount points and links are left out.
        data: data directories of components, if they are not empty.
        users: system users that the collection created.
        runtime: what pods have left.
        records: whether the state directory holds records, or is empty.
        kept: other names in the state directory, such as snapshots.
        state_directory: the directory with the records of the collection.
    """

    units: tuple[ComponentUnit, ...] = ()
    files: tuple[str, ...] = ()
    entries: Mapping[str, tuple[str, ...]] = dataclasses.field(default_factory=dict)
    data: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    runtime: PodRemains = PodRemains()
    records: bool = False
    kept: tuple[str, ...] = ()
    state_directory: str = "/var/lib/quorate"


@dataclasses.dataclass(frozen=True)
class ResetStep:
    """One action: its verb, its target, and details for the user."""

    verb: str
    target: str
    details: str = ""

    def __str__(self) -> str:
        if self.details:
            return f"{self.verb} {self.target} ({self.details})"
        return f"{self.verb} {self.target}"


def plan(observed: ResetObservation, *, delete_data: bool) -> list[ResetStep]:
    """Return all steps in their order. The result is empty if nothing of the collection is left."""
    files = [*observed.files, *find_leftovers(observed.entries, observed.files)]
    steps = [*_plan_stop_and_disable(observed.units), *_plan_pod_cleanup(observed.runtime)]
    steps += [ResetStep("remove", path) for path in files]
    has_loaded_units = any(unit.stale or unit.running or unit.enabled for unit in observed.units if unit.own)
    if has_loaded_units or _touches_systemd(files):
        steps.append(ResetStep("reload", "systemd"))
    steps += [ResetStep("clear", path) for path in observed.runtime.directories]
    data_verb = "delete" if delete_data else "back up"
    steps += [ResetStep(data_verb, path) for path in observed.data]
    removed = _list_removed_paths(observed, delete_data=delete_data)
    steps += [ResetStep("remove directory", path) for path in find_emptied_directories(observed.entries, removed)]
    steps += [ResetStep("remove user", name) for name in observed.users]
    if observed.records:
        steps.append(ResetStep("remove records in", observed.state_directory))
    if observed.kept:
        steps.append(ResetStep(data_verb, observed.state_directory, ", ".join(observed.kept)))
    return steps


def plan_pods(observed: ResetObservation) -> list[ResetStep]:
    """Return the steps that end all pods of a node, so that they start again with another container runtime or subnet.

    Volumes and images stay.

    The old runtime is stopped last. So if the run is interrupted before, the next one finds it running, and repeats
    these steps.
    """
    running = [unit for unit in observed.units if unit.own and unit.running and unit.name in NODE_COMPONENTS]
    running.sort(key=get_stop_rank)
    # kubelet uses the volumes again that it has mounted.
    mounts = tuple(path for path in observed.runtime.mounts if not path.startswith("/var/lib/kubelet/"))

    steps = [ResetStep("stop", unit.service) for unit in running if unit.name not in RUNTIMES]
    steps += _plan_pod_cleanup(dataclasses.replace(observed.runtime, mounts=mounts))
    steps += _plan_network_cleanup(observed.runtime)
    steps += [ResetStep("stop", unit.service) for unit in running if unit.name in RUNTIMES]
    return steps


def plan_rebuild(observed: ResetObservation, *, directories: Iterable[str], mounts: Sequence[str]) -> list[ResetStep]:
    """Return the steps after which the container runtime starts without data.

    C(mounts) are those inside its data, so volumes stay mounted.
    """
    # Once it is stopped, container-images imports the archives again with the next start of the node.
    units = [unit for unit in observed.units if unit.own and unit.name in (*NODE_COMPONENTS, "container-images")]
    steps = [ResetStep("stop", unit.service) for unit in sorted(units, key=get_stop_rank) if unit.running]
    steps += _plan_pod_cleanup(dataclasses.replace(observed.runtime, mounts=tuple(mounts)))
    # A Docker that has crashed leaves its containerd running, with the old database open.
    steps += [ResetStep("kill what is left of", unit.service) for unit in units if unit.name in RUNTIMES]
    steps += _plan_network_cleanup(observed.runtime)
    steps += [ResetStep("move aside the runtime data in", directory) for directory in directories]
    return steps


def _plan_network_cleanup(runtime: PodRemains) -> list[ResetStep]:
    return [ResetStep("clear", path) for path in runtime.directories if path in (NETWORK_DATA, SUBNET_DATA)]


def find_foreign_files(observed: ResetObservation) -> dict[str, list[str]]:
    """Return the names in each directory of the collection that do not belong to it. They stay."""
    ours = {*_list_removed_paths(observed, delete_data=True), *observed.entries}
    names_by_directory = {}
    for directory, names in observed.entries.items():
        if directory in SHARED_DIRECTORIES or directory in observed.data:
            continue
        others = [name for name in names if posixpath.join(directory, name) not in ours and ".backup-" not in name]
        if others:
            names_by_directory[directory] = others
    return names_by_directory


def _list_removed_paths(observed: ResetObservation, *, delete_data: bool) -> list[str]:
    paths = list(observed.files)
    paths += find_leftovers(observed.entries, observed.files)
    paths += observed.runtime.namespaces
    paths += observed.runtime.directories
    if delete_data:
        paths += observed.data
    return paths


def _plan_stop_and_disable(units: Sequence[ComponentUnit]) -> list[ResetStep]:
    steps = []
    own_units = [unit for unit in units if unit.own]
    for unit in sorted(own_units, key=get_stop_rank):
        if unit.running:
            steps.append(ResetStep("stop", unit.service))
        if unit.enabled:
            steps.append(ResetStep("disable", unit.service))
    return steps


def get_stop_rank(unit: ComponentUnit) -> tuple[int, str]:
    """Return the key that sorts units into the order in which they are stopped."""
    if unit.name in _STOP_FIRST:
        return 0, unit.name
    if unit.name in _STOP_LAST:
        return 2 + _STOP_LAST.index(unit.name), unit.name
    return 1, unit.name


def _plan_pod_cleanup(runtime: PodRemains) -> list[ResetStep]:
    """Remove what pods have left.

    The order matters: a process keeps its mounts and cgroup busy, and a route needs its interface.
    """
    steps = []
    if runtime.processes:
        steps.append(ResetStep("end", "the processes of pods", str(runtime.processes)))
    if runtime.slice:
        steps.append(ResetStep("stop", "kubepods.slice"))
    steps += [ResetStep("remove cgroup", path) for path in runtime.cgroups]
    steps += [ResetStep("unmount", path) for path in runtime.mounts]
    steps += [ResetStep("remove route", route) for route in runtime.routes]
    steps += [ResetStep("remove interface", name) for name in runtime.links]
    steps += [ResetStep("remove network namespace", path) for path in runtime.namespaces]
    steps += [ResetStep("remove rules", family, f"{count} chains") for family, count in runtime.chains.items() if count]
    return steps + [ResetStep("remove table", table) for table in runtime.tables]


def _touches_systemd(files: Iterable[str]) -> bool:
    return any(path.startswith("/etc/systemd/system/") for path in files)


# --- files and directories --------------------------------------------------------------------------------------------


def list_own_directories(files: Iterable[str], directories: Iterable[str]) -> list[str]:
    """Return these directories, those of these files, and all their parents, but no standard directory of Linux."""
    found: dict[str, None] = {}
    parents = [posixpath.dirname(path) for path in files]
    for path in [*directories, *parents]:
        while not _is_standard(path) and path not in found:
            found[path] = None
            path = posixpath.dirname(path)
    return list(found)


def _is_standard(path: str) -> bool:
    return path.count("/") < 2 or path in _STANDARD_DIRECTORIES


def find_leftovers(entries: Mapping[str, Sequence[str]], files: Collection[str]) -> list[str]:
    """Return the temporary files of a run that was interrupted while it wrote them."""
    paths = []
    for directory, names in entries.items():
        paths += [posixpath.join(directory, name) for name in names if is_leftover(name)]
    return [path for path in paths if path not in files]


def is_leftover(name: str) -> bool:
    return bool(_LEFTOVER.fullmatch(name))


def find_emptied_directories(entries: Mapping[str, Sequence[str]], gone: Iterable[str]) -> list[str]:
    """Return the directories that are empty once some paths are removed, the deepest first."""
    removed = set(gone)
    empty = []
    for directory in sorted(entries, key=lambda path: (-path.count("/"), path)):
        if directory not in removed and all(posixpath.join(directory, name) in removed for name in entries[directory]):
            empty.append(directory)
            removed.add(directory)
    return empty


def select_outermost(paths: Iterable[str]) -> list[str]:
    """Return the paths that are not inside one of the others."""
    chosen: list[str] = []
    for path in sorted(set(paths)):
        if not any(path.startswith(f"{outer}/") for outer in chosen):
            chosen.append(path)
    return chosen


def is_data(path: str, *, runtime: Collection[str]) -> bool:
    """Return whether a directory of a component holds data, and not configuration or runtime state of pods."""
    return not path.startswith(("/etc/", "/run/")) and path not in runtime


def check_directories(paths: Iterable[str]) -> None:
    """Raise an error if a directory to clear is a standard directory of Linux."""
    for path in paths:
        if not path.startswith("/") or posixpath.normpath(path) != path or _is_standard(path):
            raise ResetError(
                f"{path!r} cannot be cleared: give the absolute path of a directory that only pods use. "
                "Nothing was changed."
            )
