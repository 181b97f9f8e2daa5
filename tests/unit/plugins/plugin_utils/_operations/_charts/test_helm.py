"""Which Helm runs, and with what."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts import _helm


@pytest.mark.parametrize(
    ("version", "expected"),
    [
        ("v4.2.0+conda-forge", True),
        ("v4.10", True),
        ("v4.1.4", False),
        ("v3.22.1", False),
        ("v5.0.0", False),
        ("", False),
    ],
)
def test_versions(version, expected):
    assert _helm.is_supported(version) == expected


def test_only_logins_and_general_settings_are_inherited(tmp_path):
    kept = {"HTTPS_PROXY", "HELM_REGISTRY_CONFIG"}
    given = dict.fromkeys(
        [*kept, "KUBECONFIG", "KUBERNETES_SERVICE_HOST", "HELM_KUBETOKEN", "HELM_DRIVER", "HELM_DEBUG", "HELM_PLUGINS"],
        "user",
    )
    assert {name for name, value in _helm.build_environment(given, tmp_path).items() if value == "user"} == kept
