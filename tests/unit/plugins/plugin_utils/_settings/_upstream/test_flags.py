"""Validation of etcd flags by minor version."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream._flags import (
    find_problems,
    list_flags,
)

OLD, NEW = (3, 6), (3, 7)


@pytest.mark.parametrize(
    ("flags", "minor", "words"),
    [
        pytest.param({"name": "m1", "feature-gates": {"InitialCorruptCheck": True}}, NEW, "", id="valid flags"),
        pytest.param({"experimental-initial-corrupt-check": True}, OLD, "", id="valid in the older version"),
        pytest.param(
            {"experimental-initial-corrupt-check": True},
            NEW,
            "set InitialCorruptCheck in feature-gates",
            id="became a feature gate",
        ),
        pytest.param(
            {"experimental-corrupt-check-time": "1h"}, NEW, "it is called --corrupt-check-time now", id="renamed"
        ),
        pytest.param({"hearbeat-interval": 100}, NEW, "did you mean --heartbeat-interval?", id="misspelt"),
        pytest.param({"enable-v2": True}, OLD, "--enable-v2 is not known to etcd 3.6", id="removed flag"),
        pytest.param({"enable-v2": None}, OLD, "", id="removed flag without a value"),
        pytest.param({"what-will-be": 1}, (3, 9), "", id="unknown minor version"),
        pytest.param({"strict-reconfig-check": False}, NEW, "stays on", id="strict reconfiguration check disabled"),
        pytest.param({"strict-reconfig-check": True}, NEW, "", id="strict reconfiguration check enabled"),
        pytest.param({"force-new-cluster": True}, NEW, "--force-new-cluster is refused", id="force a new cluster"),
        pytest.param(
            {"listen-client-http-urls": "https://127.0.0.1:2384"}, NEW, "only gRPC", id="HTTP on another port"
        ),
        pytest.param({"unsafe-no-fsync": "true"}, NEW, "--unsafe-no-fsync is refused", id="no fsync"),
        pytest.param({"unsafe-no-fsync": False}, NEW, "", id="fsync"),
        pytest.param({"wal-dir": "/x"}, NEW, "set the variable etcd_log_directory", id="flag with its own variable"),
        pytest.param({"quota-backend-bytes": 8 << 30}, NEW, "", id="largest quota"),
        pytest.param({"quota-backend-bytes": 9 << 30}, NEW, "8 GiB", id="quota too large"),
        pytest.param({"quota-backend-bytes": "4G"}, NEW, "must be a number", id="quota with a unit"),
    ],
)
def test_problems(flags: dict[str, Any], minor: tuple[int, int], words: str) -> None:
    reported = find_problems(flags, minor)
    assert bool(reported) is bool(words)
    assert words in " ".join(reported)


def test_all_problems_are_listed_at_once() -> None:
    assert len(find_problems({"a-b-c": 1, "x-y-z": 1, "force-new-cluster": True}, NEW)) == 3


def test_no_experimental_flag_is_left_in_3_7() -> None:
    flags = list_flags(NEW)
    assert flags
    assert [flag for flag in flags if flag.startswith("experimental-")] == []
