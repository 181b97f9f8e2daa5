# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: connects an empty network namespace to the pod network, as a container runtime does.

Its packets take the way of a pod's. But it needs no image, and no NetworkPolicy selects it.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._component_table import POD_SOURCE_CHECK, get_nftables_tables
from .._host import _files, _host, _network
from .._node_network import _model, _pods

SANDBOX = "quorate-network-check"
"""It is always the same, so that the next run releases the address of a killed one."""

RESULT_FILE = f"{_pods.RESULT_DIRECTORIES[0]}/{SANDBOX}"
BINDING_SECONDS = 15.0


@contextlib.contextmanager
def create(cni_directories: Sequence[str]) -> Iterator[str]:
    """Yield the path of the namespace."""
    try:
        file = _network.create_namespace()
    except (ImportError, OSError) as error:
        raise _host.HostError(f"Creating a network namespace failed: {error}.") from error
    with file:
        namespace = f"/proc/{os.getpid()}/fd/{file.fileno()}"
        _run_plugin("DEL", namespace, cni_directories)
        try:
            _announce(_run_plugin("ADD", namespace, cni_directories))
            yield namespace
        finally:
            _files.remove_file(RESULT_FILE)
            _run_plugin("DEL", namespace, cni_directories)


def _announce(result: Mapping[str, Any]) -> None:
    """Store the result of the plugin, and wait until pod-source-check has read it. Until then no packet passes."""
    _files.write_json(RESULT_FILE, {"containerId": SANDBOX, "result": result})
    ports = [interface["name"] for interface in result.get("interfaces") or () if interface["name"].startswith("veth")]

    def is_bound() -> bool:
        try:
            rules = _host.run(["nft", f"list table {get_nftables_tables()[POD_SOURCE_CHECK]}"]).out
        except _host.HostError:
            return True  # This node does not check its pods.
        return all(port in rules for port in ports)

    if not _host.wait_until(is_bound, timeout=BINDING_SECONDS, poll=0.1):
        raise _host.HostError(f"{POD_SOURCE_CHECK} lets no new pod through. Read its journal.")


def _run_plugin(command: str, namespace: str, cni_directories: Sequence[str]) -> dict[str, Any]:
    """Run only the plugin of flannel. Those that add-ons chain to it may look for a Pod."""
    document = _model.parse_object(_files.read_file(_model.CNI_FILE))
    plugins = [plugin for plugin in document.get("plugins") or () if plugin.get("type") == "flannel"]
    if not plugins:
        raise _host.HostError(f"{_model.CNI_FILE} has no plugin flannel.")
    config = {**plugins[0], "name": document.get("name"), "cniVersion": document.get("cniVersion")}
    search_path = ":".join(cni_directories)
    variables = {
        "CNI_COMMAND": command,
        "CNI_CONTAINERID": SANDBOX,
        "CNI_IFNAME": "eth0",
        "CNI_NETNS": namespace,
        "CNI_PATH": search_path,
    }
    program = shutil.which("flannel", path=search_path) or "flannel"
    result = _host.run([program], stdin=json.dumps(config).encode(), environment=variables, check=False)
    if result.code:
        raise _host.HostError(f"The CNI plugin flannel failed in {command}: {_explain_failure(result)}")
    return _model.parse_object(result.out)


def _explain_failure(result: _host.CommandResult) -> str:
    """A plugin prints its error as JSON on standard output. Standard error has its log, or the trace of a crash."""
    error = _model.parse_object(result.out)
    cause = ": ".join(str(error[key]) for key in ("msg", "details") if error.get(key))
    return (cause or result.err.strip() or f"exit code {result.code}")[-2000:]
