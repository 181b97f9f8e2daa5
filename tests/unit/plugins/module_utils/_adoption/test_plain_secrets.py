"""Secrets stay in plain text while a master can go back to kubeadm. The scenario adopt has real hosts."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model, _observe


@pytest.mark.parametrize(
    ("stage", "had_encryption", "expected"),
    [("begun", "false", True), ("adopted", "false", True), ("adopted", "true", False), ("finishing", "false", False)],
)
def test_record_decides(tmp_path, monkeypatch, stage, had_encryption, expected):
    monkeypatch.setattr(_model, "RECORD", str(tmp_path / "state.json"))
    assert not _observe.needs_plain_secrets()
    (tmp_path / "state.json").write_text(json.dumps({"stage": stage, "fixed": {"masters_encryption": had_encryption}}))
    assert _observe.needs_plain_secrets() is expected
