# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the container runtime, its CNI library and the kernel know about the pods of a node."""

from __future__ import annotations

import errno
import glob
from collections.abc import Iterator
from typing import Any, NamedTuple

from .. import _protobuf
from .._host import _cri, _files, _host, _netlink, _network
from . import _model

NAMESPACE_PATTERNS = ("/run/netns/*", "/run/docker/netns/*")
"""Where container runtimes keep the network namespaces of pods."""

RESULT_DIRECTORIES = ("/var/lib/cni/results", "/var/lib/cni/cache/results")
"""Where they keep the input and the result of the plugins of each sandbox."""

# From api.proto of the Container Runtime Interface.
_ITEMS_FIELD = 1
_ID_FIELD = 1
_STATE_FIELD = 3
_SANDBOX_READY = 0


class NetworkNamespace(NamedTuple):
    path: str
    links: list[_netlink.Link]
    addresses: list[_netlink.Address]


def list_namespace_paths() -> list[str]:
    paths = []
    for pattern in NAMESPACE_PATTERNS:
        paths.extend(glob.glob(pattern))
    return sorted(paths)


def read_namespaces() -> list[NetworkNamespace] | None:
    """Read the network namespaces of all pods. Return None if one cannot be read."""
    namespaces = []
    for path in list_namespace_paths():
        try:
            links, addresses = _network.call_in_namespace(
                path, lambda: (_netlink.list_links(), _netlink.list_addresses())
            )
            namespaces.append(NetworkNamespace(path, links, addresses))
        except ImportError:
            return None
        except OSError as error:
            # The file of a pod that starts or ends is gone, or is not a namespace.
            if error.errno not in (errno.ENOENT, errno.EINVAL):
                return None
    return namespaces


def list_sandboxes() -> dict[str, bool] | None:
    """Ask the container runtime whether each sandbox is ready, by its ID. Return None if it does not answer.

    A sandbox that is being created may be absent.
    """
    is_ready = {}
    try:
        response = _cri.call("RuntimeService/ListPodSandbox")
        for sandbox in _protobuf.read_repeated_field(response, _ITEMS_FIELD):
            sandbox_id = _protobuf.read_field(sandbox, _ID_FIELD).decode()
            is_ready[sandbox_id] = _protobuf.read_integer(sandbox, _STATE_FIELD) == _SANDBOX_READY
    except (_host.HostError, _protobuf.ProtobufError):
        return None
    return is_ready


def read_cni_results(network: str) -> Iterator[dict[str, Any]]:
    """Yield the cached input and result of the CNI plugins, for each sandbox of a network."""
    for directory in RESULT_DIRECTORIES:
        for name in _files.list_directory(directory):
            if not name.startswith(f"{network}-"):
                continue
            result = _model.parse_object(_files.read_file(f"{directory}/{name}"))
            if result.get("networkName") == network and "containerId" in result:
                yield result
