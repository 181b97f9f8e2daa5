"""What other software has set up on a host, in folders of the test."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _system


@pytest.mark.parametrize(
    ("servers", "expected"),
    [
        pytest.param({"etc": "192.0.2.53", "upstream": "192.0.2.54"}, ("etc", ""), id="ordinary"),
        pytest.param({"etc": "127.0.0.53", "systemd": "192.0.2.53"}, ("systemd", ""), id="systemd-resolved"),
        pytest.param({"etc": "127.0.0.1", "upstream": "192.0.2.53"}, ("upstream", ""), id="dnsmasq"),
        pytest.param({"etc": "192.0.2.53 ::1"}, ("etc", "::1"), id="one of two"),
        pytest.param({"etc": "127.0.0.1", "upstream": ""}, ("etc", "127.0.0.1"), id="unbound"),
        pytest.param({}, ("etc", ""), id="no file"),
    ],
)
def test_resolver(tmp_path, servers, expected):
    for name, addresses in servers.items():
        (tmp_path / name).write_text(
            "# nameserver 127.0.0.9\n" + "".join(f"nameserver {one}\n" for one in addresses.split())
        )
    found = _system.find_resolver([str(tmp_path / "etc"), str(tmp_path / "upstream")], str(tmp_path / "systemd"))
    assert (Path(found["path"]).name, found["loopback"]) == expected


@pytest.mark.parametrize(
    ("content", "types"),
    [
        ({"plugins": [{"type": "calico"}, {"type": "portmap"}]}, ["calico", "portmap"]),
        ({"type": "bridge"}, ["bridge"]),
        ([1], []),
        ({}, []),
    ],
)
def test_first_cni_configuration(tmp_path, content, types):
    assert _system.find_cni_configuration(str(tmp_path / "absent")) is None
    for name in ("00-old.conf.bak", "05-first.conflist", "10-flannel.conflist"):
        (tmp_path / name).write_text(json.dumps(content))
    assert _system.find_cni_configuration(str(tmp_path)) == {"path": f"{tmp_path}/05-first.conflist", "types": types}


@pytest.fixture
def top():
    """The folders of pytest are closed to other users."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as name:
        Path(name).chmod(0o755)
        yield Path(name)


def obstacles(path, *, user="etcd-of-the-test", fstab="/nonexistent"):
    found = _system.inspect_directory(str(path), user=user, fstab=str(fstab))
    return {name: found[name] for name in ("broken", "closed", "unmounted") if found[name]}


def test_folder_that_a_user_cannot_reach(top):
    (top / "data").mkdir(mode=0o700)
    (top / "link").symlink_to(top / "data/etcd")
    assert obstacles(top / "new/etcd") == obstacles(top / "data") == {}
    assert obstacles(top / "link") == {"broken": f"{top}/link", "closed": f"{top}/data"}
    (top / "data/etcd").mkdir()
    assert (
        obstacles(top / "data/etcd")
        == obstacles(top / "link")
        == obstacles(top / "data", user="")
        == {"closed": f"{top}/data"}
    )
    assert obstacles(top / "link", user=top.owner()) == {}


def test_disk_that_is_not_mounted(top):
    (top / "fstab").write_text(
        f"UUID=1 / ext4 defaults 0 1\nUUID=2 {top}/a/ xfs nofail 0 2\nUUID=3 {top}/b xfs noauto\n#UUID=4 {top}/c xfs rw\n"
    )
    assert [obstacles(top / name / "etcd", fstab=top / "fstab") for name in "abc"] == [
        {"unmounted": f"{top}/a"},
        {},
        {},
    ]


@pytest.mark.parametrize(
    ("code", "output", "is_blacklisted", "expected"),
    [
        (0, "insmod /lib/modules/x.ko\n", False, {}),
        (1, "", False, {"no_such": "absent"}),
        (0, "install /bin/true \n", False, {"no_such": "forbidden"}),
        (0, "insmod /lib/modules/x.ko\n", True, {"no_such": "forbidden"}),
    ],
)
def test_unloadable_modules(code, output, is_blacklisted, expected):
    def modprobe(command, **_options):
        return _host.CommandResult(code, "" if is_blacklisted and "--use-blacklist" in command else output, "")

    with (
        mock.patch.object(_system.os.path, "exists", lambda path: path in ("/proc/modules", "/sys/module/is_loaded")),
        mock.patch.object(_system.shutil, "which", return_value="/sbin/modprobe"),
        mock.patch.object(_system, "_read_text", return_value="kernel/fs/built-in.ko\n"),
        mock.patch.object(_host, "run", modprobe),
    ):
        assert _system.find_unloadable_modules(["is-loaded", "built_in", "no_such"]) == expected


@pytest.mark.parametrize(
    ("iptables", "nft", "expected"),
    [
        pytest.param("-P INPUT ACCEPT\n-A INPUT -s 192.0.2.9/32 -j DROP\n", "", "", id="fail2ban"),
        pytest.param("-P INPUT DROP\n", "", "iptables", id="policy"),
        pytest.param(
            "-P INPUT ACCEPT\n-A INPUT -j REJECT --reject-with icmp-host-prohibited\n", "", "iptables", id="last rule"
        ),
        pytest.param(
            "", "chain input {\n type filter hook input priority filter; policy drop;\n }", "nftables", id="nftables"
        ),
        pytest.param(
            "", "chain FORWARD {\n type filter hook forward priority filter; policy drop;\n }", "", id="Docker"
        ),
    ],
)
def test_packet_filters(iptables, nft, expected):
    with mock.patch.object(
        _system, "_read_command_output", lambda program, *_arguments: {"iptables": iptables, "nft": nft}[program]
    ):
        assert _system._detect_blocking_filter() == expected
