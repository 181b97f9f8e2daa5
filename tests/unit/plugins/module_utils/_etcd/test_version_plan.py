"""Supported upgrades and downgrades between versions of etcd."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _version_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._version_plan import (
    check_change,
    has_mixed_minors,
)


@pytest.mark.parametrize(
    ("versions", "target", "kind", "words"),
    [
        pytest.param("3.7.3 3.7.3 3.7.3", "3.7.3", "unchanged", "", id="same version"),
        pytest.param("3.7.0 3.7.0 3.7.0", "3.7.3", "patch", "", id="newer patch release"),
        pytest.param("3.7.3 3.7.3 3.7.3", "3.7.0", "patch", "", id="older patch release"),
        pytest.param("3.6.11 3.6.11 3.6.11", "3.7.3", "upgrade", "", id="upgrade by one minor version"),
        pytest.param("3.6.16 3.7.3 3.6.16", "3.7.3", "upgrade", "", id="resumed upgrade"),
        pytest.param(
            "3.6.10 3.6.16 3.6.16",
            "3.7.3",
            "upgrade",
            "3.6.10 is too old for an upgrade to 3.7; upgrade to 3.6.11 or later first (members: m1)",
            id="below the minimum version for the upgrade",
        ),
        pytest.param("3.5.32 3.5.32 3.5.32", "3.6.16", "upgrade", "", id="3.5 to 3.6"),
        pytest.param(
            "3.5.25 3.5.32 3.5.32",
            "3.6.16",
            "upgrade",
            "upgrade to 3.5.32",
            id="3.5 below the minimum version for the upgrade",
        ),
        pytest.param(
            "3.5.32 3.5.32 3.5.32",
            "3.7.3",
            "upgrade",
            "upgrade to 3.6 first (members: m1, m2, m3)",
            id="upgrade by two minor versions",
        ),
        pytest.param("3.5.9 3.5.9 3.5.9", "3.5.1", "patch", "can lose data", id="version that can lose data"),
        pytest.param("3.7.3 3.7.3 3.7.3", "3.6.16", "downgrade", "", id="downgrade by one minor version"),
        pytest.param("3.6.16 3.7.3 3.7.3", "3.6.16", "downgrade", "", id="resumed downgrade"),
        pytest.param("3.6.11 3.7.3 3.7.3", "3.6.16", "downgrade", "", id="resumed downgrade to a newer patch release"),
        pytest.param(
            "3.7.3 3.7.3 3.7.3", "3.6.4", "downgrade", "3.6.11 is the first", id="downgrade below the minimum version"
        ),
        pytest.param(
            "3.7.3 3.7.3 3.7.3", "3.5.32", "downgrade", "cannot be downgraded", id="downgrade by two minor versions"
        ),
        pytest.param(
            "3.5.32 3.5.32 3.5.32",
            "3.4.40",
            "downgrade",
            "not known",
            id="downgrade from a version without support for it",
        ),
        pytest.param(
            "3.6.16 3.8.0 3.7.3",
            "3.7.3",
            "downgrade",
            "finish the change",
            id="members older and newer than the target",
        ),
    ],
)
def test_judge(versions: str, target: str, kind: str, words: str) -> None:
    members = {f"m{number}": version for number, version in enumerate(versions.split(), 1)}
    verdict = check_change(members, target)
    assert verdict.kind == kind
    assert bool(verdict.problems) is bool(words)
    assert words in " ".join(verdict.problems)


def test_version_below_the_recommended_minimum_is_a_warning() -> None:
    verdict = check_change({"m1": "3.5.26"}, "3.6.16")
    assert verdict.problems == ()
    assert "3.5.32 or later" in verdict.warnings[0]


@pytest.mark.parametrize(
    ("versions", "current_downgrade", "calls"),
    [
        pytest.param("3.7.3 3.7.3", "", ["downgrade validate 3.6", "downgrade enable 3.6"], id="downgrade"),
        pytest.param("3.7.3 3.7.3", "3.6.0", [], id="downgrade already enabled"),
        pytest.param("3.7.3 3.6.16", "3.6.0", [], id="resumed downgrade"),
        pytest.param("3.7.3 3.6.16 3.6.16", "", [], id="upgrade rolled back after the first member"),
        pytest.param(
            "3.7.3 3.7.3",
            "3.5.0",
            ["downgrade cancel", "downgrade validate 3.6", "downgrade enable 3.6"],
            id="enabled downgrade to another version",
        ),
        pytest.param("3.5.32 3.5.32", "", [], id="upgrade"),
        pytest.param("3.6.15 3.6.15", "3.5.0", ["downgrade cancel"], id="abandoned downgrade"),
        pytest.param("3.6.16", "3.6.0", [], id="downgrade nearly finished"),
    ],
)
def test_etcdctl_calls_before_a_version_change(versions: str, current_downgrade: str, calls: list[str]) -> None:
    members = {f"m{number}": version for number, version in enumerate(versions.split(), 1)}
    assert [
        " ".join(arguments)
        for arguments, _sentence in _version_plan.plan_downgrade(members, "3.6.16", current_downgrade=current_downgrade)
    ] == calls


def test_is_mixed() -> None:
    assert has_mixed_minors({"m1": "3.7.3", "m2": "3.6.16"})
    assert not has_mixed_minors({"m1": "3.7.3", "m2": "3.7.0"})
    assert not has_mixed_minors({})
