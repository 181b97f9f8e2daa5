"""Fixtures for all files of the scenario."""

import os
from pathlib import Path

import pytest

from tests.cluster.notebook import Notebook
from tests.cluster.trial import TrialCluster


@pytest.fixture(scope="session")
def cluster(inventory, api, kubectl, hosts, addresses, etcdctl):
    return TrialCluster(inventory, api, hosts, addresses, etcdctl, Notebook(api, kubectl))


@pytest.fixture(scope="session")
def trial_snapshot():
    """Where the snapshot of the first run of the completion is kept."""
    return Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "before-upgrade.db")
