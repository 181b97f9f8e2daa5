"""Whether an API server may be stopped, and whether nodes may be upgraded."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _api_servers


@pytest.mark.parametrize(
    "causes",
    [
        pytest.param({}, id="only API server"),
        pytest.param({"m2": "", "m3": ""}, id="others are ready"),
    ],
)
def test_api_server_may_be_stopped(causes: dict[str, str]) -> None:
    assert _api_servers.find_stop_problem(causes) == ""


@pytest.mark.parametrize(
    ("causes", "words"),
    [
        pytest.param(
            {"m2": "refused"},
            "1 of the 1 other API servers is not ready (m2: refused), so only 0 would",
            id="only other one not ready",
        ),
        pytest.param(
            {"m2": "refused", "m3": ""},
            "1 of the 2 other API servers is not ready (m2: refused), so only 1 would",
            id="one of two others not ready",
        ),
        pytest.param(
            {"m3": "late", "m2": "refused"},
            "2 of the 2 other API servers are not ready (m2: refused; m3: late)",
            id="both others not ready",
        ),
    ],
)
def test_api_server_may_not_be_stopped(causes: dict[str, str], words: str) -> None:
    assert words in _api_servers.find_stop_problem(causes)


@pytest.mark.parametrize(
    ("versions", "words"),
    [
        pytest.param({}, "", id="no versions known"),
        pytest.param({"m1": "v1.37.0", "m2": "v1.37.1"}, "", id="the same minor version"),
        pytest.param({"m1": "v1.38.0"}, "", id="newer"),
        pytest.param({"m1": "v1.37.1", "m2": "v1.36.4"}, "(m2 has 1.36.4)", id="one API server is older"),
        pytest.param(
            {"m2": "v1.36.4", "m1": "v1.35.0"}, "(m1 has 1.35.0, m2 has 1.36.4)", id="all API servers are older"
        ),
    ],
)
def test_nodes_must_not_be_newer_than_api_servers(versions: dict[str, str], words: str) -> None:
    reason = _api_servers.find_node_version_problem(versions, wanted="1.37.1")
    assert bool(reason) is bool(words)
    assert words in reason
