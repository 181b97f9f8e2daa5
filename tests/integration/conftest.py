"""Distributes the integration tests to the workers of pytest-xdist."""

from __future__ import annotations

from typing import Any

import pytest
from xdist.scheduler import LoadScopeScheduling

# The tests in each of these directories share an expensive fixture, such as an API server or a host, or a port.
SHARED_FIXTURE = ("api", "charts", "components", "logs", "manual", "network", "objects", "pki")
# These tests measure no times, and run no program that has deadlines. They keep the processors busy, so `make test-lab` runs them apart from the others.
UNTIMED = ("artifacts", "compromised", "manual", "packages", "pki", "remote")
# These files have the longest tests, which mostly wait. If they came last, the other workers would have nothing to do.
FIRST = ("test_version.py", "test_snapshot.py", "test_log_shipper.py")


class DirectoryScheduling(LoadScopeScheduling):
    """Runs all tests of these directories on one worker, in order. Other tests run on any worker."""

    def _split_scope(self, nodeid: str) -> str:
        return next((folder for folder in SHARED_FIXTURE if f"/integration/{folder}/" in nodeid), nodeid)


def pytest_itemcollected(item: pytest.Item) -> None:
    # Modules run as root on hosts, and many of them write files that belong to root.
    item.add_marker(pytest.mark.lab)
    if item.path.parent.name in UNTIMED:
        item.add_marker(pytest.mark.untimed)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: item.path.name not in FIRST)


def pytest_xdist_make_scheduler(config: pytest.Config, log: Any) -> DirectoryScheduling:
    return DirectoryScheduling(config, log)
