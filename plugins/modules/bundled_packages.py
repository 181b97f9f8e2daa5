#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundled_packages
short_description: Internal. Install packages of the distribution from a bundle
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The host needs no route and no package lists. Its C(apt) or C(dnf) resolves the packages against the index of the bundle, and the action sends
    only the files that this needs.
  - The sources of the host are neither read nor changed. No package is downgraded or removed. A dependency is upgraded only if a new package needs that.
  - The services of the packages C(haproxy) and C(keepalived) are not started, because the cluster has units of its own.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  names:
    description:
      - The packages that the host lacks.
    type: list
    elements: str
    required: true
  state:
    description:
      - V(checked) changes nothing, and fails if V(present) would be refused.
    type: str
    choices: [checked, present]
    default: present
  bundle:
    description:
      - The directory of the unpacked bundle, on the control node.
    type: path
  manager:
    description:
      - The package manager. The action sets it.
    type: str
    choices: [apt, dnf]
  index:
    description:
      - The files of the index by path, in Base64. The action sets it.
    type: dict
    default: {}
  archive:
    description:
      - A tar file on the host with the packages. The action sets it.
    type: path
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import base64
import contextlib
import shutil
import tarfile
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._host import _files, _host
from ..module_utils._packages import _apt, _dnf, _model

ARGUMENT_SPEC: dict[str, Any] = {
    "archive": {"type": "path"},
    "bundle": {"type": "path"},
    "index": {"type": "dict", "default": {}},
    "manager": {"type": "str", "choices": [_model.APT, _model.DNF]},
    "names": {"type": "list", "elements": "str", "required": True},
    "state": {"type": "str", "choices": ["checked", "present"], "default": "present"},
}

PRESET = "/run/systemd/system-preset/00-quorate.preset"
UNUSED_SERVICES = ("haproxy.service", "keepalived.service")


class PackageInstallation:
    """Installs packages from a repository in a temporary directory. The plan needs only the index."""

    def __init__(self, params: Mapping[str, Any], *, work: Path) -> None:
        self._params = params
        self._manager: Any = _dnf if params["manager"] == _model.DNF else _apt
        self._work = work
        self._repository = work / "repository"

    def plan(self) -> list[_model.PackageChange]:
        for name, content in self._params["index"].items():
            self._prepare_path(name).write_bytes(base64.b64decode(content))
        changes: list[_model.PackageChange] = self._manager.plan(
            self._params["names"], repository=self._repository, work=self._work
        )
        if harmful := _model.find_harmful_changes(changes):
            raise _host.HostError(f"{self._params['manager']} would have to {', '.join(map(str, harmful))}.")
        return changes

    def apply(self) -> None:
        with tarfile.open(self._params["archive"]) as tar:
            for member in tar:
                if content := tar.extractfile(member):
                    with self._prepare_path(member.name).open("wb") as file:
                        shutil.copyfileobj(content, file)
        with _disable_unused_services():
            self._manager.install(self._params["names"], repository=self._repository, work=self._work)

    def _prepare_path(self, name: str) -> Path:
        if not _model.FILE_PATTERN.fullmatch(name):
            raise _host.HostError(f"{name!r} is not a file of a repository.")
        path = self._repository / name
        path.parent.mkdir(parents=True, exist_ok=True)
        return path


@contextlib.contextmanager
def _disable_unused_services() -> Iterator[None]:
    """Keep the services of new packages from starting while the block runs.

    Debian starts them unless a preset forbids it. If the run is killed, the preset is gone after a reboot.
    """
    _files.make_parent_directory(PRESET)
    _files.write_file(PRESET, "".join(f"disable {unit}\n" for unit in UNUSED_SERVICES).encode(), mode="0644")
    try:
        yield
    finally:
        _files.remove_file(PRESET)


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    should_install = module.params["state"] == "present"
    with (
        module.failing_on(_host.HostError, OSError, tarfile.TarError),
        tempfile.TemporaryDirectory(prefix="quorate-packages-") as work,
    ):
        installation = PackageInstallation(module.params, work=Path(work))
        changes = installation.plan()
        if changes and should_install and not module.check_mode:
            installation.apply()
    plan = [str(change) for change in changes]
    module.exit_json(
        changed=should_install and bool(plan),
        plan=plan,
        packages=[change.name for change in changes],
        diff=_diff.format_plan(plan),
    )


if __name__ == "__main__":
    main()
