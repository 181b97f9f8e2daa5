# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the program pool-agent.

It makes a machine a node of its pool, renews its certificates, and applies released revisions.

Each step follows from the Node and from the files of the machine. So the agent may be killed at any time.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import json
import os
import random
import sys
import time
from typing import Any, NoReturn, Optional

from .._components import _model as _components_model
from .._host import _files, _host, _http, _trust_store, _units
from .._kubernetes import _client
from .._reset import _reset_plan
from . import _credentials, _machine, _model, _preparation, _request
from ._definition import Definition

# The user data writes the first file, and its loader the next two.
JOIN_PATH = f"{_credentials.DIRECTORY}/join.json"
AGENT_PATH = f"{_credentials.DIRECTORY}/agent.zip"
CA_PATH = "/etc/kubernetes/pki/ca.crt"
STATE_PATH = f"{_credentials.DIRECTORY}/state.json"

INCOMPLETE = "incomplete"
"""The revision of a machine that has applied only a part of one."""

WAKE_SECONDS = 300
RENEWAL_PAUSE = 3600
"""No certificate outlives its CA. So a new one may be due already."""
FIRST_PAUSE = 1.0
MAX_PAUSE = 30.0
ERRORS = (_client.KubernetesError, _host.HostError, _components_model.ComponentError, _reset_plan.ResetError)


class PoolAgent:
    """The agent of this machine.

    Its state has C(name) and C(address), the C(uid) of its Node, the applied C(revision), C(released_at) of the last
    release that it has followed, the C(versions) of the container runtime, and the C(definition) without its
    components.
    """

    def __init__(self) -> None:
        self._join_settings: dict[str, Any] = _files.read_json(JOIN_PATH)
        self._state: dict[str, Any] = _files.read_json(STATE_PATH) or {}
        self._renewed_at: dict[str, float] = {}

    def step(self) -> None:
        """Do the next thing that is due, or wait for a change of the Node."""
        client, node = self._find_own_node()
        if client is None or node is None:
            self._join_pool()
            return
        try:
            self._reconcile(client, node)
        except (_host.HostError, _components_model.ComponentError) as error:
            with contextlib.suppress(_client.KubernetesError):
                self._report(client, {_model.REVISION: self._state.get("revision", ""), _model.PROBLEM: str(error)})
            raise

    def _reconcile(self, client: _client.Client, node: _model.Node) -> None:
        """Do what the labels of the Node ask for, report the result, and wait for the next change."""
        if _model.get_label(node, _model.RELEASE) == _model.LEAVE:
            self._leave(client)
        self._follow_new_node(node)
        self._follow_restore(client, node)
        self._follow_release(client, node)
        self._renew_certificates(client, self._state["definition"])
        self._report_status(client, node)
        self._wait_for_change(client, node)

    def _follow_new_node(self, node: _model.Node) -> None:
        """Start afresh if the Node was deleted and created again."""
        uid = node["metadata"]["uid"]
        if self._state.get("uid", uid) != uid:
            _host.log("The new Node has another subnet for pods. Ending the old pods.")
            _machine.reset(pods_only=True)
            _machine.restart_api_clients()
            self._update_state(revision="")
        self._update_state(uid=uid)

    def _follow_release(self, client: _client.Client, node: _model.Node) -> None:
        """Apply the first revision of a new machine, or one that a run has released. The agent then restarts."""
        applied = self._state.get("revision", "")
        target = _model.get_label(node, _model.RELEASE)
        released_at = int(_model.get_label(node, _model.RELEASED_AT) or 0)
        is_new_release = target not in ("", applied) and released_at > self._state.get("released_at", 0)
        if applied and not is_new_release:
            return
        definition = self._fetch_definition(client)
        # A later revision needs its own release, because the run may have to drain the node for it.
        if applied and definition["revision"] != target:
            return
        try:
            self._apply_revision(client, definition, released_at=released_at)
        except _host.HostError:
            # The certificates of a running node must not expire while a revision keeps failing.
            if applied:
                with contextlib.suppress(*ERRORS):
                    self._renew_certificates(client, self._state["definition"])
            raise

    def _report_status(self, client: _client.Client, node: _model.Node) -> None:
        applied = self._state.get("revision", "")
        versions = self._state.get("versions", {})
        annotations = {_model.REVISION: applied, _model.VERSIONS: _model.format_versions(versions)}
        # The problem of a revision that was taken back stays, because the machine may still have a part of it.
        if applied != INCOMPLETE:
            annotations[_model.PROBLEM] = ""
        annotations[_model.OUTDATED_PODS] = _machine.describe_outdated_pods(versions)
        if any(_model.get_annotation(node, key) != value for key, value in annotations.items()):
            self._report(client, annotations)

    def _follow_restore(self, client: _client.Client, node: _model.Node) -> None:
        restored_at = _model.get_label(node, _model.RESTORED_AT)
        if restored_at != _model.get_annotation(node, _model.REFRESHED):
            # First, so that a report that keeps failing does not restart them again and again.
            self._report(client, {_model.REFRESHED: restored_at})
            _host.log("etcd was restored. Restarting the components that have cached its former state.")
            _machine.restart_api_clients()

    def _wait_for_change(self, client: _client.Client, node: _model.Node) -> None:
        query = _client.select_by_field("metadata.name", self._state["name"])
        node_list = client.request("GET", _client.NODES.path(), query=query)
        current_versions = [item["metadata"]["resourceVersion"] for item in node_list["items"]]
        if current_versions == [node["metadata"]["resourceVersion"]]:
            # The version of the list, because that of the Node may be older than what the API server remembers.
            since = node_list["metadata"]["resourceVersion"]
            client.await_change(_client.NODES.path(), query=query, since=since, seconds=WAKE_SECONDS)

    # --- the API

    def _connect(self, *, with_token: bool) -> _client.Client:
        """Connect to any API server that is ready. Those of the user data come last, because they may be gone."""
        if with_token:
            context = _http.create_tls_context(ca=CA_PATH)
        else:
            certificate = _credentials.get_certificate_path(_request.CLIENT)
            context = _http.create_tls_context(ca=CA_PATH, certificate=certificate, key=_credentials.KEY)
        current_servers = self._state.get("definition", {}).get("servers", [])
        shuffled_servers = random.sample(current_servers, len(current_servers))
        failures = []
        for server in dict.fromkeys([*shuffled_servers, *self._join_settings["servers"]]):
            answer = _http.send_request(f"{server}/readyz", context=_http.create_tls_context(ca=CA_PATH))
            if answer.status == 200:
                token = self._join_settings["token"] if with_token else ""
                return _client.Client(server, context=context, token=token)
            reason = f"HTTP {answer.status}" if answer.status else answer.body
            failures.append(f"{server}: {reason}")
        raise _client.KubernetesError(f"No API server is ready: {'; '.join(failures)}.")

    def _find_own_node(self) -> tuple[Optional[_client.Client], Optional[_model.Node]]:
        """Return a client and the Node of this machine. There is no Node either if the certificate is refused."""
        if "name" not in self._state or not os.path.exists(_credentials.get_certificate_path(_request.CLIENT)):
            return None, None
        client = self._connect(with_token=False)
        try:
            node = client.get(_client.NODES.path(name=self._state["name"]))
        except _client.KubernetesError as error:
            if error.status != 401:
                raise
            return None, None
        if node and self._build_claim(_request.CLIENT).owns(node):
            return client, node
        return client, None

    def _fetch_definition(self, client: _client.Client) -> Definition:
        """Fetch the current definition of the pool.

        If another agent comes with it, that one replaces this process, because only it is sure to understand the
        definition.
        """
        path = _client.SECRETS.path(
            name=_model.get_secret_name(self._join_settings["pool"]), namespace=_model.NAMESPACE
        )
        secret = client.request("GET", path)
        data = {name: base64.b64decode(value) for name, value in secret["data"].items()}
        if data["agent.zip"] != _files.read_file(AGENT_PATH):
            _host.log("Starting the new version of the agent.")
            _files.write_file(AGENT_PATH, data["agent.zip"], mode="0600")
            restart()
        return dict(json.loads(data["definition.json"]))  # type: ignore[return-value]

    def _report(self, client: _client.Client, annotations: dict[str, str]) -> None:
        """Set annotations of the Node. An empty value removes one."""
        patch = {"metadata": {"annotations": {key: value[:1000] or None for key, value in annotations.items()}}}
        client.merge(_client.NODES.path(name=self._state["name"]), patch, manager="pool-agent")

    # --- the machine

    def _update_state(self, **values: Any) -> None:
        if {**self._state, **values} != self._state:
            self._state.update(values)
            _files.write_json(STATE_PATH, self._state)

    def _build_claim(self, usage: str) -> _request.NodeClaim:
        return _request.NodeClaim(
            self._join_settings["pool"],
            self._state["name"],
            self._state["address"],
            _credentials.load_public_key(),
            usage,
        )

    def _join_pool(self) -> None:
        """Get a Node and a client certificate with the token."""
        client = self._connect(with_token=True)
        try:
            definition = self._fetch_definition(client)
        except _client.KubernetesError as error:
            if error.status != 401:
                raise
            raise _host.HostError(
                f"The token of the pool {self._join_settings['pool']} is not valid. Use the current user data."
            ) from error
        _trust_cas(definition)
        _machine.install_packages(definition)
        # Until it has had a Node, because cloud-init may give the machine its name and address late.
        if "uid" not in self._state:
            self._update_state(name=_machine.find_name(definition), address=_machine.find_address(definition))
        _host.log(
            f"Asking to join the pool {self._join_settings['pool']} as {self._state['name']}, "
            f"with the address {self._state['address']}."
        )
        _credentials.obtain_certificate(client, self._build_claim(_request.CLIENT))
        _node_client, node = self._find_own_node()
        if node is None:
            raise _host.HostError("The API server does not accept the new certificate, or the Node is gone already.")

    def _renew_certificates(self, client: _client.Client, definition: Definition) -> None:
        claim = self._build_claim(_request.CLIENT)
        if claim.address not in _machine.list_addresses():
            raise _host.HostError(
                f"This machine no longer has the address {claim.address}, with which it joined. Replace it."
            )
        _machine.write_if_changed(_credentials.ISSUER, definition["issuer"].encode())
        for usage in _request.SIGNERS:
            is_new = time.monotonic() - self._renewed_at.get(usage, float("-inf")) < RENEWAL_PAUSE
            lifetime = 0 if is_new else definition["certificate_seconds"]
            if _credentials.is_renewal_due(usage, seconds=lifetime):
                _credentials.obtain_certificate(client, dataclasses.replace(claim, usage=usage))
                self._renewed_at[usage] = time.monotonic()
                _host.log(f"Got a new {usage} certificate.")
        _machine.install_certificates(definition)
        if any(_credentials.is_renewal_due(usage, seconds=0) for usage in self._renewed_at):
            raise _host.HostError(
                "A new certificate is from another CA than the revision has, or the clock is wrong. Run site."
            )

    def _apply_revision(self, client: _client.Client, definition: Definition, *, released_at: int) -> NoReturn:
        _host.log(f"Applying the revision {definition['revision']}.")
        _machine.refuse_other_runtime(definition)
        _machine.refuse_other_ca(definition, server=client.server)
        _trust_cas(definition)
        # Not before it has a Node, because that is the only place where it can report a refusal.
        _preparation.prepare(definition["system"])
        _machine.install_packages(definition)
        _machine.install_binaries(definition)
        kept = {key: value for key, value in definition.items() if key not in ("components", "programs")}
        old_revision = self._state.get("revision")
        self._update_state(revision=INCOMPLETE if old_revision else old_revision, definition=kept)
        self._renew_certificates(client, definition)
        try:
            _machine.start_components(definition, self._build_claim(_request.CLIENT))
        except _host.HostError:
            # Each attempt restarts components. Only a new machine, which has no pods, tries again by itself.
            self._update_state(released_at=released_at)
            raise
        self._update_state(
            revision=definition["revision"], released_at=released_at, versions=_machine.get_versions(definition)
        )
        _host.log(f"{self._state['name']} is a ready node of the pool {self._join_settings['pool']}.")
        # Python would keep the memory that this has taken.
        restart()

    def _leave(self, client: _client.Client) -> NoReturn:
        _host.log("Leaving the cluster, as the playbook remove asks.")
        _trust_store.converge({})
        _machine.reset(pods_only=False)
        _units.systemctl("disable", "pool-agent.service")
        with contextlib.suppress(_client.KubernetesError):
            self._report(client, {_model.REVISION: _model.LEAVE})
        for name in _files.list_directory(_credentials.DIRECTORY):
            _files.remove_file(f"{_credentials.DIRECTORY}/{name}")
        raise SystemExit


def _trust_cas(definition: Definition) -> None:
    """Change the trust store of the machine. Downloads may need its CAs."""
    steps = _trust_store.converge(definition.get("trusted_cas", {}))
    if steps:
        _host.log(f"Changed the trusted CAs: {', '.join(steps)}.")


def restart() -> NoReturn:
    """Replace this process with a new start of the agent."""
    os.execv(sys.executable, [sys.executable, "-I", AGENT_PATH])  # noqa: S606 - this program


def main() -> None:
    agent = PoolAgent()
    pause = FIRST_PAUSE
    while True:
        try:
            agent.step()
            pause = FIRST_PAUSE
            # A Node that changes all the time must not keep the agent busy.
            time.sleep(0.1)
        except ERRORS as error:
            _host.log(f"{error} Trying again in {pause:.0f} s.")
            # So that the machines of a pool do not ask together.
            jitter = random.uniform(0.8, 1.2)  # noqa: S311 - no secret
            time.sleep(pause * jitter)
            pause = min(pause * 2, MAX_PAUSE)
