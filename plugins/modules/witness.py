#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: witness
short_description: Internal. Check the inventory and the keys of the control node against the running cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The task loops over the hosts that may be witnesses, and is delegated to each. A host is asked only if the answers so far leave a question open.
    In a healthy cluster that is one master, and one member if etcd has hosts of its own.
  - The last call decides. It fails if the inventory lacks masters or members, if C(pki) is older than the cluster, or if a pool's token is outdated.
  - If C(pki) is missing or outdated, it first takes a copy that the masters confirm, also in check mode. Only a copy that the passphrase opens counts.
  - Nothing else that a host returns becomes a key or a CA. It can make the run stop, and it tells the versions of a cluster that has no record of them.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  again:
    description:
      - Whether to ask although this run has done so since it took the run lock.
    type: bool
    default: false
  all_nodes:
    description:
      - Whether the inventory also has to have all workers, but those of pools.
    type: bool
    default: false
  host:
    description:
      - The host that the task is delegated to.
    type: str
    default: ""
  leaving:
    description:
      - Hosts that the run removes. The inventory may lack them.
    type: list
    elements: str
    default: []
  lost:
    description:
      - Hosts that the user has confirmed to be lost for good.
    type: list
    elements: str
    default: []
  older_keys:
    description:
      - Whether O(purpose=restore) may go back to the keys of an older C(pki).
    type: bool
    default: false
  provisional:
    description:
      - Whether to skip the check if the topology has to be computed again, because the records of the control node were outdated.
    type: bool
    default: false
  purpose:
    description:
      - V(change) needs a witness, unless the cluster is new or the masters are confirmed to be lost.
      - V(upkeep) is the same, but accepts a cluster that can still be given back to kubeadm. V(adopt) also accepts one that is half adopted.
      - V(use) only warns if no master answers.
      - V(report) never fails.
      - V(restore) takes hosts that do not run as lost, because the user confirms the restore.
      - V(reset) does so too, and accepts any keys, because it gives no host any.
    type: str
    choices: [adopt, change, report, reset, restore, upkeep, use]
    default: change
  question:
    description:
      - What the host is asked. The action plugin sets it.
    type: dict
    default: {}
  snapshot_directory:
    description:
      - Directory of the snapshots on the control node. One of them shows that a cluster has run.
    type: path
    default: ""
  applies_settings:
    description:
      - Whether the run applies the settings of the inventory. Then the checkout must have what was applied last.
    type: bool
    default: false
  allow_outdated:
    description:
      - Whether the run goes on without what was applied last.
    type: bool
    default: false
  start_empty:
    description:
      - Whether the run may build an empty cluster in place of one that the hosts have lost.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import hashlib
from typing import Any

from ..module_utils import _module
from ..module_utils._components import _observe as _components_observe
from ..module_utils._etcd import _client
from ..module_utils._host import _files, _host
from ..module_utils._kubernetes import _observe as _kubernetes_observe
from ..module_utils._witness import _peers_observe, _versions
from ..module_utils._witness._question import Question

ARGUMENT_SPEC: dict[str, Any] = {
    "question": {"type": "dict", "default": {}},
    # For the action plugin.
    "again": {"type": "bool", "default": False},
    "all_nodes": {"type": "bool", "default": False},
    "host": {"type": "str", "default": ""},
    "leaving": {"type": "list", "elements": "str", "default": []},
    "lost": {"type": "list", "elements": "str", "default": []},
    "older_keys": {"type": "bool", "default": False, "no_log": False},
    "provisional": {"type": "bool", "default": False},
    "purpose": {
        "type": "str",
        "choices": ["adopt", "change", "report", "reset", "restore", "upkeep", "use"],
        "default": "change",
    },
    "snapshot_directory": {"type": "path", "default": ""},
    "applies_settings": {"type": "bool", "default": False},
    "allow_outdated": {"type": "bool", "default": False},
    "start_empty": {"type": "bool", "default": False},
}

MAX_FILE_BYTES = 2**20
LIST_SECONDS = 30


def build_report(question: Question) -> dict[str, Any]:
    """Report the host's peers, certificates and versions. C(plugin_utils/_state/_witness/_host_report.py) reads the result.

    Of files with secrets, the answer has only digests and the names of keys.
    """
    records = _components_observe.read_records()
    digests = _hash_files(question["digests"])
    connection = _client.EtcdConnection.for_local_member(question["endpoints"])
    balancer = _read_text(question["balancer"])
    contents = {path: _read_text(path) for path in question["contents"]}
    encryption_keys = _components_observe.read_key_names([question["encryption"]])

    members = None
    if "etcd" in records:
        members = _peers_observe.observe_members(connection, expected=question["members"])
    masters = None
    if "kube-apiserver" in records:
        masters = _peers_observe.observe_masters(port=question["port"], balancer=balancer, expected=question["masters"])
    nodes = _list_nodes(question["nodes"], port=question["port"]) if question["nodes"] else []
    etcd_client_config = "".join(_read_text(path) for path in question["storage"])
    endpoints = _peers_observe.observe_endpoints(etcd_client_config, expected=list(question["members"].values()))

    binaries = question["programs"]
    component_config = "\n".join(_read_text(path) for path in binaries["files"])
    return {
        "components": sorted(records),
        "contents": contents,
        "digests": digests,
        "encryption_keys": encryption_keys,
        "members": members,
        "masters": masters,
        "endpoints": endpoints,
        "nodes": nodes,
        "versions": _versions.find_versions(component_config, directory=binaries["directory"]),
    }


def _list_nodes(selector: str, *, port: int) -> list[str] | None:
    """Return the names of the Nodes that a label selector matches, or None if the local API server fails."""
    server = f"https://127.0.0.1:{port}"
    addresses = _kubernetes_observe.read_node_addresses(server, selector=selector, timeout=LIST_SECONDS)
    return None if addresses is None else list(addresses)


def _hash_files(paths: list[str]) -> dict[str, str]:
    """Return the digest of each file that exists and is not empty."""
    digests = {}
    for path in paths:
        content = _files.read_file(path)
        if content:
            digests[path] = hashlib.sha256(content).hexdigest()
    return digests


def _read_text(path: str) -> str:
    content = _files.read_file(path) or b""
    return content[:MAX_FILE_BYTES].decode("utf-8", "replace")


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Reading the state of this host failed"):
        report = build_report(module.params["question"])
    module.exit_json(changed=False, testimony=report)


if __name__ == "__main__":
    main()
