"""Compares the table of etcd flags with the real programs."""

from __future__ import annotations

import re
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream._flags import list_flags

from .harness import NEWER, OLDER, binaries

VERSIONS = {(3, 6): OLDER, (3, 7): NEWER}
FLAGS = {minor: list_flags(minor) or frozenset() for minor in VERSIONS}


def has_flag(version: str, flag: str) -> bool:
    """Whether this version of etcd has the flag. etcd exits with an error at the first unknown flag."""
    done = subprocess.run(
        [str(binaries(version) / "etcd"), f"--{flag}=", "--help"],
        capture_output=True,
        text=True,
        timeout=20,
        check=False,
    )
    return f"flag provided but not defined: -{flag}" not in done.stdout + done.stderr


@pytest.mark.parametrize("minor", sorted(VERSIONS), ids=lambda minor: VERSIONS[minor])
def test_flag_table_matches_the_program(minor: tuple[int, int]) -> None:
    version = VERSIONS[minor]
    help_page = subprocess.run(
        [str(binaries(version) / "etcd"), "--help"], capture_output=True, text=True, timeout=20, check=False
    )
    documented = set(re.findall(r"^ +--([a-z0-9-]+)", help_page.stdout + help_page.stderr, re.MULTILINE))
    assert len(documented) > 50
    assert [flag for flag in sorted(documented - FLAGS[minor]) if has_flag(version, flag)] == [], "missing in the table"
    assert [flag for flag in sorted(FLAGS[minor] - documented) if not has_flag(version, flag)] == [], (
        "unknown to the program"
    )
    other_versions = sorted(frozenset[str]().union(*FLAGS.values()) - FLAGS[minor])
    assert [flag for flag in [*other_versions, "enable-v2", "proxy"] if has_flag(version, flag)] == []
