# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node asks a host, to check the inventory and the keys against it."""

from __future__ import annotations

from typing import TypedDict


class VersionSources(TypedDict):
    """Where a host finds its versions: these files name binaries below this directory."""

    directory: str
    files: list[str]


class Question(TypedDict):
    """The option C(question) of the module witness.

    Attributes:
        contents: the files to return whole.
        digests: the files with secrets, of which only a digest is returned.
        encryption: the path of the encryption configuration, of which only the names of the keys are returned.
        balancer: the path of the load balancer's configuration, which names the masters.
        storage: the files that name the etcd endpoints of the API server.
        programs: see C(VersionSources).
        port: the port of the API servers.
        endpoints: the client URLs of etcd.
        members: the address of each etcd member in the inventory, by name.
        masters: the address of each master in the inventory, by node name.
        nodes: the label selector of the Nodes to list; empty to list none.
    """

    contents: list[str]
    digests: list[str]
    encryption: str
    balancer: str
    storage: list[str]
    programs: VersionSources
    port: int
    endpoints: list[str]
    members: dict[str, str]
    masters: dict[str, str]
    nodes: str
