#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: package_repository
short_description: Internal. Download the packages that the hosts need from their distribution
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Runs on a connected machine with the distribution of the hosts. It needs no root, and changes nothing there.
  - C(apt) or C(dnf) resolves the packages for an empty system, downloads them from the sources of that machine, and checks their signatures.
  - The action stores them on the control node, as a repository in C(DISTRIBUTION/ARCHITECTURE).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - It creates the empty directory of each repository.
  idempotent:
    support: none
    details:
      - Each call downloads the current packages into a new directory.
options:
  state:
    description:
      - V(observed) only returns the distribution and the architecture of the machine.
    type: str
    choices: [downloaded, observed]
    default: downloaded
  dest:
    description:
      - The directory for the repositories, on the control node.
    type: path
  architectures:
    description:
      - Those of the hosts.
    type: list
    elements: str
    default: []
  machines:
    description:
      - What V(observed) has returned for each connected machine. They share the architectures, and each prefers its own.
    type: list
    elements: dict
    default: []
  names:
    description:
      - The packages for C(apt) and for C(dnf). The action takes them from the inventory.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
import os
import tarfile
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ..module_utils import _module
from ..module_utils._host import _host, _platform
from ..module_utils._packages import _apt, _dnf, _model

ARGUMENT_SPEC: dict[str, Any] = {
    "architectures": {"type": "list", "elements": "str", "default": []},
    "dest": {"type": "path"},
    "machines": {"type": "list", "elements": "dict", "default": []},
    "names": {"type": "dict", "default": {}},
    "state": {"type": "str", "choices": ["downloaded", "observed"], "default": "downloaded"},
}


def find_manager() -> str:
    if os.path.exists("/etc/redhat-release"):
        return _model.DNF
    if os.path.exists("/etc/debian_version"):
        return _model.APT
    raise _host.HostError("It is neither of the Debian family nor of the RHEL family.")


def download(names: Sequence[str], *, manager: str, architecture: str, archive: str) -> None:
    """Write one repository into an archive."""
    # /tmp may be in memory, and the lists of a distribution are large.
    with tempfile.TemporaryDirectory(dir=os.path.dirname(archive)) as work:
        repository = Path(work, "repository")
        repository.mkdir()
        download_packages = _dnf.download if manager == _model.DNF else _apt.download
        packages = download_packages(names, architecture=architecture, repository=repository, work=Path(work))
        files = sorted(str(path.relative_to(repository)) for path in repository.rglob("*") if path.is_file())
        index = [name for name in files if name not in packages.values()]
        description = {"manager": manager, "requested": sorted(names), "index": index, "packages": packages}
        (repository / _model.DESCRIPTION_FILE).write_text(json.dumps(description, indent=1) + "\n", encoding="utf-8")
        with tarfile.open(archive, "w", dereference=True) as tar:
            for name in (*files, _model.DESCRIPTION_FILE):
                tar.add(repository / name, name)


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, required_if=[("state", "downloaded", ["dest"])], supports_check_mode=True
    )
    should_download = module.params["state"] == "downloaded"
    with module.failing_on(_host.HostError, OSError):
        manager = find_manager()
        platform = _platform.describe()
        # Here dest is a directory of this machine, from which the action fetches the archives.
        if should_download and not module.check_mode:
            for architecture in module.params["architectures"]:
                archive = os.path.join(module.params["dest"], f"{architecture}.tar")
                download(module.params["names"][manager], manager=manager, architecture=architecture, archive=archive)
    distribution = _model.get_distribution_id(platform["system"], manager=manager)
    module.exit_json(changed=False, distribution=distribution, architecture=platform["architecture"])


if __name__ == "__main__":
    main()
