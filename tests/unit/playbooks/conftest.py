"""Clusters of played hosts. A build costs most of a minute, so each shape is built once."""

from __future__ import annotations

import fcntl
import pickle

import pytest

from tests.bench.played.cluster import Cluster


def build_with_site(folder, *, masters, workers, backups):
    cluster = Cluster(folder, masters=masters)
    cluster.add_workers(workers)
    if backups:
        cluster.allow_backups()
    cluster.playbook("site").ok()
    return cluster


@pytest.fixture(scope="session")
def build_cluster(tmp_path_factory, worker_id):
    """A function that returns a new copy of a cluster that site has built with the default settings."""
    own = tmp_path_factory.getbasetemp()
    # The workers of pytest-xdist have their directories side by side.
    shared = own if worker_id == "master" else own.parent

    def build(*, masters, workers, backups=False):
        name = f"built-{masters}-{workers}-{backups}"
        saved = shared / f"{name}.pickle"
        with (shared / f"{name}.lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not saved.exists():
                cluster = build_with_site(
                    tmp_path_factory.mktemp(name), masters=masters, workers=workers, backups=backups
                )
                saved.write_bytes(pickle.dumps(cluster))
        built = pickle.loads(saved.read_bytes())  # noqa: S301 - this run of the tests has written it
        return built.copy(tmp_path_factory.mktemp("copy") / "cluster")

    return build
