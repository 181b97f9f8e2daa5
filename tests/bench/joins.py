"""Measures how long the approver and the controller manager take for many machines that join at once: make bench-joins [ARGS=200]

The machines are simulated. Each asks for its client certificate, and with that for its serving certificate.
"""

from __future__ import annotations

import sys
import tempfile
import time
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _request
from tests.cluster.hosts import run_parallel
from tests.cluster.stolen_token import Machine
from tests.cluster.wait import wait_until
from tests.integration.pools import harness


def main(number: int) -> None:
    pool = _model.Pool("web-*", "10.0.0.0/16", number)
    with tempfile.TemporaryDirectory() as folder, harness.start(Path(folder), {"web": pool}) as pools, pools.approver():
        machines = [
            Machine(pools.target, f"web-{one}", address=f"10.0.{one // 250}.{one % 250 + 1}") for one in range(number)
        ]

        def signed() -> int:
            return sum("certificate" in request["status"] for request in pools.target.admin.get(_request.PATH)["items"])

        began = time.monotonic()
        paths = run_parallel(lambda machine: machine.send(machine.signing_request()), machines)
        wait_until("all client certificates", lambda: signed() >= number, within=600, every=1)
        joined = time.monotonic() - began
        run_parallel(
            lambda machine: (
                machine.answer(paths[machine]) or machine.send(machine.signing_request(usage="server"), as_node=True)
            ),
            machines,
        )
        wait_until("all serving certificates", lambda: signed() >= 2 * number, within=600, every=1)
        sys.stderr.write(
            f"{number} machines: Nodes and client certificates after {joined:.0f} s, serving ones after {time.monotonic() - began:.0f} s\n"
        )


if __name__ == "__main__":
    main(int(sys.argv[1]) if sys.argv[1:] else 200)
