#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: images
short_description: Internal. Pull the images that a node lacks
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Asks the container runtime that kubelet uses.
  - A failure is a warning, and ends the pulls. The node may get a mirror or a login only with its restart, and kubelet tries again for each pod.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  names:
    description:
      - The images, as a pod would name them.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _cri, _host

ARGUMENT_SPEC: dict[str, Any] = {"names": {"type": "list", "elements": "str", "required": True}}
PULL_SECONDS = 60


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    plan = []
    for name in module.params["names"]:
        try:
            if _cri.has_image(name):
                continue
            if not module.check_mode:
                _cri.pull_image(name, timeout=PULL_SECONDS)
        except _host.HostError:
            module.warn(
                f"A node could not pull {name} before the drains. See docs/reference/upgrades.md#the-registry-is-down."
            )
            break
        plan.append(f"+ {name}")
    module.exit_json(changed=bool(plan), plan=plan, diff=_diff.format_plan(plan))


if __name__ == "__main__":
    main()
