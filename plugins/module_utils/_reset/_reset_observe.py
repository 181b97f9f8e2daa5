# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds everything of the collection that is on a host."""

from __future__ import annotations

import glob
import os
import shutil
from collections.abc import Iterable, Sequence
from typing import Any

from .._artifacts import _observe as _artifacts_observe
from .._components import _model as _components_model
from .._components import _observe as _components_observe
from .._components import _outdated_pods
from .._host import _files, _host, _processes, _units, _users
from .._node_network._model import SUBNET_FILE
from .._pki import _apply as _pki_apply
from .._pki import _observe as _pki_observe
from . import _remains, _reset_plan

FAMILIES = ("iptables", "ip6tables")
COMPONENT_RECORDS = "components"
RECORDS = (
    COMPONENT_RECORDS,
    "drill",
    "history",
    "records.json",
    "records.json.new",
    "artifacts.json",
    "artifact_contents.json",
    "artifact_digests.json",
    "certificates.json",
    "digests.json",
    "logs",
    "metrics",
    "objects.json",
    "reboot",
    "released-addresses.json",
)
INTERFACES = "/sys/class/net"
SETTINGS = "/etc/"
# kubelet writes it for a shutdownGracePeriod of the user.
LOGIND_DROP_IN = "/etc/systemd/logind.conf.d/99-kubelet.conf"
# With cgroups of version 1 there is one in each hierarchy, and systemd removes only some of them.
POD_CGROUPS = (
    "/sys/fs/cgroup/kubepods",
    "/sys/fs/cgroup/kubepods.slice",
    "/sys/fs/cgroup/*/kubepods",
    "/sys/fs/cgroup/*/kubepods.slice",
)


def observe(runtime_directories: Sequence[str]) -> _reset_plan.ResetObservation:
    """Observe the host. Without records of the collection, nothing on the host belongs to the cluster."""
    state = _files.STATE_DIRECTORY
    if not os.path.isdir(state):
        return _reset_plan.ResetObservation()
    records = _components_observe.read_records()
    is_node = bool(_reset_plan.NODE_COMPONENTS.intersection(records))
    runtime = []
    shared = []
    if is_node:
        runtime = [*runtime_directories, *_find_runtime_directories(runtime_directories)]
        shared = list(_reset_plan.SHARED_DIRECTORIES)
    configured = []
    for record in records.values():
        configured += [path for path in record.get("directories", []) if path not in runtime]
    files = _list_possible_files(records)
    directories = _reset_plan.list_own_directories(files, configured + shared)
    directories += find_empty_config_directories(directories)
    data_directories = [
        path for path in _reset_plan.select_outermost(configured) if _reset_plan.is_data(path, runtime=runtime)
    ]

    names = _files.list_without_backups(state)
    kept = [name for name in names if name not in RECORDS and not _reset_plan.is_leftover(name)]
    has_records = len(kept) < len(names)
    is_empty = not names and can_be_removed(state)
    return _reset_plan.ResetObservation(
        units=_observe_units(records),
        files=tuple(path for path in files if os.path.lexists(path)),
        entries={path: tuple(_files.list_directory(path)) for path in directories if can_be_removed(path)},
        data=tuple(path for path in data_directories if _files.list_without_backups(path)),
        users=tuple(_users.list_created_users()),
        runtime=_observe_pod_remains(runtime) if is_node else _reset_plan.PodRemains(),
        records=has_records or is_empty,
        kept=tuple(sorted(kept)),
        state_directory=state,
    )


def find_empty_config_directories(directories: Iterable[str]) -> list[str]:
    """Return the directories in C(/etc) that contain no files, among these and below them.

    They are left behind when the inventory drops a setting.
    """
    tops = _reset_plan.select_outermost(path for path in directories if path.startswith(SETTINGS))
    entries = {}
    for top in tops:
        for path, subdirectories, files in os.walk(top):
            entries[path] = subdirectories + files
    return _reset_plan.find_emptied_directories(entries, ())


def _find_runtime_directories(known: Sequence[str]) -> list[str]:
    """Return the directories of the installed container runtimes that are not known yet."""
    installed = {os.path.basename(path) for path in _artifacts_observe.read_record()}
    directories = []
    for binary, paths in _reset_plan.RUNTIME_DATA.items():
        if binary in installed:
            directories += [path for path in paths if path not in known]
    return directories


def _list_possible_files(records: dict[str, dict[str, Any]]) -> list[str]:
    """Return the recorded files in the order of removal: those of components, keys and certificates, binaries."""
    certificates = _pki_observe.read_record()
    artifacts = _artifacts_observe.read_record()
    paths = []
    for record in records.values():
        paths += record.get("files", [])
    if "kubelet" in records:
        paths.append(LOGIND_DROP_IN)
    for path, entry in certificates["certificates"].items():
        paths += [path, entry["key"]]
    paths += certificates["trust"] + certificates["retired"]
    for path, mode in artifacts.items():
        if mode != _artifacts_observe.LINK or _is_our_link(path, artifacts):
            paths.append(path)

    # Include the temporary files that an interrupted run may have left.
    files = []
    for path in dict.fromkeys(paths):
        files += [path, path + _pki_apply.NEW_SUFFIX, _get_temporary_path(path)]
    return files


def _get_temporary_path(path: str) -> str:
    directory, name = os.path.split(path)
    return os.path.join(directory, f".{name}.new")


def _is_our_link(path: str, artifacts: dict[str, str]) -> bool:
    state = _files.read_link_state(path) or ""
    return state.startswith("link:") and state.partition(":")[2] in artifacts


def _observe_units(records: dict[str, dict[str, Any]]) -> tuple[_reset_plan.ComponentUnit, ...]:
    components = {name: _components_model.Component(name=name) for name in records}
    states = _units.read_unit_states(component.service for component in components.values())
    units = []
    for name, component in components.items():
        state = states[component.service]
        units.append(
            _reset_plan.ComponentUnit(
                name,
                own=component.unit_path in records[name].get("files", []),
                running=not state.ended,
                enabled=state.enabled and not state.static,
                stale=state.active == "failed" or (state.loaded and not os.path.exists(component.unit_path)),
            )
        )
    return tuple(units)


def can_be_removed(path: str) -> bool:
    """Return whether a path is a directory, and neither a mount point nor a link."""
    return os.path.isdir(path) and not _files.is_link_or_mount_point(path)


def _observe_pod_remains(directories: Sequence[str]) -> _reset_plan.PodRemains:
    routes = _find_pod_routes()
    pod_slice = _units.read_unit_states(["kubepods.slice"])["kubepods.slice"]
    return _reset_plan.PodRemains(
        processes=len(find_pod_processes()),
        slice=pod_slice.active == "active",
        cgroups=tuple(_find_pod_cgroups()),
        mounts=tuple(find_mount_points(directories)),
        links=tuple(_find_interfaces()),
        routes=tuple(routes),
        namespaces=tuple(_find_pod_namespaces()),
        chains={family: _count_our_chains(family) for family in FAMILIES},
        tables=tuple(_remains.parse_our_tables(run_if_installed("nft", "list", "tables"))),
        directories=tuple(path for path in directories if can_be_removed(path) or _files.list_directory(path)),
    )


def _find_pod_routes() -> list[str]:
    subnets = _files.read_text(SUBNET_FILE)
    networks = {"-4": _remains.parse_pod_network(subnets), "-6": _remains.parse_pod_network(subnets, ipv6=True)}
    routes = []
    for family, network in networks.items():
        if network:
            output = run_if_installed("ip", family, "route", "show", "root", network)
            routes += _remains.parse_pod_routes(output)
    return routes


def _find_pod_cgroups() -> list[str]:
    paths = []
    for pattern in POD_CGROUPS:
        paths += glob.glob(pattern)
    return sorted(paths)


def _find_pod_namespaces() -> list[str]:
    names = _files.list_directory(_reset_plan.NAMESPACES)
    return [os.path.join(_reset_plan.NAMESPACES, name) for name in names if name.startswith("cni-")]


def _count_our_chains(family: str) -> int:
    _rules, count = _remains.build_rule_removal(run_if_installed(f"{family}-save"))
    return count


def _find_interfaces() -> list[str]:
    """Return the network interfaces of the collection, after the veth interfaces that connect pods to them."""
    ours = sorted(name for name in os.listdir(INTERFACES) if _remains.is_our_link(name))
    veths = []
    for interface in ours:
        names = _files.list_directory(f"{INTERFACES}/{interface}")
        veths += [name.removeprefix("lower_") for name in names if name.startswith("lower_veth")]
    return veths + ours


def run_if_installed(*arguments: str) -> str:
    """Return the output of a program.

    The result is empty if it is not installed, since nothing can have used it then.
    """
    if shutil.which(arguments[0], path=_host.SEARCH_PATH) is None:
        return ""
    return _host.run(arguments).out


def read_mountinfo() -> str:
    return _files.read_text("/proc/self/mountinfo")


def find_mount_points(directories: Iterable[str]) -> list[str]:
    """Return the mount points below these directories, the last one first."""
    roots = {os.path.realpath(path) for path in directories}
    return _remains.select_mount_points(_remains.parse_mounts(read_mountinfo()), roots)


def find_pod_processes() -> dict[int, str]:
    """Return the processes of pods and of container shims, each with the path of its program."""
    processes = {}
    for pid in _processes.list_pids():
        cgroup = _files.read_text(f"/proc/{pid}/cgroup")
        binary = _processes.read_binary_path(pid)
        is_shim = os.path.basename(binary).startswith(_outdated_pods.SHIMS)
        # A containerd of another product, such as Docker, has its own shim, which must not be killed.
        if _remains.is_pod_cgroup(cgroup) or (is_shim and binary in _artifacts_observe.read_record()):
            processes[pid] = binary
    return processes
