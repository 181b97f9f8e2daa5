"""Measures how soon the API answers after restore begins on empty masters: python -m tests.bench.restore INVENTORY.

It replaces the hosts of the lab, builds a cluster, backs it up, and replaces its masters. The baseline is that new cluster.
The first cluster of a control node also fills its cache of binaries, which makes the ratios too good. Run it again then.
"""

from __future__ import annotations

import contextlib
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.bench.__main__ import run_playbook, timed
from tests.cluster.api import Api, connect
from tests.cluster.objects import CONFIG_MAPS, create_config_map

LAB = [sys.executable, "-m", "lab"]
MARKER = "before-the-disaster"


def serves_marker(api: Api) -> bool:
    with contextlib.suppress(OSError):
        return api.request(f"{CONFIG_MAPS}/{MARKER}").status == 200
    return False


def measure_restore(inventory: Path) -> tuple[float, float]:
    """Return the seconds until the address in the kubeconfig serves a restored object, and until the run ends."""
    api = connect(inventory / "admin.kubeconfig")
    create_config_map(api, MARKER)
    masters = api.get("/api/v1/nodes", query={"labelSelector": "node-role.kubernetes.io/control-plane"})["items"]
    run_playbook(inventory, "backup", pki_archive_passphrase="a-passphrase-of-the-test")
    timed([*LAB, "replace", *(master["metadata"]["name"] for master in masters)])

    began = time.monotonic()
    with ThreadPoolExecutor(1) as pool:
        # The run writes a new kubeconfig only at its end, so the former one has to keep working.
        options = {"restore_snapshot": "latest", "restore_confirmed": "kubernetes", "restore_keep_kubeconfigs": "true"}
        run = pool.submit(run_playbook, inventory, "restore", **options)
        while not run.done() and not serves_marker(api):
            time.sleep(0.2)
        answered = time.monotonic() - began
    whole = run.result().seconds
    if not serves_marker(api):
        sys.exit("The API does not serve the restored object.")
    return answered, whole


def main(inventory: str) -> None:
    timed(["lab/clean.sh", inventory])
    timed([*LAB, "hosts", "--inventory", inventory, "--fresh"])
    fresh = run_playbook(Path(inventory)).seconds
    answered, whole = measure_restore(Path(inventory))
    for name, seconds in (("new cluster", fresh), ("until the API answers", answered), ("whole restore", whole)):
        print(f"{name:<22} {seconds:6.1f} s  {seconds / fresh:.2f} x")


if __name__ == "__main__":
    main(*sys.argv[1:])
