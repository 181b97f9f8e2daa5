#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: trust_store
short_description: Internal. Keep CAs in the trust store of the operating system
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Adds these CAs to the trust store of Debian or Red Hat, and removes those that it has added earlier. Other CAs stay.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  cas:
    description:
      - The certificate of each CA by its file name.
    type: dict
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _host, _trust_store

ARGUMENT_SPEC: dict[str, Any] = {
    "cas": {"type": "dict", "required": True},
}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, prefix="Changing the trusted CAs failed"):
        plan = _trust_store.converge(module.params["cas"], apply=not module.check_mode)
    module.exit_json(changed=bool(plan), plan=plan, diff=_diff.format_plan(plan))


if __name__ == "__main__":
    main()
