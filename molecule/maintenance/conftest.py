"""The application with a local volume, and a reader of the manual."""

from __future__ import annotations

import os

import pytest

from tests.cluster.notebook import Notebook
from tests.manual.reader import Reader


@pytest.fixture
def notebook(api, kubectl):
    deployed = Notebook(api, kubectl)
    deployed.deploy()
    return deployed


@pytest.fixture
def reader(inventory, find_program, tmp_path):
    shell = {
        "PATH": f"{find_program('kubernetes', 'kubectl').parent}{os.pathsep}{os.environ['PATH']}",
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    directory = tmp_path / "reader"
    directory.mkdir()
    return Reader(directory, {"inventory/hosts.yml": str(inventory / "hosts.yml")}, shell)
