"""A reset keeps the data of volumes, with real bind mounts in a temporary directory."""

from __future__ import annotations

import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _host_reset, _reset_observe, _reset_plan

OF_POD = "kubelet/pods/1/volumes/kubernetes.io~local-volume/pvc-1"


@pytest.fixture
def bind(tmp_path):
    points = []

    def mount(source, name):
        (point := tmp_path / name).mkdir(parents=True)
        subprocess.run(["mount", "--bind", source, point], check=True)
        points.append(point)
        return point

    yield mount
    for point in reversed(points):
        subprocess.run(["umount", "--lazy", point], check=False, capture_output=True)


@pytest.fixture
def planned(tmp_path, monkeypatch):
    """Plans a reset that sees nothing of this machine but the temporary directory."""

    def observe(directories):
        runtime = _reset_plan.PodRemains(
            mounts=tuple(_reset_observe.find_mount_points(directories)), directories=tuple(directories)
        )
        return _reset_plan.ResetObservation(runtime=runtime)

    def plan(**options):
        reset = _host_reset.HostReset(
            {"runtime_directories": [str(tmp_path / "kubelet")], "pods_only": False, "delete_data": True, **options}
        )
        return reset, reset.plan()

    monkeypatch.setattr(_reset_observe, "observe", observe)
    return plan


def data_in(folder):
    folder.mkdir(parents=True)
    (folder / "data").write_text("precious")
    return folder / "data"


@pytest.mark.parametrize("name", ["plain", "with space", "new\nline", "carriage\rreturn", "line\u2028separator"])
def test_nothing_is_deleted_through_a_mount(tmp_path, bind, planned, name):
    data = data_in(tmp_path / "disk" / name)
    bind(tmp_path / "disk", OF_POD)
    bind(data.parent, "kubelet/pods/1/volume-subpaths/pvc-1/app/0")
    reset, steps = planned()
    reset.apply(steps)
    assert data.read_text() == "precious"
    assert not (tmp_path / "kubelet").exists()
    assert reset.volumes == [{"name": "pvc-1", "claim": "", "path": str(tmp_path / "disk")}]


def test_busy_mount_is_detached(tmp_path, bind, planned):
    data = data_in(tmp_path / "disk")
    with (bind(data.parent, OF_POD) / "data").open():
        reset, steps = planned()
        reset.apply(steps)
    assert data.exists()
    assert not (tmp_path / "kubelet").exists()


def test_mount_after_the_plan_stops_the_reset(tmp_path, bind, planned):
    data = data_in(tmp_path / "disk")
    reset, steps = planned()
    bind(data.parent, OF_POD)
    with pytest.raises(_host.HostError, match="still mounted"):
        reset.apply(steps)
    assert data.exists()


@pytest.mark.parametrize("known_by", ["API", "pod", "link", "bind mount"])
def test_volume_inside_a_runtime_directory_is_kept(tmp_path, bind, planned, known_by):
    data, other = data_in(tmp_path / "kubelet/big/pvc-1_shop_data"), data_in(tmp_path / "kubelet/big/other")
    if known_by == "pod":
        bind(data.parent, OF_POD)
    elif known_by == "link":
        (tmp_path / "storage").symlink_to(tmp_path / "kubelet/big")
    elif known_by == "bind mount":
        bind(tmp_path / "kubelet/big", "storage")
    reset, steps = planned(
        storage_directory=str(tmp_path / "storage"), volume_paths=[str(data.parent)] if known_by == "API" else []
    )
    reset.apply(steps)
    assert (data.exists(), other.exists()) == (True, False)
    assert reset.warnings == [f"{data.parent} is kept, because it is a volume."]


def test_volume_without_a_pod_is_named_by_its_directory(tmp_path, planned):
    data = data_in(tmp_path / "storage/pvc-1_shop_data")
    reset, _steps = planned(storage_directory=str(tmp_path / "storage"))
    assert reset.volumes == [{"name": "pvc-1", "claim": "shop/data", "path": str(data.parent)}]
