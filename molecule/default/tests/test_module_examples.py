"""The examples that ansible-doc shows run as they stand. Only their addresses are those of the lab."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.cluster.inventory import link_inventory
from tests.cluster.lab_command import ROOT

pytestmark = pytest.mark.usefixtures("healthy_cluster")

EXAMPLES = {
    path.stem: found[1]
    for path in sorted((ROOT / "plugins/modules").glob("*.py"))
    if (found := re.search(r'^EXAMPLES = r"""\n(- .*?)"""', path.read_text(encoding="utf-8"), re.S | re.M))
}
# They would break the cluster for the other tests.
IN_CHECK_MODE = ("etcd_access", "etcd_member", "node")
OF_THE_USER = {
    "files/shop.yml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: prices, namespace: shop}}",
    "templates/deployment.yml.j2": "{apiVersion: v1, kind: ConfigMap, metadata: {name: {{ 'web' }}, namespace: shop}}",
}
CLEAN_UP = {
    "etcd_snapshot": [{"ansible.builtin.command": "rm /var/lib/quorate/snapshots/20261121T120000Z.db"}],
    "manifests": [
        {
            "quorate.kubernetes.manifests": {
                "pki_directory": "{{ inventory_dir }}/pki",
                "state": "absent",
                "objects": [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}}],
                "wait": True,
            }
        }
    ],
}


def build_play(module: str) -> dict[str, object]:
    tasks = yaml.safe_load(EXAMPLES[module].replace("192.0.2.", "192.168.77."))
    return {"name": module, "hosts": "m1", "gather_facts": False, "tasks": tasks + CLEAN_UP.get(module, [])}


@pytest.mark.parametrize("is_check", [False, True], ids=["real", "check mode"])
def test_examples_run(is_check: bool, inventory: Path, tmp_path: Path) -> None:
    plays = [build_play(module) for module in EXAMPLES if (module in IN_CHECK_MODE) == is_check]
    assert plays
    for name, text in {**OF_THE_USER, "play.yml": yaml.safe_dump(plays)}.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    link_inventory(inventory, tmp_path / "inventory")
    options = ["--check"] if is_check else []
    done = subprocess.run(
        ["ansible-playbook", "--inventory=inventory/hosts.yml", "play.yml", *options],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
