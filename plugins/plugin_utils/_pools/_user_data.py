# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the user data with which a machine joins a pool."""

from __future__ import annotations

import json
import shlex
from collections.abc import Mapping
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology

LARGEST = 16000
"""Bytes. AWS takes 16 KB, and other clouds more."""

UNIT = "/etc/systemd/system/pool-agent.service"
START = (["systemctl", "daemon-reload"], ["systemctl", "enable", "--now", "--no-block", "pool-agent.service"])


def servers(topology: Topology) -> list[str]:
    """Where a new machine finds the API. The masters are in it only if there is no name that outlives them."""
    api = topology["api"]
    return [api["endpoint"]] if api["has_own_endpoint"] else list(api["servers"].values())


def files(join: Mapping[str, Any], *, loader: str, unit: str) -> dict[str, str]:
    return {
        "/etc/kubernetes/pool/join.json": json.dumps(join, indent=1) + "\n",
        "/etc/kubernetes/pool/load_agent.py": loader,
        UNIT: unit,
    }


class _Dumper(yaml.SafeDumper):
    """Writes a text of several lines as it is."""


_Dumper.add_representer(
    str, lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:str", text, "|" if "\n" in text else None)
)


def cloud_config(content: Mapping[str, str]) -> str:
    entries = [{"path": path, "permissions": "0600", "content": text} for path, text in content.items()]
    return "#cloud-config\n" + yaml.dump(
        {"write_files": entries, "runcmd": list(START)}, Dumper=_Dumper, sort_keys=False
    )


def script(content: Mapping[str, str]) -> str:
    """The same for a shell. printf is a part of it, so the token is in the arguments of no process."""
    writes = [f"printf %s {shlex.quote(text)} >{path}" for path, text in content.items()]
    return "\n".join(
        [
            "#!/bin/sh",
            "set -eu",
            "umask 022",
            "mkdir -p /etc/kubernetes/pool",
            "umask 077",
            *writes,
            *map(shlex.join, START),
            "",
        ]
    )
