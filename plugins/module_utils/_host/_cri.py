# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks the container runtime that kubelet uses, through the Container Runtime Interface."""

from __future__ import annotations

import re

from .. import _protobuf
from . import _files, _grpc, _host

KUBELET_SETTINGS = "/etc/kubernetes/kubelet/config.yaml"
# From api.proto. In each message that is used here, the image or its name is the first field.
_IMAGE_FIELD = 1


def call(method: str, request: bytes = b"", *, timeout: float = 5.0) -> bytes:
    settings = _files.read_file(KUBELET_SETTINGS) or b""
    endpoint = re.search(rb"(?m)^containerRuntimeEndpoint: (unix://\S+)$", settings)
    if not endpoint:
        raise _host.HostError(f"{KUBELET_SETTINGS} names no container runtime.")
    return _grpc.call(endpoint[1].decode(), f"runtime.v1.{method}", request, timeout=timeout)


def has_image(name: str) -> bool:
    response = call("ImageService/ImageStatus", _encode_image_request(name))
    with _grpc.parsing_answers():
        return bool(_protobuf.read_field(response, _IMAGE_FIELD))


def pull_image(name: str, *, timeout: float) -> None:
    """The runtime uses its own mirrors, logins and proxy."""
    call("ImageService/PullImage", _encode_image_request(name), timeout=timeout)


def _encode_image_request(name: str) -> bytes:
    image = _protobuf.encode_message([(_IMAGE_FIELD, name.encode())])
    return _protobuf.encode_message([(_IMAGE_FIELD, image)])
