"""The cluster that all files of this scenario share."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
import yaml

from lab import helm, paths, setup
from lab import inventory as lab_inventory
from tests.manual.reader import Reader

HOSTS = Path(__file__).resolve().parents[1] / "inventory/hosts.yml"


@pytest.fixture(scope="session", autouse=True)
def reader(inventory, find_program):
    """A reader of the manual with a running cluster. Some of its metrics are not at their default ports."""
    setup.install_missing(("pebble", "prometheus", "prometheus-alertmanager"), cache=paths.cache())
    path = [helm.install(paths.cache()).parent, find_program("kubernetes", "kubectl").parent, os.environ["PATH"]]
    shell = {
        "PATH": os.pathsep.join(map(str, path)),
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    reader = Reader(inventory.parent, {}, shell)
    if not (inventory / "admin.kubeconfig").exists():
        reader.write("inventory/hosts.yml", HOSTS.read_text(encoding="utf-8"))
        reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
        reader.set(
            workers_kubelet_config={"port": 11250},
            workers_kube_proxy_config={"metricsBindAddress": "0.0.0.0:10249"},
        )
        reader.follow("metrics")
    return reader
