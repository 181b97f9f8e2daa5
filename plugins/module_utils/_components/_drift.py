# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds effects of a running component that something else has undone. Starting it again restores them.

Some differences survive a start, such as a value that the kernel prints in another way. The record of the component lists those as C(settled).
Others need no start, and are B(repaired) while the component runs.
"""

from __future__ import annotations

import json
import os
import re
import tarfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _system, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _flanneld, _rules

FORWARDING = "net.ipv4.ip_forward"
"""No pod is reachable without it, so a wrong value never counts as settled."""

OF_KUBE_PROXY = "net.netfilter.nf_conntrack_"
"""kube-proxy sets these at its start, from its own configuration."""


def of(name: str, record: Mapping[str, Any], *, pid: int = 0) -> list[str]:
    """What a component that runs has lost, a sentence each."""
    if name == _flanneld.COMPONENT:
        return _flanneld.losses(pid)
    return [one for one in differences(name, record.get("files", [])) if one not in record.get("settled", [])]


def differences(name: str, files: Sequence[str]) -> list[str]:
    """How the host differs from what a start of the component sets up."""
    if table := _component_table.tables().get(name):
        return _table(table)
    return list(CHECKS[name](files)) if name in CHECKS else []


def settled(name: str, files: Sequence[str]) -> list[str]:
    """The differences right after a start, which another one would not change."""
    if name in ("kube-proxy", *_component_table.tables()):
        return []
    return [one for one in differences(name, files) if not one.startswith(f"{FORWARDING} ")]


def repairs(name: str, *, pid: int) -> list[str]:
    """What is repaired while a component runs, a sentence each."""
    return _flanneld.repairs(pid) if name == _flanneld.COMPONENT else []


def repair(name: str) -> None:
    """Also after each start, which may have changed what the running pods should have."""
    if name == _flanneld.COMPONENT:
        _flanneld.repair(_pid(name))


def prepare_start(name: str) -> None:
    """Remove what a component would take over at its start, although it differs from its settings."""
    if name == _flanneld.COMPONENT:
        _flanneld.prepare_start(_pid(name))


def _pid(name: str) -> int:
    return _units.unit_states([f"{name}.service"])[f"{name}.service"].pid


def remove_effects(name: str) -> None:
    """Remove what a stopped component has left in the kernel."""
    if table := _component_table.tables().get(name):
        # Adding a table that exists is no error, but deleting one that does not is.
        _host.run(["nft", f"add table {table}; delete table {table}"])


def _table(table: str) -> list[str]:
    def exists() -> bool:
        return f"table {table}" in _host.run(["nft", "list", "tables"], timeout=10).out.splitlines()

    try:
        # A component may be ready a moment before it has written its rules.
        return [] if _host.wait_until(exists, timeout=3, poll=0.5) else [f"the table {table} of nftables is missing"]
    except _host.HostError:
        return []


def _lines(files: Sequence[str], folder: str) -> list[str]:
    texts = [
        (_files.read_file(path) or b"").decode("utf-8", "replace") for path in files if os.path.dirname(path) == folder
    ]
    return [
        line.strip() for text in texts for line in text.splitlines() if line.strip() and line.strip()[0] not in "#;"
    ]


def kernel_settings(lines: Sequence[str], root: str = "/proc/sys") -> Iterator[str]:
    """Settings in the format of sysctl.d that the kernel has with another value. Those that cannot be set here are left out."""
    for line in lines:
        name, _equals, wanted = (" ".join(part.split()) for part in line.lstrip("-").partition("="))
        # If the first separator is a dot, a slash stands for a dot in the name of an interface.
        path = f"{root}/{name.translate(str.maketrans('./', '/.')) if re.match(r'[^./]*[.]', name) else name}"
        if name.startswith(OF_KUBE_PROXY) or not os.path.isfile(path) or not os.access(path, os.R_OK | os.W_OK):
            continue
        try:
            found = " ".join((_files.read_file(path) or b"").decode("utf-8", "replace").split())
        except _host.HostError:
            continue
        if found != wanted:
            yield f"{name} is {found} instead of {wanted}"


def _modules(files: Sequence[str]) -> Iterator[str]:
    yield from (
        f"the kernel module {name} is not loaded" for name in _system.unloaded(_lines(files, "/etc/modules-load.d"))
    )


def _swap(_files_of_component: Sequence[str]) -> Iterator[str]:
    if len((_files.read_file("/proc/swaps") or b"").splitlines()) > 1:
        yield "swap is on"


def _images(files: Sequence[str]) -> Iterator[str]:
    """Images that the unit has imported, and that the runtime no longer has. A node without a registry cannot pull them."""
    commands = [
        line.partition("=")[2].split() for line in _lines(files, "/etc/systemd/system") if line.startswith("ExecStart=")
    ]
    if not commands or len(commands[0]) < 4:
        return
    listing = ["list", "--quiet"] if commands[0][0].endswith("/ctr") else ["--format", "{{.Repository}}:{{.Tag}}"]
    try:
        # Both programs take one option with a value first.
        present = set(map(_as_in_docker, _host.run([*commands[0][:3], "images", *listing], timeout=5).out.split()))
    except _host.HostError:
        return
    yield from (
        f"the image {name} is missing"
        for command in commands
        for name in image_names(command[-1])
        if _as_in_docker(name) not in present
    )


def _as_in_docker(image: str) -> str:
    return re.sub(r"^docker\.io/(library/)?", "", image)


def image_names(archive: str) -> list[str]:
    """The names of the images in an archive. Short names are left out, because each runtime completes them in its own way."""
    try:
        with tarfile.open(archive, "r:") as content:
            manifest = content.extractfile("manifest.json")
            names = [
                str(name) for image in (json.load(manifest) if manifest else []) for name in image.get("RepoTags") or []
            ]
    except (OSError, KeyError, ValueError, tarfile.TarError):
        return []
    return [name for name in names if re.match(r"[^/]+\.[^/]+/", name)]


CHECKS: Mapping[str, Callable[[Sequence[str]], Iterator[str]]] = {
    "container-images": _images,
    "kube-proxy": lambda files: iter(_rules.of_proxy(_lines(files, "/etc/kubernetes/kube-proxy"))),
    "kubernetes-swap-off": _swap,
    "systemd-modules-load": _modules,
    "systemd-sysctl": lambda files: kernel_settings(_lines(files, "/etc/sysctl.d")),
}
