"""Measures the CPU time in which a restore fits a snapshot to a rotated key: python -m tests.bench.fitting

It runs the step restore_source as a preview does, and then as the confirmed restore does. The time that the same
runs need for a snapshot with one Secret is the cost of Ansible itself, and is printed separately.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests import snapshots
from tests.bench.commits import COLLECTION, ROOT, export_commit, read_cpu_seconds

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256")

# The sizes in one namespace: passwords, certificates and a release of Helm, and as many other objects.
SECRET_BYTES = (*[500] * 5, *[5000] * 4, 50_000)
OTHER_BYTES = (2000,) * 10


def generate_values(megabytes: int, key: dict[str, str]) -> Iterator[tuple[str, bytes]]:
    secrets = [snapshots.encrypted(snapshots.stored_object({"a": "x" * size}), key) for size in SECRET_BYTES]
    for namespace in range(megabytes * 10):
        for number, secret in enumerate(secrets):
            yield f"/registry/secrets/team-{namespace}/secret-{number}", secret
        for number, size in enumerate(OTHER_BYTES):
            yield f"/registry/pods/team-{namespace}/pod-{number}", bytes(size)


def write_snapshots_and_rotate(directory: Path, megabytes: int) -> None:
    store = _authority.AuthorityStore(str(directory / "pki"))
    _authority_apply.AuthorityMaker(store, SETTINGS).carry_out()
    [key] = store.read_encryption_keys()
    snapshots.write(directory / "small.db", [next(generate_values(1, key))])
    snapshots.write(directory / "large.db", generate_values(megabytes, key))
    rotation = _rotation.Rotation(store, SETTINGS)
    for stage in _rotation.STAGES:
        rotation.carry_out(["encryption"], stage)
    rotation.end(["encryption"])


def measure(snapshot: Path, collections: Path) -> float:
    """Return the CPU seconds of a preview and of the confirmed run."""
    directory = snapshot.parent
    arguments = dict.fromkeys(("archive_directory", "snapshot_directory"), directory)
    arguments.update(snapshot=snapshot, pki_directory=directory / "pki")
    network = {"pods": ["10.244.0.0/16"], "services": ["10.96.0.0/16"]}
    topology = {"directory": directory, "remote": {}, "network": network, "pools": {}}
    # An earlier commit may lack this option.
    documentation = (collections / COLLECTION / "plugins/modules/restore_source.py").read_text()
    confirmation = {"confirmed": True} if "  confirmed:" in documentation else {}
    environment = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", "ANSIBLE_COLLECTIONS_PATH": str(collections)}

    began = read_cpu_seconds()
    for calls in ([{}], [confirmation, {"state": "prepared"}]):
        tasks = [
            {"quorate.kubernetes.step": {"run": "_operations/_backup/_restore_source_step.py", **arguments, **options}}
            for options in calls
        ]
        play = {"hosts": "all", "gather_facts": False, "vars": {"cluster_topology": topology}, "tasks": tasks}
        (directory / "play.json").write_text(json.dumps([play], default=str))
        command = ["ansible-playbook", "--inventory=localhost,", "--connection=local", "play.json"]
        subprocess.run(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, check=True)
    return read_cpu_seconds() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=46, help="approximate size of the snapshot")
    parser.add_argument("--against", metavar="COMMIT", help="also measure this commit, and print the ratio")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        write_snapshots_and_rotate(directory, options.megabytes)
        versions = {"this checkout": ROOT / "collections"}
        if options.against:
            versions[options.against] = export_commit(options.against, directory / "earlier")

        lines = [f"snapshot: {(directory / 'large.db').stat().st_size / 1e6:.0f} MB"]
        seconds = {}
        for version, collections in versions.items():
            total = measure(directory / "large.db", collections)
            overhead = measure(directory / "small.db", collections)
            seconds[version] = total - overhead
            lines.append(f"{version}: {seconds[version]:.1f} s of CPU, and {overhead:.1f} s for Ansible")
    if options.against:
        lines.append(f"ratio: {seconds['this checkout'] / seconds[options.against]:.3f}")
    print("\n".join(lines))


if __name__ == "__main__":
    main()
