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

from ..._common._facts._cluster_topology import Topology

MAX_BYTES = 16000
"""Bytes. AWS takes 16 KB, and other clouds more."""

UNIT_PATH = "/etc/systemd/system/pool-agent.service"
START_COMMANDS = (["systemctl", "daemon-reload"], ["systemctl", "enable", "--now", "--no-block", "pool-agent.service"])


def list_api_servers(topology: Topology) -> list[str]:
    """List where a new machine finds the API. These are the masters only if no name outlives them."""
    api = topology["api"]
    return [api["endpoint"]] if api["has_own_endpoint"] else list(api["servers"].values())


def build_files(join: Mapping[str, Any], *, loader: str, unit: str) -> dict[str, str]:
    """Return the content of the files that the user data writes, by path."""
    return {
        "/etc/kubernetes/pool/join.json": json.dumps(join, indent=1) + "\n",
        "/etc/kubernetes/pool/load_agent.py": loader,
        UNIT_PATH: unit,
    }


class _Dumper(yaml.SafeDumper):
    """Writes a text of several lines as it is."""


def _represent_string(dumper: _Dumper, text: str) -> yaml.ScalarNode:
    style = "|" if "\n" in text else None
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style)


_Dumper.add_representer(str, _represent_string)


def format_cloud_config(content: Mapping[str, str]) -> str:
    """Format user data for cloud-init that writes these files and starts the agent."""
    entries = [{"path": path, "permissions": "0600", "content": text} for path, text in content.items()]
    config = {"write_files": entries, "runcmd": list(START_COMMANDS)}
    return "#cloud-config\n" + yaml.dump(config, Dumper=_Dumper, sort_keys=False)


def format_script(content: Mapping[str, str]) -> str:
    """Format a shell script that writes these files and starts the agent."""
    lines = ["#!/bin/sh", "set -eu", "umask 022", "mkdir -p /etc/kubernetes/pool", "umask 077"]
    # printf is built into the shell, so the token is in the arguments of no process.
    lines += [f"printf %s {shlex.quote(text)} >{path}" for path, text in content.items()]
    lines += [shlex.join(command) for command in START_COMMANDS]
    return "\n".join(lines) + "\n"
