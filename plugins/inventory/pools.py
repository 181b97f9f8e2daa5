# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: pools
short_description: List the machines of pools
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the Nodes of a cluster, and adds those of pools to the group C(pools), and to C(pool_NAME) for each pool. A dash in the name becomes an underscore.
  - Each host has C(ansible_host), which is the address with which it joined, and C(pool_name), C(pool_node_ready) and C(pool_node_labels).
  - The name of the file has to end with C(pools.yml). Use it for your own plays. The playbooks of the collection do not need it.
extends_documentation_fragment:
  - ansible.builtin.constructed
options:
  plugin:
    description: The name of this plugin.
    type: str
    required: true
    choices: [quorate.kubernetes.pools]
  kubeconfig:
    description:
      - A kubeconfig that the collection has written, whose user may list nodes. A relative path starts at the directory of this file.
    type: str
    default: admin.kubeconfig
"""

EXAMPLES = r"""
# machines.pools.yml
plugin: quorate.kubernetes.pools
kubeconfig: inventory/admin.kubeconfig
groups:
  ready: pool_node_ready
"""

import base64
import os
import tempfile
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin, Constructable

from ..module_utils._host import _host, _http
from ..module_utils._kubernetes import _client, _node_plan
from ..module_utils._pools import _model


def _connect(kubeconfig: Path) -> _client.Client:
    config = yaml.safe_load(kubeconfig.read_text(encoding="utf-8"))
    cluster = config["clusters"][0]["cluster"]
    user = config["users"][0]["user"]
    credentials = {
        "ca": cluster["certificate-authority-data"],
        "certificate": user["client-certificate-data"],
        "key": user["client-key-data"],
    }
    # The module ssl loads a client certificate only from files.
    with tempfile.TemporaryDirectory() as directory:
        paths = {name: os.path.join(directory, name) for name in credentials}
        for name, content in credentials.items():
            Path(paths[name]).write_bytes(base64.b64decode(content))
        context = _http.create_tls_context(**paths)
    return _client.Client(cluster["server"], context=context)


def _list_pool_nodes(kubeconfig: Path) -> list[dict[str, Any]]:
    try:
        client = _connect(kubeconfig)
        return client.list_objects(_client.NODES.path(), query={"labelSelector": _model.POOL})
    except (LookupError, TypeError, ValueError, yaml.YAMLError):
        raise AnsibleParserError(
            f"{kubeconfig} is not a kubeconfig with a client certificate in it. The playbook kubeconfig writes one."
        ) from None
    except (OSError, _host.HostError, _client.KubernetesError) as error:
        raise AnsibleParserError(f"The machines of pools cannot be listed with {kubeconfig}: {error}") from error


class InventoryModule(BaseInventoryPlugin, Constructable):
    """Lists the nodes of pools."""

    NAME = "quorate.kubernetes.pools"

    def verify_file(self, path: str) -> bool:
        return bool(super().verify_file(path)) and path.endswith(("pools.yml", "pools.yaml"))

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        strict = self.get_option("strict")
        inventory.add_group("pools")
        kubeconfig = Path(path).parent / os.path.expanduser(self.get_option("kubeconfig"))
        for node in _list_pool_nodes(kubeconfig):
            summary = _node_plan.summarize_node(node)
            pool = _model.get_label(node, _model.POOL)
            name = summary["name"]
            group = inventory.add_group(f"pool_{pool.replace('-', '_')}")
            inventory.add_child("pools", group)
            inventory.add_host(name, group=group)
            # Labels cannot have the characters of a template.
            variables = {
                "ansible_host": _model.get_label(node, _model.ADDRESS),
                "pool_name": pool,
                "pool_node_ready": summary["ready"],
                "pool_node_labels": summary["labels"],
            }
            for variable, value in variables.items():
                inventory.set_variable(name, variable, value)
            self._set_composite_vars(self.get_option("compose"), variables, name, strict=strict)
            self._add_host_to_composed_groups(self.get_option("groups"), variables, name, strict=strict)
            self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, name, strict=strict)
