"""No change of the code that pools run lands until a developer has judged it, and only a raise updates their nodes."""

from __future__ import annotations

import shutil
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _pool_revision, _program
from tests import checkout
from tests.gate import pool_code

AGENT = "plugins/module_utils/_pools/_agent.py"
TABLE = "plugins/module_utils/_component_table.py"
METRICS = "roles/monitoring/files/host_metrics.py"
LOADER = "roles/pools/files/load_agent.py"
NEW_CODE = "print('new')\n"


def test_each_change_is_confirmed_or_has_raised_the_revision():
    if advice := pool_code.describe_changes():
        pytest.fail(advice, pytrace=False)


@pytest.fixture
def root(tmp_path, monkeypatch):
    """A copy of the code of pools, with a record that is up to date."""
    for folder in ("plugins/module_utils", "roles/monitoring/files", "roles/node/files", "roles/pools/files"):
        shutil.copytree(checkout.ROOT / folder, tmp_path / folder, ignore=shutil.ignore_patterns("__pycache__"))
    shutil.copy(_pool_revision.CODE_REVISIONS, tmp_path / "revisions.json")
    monkeypatch.setattr(_pool_revision, "CODE_REVISIONS", tmp_path / "revisions.json")
    monkeypatch.setattr(_program, "PLUGINS", tmp_path / "plugins")
    monkeypatch.setattr(pool_code, "ROOT", tmp_path)
    monkeypatch.setattr(pool_code, "RECORD", tmp_path / "record.txt")
    pool_code.RECORD.write_text(pool_code.format_record(pool_code.compute_digests()))
    return tmp_path


def compute_revisions(root):
    script = {"path": "/usr/local/lib/quorate/host_metrics.py", "content": (root / METRICS).read_text()}
    pools = {
        "plain": {"components": []},
        "trusting": {"components": [], "trusted_cas": {"a.crt": "a"}},
        "metrics": {"components": [{"files": [script]}]},
    }
    return {name: _pool_revision.compute(definition) for name, definition in pools.items()}


@pytest.mark.long
@pytest.mark.parametrize(
    ("paths", "command", "updated"),
    [
        ([AGENT, METRICS, LOADER], ["confirm"], []),
        ([AGENT], ["raise"], ["plain", "trusting", "metrics"]),
        ([METRICS, LOADER], ["raise"], ["metrics"]),
        ([AGENT, METRICS], ["raise", "host_metrics.py"], ["metrics"]),
    ],
)
def test_only_a_raise_updates_pools(root, paths, command, updated):
    before = compute_revisions(root)
    for path in paths:
        checkout.append(root, path, NEW_CODE)
    advice = pool_code.describe_changes()
    assert [path for path in (AGENT, METRICS, LOADER) if path in advice] == paths
    pool_code.main(command)
    assert pool_code.describe_changes() == ""
    assert [name for name, revision in compute_revisions(root).items() if revision != before[name]] == updated


def test_raise_that_would_update_nothing_is_refused(root):
    checkout.append(root, LOADER, NEW_CODE)
    with pytest.raises(SystemExit, match="No program with a revision has changed"):
        pool_code.main(["raise"])
    assert LOADER in pool_code.describe_changes()


def test_comments_and_versions_need_no_judgement_and_components_do(root):
    checkout.edit(root, AGENT, "def main() -> None:\n", '# A comment.\ndef main(\n):\n    """A docstring."""\n')
    traefik = _component_table.versions(_component_table.DEFAULT_KUBERNETES)["traefik"]
    checkout.edit(root, TABLE, f'"{traefik}"', '"99.0.0"')
    checkout.append(root, TABLE, "END_OF_LIFE = {}\n")
    assert pool_code.describe_changes() == ""
    checkout.edit(root, TABLE, '"inet kube-network-policies"', '"inet other"')
    assert TABLE in pool_code.describe_changes()


@pytest.mark.parametrize(("theirs", "has_conflict"), [("b.py", False), ("a.py", True)])
def test_git_merges_the_records_of_different_files(tmp_path, monkeypatch, theirs, has_conflict):
    base = {"a.py": "0", "b.py": "0"}
    records = {"ours": {**base, "a.py": "1"}, "base": base, "theirs": {**base, theirs: "2"}}
    for name, digests in records.items():
        (tmp_path / name).write_text(pool_code.format_record(digests))
    merge = subprocess.run(["git", "merge-file", *records], cwd=tmp_path, check=False)
    monkeypatch.setattr(pool_code, "RECORD", tmp_path / "ours")
    assert bool(merge.returncode) == has_conflict
    assert pool_code.list_changed_files({**records["ours"], theirs: "2"}) == ["a.py"] * has_conflict
