# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the container runtime, its CNI library and the kernel know about the pods of a node."""

from __future__ import annotations

import errno
import glob
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _grpc, _host, _netlink, _network
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model

NAMESPACES = ("/run/netns/*", "/run/docker/netns/*")
"""Where container runtimes keep the networks of pods."""

RESULTS = ("/var/lib/cni/results", "/var/lib/cni/cache/results")
"""Where they keep the input and the result of the plugins of each sandbox."""

KUBELET_SETTINGS = "/etc/kubernetes/kubelet/config.yaml"


class Namespace(NamedTuple):
    path: str
    links: list[_netlink.Link]
    addresses: list[_netlink.Address]


def namespace_paths() -> list[str]:
    return sorted(path for pattern in NAMESPACES for path in glob.glob(pattern))


def namespaces() -> list[Namespace] | None:
    """The networks of all pods; None if one cannot be read."""
    found = []
    for path in namespace_paths():
        try:
            found.append(Namespace(path, *_network.inside(path, lambda: (_netlink.links(), _netlink.addresses()))))
        except ImportError:
            return None
        except OSError as error:
            # The file of a pod that starts or ends is gone, or is no namespace.
            if error.errno not in (errno.ENOENT, errno.EINVAL):
                return None
    return found


def sandboxes() -> dict[str, bool] | None:
    """Whether each sandbox of the container runtime is ready, by its ID; None without an answer. One that is being created may be absent."""
    endpoint = re.search(rb"(?m)^containerRuntimeEndpoint: (unix://\S+)$", _files.read_file(KUBELET_SETTINGS) or b"")
    if not endpoint:
        return None
    try:
        answer = _grpc.call(endpoint[1].decode(), "runtime.v1.RuntimeService/ListPodSandbox")
        return {_grpc.data(one, 1).decode(): _grpc.integer(one, 3) == 0 for one in _grpc.values(answer, 1)}
    except _host.HostError:
        return None


def results(network: str) -> Iterator[dict[str, Any]]:
    """What the plugins of a network got and returned, for each sandbox that they have set up."""
    for folder in RESULTS:
        for name in _files.names_in(folder):
            found = _model.parse_object(_files.read_file(f"{folder}/{name}")) if name.startswith(f"{network}-") else {}
            if found.get("networkName") == network and "containerId" in found:
                yield found
