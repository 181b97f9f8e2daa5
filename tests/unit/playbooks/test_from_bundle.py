"""site takes its files from an unpacked bundle, with simulated hosts."""

from __future__ import annotations

import json
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _further_images
from tests.bench.played.cluster import Cluster

DASHBOARD = "ghcr.io/headlamp-k8s/headlamp:v1"
PINNED = f"{DASHBOARD}@sha256:{'a' * 64}"


@pytest.mark.long
def test_site_refuses_a_damaged_bundle_and_installs_from_an_intact_one(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    packages = _further_images.build_packages([PINNED])
    assert len(packages) == 1
    package, image = packages.popitem()
    files = _archive.collect_files(tmp_path / "programs", prefix="artifacts/")
    files[f"artifacts/{package}/{image['version']}/amd64/{package}.tar"] = _archive.BundleFile.from_bytes(b"dashboard")
    _archive.write(
        str(tmp_path / "bundle.tar"),
        files,
        metadata={"collection": "1.0.0", "python": "3.13", "architecture": "amd64"},
        progress=print,
    )
    subprocess.run(["tar", "-xf", "bundle.tar"], cwd=tmp_path, check=True)
    cluster.variables |= {"artifacts_bundle": str(tmp_path / "bundle"), "artifacts_directory": "/nonexistent"}
    cluster.variables |= {"addons_headlamp": True, "addons_headlamp_image": PINNED}
    kubelet = tmp_path / f"bundle/artifacts/kubernetes/{cluster.variables['cluster_version']}/amd64/kubelet"
    content = kubelet.read_bytes()

    kubelet.write_text("damaged")
    refused = cluster.playbook("site")

    assert refused.code != 0
    assert "kubelet does not match its checksum in the manifest" in " ".join(refused.output.split())
    assert not {"artifacts", "components"} & {module for _host, module, _given in refused.calls}

    kubelet.write_bytes(content)
    calls = cluster.playbook("site").ok().calls

    (path,) = {
        one["path"]
        for _host, module, given in calls
        if module == "artifacts"
        for one in given["files"]
        if package in one["path"]
    }
    assert f"images import --local {path}" in json.dumps(
        [given for _host, module, given in calls if module == "components"]
    )
    applied = [one for _host, module, given in calls if module == "manifests" for one in json.loads(given["documents"])]
    images = [
        one["spec"]["template"]["spec"]["containers"][0]["image"] for one in applied if one["kind"] == "Deployment"
    ]
    assert DASHBOARD in images
    assert [image for image in images if "@" in image] == []
