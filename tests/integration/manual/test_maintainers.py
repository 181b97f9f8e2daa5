"""The commands of the pages for maintainers, in a clone."""

from __future__ import annotations

import subprocess
import sys

import pytest
import yaml

from tests.manual.pages import ROOT
from tests.manual.reader import Reader

pytestmark = pytest.mark.long


@pytest.fixture
def reader(tmp_path):
    clone = tmp_path / "clone"
    subprocess.run(["git", "clone", "--quiet", "--shared", ROOT, clone], check=True)
    (clone / ".venv").symlink_to(sys.prefix)
    return Reader(clone, {}, {"ANSIBLE_CONFIG": str(clone / "ansible.cfg")})


def test_release_gets_its_changelog_and_a_package_without_tests(reader):
    version = "99.0.0"
    galaxy = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))
    reader.write("galaxy.yml", yaml.safe_dump({**galaxy, "version": version}))
    reader.write("changelogs/fragments/next.yml", "bugfixes:\n  - A fault is gone.\n")
    assert "README.md:" in reader.follow("release-find-pages").output
    reader.follow("release-changelog")
    changelog = yaml.safe_load((reader.directory / "changelogs/changelog.yaml").read_text(encoding="utf-8"))
    assert "A fault is gone." in changelog["releases"][version]["changes"]["bugfixes"]
    assert version in (reader.directory / "CHANGELOG.md").read_text(encoding="utf-8")
    files = reader.replacing({"1.0.0": version}).follow("release-package").output.splitlines()
    assert "playbooks/site.yml" in files
    assert [name for name in files if name.startswith(("tests/unit", "molecule"))] == []


def test_schemas_are_those_that_the_command_generates(reader):
    written = reader.follow("generate-schemas").output
    assert "kubernetes" in written
    assert reader.type("git status --porcelain --untracked-files=no").output == ""
