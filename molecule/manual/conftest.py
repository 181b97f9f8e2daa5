"""The machines of the scenario, which has no inventory of a cluster."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

SCENARIO = Path(__file__).resolve().parent


@pytest.fixture(scope="session")
def addresses():
    """All machines, also those that are not in the cluster yet."""
    machines = yaml.safe_load((SCENARIO / "inventory/hosts.yml").read_text(encoding="utf-8"))["machines"]["hosts"]
    return {name: machine["ansible_host"] for name, machine in machines.items()}
