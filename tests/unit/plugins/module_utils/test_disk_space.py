"""The eviction thresholds of kubelet. tests/integration/etcd/test_disk_space.py has real members and disks."""

from __future__ import annotations

import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _disk_space


@pytest.fixture
def configure(tmp_path, monkeypatch):
    """A function that gives the host a kubelet with these settings, and returns the threshold of its disk."""
    monkeypatch.setattr(_disk_space, "KUBELET_FILES", [str(tmp_path / "kubelet")])
    monkeypatch.setattr(_disk_space, "RUNTIME_FILES", [str(tmp_path / "runtime")])

    def compute(kubelet, *, runtime="", directory=str(tmp_path)):
        monkeypatch.setattr(_disk_space, "POD_DIRECTORIES", [directory])
        if kubelet:
            (tmp_path / "kubelet").write_text(kubelet)
        (tmp_path / "runtime").write_text(runtime)
        return _disk_space.compute_eviction_threshold(str(tmp_path))

    return compute


@pytest.mark.parametrize(
    ("settings", "percent", "absolute"),
    [
        ("", 0, 0),
        ("kind: KubeletConfiguration", 15, 0),
        ("evictionHard:\n  nodefs.available: 5%", 15, 0),
        ("evictionSoft:\n  nodefs.available: '22.5%'", 22.5, 0),
        ('{"evictionHard": {"nodefs.available": "1Gi", "imagefs.available": "500M"}}', 0, 1 << 30),
        ("--eviction-hard=nodefs.available<100%,imagefs.available<500M", 0, 500_000_000),
    ],
)
def test_highest_threshold_counts(configure, tmp_path, settings, percent, absolute):
    assert configure(settings) == int(shutil.disk_usage(tmp_path).total * percent / 100) + absolute


@pytest.mark.parametrize("runtime", ['root = "{}"', '{{"data-root": "{}"}}'])
def test_only_disks_that_kubelet_watches_have_one(configure, tmp_path, runtime):
    assert configure("kind: KubeletConfiguration", directory="/proc") == 0
    assert configure("kind: KubeletConfiguration", directory="/proc", runtime=runtime.format(tmp_path)) > 0
    assert configure(f"kubelet --root-dir={tmp_path} \\", directory="/proc") > 0
