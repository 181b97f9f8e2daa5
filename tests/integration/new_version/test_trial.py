"""The trial of make new-version passes with the default binaries, and finds each kind of setting that they do not have."""

from __future__ import annotations

import dataclasses

import pytest

from lab import paths, platform
from lab.versions import CURRENT
from tests.new_version import rendering
from tests.new_version.trial import Trial

pytestmark = pytest.mark.long

BINARIES = {
    name: paths.cache().artifact(package=name, version=CURRENT[name], architecture=platform.architecture())
    for name in ("kubernetes", "etcd")
}
UNITS, SETTINGS = "/etc/systemd/system", "/etc/kubernetes"


@pytest.fixture(scope="module")
def rendered(tmp_path_factory):
    return rendering.render(
        tmp_path_factory.mktemp("rendering"), kubernetes=CURRENT["kubernetes"], etcd=CURRENT["etcd"]
    )


def edited(host, path, old, new):
    assert old in host.files[path]
    return dataclasses.replace(host, files={**host.files, path: host.files[path].replace(old, new, 1)})


def errors(findings):
    return [(one.place, one.text) for one in findings if one.is_error]


def test_defaults_have_no_errors(rendered, tmp_path):
    assert errors(Trial(rendered, binaries=BINARIES, folder=tmp_path).findings()) == []


@pytest.mark.parametrize(
    ("place", "path", "old", "new"),
    [
        pytest.param("kubelet", f"{UNITS}/kubelet.service", "--node-ip", "--gone", id="flag of kubelet"),
        pytest.param("kubelet", f"{SETTINGS}/kubelet/config.yaml", "podPidsLimit", "gone", id="field of kubelet"),
        pytest.param(
            "kubelet",
            f"{SETTINGS}/kubelet/config.yaml",
            "kind:",
            "featureGates: {gone: false}\nkind:",
            id="feature gate",
        ),
        pytest.param(
            "kube-proxy", f"{SETTINGS}/kube-proxy/config.yaml", "clusterCIDR", "gone", id="field of kube-proxy"
        ),
        pytest.param(
            "kube-proxy",
            f"{SETTINGS}/kube-proxy/config.yaml",
            "k8s.io/v1",
            "k8s.io/gone",
            id="version of a configuration",
        ),
    ],
)
def test_settings_of_nodes(rendered, tmp_path, place, path, old, new):
    host = edited(rendered.workers["containerd"], path, old, new)
    found = errors(Trial(rendered, binaries=BINARIES, folder=tmp_path).node("worker", host))
    assert [(where, "gone" in text) for where, text in found] == [(place, True)], found


@pytest.mark.parametrize(
    ("place", "path", "old", "new"),
    [
        pytest.param("etcd", f"{UNITS}/etcd.service", "CompactHashCheck", "gone", id="feature gate of etcd"),
        pytest.param(
            "kube-apiserver",
            f"{SETTINGS}/kube-apiserver/authentication.yaml",
            "anonymous",
            "gone",
            id="field of the API server",
        ),
    ],
)
def test_settings_of_the_control_plane(rendered, tmp_path, place, path, old, new):
    wrong = dataclasses.replace(rendered, master=edited(rendered.master, path, old, new))
    found = errors(Trial(wrong, binaries=BINARIES, folder=tmp_path).control_plane())
    assert {(where, "gone" in text) for where, text in found} == {(place, True)}, found


def test_objects_and_api_versions(rendered, tmp_path):
    objects = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a", "namespace": "default"}, "gone": 1}]
    wrong = dataclasses.replace(rendered, objects=objects, api_versions=["apps/v1", "gone/v1"])
    found = errors(Trial(wrong, binaries=BINARIES, folder=tmp_path).control_plane())
    assert [(where, "gone" in text) for where, text in found] == [("API", True), ("objects", True)], found
