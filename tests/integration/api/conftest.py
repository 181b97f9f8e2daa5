"""Fixture with an API server. All tests share it, so each test uses its own namespace and nodes."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from . import harness


@pytest.fixture(scope="package")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[harness.Cluster]:
    missing = [name for package, name in harness.PROGRAMS if not harness.program(package, name).exists()]
    if missing:
        pytest.fail(
            f"Not found: {', '.join(missing)} (expected in directories such as {harness.program(*harness.PROGRAMS[0]).parent}). Run make binaries."
        )
    with harness.start_cluster(tmp_path_factory.mktemp("api")) as running:
        yield running
