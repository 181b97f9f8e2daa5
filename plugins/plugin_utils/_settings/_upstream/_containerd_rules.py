# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings of containerd in the form of version 2, which most guides still show.

containerd ignores them in a file of version 3, as the collection writes it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ....module_utils._problem import show_name

VARIABLE = "container_runtime_config"
SERVER = "io.containerd.grpc.v1.cri"
IMAGES = "io.containerd.cri.v1.images"
RUNTIME = "io.containerd.cri.v1.runtime"

SERVER_KEYS = (
    "disable_tcp_service",
    "enable_tls_streaming",
    "stream_idle_timeout",
    "stream_server_address",
    "stream_server_port",
    "x509_key_pair_streaming",
)
"""What has stayed in the table of version 2."""

IMAGE_KEYS = (
    "containerd.disable_snapshot_annotations",
    "containerd.discard_unpacked_layers",
    "containerd.snapshotter",
    "image_decryption",
    "image_pull_progress_timeout",
    "image_pull_with_sync_fs",
    "max_concurrent_downloads",
    "stats_collect_period",
)
"""What has moved to the top of the table for images."""

SUCCESSORS = {
    "registry": "Set container_runtime_registries instead",
    "sandbox_image": f"Write it as pinned_images.sandbox in the table {IMAGES}",
    "systemd_cgroup": "Remove it. The collection sets SystemdCgroup",
}


def find_problems(config: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield each setting of a former version, and the remedy."""
    if str(config.get("version")) in ("1", "2"):
        yield f"{VARIABLE} has a former version, but the collection writes the tables of version 3", "Remove version"
    plugins = config.get("plugins")
    for table in (SERVER, "cri"):
        settings = plugins.get(table) if isinstance(plugins, Mapping) else None
        for key in _list_keys(settings):
            if table != SERVER or key not in SERVER_KEYS:
                yield f"containerd ignores {show_name(key)} in the table {table} of {VARIABLE}", _advise(key)


def _list_keys(settings: Any) -> Iterator[str]:
    """Yield the keys of a table. Those below C(containerd) have moved to different tables, so each is yielded."""
    for key, value in settings.items() if isinstance(settings, Mapping) else ():
        if key == "containerd":
            yield from (f"{key}.{inner}" for inner in _list_keys(value))
        elif value is not None:
            yield str(key)


def _advise(key: str) -> str:
    if key in SUCCESSORS:
        return SUCCESSORS[key]
    if key in IMAGE_KEYS:
        return f"Write it as {key.rpartition('.')[2]} in the table {IMAGES}"
    return f"Move it to the table {SERVER if key in SERVER_KEYS else RUNTIME}"
