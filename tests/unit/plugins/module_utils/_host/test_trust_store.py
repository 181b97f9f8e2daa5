"""The trust store after failures, and the agent that changes it. tests/integration/components has the real programs."""

from __future__ import annotations

import base64
import json
import os
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _trust_store, _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _agent, _trusting_agent

OLD = {"quorate-old-0000000000000000.crt": "old\n"}
NEW = {"quorate-new-1111111111111111.crt": "new\n"}


class Store:
    """A store whose update is a shell command."""

    def __init__(self, folder, monkeypatch):
        self.directory = folder / "anchors"
        self.bundle = folder / "bundle"
        self.script = folder / "update"
        self.directory.mkdir()
        (self.directory / "quorate-of-the-user.crt").write_text("foreign\n")
        self.repair()
        command = ("sh", str(self.script))
        store = _trust_store.TrustStore(str(self.directory), str(self.bundle), update=command, purge=command)
        monkeypatch.setattr(_trust_store, "STORES", (store,))
        monkeypatch.setattr(_users, "get_user_id", lambda _name: os.getuid())
        monkeypatch.setattr(_users, "get_group_id", lambda _name: os.getgid())

    def repair(self):
        self.script.write_text(f"cat {self.directory}/*.crt >{self.bundle}")

    def read(self):
        return sorted(self.bundle.read_text().split())


@pytest.fixture
def store(tmp_path, monkeypatch):
    result = Store(tmp_path, monkeypatch)
    _trust_store.converge(OLD)
    return result


@pytest.mark.parametrize(("cas", "trusted"), [(NEW, ["foreign", "new"]), ({}, ["foreign"])])
def test_next_run_finishes_a_change_that_has_failed(store, cas, trusted):
    store.script.write_text("exit 1")
    with pytest.raises(_host.HostError):
        _trust_store.converge(cas)
    store.repair()
    assert _trust_store.converge(cas, apply=False)
    assert store.read() == ["foreign", "old"]
    _trust_store.converge(cas)
    assert store.read() == trusted
    assert _trust_store.converge(cas) == []


def test_ca_that_the_update_leaves_out_is_an_error(store):
    store.script.write_text("true")
    with pytest.raises(_host.HostError, match="has left quorate-new-"):
        _trust_store.converge(NEW)
    assert _trust_store.converge(NEW, apply=False)


def test_host_without_a_store_fails_only_with_cas(monkeypatch):
    monkeypatch.setattr(_trust_store, "STORES", ())
    assert _trust_store.converge({}) == []
    with pytest.raises(_host.HostError, match="Install its package ca-certificates"):
        _trust_store.converge(NEW, apply=False)


def start_agent(monkeypatch, definition):
    """Return a running agent, and a client whose Secret has this definition and another agent."""
    monkeypatch.setattr(_files, "read_json", lambda _path: {"pool": "web", "revision": "a", "definition": {}})
    data = {"agent.zip": b"other", "definition.json": json.dumps(definition).encode()}
    client = mock.Mock()
    client.request.return_value = {"data": {name: base64.b64encode(value) for name, value in data.items()}}
    return _trusting_agent.TrustingAgent(), client


@pytest.mark.parametrize(("definition", "trusted"), [({"trusted_cas": NEW}, ["foreign", "new"]), ({}, ["foreign"])])
def test_agent_changes_the_store_before_another_agent_replaces_it(store, monkeypatch, tmp_path, definition, trusted):
    monkeypatch.setattr(_agent, "AGENT_PATH", str(tmp_path / "agent.zip"))
    monkeypatch.setattr(_agent, "restart", mock.Mock(side_effect=SystemExit))
    agent, client = start_agent(monkeypatch, definition)
    with pytest.raises(SystemExit):
        agent._fetch_definition(client)
    assert store.read() == trusted


def test_machine_that_leaves_loses_the_cas(store, monkeypatch):
    monkeypatch.setattr(_agent.PoolAgent, "_leave", mock.Mock(side_effect=SystemExit))
    agent, client = start_agent(monkeypatch, {})
    with pytest.raises(SystemExit):
        agent._leave(client)
    assert store.read() == ["foreign"]


def test_agent_renews_its_certificates_while_the_store_fails(store, monkeypatch):
    store.script.write_text("exit 1")
    monkeypatch.setattr(_agent.PoolAgent, "_renew_certificates", renew := mock.Mock())
    agent, client = start_agent(monkeypatch, {"trusted_cas": NEW})
    with pytest.raises(_host.HostError):
        agent._fetch_definition(client)
    renew.assert_called_once()
