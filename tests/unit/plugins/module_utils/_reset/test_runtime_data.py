"""A rebuild moves the data of the container runtime, and nothing else."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_plan, _runtime_data


@pytest.mark.parametrize(
    ("runtime", "settings", "database"),
    [
        ("containerd", 'root = "ROOT/"', "io.containerd.metadata.v1.bolt/meta.db"),
        ("crio", '[crio]\nroot = "ROOT"', "overlay-layers/layers.json"),
        ("docker", '{"data-root": "ROOT"}', "network/files/local-kv.db"),
    ],
)
def test_data_moves_and_volumes_beside_it_stay(runtime, settings, database, tmp_path, monkeypatch):
    monkeypatch.setattr(_runtime_data._files, "read_text", lambda _path: settings.replace("ROOT", str(tmp_path)))
    volume = tmp_path / "volumes/shop/orders"
    volume.parent.mkdir(parents=True)
    volume.write_text("kept")
    copies = []
    for content in ("first", "second"):
        (tmp_path / database).parent.mkdir(parents=True)
        (tmp_path / database).write_text(content)
        copies.append(_runtime_data.move_aside(str(tmp_path), _runtime_data.find([runtime])[str(tmp_path)]))
    assert [Path(copy, database).read_text() for copy in copies] == ["first", "second"]
    assert str(tmp_path) not in _runtime_data.find([runtime])
    assert volume.read_text() == "kept"


def test_control_plane_and_mounted_volumes_are_left_alone():
    names = ("etcd", "kube-apiserver", "api-load-balancer", "containerd", "container-images", "kubelet")
    runtime = _reset_plan.PodRemains(
        processes=2, mounts=("/var/lib/kubelet/volume", "/data/rootfs"), directories=("/var/lib/kubelet",)
    )
    observed = _reset_plan.ResetObservation(
        units=tuple(_reset_plan.ComponentUnit(name, running=True) for name in names), runtime=runtime
    )
    assert [
        step.target for step in _reset_plan.plan_rebuild(observed, directories=["/data"], mounts=["/data/rootfs"])
    ] == [
        "kubelet.service",
        "container-images.service",
        "containerd.service",
        "the processes of pods",
        "/data/rootfs",
        "containerd.service",
        "/data",
    ]
