#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: audit_log_info
short_description: Internal. Find the clients of some APIs in the audit log of an API server
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the newest 256 MiB of the log and of its rotated files. It does not read compressed files.
  - The components of Kubernetes are left out, because they are upgraded too. So are requests that were denied.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  apis:
    description:
      - The resources to look for, each with C(api_version) and C(plural).
    type: list
    elements: dict
    required: true
  path:
    description:
      - The value of the flag C(audit-log-path).
    type: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import glob
import json
import os
import re
from collections.abc import Collection, Iterator
from typing import Any

from ..module_utils import _component_table, _module
from ..module_utils._problem import to_one_line

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    "apis": {"type": "list", "elements": "dict", "required": True},
    "path": {"type": "str", "required": True},
}

MAX_BYTES = 256 * 2**20
MAX_LINE_BYTES = 4 * 2**20
MAX_CLIENTS = 200
TIME = re.compile(rb'"stageTimestamp":"([\dT:-]{19})')
PACKAGES = _component_table.get_component_packages()


def list_files(path: str) -> list[str]:
    """Return the log and its rotated files, which have their time in the name. The newest comes first."""
    stem, extension = os.path.splitext(glob.escape(path))
    rotated = sorted(glob.glob(f"{stem}-????-??-??T*{extension}"), reverse=True)
    return [name for name in (path, *rotated) if os.path.isfile(name)]


def read_last_lines(path: str, *, size: int) -> Iterator[bytes]:
    """Yield the lines in the last bytes of a file. The first one and very long ones are cut."""
    with open(path, "rb") as file:
        file.seek(max(0, os.fstat(file.fileno()).st_size - size))
        while line := file.readline(min(size, MAX_LINE_BYTES)):
            size -= len(line)
            yield line


class ClientFinder:
    """Collects the clients of resources, which are written as GROUP/VERSION/PLURAL."""

    def __init__(self, apis: Collection[str]) -> None:
        self._apis = apis
        self._last_calls: dict[tuple[str, str, str], str] = {}
        self._beginnings: dict[str, str] = {}
        self._unread: set[str] = set()

    def read(self, path: str) -> dict[str, Any]:
        remaining = MAX_BYTES
        for name in list_files(path):
            try:
                size = min(remaining, os.path.getsize(name))
                remaining -= size
                self._read_file(name, size=size)
            except OSError as error:
                self._unread.add(f"{name}: {error.strerror}")
        if not self._beginnings:
            self._unread.add(f"the clients of removed APIs: audit-log-path ({path}) names no file with events in JSON")
        clients = [
            {"user": user, "agent": agent, "api": api, "last": last}
            for (user, agent, api), last in sorted(self._last_calls.items())
        ]
        return {"clients": clients, "since": min(self._beginnings.values(), default=""), "unread": sorted(self._unread)}

    def _read_file(self, name: str, *, size: int) -> None:
        # Parsing all lines would take many times as long.
        versions = "|".join(re.escape(api.rpartition("/")[0]) for api in self._apis)
        candidate = re.compile(f'"requestURI":"/apis/({versions})/'.encode())
        for line in read_last_lines(name, size=size):
            if name not in self._beginnings and (time := TIME.search(line)):
                self._beginnings[name] = f"{time[1].decode()}Z"
            if not candidate.search(line):
                continue
            try:
                self._add(json.loads(line))
            except (AttributeError, KeyError, RecursionError, TypeError, ValueError):
                # A line that was cut, or a request for no resource.
                continue

    def _add(self, event: dict[str, Any]) -> None:
        target = event["objectRef"]
        api = f"{target['apiGroup']}/{target['apiVersion']}/{target['resource']}"
        user = event["user"]["username"]
        agent = event.get("userAgent", "").partition(" ")[0]
        is_component = user.startswith("system:") and PACKAGES.get(agent.partition("/")[0]) == "kubernetes"
        is_denied = event.get("responseStatus", {}).get("code") in (401, 403)
        if api not in self._apis or is_component or is_denied:
            return
        key = (to_one_line(user), to_one_line(agent), api)
        if key not in self._last_calls and len(self._last_calls) >= MAX_CLIENTS:
            self._unread.add(f"the clients of removed APIs after the first {MAX_CLIENTS}")
            return
        self._last_calls[key] = max(self._last_calls.get(key, ""), f"{event['stageTimestamp'][:19]}Z")


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    apis = {f"{api['api_version']}/{api['plural']}" for api in module.params["apis"]}
    module.exit_json(changed=False, **ClientFinder(apis).read(module.params["path"]))


if __name__ == "__main__":
    main()
