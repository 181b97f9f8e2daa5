"""What the report says about versions that work, but are old."""

from __future__ import annotations

import dataclasses
import datetime
import re
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._command import Commands
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import (
    _page,
    _report,
    _text,
    _version_notes,
    _vulnerabilities,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions

from .examples import facts

RUNC = _version.DEFAULT.packages["runc"]
LINE = RUNC.rpartition(".")[0]
KNOWN = _vulnerabilities.VULNERABILITIES


@pytest.fixture(autouse=True)
def _only_old_vulnerabilities(monkeypatch):
    """The notes of the cases do not follow the advisories for newer versions."""
    old = [known for known in KNOWN if known.advisory in ("CVE-2026-26018", "CVE-2026-92543", "CVE-2026-33186")]
    monkeypatch.setattr(_vulnerabilities, "VULNERABILITIES", old)


def cluster(recorded, *, named=(), **changes):
    base, defaults = facts(), _version.DEFAULT.packages
    topology = {
        **base.topology,
        "recorded_versions": {**defaults, **recorded},
        "upgrade_versions": {**defaults, **{package: recorded[package] for package in named}},
        "packages": ["kubernetes", "etcd", "coredns", "containerd", "runc"],
    }
    return dataclasses.replace(base, topology=topology, **changes)


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        pytest.param(cluster({}), [], id="current"),
        pytest.param(cluster({"runc": "1.0.0"}), [f"would install runc 1.0.0 -> {RUNC}"], id="newer default"),
        pytest.param(
            cluster({"runc": f"{LINE}.0"}, named=["runc"]),
            [f"known: runc {LINE}.0 -> {RUNC}"],
            id="a pin holds it back",
        ),
        pytest.param(cluster({"runc": "1.0.0"}, named=["runc"]), [], id="pinned to another minor version"),
        pytest.param(
            cluster({}, pinned={("runc", f"{LINE}.99"), ("runc", "9.0.0")}),
            [f"{RUNC} -> {LINE}.99"],
            id="checksum file",
        ),
        pytest.param(
            cluster({}, pinned={("runc", f"{LINE}.0"), ("runc", f"{LINE}.99 x")}), [], id="older or no version"
        ),
        pytest.param(cluster({"coredns": "1.13.1"}, named=["coredns"]), ["CVE-2026-26018"], id="vulnerable"),
        pytest.param(cluster({"docker": "29.8.1"}), [], id="not in use"),
    ],
)
def test_notes(found, expected):
    notes = _version_notes.build_notes(found)
    assert len(notes) == len(expected), notes
    assert all(part in note for part, note in zip(expected, notes, strict=True)), notes


@pytest.mark.parametrize(("hours", "count"), [(23, 0), (25, 1)])
def test_end_of_life_is_noted_after_its_last_day(hours, count):
    base = cluster({})
    day = _component_table.END_OF_LIFE["kubernetes"][_component_table.DEFAULT_KUBERNETES]
    now = datetime.datetime.fromisoformat(f"{day}T00:00:00+00:00").timestamp() + hours * 3600
    assert sum(day in note for note in _version_notes.build_notes(dataclasses.replace(base, now=now))) == count


def test_vulnerable_addon_is_found():
    found = cluster({"metallb_controller": "0.16.1", "metallb_speaker": "0.16.1"})
    found.topology["packages"] = _versions.list_used_packages([[_component_table.ADDRESSES]])
    assert sum("CVE-2026-33186" in finding.what for finding in _vulnerabilities.check_vulnerabilities(found)) == 2


def test_vulnerability_that_upgrade_fixes_is_a_warning():
    report = _report.build_report(cluster({"coredns": "1.13.1"}))
    [finding] = report["findings"]
    assert (report["state"], finding["check"]) == ("warning", "vulnerabilities")
    assert "CVE-2026-26018" in finding["what"]
    assert finding["command"].endswith(" quorate.kubernetes.upgrade")
    assert not [note for note in report["notes"] if "CVE-" in note["what"]]


@pytest.mark.parametrize(
    ("version", "affected"),
    [("1.35.9", False), ("1.36.0", True), ("1.36.10", True), ("1.36.11", False), ("1.37.2", True), ("1.38.0", False)],
)
def test_ranges_of_a_vulnerability(version, affected):
    known = _vulnerabilities.Vulnerability("kubernetes", "CVE", (("1.36.0", "1.36.10"), ("1.37.0", "1.37.3")))
    assert known.affects(version) == affected


def test_defaults_have_no_vulnerability_that_the_manual_does_not_name():
    page = (Path(__file__).parents[6] / "docs/reference/downloads.md").read_text(encoding="utf-8")
    for defaults in _version.DEFAULT_VERSIONS.values():
        for known in KNOWN:
            version = defaults.packages[known.package]
            assert not known.affects(version) or (version in page and known.advisory in page), (known, version)


def test_each_supported_version_has_its_end_of_life():
    assert set(_component_table.KUBERNETES) <= set(_component_table.END_OF_LIFE["kubernetes"])


def test_note_is_shown_and_leaves_the_cluster_healthy():
    report = _report.build_report(cluster({"coredns": "1.13.1"}, named=["coredns"]))
    assert (report["state"], report["findings"]) == ("healthy", [])
    assert "CVE-2026-26018" in _page.render_page(report)
    assert any("CVE-2026-26018" in line for _state, line in _text.format_lines(report, commands=Commands()))


def test_vulnerability_of_a_named_version_comes_with_the_fix_and_its_command():
    [note] = _vulnerabilities.build_notes(cluster({"coredns": "1.13.1"}, named=["coredns"]))
    fixed = re.search(r'coredns: "(.*?)"', note)[1]
    assert not any(known.package == "coredns" and known.affects(fixed) for known in KNOWN)
    assert "ansible-playbook quorate.kubernetes.upgrade" in note
