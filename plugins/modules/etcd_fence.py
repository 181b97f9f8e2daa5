#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_fence
short_description: Internal. Record in etcd which former clusters it replaces
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Before the member of a master starts, it asks its former peers for this record. If it finds its own cluster there, it stays stopped.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
  - quorate.kubernetes._internal
options:
  clusters:
    description:
      - IDs of the former clusters, in hexadecimal.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._etcd import _client, _model
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "clusters": {"type": "list", "elements": "str", "required": True},
}

# roles/etcd/files/fence_member.py reads these keys.
PREFIX = "/quorate/replaced/"
RETRY_SECONDS = 30


def run(params: dict[str, Any], *, apply: bool) -> list[str]:
    client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
    plan = []
    for cluster in params["clusters"]:
        answer = json.loads(client.retry(["get", PREFIX + cluster], timeout=RETRY_SECONDS))
        if answer.get("kvs"):
            continue
        plan.append(f"record that the etcd cluster {cluster} is replaced")
        if apply:
            client.retry(["put", PREFIX + cluster, cluster], timeout=RETRY_SECONDS)
    return plan


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    plan = []
    with module.failing_on(_model.EtcdError, _host.HostError, prefix="The former etcd cluster cannot be recorded"):
        try:
            plan = run(module.params, apply=not module.check_mode)
        except _model.EtcdError as error:
            # A full database has to be restored before space can be freed.
            if "database space exceeded" not in str(error):
                raise
            module.warn("etcd is full, so it cannot fence lost masters. Keep them off, and run maintain_etcd.")
    module.exit_json(changed=bool(plan), plan=plan, diff=_diff.format_plan(plan))


if __name__ == "__main__":
    main()
