#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: package_upgrades_info
short_description: Internal. List the packages that can be upgraded
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Fetches the current package lists into a temporary directory, and asks C(apt) or C(dnf) what an upgrade would do. The lists of the host stay as they are.
  - Fails if a source cannot be read.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import shutil
import tempfile
from pathlib import Path

from ..module_utils import _module
from ..module_utils._host import _host
from ..module_utils._packages import _apt, _dnf, _model


def plan_upgrade(work: Path) -> list[_model.PackageChange]:
    if shutil.which("apt-get", path=_host.SEARCH_PATH) and not Path("/etc/redhat-release").exists():
        return _apt.plan_upgrade(work=work)
    if shutil.which("dnf", path=_host.SEARCH_PATH):
        return _dnf.plan_upgrade(work=work)
    raise _host.HostError("This host has neither apt nor dnf.")


def main() -> None:
    module = _module.HostModule(argument_spec={}, supports_check_mode=True)
    with (
        module.failing_on(_host.HostError, OSError),
        # The lists are large, and /tmp may be in memory.
        tempfile.TemporaryDirectory(prefix="quorate-packages-", dir="/var/tmp") as work,
    ):
        changes = plan_upgrade(Path(work))
    module.exit_json(changed=False, packages=sorted({change.name for change in changes}))


if __name__ == "__main__":
    main()
