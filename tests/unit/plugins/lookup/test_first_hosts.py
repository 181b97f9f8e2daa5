"""The lookup that each playbook evaluates before its first task."""

from __future__ import annotations

import pytest
import yaml
from ansible.errors import AnsibleLookupError

from ansible_collections.quorate.kubernetes.plugins.lookup import first_hosts
from tests.gate.pages import ROOT


def look_up(monkeypatch, version):
    monkeypatch.setattr(first_hosts, "ansible_version", version)
    # The options need Ansible's loader.
    monkeypatch.setattr(first_hosts.LookupModule, "set_options", lambda *_arguments, **_options: None)
    return first_hosts.LookupModule().run(["localhost"])


@pytest.mark.parametrize("version", ["2.9.27", "2.18.19"])
def test_older_ansible_is_refused(monkeypatch, version):
    with pytest.raises(AnsibleLookupError, match=f"this is {version}"):
        look_up(monkeypatch, version)


def test_each_ansible_that_the_collection_declares_is_accepted(monkeypatch):
    oldest = yaml.safe_load((ROOT / "meta/runtime.yml").read_text())["requires_ansible"].removeprefix(">=")
    assert [look_up(monkeypatch, version) for version in (oldest, "2.23.0.dev0", "3.0.0")] == [["localhost"]] * 3
