# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the program pool-agent, for a pool with node_trusted_cas.

It is a program of its own, because a change of C(_agent) gives every pool a new revision.
"""

from __future__ import annotations

import base64
import contextlib
import json
import random
import time
from typing import NoReturn

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _trust_store
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _agent, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._definition import Definition


class TrustingAgent(_agent.PoolAgent):
    """Keeps the CAs of the pool in the trust store of the machine."""

    def _fetch_definition(self, client: _client.Client) -> Definition:
        """Change the trust store first.

        So the CAs are there before any download, and the last one is gone before the plain agent takes over.
        """
        name = _model.get_secret_name(self._join_settings["pool"])
        secret = client.request("GET", _client.SECRETS.path(name=name, namespace=_model.NAMESPACE))
        definition = json.loads(base64.b64decode(secret["data"]["definition.json"]))
        try:
            steps = _trust_store.converge(definition.get("trusted_cas", {}))
        except _host.HostError:
            # The certificates of a running node must not expire while this keeps failing.
            if self._state.get("revision"):
                with contextlib.suppress(*_agent.ERRORS):
                    self._renew_certificates(client, self._state["definition"])
            raise
        if steps:
            _host.log(f"Changed the trusted CAs: {', '.join(steps)}.")
        return super()._fetch_definition(client)

    def _leave(self, client: _client.Client) -> NoReturn:
        _trust_store.converge({})
        super()._leave(client)


def main() -> None:
    """Run the same loop as the plain agent."""
    agent = TrustingAgent()
    pause = _agent.FIRST_PAUSE
    while True:
        try:
            agent.step()
            pause = _agent.FIRST_PAUSE
            time.sleep(0.1)
        except _agent.ERRORS as error:
            _host.log(f"{error} Trying again in {pause:.0f} s.")
            jitter = random.uniform(0.8, 1.2)  # noqa: S311 - no secret
            time.sleep(pause * jitter)
            pause = min(pause * 2, _agent.MAX_PAUSE)
