# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings in the form of version 2 that containerd ignores.

Since 2.3 it migrates most others, also in a file of version 3, as the collection writes it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

VARIABLE = "container_runtime_config"
SERVER = "io.containerd.grpc.v1.cri"
IMAGES = "io.containerd.cri.v1.images"
RUNTIME = "io.containerd.cri.v1.runtime"

IGNORED = {
    "containerd.runtimes": f"Move it to the table {RUNTIME}",
    # These three are migrated only beside containerd.runtimes.
    **{
        f"containerd.{key}": f"Write it as {key} in the table {IMAGES}"
        for key in ("disable_snapshot_annotations", "discard_unpacked_layers", "snapshotter")
    },
    "systemd_cgroup": "Remove it. The collection sets SystemdCgroup",
}
"""The keys of the table SERVER that are not migrated, each with the remedy."""


def find_problems(config: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield each setting of a former version, and the remedy."""
    if str(config.get("version")) in ("1", "2"):
        yield f"{VARIABLE} has a former version, but the collection writes the tables of version 3", "Remove version"
    plugins = config.get("plugins")
    tables = plugins if isinstance(plugins, Mapping) else {}
    if any(_list_keys(tables.get("cri"))):
        yield f"containerd ignores the table cri of {VARIABLE}", f"Move its keys to the tables {IMAGES} and {RUNTIME}"
    for key in _list_keys(tables.get(SERVER)):
        if key in IGNORED:
            yield f"containerd ignores {key} in the table {SERVER} of {VARIABLE}", IGNORED[key]


def _list_keys(settings: Any) -> Iterator[str]:
    """Yield the keys of a table. Those below C(containerd) have moved to different tables, so each is yielded."""
    for key, value in settings.items() if isinstance(settings, Mapping) else ():
        if key == "containerd":
            yield from (f"{key}.{inner}" for inner in _list_keys(value))
        elif value is not None:
            yield str(key)
