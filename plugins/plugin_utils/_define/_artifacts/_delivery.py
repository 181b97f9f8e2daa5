# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which proxy a host gets for its downloads, and reads which of them failed."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from ..._settings._programs import _container_runtime

MAX_REASON_LENGTH = 400


def build_proxy_environment(settings: Mapping[str, Any]) -> dict[str, str]:
    """Return the environment for the downloads of a host, from the arguments of the module artifacts."""
    # A mirror is in the user's own network.
    if settings["source"] != "official":
        return {}
    environment = _container_runtime.build_proxy_environment(settings["proxy"])
    if "node" in settings["kinds"]:
        return environment
    # Other hosts have no container runtime, so they do not know the login.
    return {name: value for name, value in environment.items() if "@" not in value}


def read_failed_downloads(result: Mapping[str, Any], *, offered: Collection[str]) -> dict[str, str]:
    """Return the reason for each file that a host did not get, by path.

    The host is not trusted. It can only name the files that it was offered, each with one line of text.
    """
    returned = result.get("failed_downloads")
    if not isinstance(returned, Mapping):
        return {}
    return {path: _make_printable(returned[path]) for path in offered if path in returned}


def _make_printable(reason: object) -> str:
    return "".join(character if character.isprintable() else " " for character in str(reason)[:MAX_REASON_LENGTH])
