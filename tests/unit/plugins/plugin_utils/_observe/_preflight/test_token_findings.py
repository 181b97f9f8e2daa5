"""Changes of the issuer of tokens. The scenario manual changes it in a real cluster."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _token_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts


@pytest.mark.parametrize(
    ("running", "wanted", "expected"),
    [
        pytest.param([[], []], ["new"], "", id="new cluster"),
        pytest.param([["old"], ["old"]], ["old", "new"], "", id="first run"),
        pytest.param([["old", "new"], ["new", "old"]], ["new", "old"], "", id="second run, interrupted"),
        pytest.param([["new", "old"], ["new", "old"]], ["new"], "", id="former issuer is dropped"),
        pytest.param([["old"]], ["new", "old"], "", id="one run for one master"),
        pytest.param([["old"], ["old"]], ["new", "old"], 'the issuer "new"', id="one run for two masters"),
        pytest.param([["old"], ["old"]], ["new"], 'lacks "old"', id="replaced"),
        pytest.param([["new,old"]], ["new", "old"], "", id="joined by an earlier version"),
    ],
)
def test_warning(running, wanted, expected):
    observations = {f"m{number}": {"token_issuers": issuers} for number, issuers in enumerate(running)}
    topology = {"masters": list(observations), "api": {"token_issuers": wanted}}
    findings = _token_findings.check(PreflightFacts(topology, observations))
    assert [expected in finding.what for finding in findings] == ([True] if expected else [])
