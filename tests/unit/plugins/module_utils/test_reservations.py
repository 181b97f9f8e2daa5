"""What a node keeps from pods."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _reservations

ALL_ROLES = ("etcd", "master", "node")


@pytest.mark.parametrize(
    ("mebibytes", "expected"),
    [(-1, 1), (512, 1), (906, 1), (1846, 2), (3400, 4), (3950, 4), (24105, 16), (257000, 256)],
)
def test_memory_class_is_that_of_the_installed_memory(mebibytes, expected):
    assert _reservations.classify_memory(mebibytes * 2**20) == expected


@pytest.mark.parametrize(("kinds", "smallest_host"), [(ALL_ROLES, 1024), (("node",), 512)])
def test_each_host_that_the_preflight_accepts_has_room_for_pods(kinds, smallest_host):
    eviction_threshold = 100
    for mebibytes in range(smallest_host, 300_000, 64):
        memory_class = _reservations.classify_memory(mebibytes * 2**20)
        allocatable = mebibytes - _reservations.reserve_mebibytes(kinds, memory_class=memory_class) - eviction_threshold
        assert allocatable > mebibytes / 5


@pytest.mark.parametrize(
    ("kinds", "cpus", "expected"), [(("node",), 4, 120), (ALL_ROLES, 2, 360), (ALL_ROLES, 128, 2880)]
)
def test_cpu_grows_with_roles_and_size_up_to_a_limit(kinds, cpus, expected):
    assert _reservations.reserve_millicores(kinds, cpus=cpus) == expected
