# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The programs of CRI-O and Docker, which the lab builds."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.lab import runtimes
from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table

INVENTORY = Path(runtimes.__file__).parents[1] / "molecule/runtimes/inventory/group_vars/all/runtimes.yml"


@pytest.mark.parametrize("package", sorted(runtimes.VERSIONS))
def test_a_package_has_all_files_that_the_collection_installs(package: str) -> None:
    built = [*runtimes.SOURCES[package], *runtimes.COPIED.get(package, ()), *runtimes.OF_THIS_MACHINE.get(package, ())]
    assert sorted(built) == sorted(_component_table.build_artifact_table()[package]["files"])


def test_the_scenario_uses_the_versions_that_are_built() -> None:
    versions = yaml.safe_load(INVENTORY.read_text(encoding="utf-8"))["cluster_versions"]
    assert {package: versions[package] for package in runtimes.VERSIONS} == runtimes.VERSIONS
