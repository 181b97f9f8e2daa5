"""Makes the host like a new server of the RHEL family, before the cluster is built."""

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from lab import paths, platform, versions
from tests.cluster.hosts import run_command


def test_host_runs_firewalld_and_lacks_the_packages(hosts):
    run_command(hosts["m1"], "systemctl enable --now firewalld")
    commands = ("apt-get", "conntrack", "haproxy", "ipset", "iptables", "keepalived", "nft", "openssl")
    assert [name for name in commands if hosts["m1"].exists(name)] == []


@pytest.fixture
def static_containerd(find_program):
    """The lab has one build of containerd, which takes the place of both."""
    for name in _component_table.build_artifact_table()["containerd"]["files"]:
        link = find_program("containerd", name).with_name(f"{name}.static")
        if not link.exists():
            link.symlink_to(name)


@pytest.mark.usefixtures("static_containerd")
def test_cache_has_the_files_of_the_static_containerd():
    target = _plan.ArtifactTarget(
        kinds=None,
        versions=dict(versions.packages_to_build({})),
        architecture=platform.architecture(),
        destination="/opt",
        images=False,
    )
    artifacts = _plan.expand_catalogue({"containerd": _component_table.build_artifact_table()["containerd"]}, target)
    binaries = [paths.cache().artifacts / artifact.key for artifact in artifacts if artifact.build == "static"]
    assert binaries
    assert [path for path in binaries if not os.access(path, os.X_OK)] == []
