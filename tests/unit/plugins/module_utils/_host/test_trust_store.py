"""The trust store after failures, and the agent that changes it. tests/integration/components has the real programs."""

from __future__ import annotations

import os
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _trust_store, _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _agent, _machine, _model, _preparation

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
    """Return the agent of a running machine, and a client whose Secret has this definition as the revision b."""
    monkeypatch.setattr(_files, "read_json", lambda _path: {"pool": "web", "revision": "a", "definition": {}})
    for name in ("refuse_other_runtime", "refuse_other_ca"):
        monkeypatch.setattr(_machine, name, mock.Mock())
    monkeypatch.setattr(_preparation, "prepare", mock.Mock())
    # The first step that downloads.
    monkeypatch.setattr(_machine, "install_packages", mock.Mock(side_effect=SystemExit))
    agent, client = _agent.PoolAgent(), mock.Mock()
    monkeypatch.setattr(agent, "_connect", mock.Mock(return_value=client))
    monkeypatch.setattr(agent, "_fetch_definition", lambda _client: {"revision": "b", "system": {}, **definition})
    return agent, client


def release(agent, client):
    agent._follow_release(client, {"metadata": {"labels": {_model.RELEASE: "b", _model.RELEASED_AT: "1"}}})


def join(agent, _client):
    agent._join_pool()


@pytest.mark.parametrize("step", [join, release])
@pytest.mark.parametrize(("definition", "trusted"), [({"trusted_cas": NEW}, ["foreign", "new"]), ({}, ["foreign"])])
def test_agent_changes_the_store_before_any_download(store, monkeypatch, step, definition, trusted):
    with pytest.raises(SystemExit):
        step(*start_agent(monkeypatch, definition))
    assert store.read() == trusted


def test_machine_that_leaves_loses_the_cas(store, monkeypatch):
    monkeypatch.setattr(_machine, "reset", mock.Mock(side_effect=SystemExit))
    agent, client = start_agent(monkeypatch, {})
    with pytest.raises(SystemExit):
        agent._leave(client)
    assert store.read() == ["foreign"]


def test_agent_renews_its_certificates_while_the_store_fails(store, monkeypatch):
    store.script.write_text("exit 1")
    monkeypatch.setattr(_agent.PoolAgent, "_renew_certificates", renew := mock.Mock())
    with pytest.raises(_host.HostError):
        release(*start_agent(monkeypatch, {"trusted_cas": NEW}))
    renew.assert_called_once()
