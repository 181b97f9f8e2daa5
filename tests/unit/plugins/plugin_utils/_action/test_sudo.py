"""The remedy for sudo-rs is given only where it can help."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _sudo

TIMEOUT = "Timeout (12s) waiting for privilege escalation prompt: "


@pytest.mark.parametrize(
    ("message", "prompt", "knows_sudo_rs", "has_remedy"),
    [
        pytest.param(TIMEOUT, "password:", False, True, id="old Ansible"),
        pytest.param(TIMEOUT, "password:", True, False, id="new Ansible"),
        pytest.param(TIMEOUT, "", False, False, id="no password"),
        pytest.param("Connection refused", "password:", False, False, id="host is down"),
    ],
)
def test_remedy(message, prompt, knows_sudo_rs, has_remedy):
    def work():
        raise AnsibleConnectionFailure(message)

    become = SimpleNamespace(name="sudo", prompt=prompt, check_password_prompt=lambda _output: knows_sudo_rs)
    with pytest.raises(AnsibleConnectionFailure) as raised:
        _sudo.run_with_remedy(work, become=become)
    assert ("sudo.ws" in str(raised.value)) is has_remedy
