from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _workspace
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._authority import AuthorityError


@pytest.mark.parametrize(
    ("environment", "variables", "system"),
    [
        ({"CI_PROJECT_DIR": "/runner"}, {}, "GitLab CI"),
        ({"GITHUB_WORKSPACE": "/runner"}, {}, "GitHub Actions"),
        ({"JENKINS_URL": "https://ci.example.com", "WORKSPACE": "/runner"}, {}, "Jenkins"),
        ({}, {"awx_job_id": 7}, "AWX"),
    ],
)
def test_keys_in_a_workspace_need_a_remote_or_a_permission(monkeypatch, environment, variables, system):
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    with pytest.raises(AuthorityError, match=f"lost with the workspace of {system}"):
        _workspace.refuse("/runner/project/pki", variables, allowed=False)
    _workspace.refuse("/runner/project/pki", variables, allowed=True)
    _workspace.refuse("/runner/project/pki", {**variables, "ansible_check_mode": True}, allowed=False)
    _workspace.refuse(
        "/runner/project/pki", {**variables, "cluster_topology": {"remote": {"path": "bucket"}}}, allowed=False
    )
    _workspace.refuse("/runner-state/pki", variables, allowed=False)
