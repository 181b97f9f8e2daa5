"""No released name disappears. docs/reference/deprecated.md says how a name is replaced."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from tests.gate import released_names
from tests.gate.released_names import ROOT


def test_each_released_name_still_exists() -> None:
    assert sorted(released_names.released() - released_names.offered(ROOT)) == [], "keep it as a deprecated name"


def test_each_name_of_today_is_in_the_list() -> None:
    assert sorted(released_names.documented(ROOT) - released_names.released()) == [], "run: python -m tests.gate.released_names"


@pytest.mark.parametrize(
    ("file", "text", "gone"),
    [
        pytest.param("playbooks/backup.yml", None, "playbook backup", id="playbook"),
        pytest.param("plugins/filter/deprecated/former_batch_size.py", None, "filter batch_size", id="filter"),
        pytest.param("plugins/modules/local_backup.py", None, "modules local_aside", id="target of a redirect"),
        pytest.param("plugins/modules/components.py", "stop_timeout:", "modules components option components.stop_timeout", id="suboption"),
        pytest.param("plugins/modules/etcd_quorum.py", "hand_over]", "modules etcd_quorum option hand_over", id="alias"),
        pytest.param("plugins/modules/etcd_healing.py", "forgotten]", "modules etcd_healing option state=forgotten", id="choice"),
        pytest.param("plugins/modules/node.py", "stayed:", "modules node result stayed", id="return value"),
        pytest.param("plugins/doc_fragments/_etcd.py", "endpoints:", "modules etcd_info option endpoints", id="shared option"),
        pytest.param("roles/heal/meta/argument_specs.yml", "heal_pause:", "variable heal_pause", id="variable"),
        pytest.param("roles/etcd/tasks/schedule.yml", None, "role etcd entry schedule", id="entry point"),
    ],
)
def test_removed_or_renamed_name_is_noticed(file: str, text: str | None, gone: str, tmp_path: Path) -> None:
    for folder in ("meta", "playbooks", "plugins", "roles"):
        shutil.copytree(ROOT / folder, tmp_path / folder, ignore=shutil.ignore_patterns("__pycache__", "*_utils"))
    path = tmp_path / file
    if text is None:
        path.unlink()
    else:
        path.write_text(path.read_text(encoding="utf-8").replace(text, f"other_{text}"), encoding="utf-8")
    assert gone in released_names.released() & released_names.offered(ROOT)
    assert gone not in released_names.offered(tmp_path)
