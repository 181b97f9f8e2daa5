"""Which address the units of a host have, and the host lacks."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _lost_address


@pytest.mark.parametrize(
    ("flags", "lost"),
    [
        pytest.param({}, "", id="new host"),
        pytest.param({"kubelet": "--node-ip=192.0.2.11"}, "", id="same address"),
        pytest.param({"kubelet": "--node-ip=192.0.2.1,2001:db8::1"}, "192.0.2.1", id="dual stack"),
        pytest.param({"kubelet": "--node-ip=2001:db8::1"}, "", id="only IPv6"),
        pytest.param({"etcd": "--listen-peer-urls=https://192.0.2.1:2380"}, "192.0.2.1", id="member"),
        pytest.param({"etcd": "--listen-peer-urls=https://0.0.0.0:2380"}, "", id="any address"),
        pytest.param(
            {"etcd": "--listen-peer-urls=https://192.0.2.11:2380", "kubelet": "--node-ip=192.0.2.1"},
            "192.0.2.1",
            id="interrupted move",
        ),
    ],
)
def test_lost_address(flags: dict[str, str], lost: str) -> None:
    units = {
        f"/etc/systemd/system/{name}.service": f"ExecStart=/bin/{name} \\\n  {flag}\n" for name, flag in flags.items()
    }
    assert _lost_address.find_in_units(units, ["127.0.0.1", "192.0.2.11"]) == lost
