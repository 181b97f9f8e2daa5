"""All parts of the collection agree on the time in the name of a file."""

from __future__ import annotations

import re
import runpy

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _timestamp
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._snapshot_plan import SNAPSHOT_NAME
from tests.checkout import ROOT


def test_name_gives_the_time_back():
    name = f"{_timestamp.format_timestamp(1_800_000_000)}.db"
    assert name == "20270115T080000Z.db"
    assert SNAPSHOT_NAME.fullmatch(name)
    assert _timestamp.parse_timestamp(name, suffix=".db") == 1_800_000_000


@pytest.mark.parametrize("name", ["20271315T080000Z.db", "20270115T080000Z.pki.vault", "latest.db", ""])
def test_other_name_has_no_time(name):
    assert _timestamp.parse_timestamp(name, suffix=".db") is None


@pytest.mark.parametrize(
    ("script", "constant"),
    [
        ("etcd/files/upload_snapshot.py", "NAME"),
        ("monitoring/files/host_metrics.py", "SNAPSHOT"),
    ],
)
def test_script_that_cannot_import_the_pattern_has_the_same_one(script, constant):
    assert runpy.run_path(str(ROOT / "roles" / script))[constant] == SNAPSHOT_NAME


def test_tasks_and_scripts_write_the_same_format():
    paths = [*ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("roles/*/files/*.py")]
    formats = {found for path in paths for found in re.findall(r"%Y%m[%\w]*", path.read_text(encoding="utf-8"))}
    assert formats == {_timestamp.FORMAT}
