"""The application with a local volume."""

from __future__ import annotations

import pytest

from tests.cluster.notebook import Notebook


@pytest.fixture
def notebook(api, kubectl):
    deployed = Notebook(api, kubectl)
    deployed.deploy()
    return deployed
