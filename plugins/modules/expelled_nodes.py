#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: expelled_nodes
short_description: Internal. Wait until the API servers deny banned nodes, and delete these
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The module does not revoke access. Configure the API servers to deny the nodes first, with P(quorate.kubernetes.authorization_config#filter).
  - The module waits until each running API server denies the users of the nodes. For this test, the control node signs certificates for the same users.
  - Then it deletes the Node objects, their pods and their certificate signing requests. The nodes are not contacted, and pods get no grace period.
  - The service account tokens become invalid together with the pods that they were issued for.
  - Returns the Secrets that the pods had access to, and what has to be rotated.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  names:
    description:
      - Names of the nodes.
    type: list
    elements: str
    required: true
  planned:
    description:
      - The lines that this run has added to C(expelled_hosts.txt), or has tried to add.
    type: list
    elements: str
    default: []
  removed:
    description:
      - Names of nodes that leave although they are not compromised. The API servers have to deny them too. Only those in O(names) are deleted.
      - With them, the module does not wait for an API server that has an authorization file of the user. The result C(report) names it.
    type: list
    elements: str
    default: []
  revoked_users:
    description:
      - Further users that the API servers have to deny.
    type: list
    elements: str
    default: []
  servers:
    description:
      - URL of each API server that has to deny the nodes, by name.
    type: dict
    required: true
  users:
    description:
      - The users of the nodes with their certificates. Set by the action plugin.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - Name of the user.
        type: str
        required: true
      certificate:
        description:
          - Its certificate with the chain, as PEM.
        type: str
        required: true
      key:
        description:
          - Its private key, as PEM.
        type: str
        required: true
  wait_timeout:
    description:
      - Seconds to wait until all API servers deny the nodes. API servers reload their configuration at least once a minute.
    type: int
    default: 90
notes:
  - The page C(docs/security.md#expel-a-compromised-host) of the collection has the procedure.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import dataclasses
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client, _drain_apply, _exposure

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "names": {"type": "list", "elements": "str", "required": True},
    "planned": {"type": "list", "elements": "str", "default": []},
    "removed": {"type": "list", "elements": "str", "default": []},
    "revoked_users": {"type": "list", "elements": "str", "default": []},
    "servers": {"type": "dict", "required": True},
    "users": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "certificate": {"type": "str", "required": True},
            "key": {"type": "str", "required": True, "no_log": True},
        },
    },
    "wait_timeout": {"type": "int", "default": 90},
}

# Every authenticated user may read this path.
PUBLIC_PATH = _client.ApiPath("api")
ANSWER_SECONDS = 5.0
POLL_SECONDS = 0.5


class ExpelledNodes:
    """Banned nodes, as the API knows them. Data that they reported is not trusted."""

    def __init__(self, parameters: Mapping[str, Any]) -> None:
        self._names: list[str] = parameters["names"]
        self._servers: Mapping[str, str] = parameters["servers"]
        self._client = _client.build_module_client(parameters)
        trusted = parameters["identity"]["trusted"]
        self._users = {
            user["name"]: _client.build_tls_context(
                _client.ClientCredentials(user["certificate"], user["key"], trusted)
            )
            for user in parameters["users"]
        }
        self._pods = _drain_apply.list_pods_on_nodes(self._client, self._names)

    def find_accepting_servers(self) -> list[str]:
        """Return a line for each API server that still accepts a user of the nodes.

        Stopped ones are ignored, because they read their configuration when they start.
        """
        with ThreadPoolExecutor(max_workers=max(1, len(self._servers))) as pool:
            answers = list(pool.map(self._check_server, self._servers))
        return [answer for answer in answers if answer]

    def _check_server(self, server: str) -> str:
        accepted = []
        for user, context in self._users.items():
            status = self._request_status(server, context)
            if status == 0:
                break
            if status == 200:
                accepted.append(user)
        return f"the API server of {server} still accepts {', '.join(accepted)}" if accepted else ""

    def _request_status(self, server: str, context: Any) -> int:
        """Return the HTTP status that an API server gives to a user, or 0 if it does not answer."""
        client = _client.Client(self._servers[server], context=context, timeout=ANSWER_SECONDS, retry_seconds=0)
        try:
            client.get_text(PUBLIC_PATH)
        except _client.KubernetesError as error:
            return error.status
        finally:
            client.close()
        return 200

    def find_objects(self) -> dict[str, tuple[_client.ApiPath, str]]:
        """Return the path and UID of each object to delete, by a description of the step.

        Nodes come first, or DaemonSets would create new pods on them.
        """
        to_delete = {}
        for node in self._client.list_objects(_client.NODES.path()):
            name = node["metadata"]["name"]
            uid = node["metadata"]["uid"]
            if name in self._names:
                to_delete[f"delete the Node {name}"] = (_client.NODES.path(name=name), uid)
        for request in _client.iterate_objects(self._client, _client.SIGNING_REQUESTS.path()):
            name = request["metadata"]["name"]
            uid = request["metadata"]["uid"]
            if request["spec"].get("username") in self._users:
                to_delete[f"delete the certificate signing request {name}"] = (
                    _client.SIGNING_REQUESTS.path(name=name),
                    uid,
                )
        for pod in self._pods:
            name = pod["metadata"]["name"]
            namespace = pod["metadata"]["namespace"]
            uid = pod["metadata"]["uid"]
            path = _client.PODS.path(name=name, namespace=namespace)
            to_delete[f"delete the pod {namespace}/{name} on {pod['spec']['nodeName']}"] = (path, uid)
        return to_delete

    def delete(self, objects: Iterable[tuple[_client.ApiPath, str]]) -> None:
        """Delete objects without a grace period, because the kubelets of the nodes may never confirm it.

        Args:
            objects: path and UID of each. A pod that has replaced another on a healthy node can have the same path.
        """
        for path, uid in objects:
            self._client.delete(path, grace_period=0, uid=uid)

    def list_exposed(self) -> dict[str, list[str]]:
        """Return the service accounts and Secrets of the pods."""
        exposure = dataclasses.asdict(_exposure.find_exposed_secrets(self._pods))
        return {kind: list(names) for kind, names in exposure.items()}


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Wait until all API servers refuse the nodes. Then delete their objects, and return the result of the module."""
    nodes = ExpelledNodes(parameters)
    seconds, is_last_attempt = _client.read_wait_part(parameters)
    waiting = []
    # In check mode, the API servers were not configured to refuse the nodes.
    if not check_mode:
        waiting = _polling.wait_for_pending(nodes.find_accepting_servers, timeout=seconds, poll=POLL_SECONDS)
    if waiting:
        result = {"changed": False, "waiting": waiting}
        if is_last_attempt:
            result.update(_build_failure(waiting, parameters["wait_timeout"]))
        return result

    objects = nodes.find_objects()
    if not check_mode:
        nodes.delete(objects.values())
    diff = _diff.format_plan(objects)
    return {"changed": bool(objects), "plan": list(objects), "diff": diff, "waiting": [], **nodes.list_exposed()}


def _build_failure(waiting: list[str], seconds: int) -> dict[str, Any]:
    msg = (
        f"Nothing was deleted, because {'; '.join(waiting)} after {seconds} s. "
        "API servers refuse expelled hosts and revoked users by the file that their flag --authorization-config names. "
        "If they run with other flags, run the playbook site with --limit masters, and then this one again."
    )
    return {"failed": True, "msg": msg}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        result = run(module.params, check_mode=module.check_mode)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
