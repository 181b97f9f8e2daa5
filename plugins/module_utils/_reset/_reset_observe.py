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

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe as _components_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _processes, _units, _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import SUBNET_FILE
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _apply as _pki_apply
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _observe as _pki_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _remains, _reset_plan

FAMILIES = ("iptables", "ip6tables")
RECORDS = (
    "components",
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
POD_CGROUPS = tuple(
    f"/sys/fs/cgroup/{hierarchy}{name}" for hierarchy in ("", "*/") for name in ("kubepods", "kubepods.slice")
)


def observe(runtime_directories: Sequence[str]) -> _reset_plan.Observed:
    """Observe the host. Without records of the collection, nothing on the host belongs to the cluster."""
    state = _files.STATE_DIRECTORY
    if not os.path.isdir(state):
        return _reset_plan.Observed()
    records = _components_observe.read_records()
    is_node = bool(_reset_plan.NODE_COMPONENTS.intersection(records))
    runtime = (*runtime_directories, *_data_of_runtimes(runtime_directories)) if is_node else ()
    configured = [path for record in records.values() for path in record.get("directories", []) if path not in runtime]
    files = _possible_files(records)
    directories = _reset_plan.own_directories(
        files, [*configured, *(_reset_plan.SHARED_DIRECTORIES if is_node else ())]
    )
    names = _files.data_in(state)
    kept = [name for name in names if name not in RECORDS and not _reset_plan.is_leftover(name)]
    return _reset_plan.Observed(
        units=_units_of(records),
        files=tuple(path for path in files if os.path.lexists(path)),
        entries={
            path: tuple(_files.names_in(path))
            for path in (*directories, *without_files(directories))
            if can_be_removed(path)
        },
        data=tuple(
            path
            for path in _reset_plan.outermost(configured)
            if _reset_plan.is_data(path, runtime=runtime) and _files.data_in(path)
        ),
        users=tuple(_users.made_users()),
        runtime=_runtime(runtime) if is_node else _reset_plan.Runtime(),
        records=(not names and can_be_removed(state)) or len(kept) < len(names),
        kept=tuple(sorted(kept)),
        state_directory=state,
    )


def without_files(directories: Iterable[str]) -> list[str]:
    """Those of these directories in C(/etc), and of those below, that contain no files. Settings leave them when the inventory drops them."""
    tops = _reset_plan.outermost(path for path in directories if path.startswith(SETTINGS))
    entries = {path: [*names, *files] for top in tops for path, names, files in os.walk(top)}
    return _reset_plan.emptied(entries, ())


def _data_of_runtimes(known: Sequence[str]) -> list[str]:
    """Directories of the container runtimes that the collection has installed, without those that are known already."""
    programs = {os.path.basename(path) for path in _artifacts_observe.record()}
    return [
        path
        for program, paths in _reset_plan.RUNTIME_DATA.items()
        if program in programs
        for path in paths
        if path not in known
    ]


def _possible_files(records: dict[str, dict[str, Any]]) -> list[str]:
    """Files in the records, in the order of removal: files of components, then keys and certificates, then programs."""
    certificates, artifacts = _pki_observe.read_record(), _artifacts_observe.record()
    paths = [path for record in records.values() for path in record.get("files", [])]
    if "kubelet" in records:
        paths.append(LOGIND_DROP_IN)
    pairs = [path for path, entry in certificates["certificates"].items() for path in (path, entry["key"])]
    paths += [*pairs, *certificates["trust"], *certificates["retired"]]
    paths += [
        path for path, mode in artifacts.items() if mode != _artifacts_observe.LINK or _is_our_link(path, artifacts)
    ]
    # Include the temporary files that an interrupted run may have left.
    return [name for path in dict.fromkeys(paths) for name in (path, path + _pki_apply.NEW, _temporary_path(path))]


def _temporary_path(path: str) -> str:
    folder, name = os.path.split(path)
    return os.path.join(folder, f".{name}.new")


def _is_our_link(path: str, artifacts: dict[str, str]) -> bool:
    state = _files.link_state(path) or ""
    return state.startswith("link:") and state.partition(":")[2] in artifacts


def _units_of(records: dict[str, dict[str, Any]]) -> tuple[_reset_plan.Unit, ...]:
    components = {name: _components_model.Component(name=name) for name in records}
    states = _units.unit_states(component.service for component in components.values())
    units = []
    for name, component in components.items():
        state = states[component.service]
        units.append(
            _reset_plan.Unit(
                name,
                own=component.unit_path in records[name].get("files", []),
                running=not state.ended,
                enabled=state.enabled and not state.static,
                stale=state.active == "failed" or (state.loaded and not os.path.exists(component.unit_path)),
            )
        )
    return tuple(units)


def can_be_removed(path: str) -> bool:
    return os.path.isdir(path) and not _files.leads_elsewhere(path)


def _runtime(directories: Sequence[str]) -> _reset_plan.Runtime:
    subnets = (_files.read_file(SUBNET_FILE) or b"").decode("utf-8", "replace")
    networks = {"-4": _remains.pod_network(subnets), "-6": _remains.pod_network(subnets, ipv6=True)}
    routes = "\n".join(
        output_of("ip", family, "route", "show", "root", network) for family, network in networks.items() if network
    )
    slices = _units.unit_states(["kubepods.slice"])
    return _reset_plan.Runtime(
        processes=len(pod_processes()),
        slice=slices["kubepods.slice"].active == "active",
        cgroups=tuple(sorted(path for pattern in POD_CGROUPS for path in glob.glob(pattern))),
        mounts=tuple(mounted(directories)),
        links=tuple(_links()),
        routes=tuple(_remains.pod_routes(routes)),
        namespaces=tuple(
            os.path.join(_reset_plan.NAMESPACES, name)
            for name in _files.names_in(_reset_plan.NAMESPACES)
            if name.startswith("cni-")
        ),
        chains={family: _remains.without_our_rules(output_of(f"{family}-save"))[1] for family in FAMILIES},
        tables=tuple(_remains.our_tables(output_of("nft", "list", "tables"))),
        directories=tuple(
            path for path in directories if (os.path.isdir(path) if can_be_removed(path) else _files.names_in(path))
        ),
    )


def _links() -> list[str]:
    """Network interfaces of the collection, after the veth interfaces that connect pods to them."""
    ours = sorted(name for name in os.listdir(INTERFACES) if _remains.is_our_link(name))
    lower = [
        name.partition("_")[2]
        for link in ours
        for name in _files.names_in(f"{INTERFACES}/{link}")
        if name.startswith("lower_veth")
    ]
    return [*lower, *ours]


def output_of(*arguments: str) -> str:
    """Output of a program; empty if it is not installed, since nothing can have used it then."""
    if shutil.which(arguments[0], path=_host.SEARCH_PATH) is None:
        return ""
    return _host.run(arguments).out


def mountinfo() -> str:
    return (_files.read_file("/proc/self/mountinfo") or b"").decode("utf-8", "replace")


def mounted(directories: Iterable[str]) -> list[str]:
    """Mount points below these directories, the last one first."""
    roots = {os.path.realpath(path) for path in directories}
    return _remains.to_unmount(_remains.mounts(mountinfo()), roots)


def pod_processes() -> dict[int, str]:
    """Processes of pods and of container shims, each with the path of its program."""
    found = {}
    for pid in _processes.every():
        cgroup = (_files.read_file(f"/proc/{pid}/cgroup") or b"").decode("utf-8", "replace")
        program = _processes.program(pid)
        # A containerd of another product, such as Docker, has its own shim, which must not be killed.
        if _remains.is_of_pod(cgroup) or (
            os.path.basename(program).startswith(_outdated_pods.SHIMS) and program in _artifacts_observe.record()
        ):
            found[pid] = program
    return found
