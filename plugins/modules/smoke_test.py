#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: smoke_test
short_description: Internal. Test a Kubernetes cluster with pods
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Tests pods, logs and exec, the scheduler, the pod network, Services, DNS and a rolling update, in a namespace of its own.
  - It also tests volumes, LoadBalancer addresses and Traefik, if these add-ons are on.
  - It runs on a master, prints each check and a report, and removes its objects and those of earlier tests.
  - A failed check does not fail the task. See C(passed).
  - Needs the fact C(cluster_topology). It tests the nodes of the play, and the master that it runs on.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - It reads the nodes and looks for objects of earlier tests. The other checks need pods, and are skipped.
  diff_mode:
    support: none
    details:
      - It leaves no object whose difference could be shown. The report names the earlier tests that it removes.
options:
  image:
    description:
      - A CoreDNS image, which the pods of the test run.
    type: str
    required: true
  volume_image:
    description:
      - An image with a shell, for the pods that use a volume. Without it, volumes are not tested.
    type: str
    default: ""
  sample:
    description:
      - Largest number of nodes that get pods.
    type: int
    default: 10
  canary:
    description:
      - Name of a node to test in place of those of the play, also if it is cordoned. It is a failure if this node gets no pods.
    type: str
    default: ""
  cordoned:
    description:
      - Whether cordoned nodes get pods too.
    type: bool
    default: false
  dns_required:
    description:
      - Whether it is a failure if the Service C(kube-dns) has no endpoints. If V(false), DNS is not tested then.
    type: bool
    default: true
  wait_timeout:
    description:
      - Seconds to wait for pods. A request that fails is repeated for a sixth of this time.
    type: float
    default: 120
  check:
    description:
      - The check of this execution. Set by the action plugin.
    type: str
    choices: [nodes, pods, logs, scheduler, network, services, dns, rolling_update, storage, load_balancer_addresses, ingress, cleanup]
  namespace:
    description:
      - Namespace of the test. Set by the action plugin.
    type: str
  nodes:
    description:
      - Names of the nodes that have passed the checks so far. Set by the action plugin.
    type: list
    elements: str
  runner:
    description:
      - Name of the node that the module runs on. Set by the action plugin.
    type: str
  api_servers:
    description:
      - URL of each API server, by the name of its node. Set by the action plugin.
    type: dict
  domain:
    description:
      - Cluster DNS domain. Set by the action plugin.
    type: str
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import dataclasses
from typing import Any

from ..module_utils import _module
from ..module_utils._host import _dns
from ..module_utils._kubernetes import _client
from ..module_utils._smoke import _checks, _model

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "image": {"type": "str", "required": True},
    "volume_image": {"type": "str", "default": ""},
    "sample": {"type": "int", "default": 10},
    "canary": {"type": "str", "default": ""},
    "cordoned": {"type": "bool", "default": False},
    "dns_required": {"type": "bool", "default": True},
    "wait_timeout": {"type": "float", "default": 120},
    "check": {"type": "str", "choices": list(_model.CHECKS)},
    "namespace": {"type": "str"},
    "nodes": {"type": "list", "elements": "str"},
    "runner": {"type": "str"},
    "api_servers": {"type": "dict"},
    "domain": {"type": "str"},
}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    options = {field.name: module.params[field.name] for field in dataclasses.fields(_checks.SmokeTestSettings)}
    settings = _checks.SmokeTestSettings(**options)
    with module.failing_on(_client.KubernetesError):
        context = _client.build_module_context(module.params)
        checks = _checks.SmokeTest(
            settings, connect=lambda server: _client.Client(server, context=context), ask=_dns.check_query
        )
        outcome = checks.run(module.params["check"], preview=module.check_mode)
    module.exit_json(changed=outcome.changed, outcome=outcome.to_dict())


if __name__ == "__main__":
    main()
