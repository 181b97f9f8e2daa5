# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds drift, the effects of a running component that something else has undone.

An example is a kernel setting. Starting the component again restores them.

Some differences survive a start, such as a value that the kernel prints in another way. The record of the component
lists those as C(settled). Others need no start, and are B(repaired) while the component runs.
"""

from __future__ import annotations

import json
import os
import re
import tarfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from .. import _component_table, _effects
from .._effects import Difference
from .._host import _files, _host, _system, _units
from .._node_network import _flanneld, _rules

FORWARDING_SYSCTL = "net.ipv4.ip_forward"
"""No pod is reachable without it, so a wrong value never counts as settled."""

NEEDED_BY_PODS = (FORWARDING_SYSCTL, "net.bridge.bridge-nf-call-iptables", "br_netfilter")
"""The kernel settings and modules without which pods are cut off."""

KUBE_PROXY_SYSCTL_PREFIX = "net.netfilter.nf_conntrack_"
"""kube-proxy sets these at its start, from its own configuration."""


def find_drift(name: str, record: Mapping[str, Any], *, pid: int = 0) -> list[Difference]:
    """Return the drift of a running component."""
    if name == _flanneld.COMPONENT:
        return _flanneld.describe_drift(pid)
    current = find_differences(name, record.get("files", []))
    return [difference for difference in current if difference.text not in record.get("settled", [])]


def find_differences(name: str, files: Sequence[str]) -> list[Difference]:
    """Describe how the host differs from what a start of the component with these files sets up."""
    table = _component_table.get_nftables_tables().get(name)
    if table:
        return [Difference(text) for text in _check_nftables_table(table)]
    if name in CHECKS:
        return list(CHECKS[name](files))
    return []


def find_settled_differences(name: str, files: Sequence[str]) -> list[str]:
    """Return the differences right after a start, which another start would not change."""
    if name == "kube-proxy" or name in _component_table.get_nftables_tables():
        return []
    texts = [difference.text for difference in find_differences(name, files)]
    return [text for text in texts if not text.startswith(f"{FORWARDING_SYSCTL} ")]


def list_repairs(name: str, *, pid: int) -> list[Difference]:
    """Describe what can be repaired while a component runs."""
    return _flanneld.describe_repairs(pid) if name == _flanneld.COMPONENT else []


def repair(name: str) -> None:
    """Make the repairs of a component.

    This also follows each start, which may have changed what the running pods should have.
    """
    if name == _flanneld.COMPONENT:
        _flanneld.repair(_read_main_pid(name))


def prepare_start(name: str) -> None:
    """Remove what a component would take over at its start, although it differs from its settings."""
    if name == _flanneld.COMPONENT:
        _flanneld.prepare_start(_read_main_pid(name))


def _read_main_pid(name: str) -> int:
    return _units.read_unit_states([f"{name}.service"])[f"{name}.service"].pid


def remove_effects(name: str) -> None:
    """Remove what a stopped component has left in the kernel."""
    if table := _component_table.get_nftables_tables().get(name):
        # Adding a table that exists is not an error, but deleting one that does not is.
        _host.run(["nft", f"add table {table}; delete table {table}"])


def _check_nftables_table(table: str) -> list[str]:
    def exists() -> bool:
        return f"table {table}" in _host.run(["nft", "list", "tables"], timeout=10).out.splitlines()

    try:
        # A component may be ready a moment before it has written its rules.
        return [] if _host.wait_until(exists, timeout=3, poll=0.5) else [f"the table {table} of nftables is missing"]
    except _host.HostError:
        return []


def _read_lines(files: Sequence[str], directory: str) -> list[str]:
    """Read those of the files that are in a directory, without comments and empty lines."""
    return _list_lines(_read_files(files, directory))


def _read_files(files: Sequence[str], directory: str) -> str:
    return "\n".join(_files.read_text(path) for path in files if os.path.dirname(path) == directory)


def _list_lines(text: str) -> list[str]:
    lines = [line.strip() for line in text.splitlines()]
    return [line for line in lines if line and not line.startswith(("#", ";"))]


def list_wanted_settings(text: str) -> list[str]:
    """Return the lines of our file in sysctl.d, including those that OpenSCAP has turned into comments.

    Its remediations do that to each line that contradicts the profile, and then change the kernel.
    """
    restored = re.sub(r"(?m)^(# )+(?=-[\w./-]+ = )", "", text)
    return _list_lines(restored)


def compare_kernel_settings(lines: Sequence[str], root: str = "/proc/sys") -> Iterator[Difference]:
    """Describe each line of sysctl.d whose value the kernel lacks. Settings that cannot be set here are left out."""
    for line in lines:
        name, _equals, wanted = line.lstrip("-").partition("=")
        name = _normalize_spaces(name)
        wanted = _normalize_spaces(wanted)
        path = f"{root}/{_to_sysctl_path(name)}"
        if (
            name.startswith(KUBE_PROXY_SYSCTL_PREFIX)
            or not os.path.isfile(path)
            or not os.access(path, os.R_OK | os.W_OK)
        ):
            continue
        try:
            actual = _normalize_spaces(_files.read_text(path))
        except _host.HostError:
            continue
        if actual != wanted:
            yield Difference(f"{name} is {actual} instead of {wanted}", _get_effect(name))


def _get_effect(setting_or_module: str) -> str:
    return _effects.CUT_OFF if setting_or_module in NEEDED_BY_PODS else _effects.NOT_ON_NETWORK


def _normalize_spaces(text: str) -> str:
    return " ".join(text.split())


def _to_sysctl_path(name: str) -> str:
    # If the first separator is a dot, a slash stands for a dot in the name of an interface.
    if re.match(r"[^./]*[.]", name):
        return name.translate(str.maketrans("./", "/."))
    return name


def _check_sysctls(files: Sequence[str]) -> Iterator[Difference]:
    return compare_kernel_settings(list_wanted_settings(_read_files(files, "/etc/sysctl.d")))


def _check_proxy_rules(files: Sequence[str]) -> Iterator[Difference]:
    for text in _rules.find_missing_proxy_rules(_read_lines(files, "/etc/kubernetes/kube-proxy")):
        yield Difference(text, _effects.NO_SERVICES)


def _check_modules(files: Sequence[str]) -> Iterator[Difference]:
    wanted = _read_lines(files, "/etc/modules-load.d")
    for name in _system.find_unloaded_modules(wanted):
        yield Difference(f"the kernel module {name} is not loaded", _get_effect(name))


def _check_swap(_files_of_component: Sequence[str]) -> Iterator[Difference]:
    if len((_files.read_file("/proc/swaps") or b"").splitlines()) > 1:
        yield Difference("swap is on")


def _check_images(files: Sequence[str]) -> Iterator[Difference]:
    """Describe the imported images that the runtime no longer has. A node without a registry cannot pull them."""
    unit_lines = _read_lines(files, "/etc/systemd/system")
    import_commands = [line.partition("=")[2].split() for line in unit_lines if line.startswith("ExecStart=")]
    if not import_commands or len(import_commands[0]) < 4:
        return
    # Both ctr and docker take one option with a value first.
    client = import_commands[0][:3]
    list_options = ["list", "--quiet"] if client[0].endswith("/ctr") else ["--format", "{{.Repository}}:{{.Tag}}"]
    try:
        listing = _host.run([*client, "images", *list_options], timeout=5).out
    except _host.HostError:
        return
    present = {_strip_docker_hub(name) for name in listing.split()}
    for command in import_commands:
        archive = command[-1]
        for name in read_image_names(archive):
            if _strip_docker_hub(name) not in present:
                yield Difference(f"the image {name} is missing")


def _strip_docker_hub(image: str) -> str:
    return re.sub(r"^docker\.io/(library/)?", "", image)


def read_image_names(archive: str) -> list[str]:
    """Read the names of the images in an archive.

    Short names are left out, because each runtime completes them in its own way.
    """
    try:
        with tarfile.open(archive, "r:") as content:
            manifest = content.extractfile("manifest.json")
            images = json.load(manifest) if manifest else []
    except (OSError, KeyError, ValueError, tarfile.TarError):
        return []
    names = []
    for image in images:
        names += [str(name) for name in image.get("RepoTags") or []]
    return [name for name in names if re.match(r"[^/]+\.[^/]+/", name)]


CHECKS: Mapping[str, Callable[[Sequence[str]], Iterator[Difference]]] = {
    "container-images": _check_images,
    "kube-proxy": _check_proxy_rules,
    "kubernetes-swap-off": _check_swap,
    "systemd-modules-load": _check_modules,
    "systemd-sysctl": _check_sysctls,
}
"""The check of each component that can drift. It gets the paths of the component's files."""
