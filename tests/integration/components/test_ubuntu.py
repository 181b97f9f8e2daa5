"""The real software of Ubuntu 24.04, with sudo-rs and the AppArmor parser of Ubuntu 26.04."""

from __future__ import annotations

import contextlib
import os

import pytest
from ansible.release import __version__ as ansible_version

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _distribution_files
from lab import paths, platform
from lab.podman import Lab

from . import harness

pytestmark = pytest.mark.long

INVENTORY = harness.HERE / "ubuntu"
INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends"
SET_UP = f"""set -e
apt-get update -qq
{INSTALL} haproxy keepalived nftables python3-apt python3-dnf
mkdir -p /srv/lists/partial /srv/24.04 /srv/26.04
cd /srv/24.04 && apt-get download -qq apparmor libapparmor1
sed -n 's/noble/resolute/; s/ universe//p' /etc/apt/sources.list > /srv/sources.list
options='-qq -o Dir::Etc::sourcelist=/srv/sources.list -o Dir::State::lists=/srv/lists -o Dir::Cache=/srv'
cd /srv/26.04 && apt-get $options update && apt-get $options download apparmor libapparmor1 sudo-rs
for package in /srv/*/*.deb; do dpkg-deb --extract $package $(dirname $package); done
install --mode=4755 /srv/26.04/usr/lib/cargo/bin/sudo /usr/local/bin/sudo-rs
echo admin:lab-password | chpasswd
echo 'admin ALL=(ALL) ALL' > /etc/sudoers.d/admin
"""
HAPROXY = "haproxy -db -f /srv/haproxy.cfg"
FILES = _distribution_files.list_files(["node", "own_network"])


def define_unit(command):
    return f"[Service]\nType=exec\nExecStart={command}\n[Install]\nWantedBy=multi-user.target\n"


COMPONENTS = [
    # A child process uses the libraries, as keepalived does below its guard.
    {"name": "api-load-balancer", "unit": define_unit(f"timeout 1d {HAPROXY}")},
    {"name": "kube-proxy", "unit": define_unit("sh -c 'nft add table ip pods && exec sleep 1d'")},
]


@pytest.fixture(scope="module")
def ubuntu(tmp_path_factory):
    """A host whose running components have got the files later, as those of an existing cluster do."""
    harness.lab("hosts", "--inventory", str(INVENTORY), "--fresh")
    host = harness.Host(tmp_path_factory.mktemp("ubuntu"), inventory=INVENTORY, address="192.168.91.11")
    host.ssh(SET_UP, timeout=900)
    host.write("/srv/haproxy.cfg", "listen test\n  bind 127.0.0.1:7443\n")
    arrival = host.play(harness.components(*COMPONENTS), harness.components({**COMPONENTS[0], "files": FILES}))
    assert arrival.last.get("actions") == {"api-load-balancer": "update"}, arrival.output
    yield host
    if not os.environ.get("QUORATE_KEEP_HOSTS"):
        # The command destroy of the lab would also remove the host of the other tests.
        Lab(cache=paths.cache(), architecture=platform.architecture()).delete("distro1")


def wait_for(host, condition):
    host.ssh(f"until {condition}; do sleep 0.2; done")


def read_reboot_reasons(host):
    result = host.play({"quorate.kubernetes.host_facts": {"reboot": True}}).last
    return " ".join(result["ansible_facts"]["host_observation"]["reboot"]["reasons"])


def test_updates_restart_no_component_and_become_a_reason_to_reboot(ubuntu):
    ubuntu.ssh(f"{INSTALL} needrestart && systemd-run --unit=api-load-balancer-of-user {HAPROXY}", timeout=300)
    ours = ubuntu.invocation_id("api-load-balancer")
    theirs = ubuntu.invocation_id("api-load-balancer-of-user")
    ubuntu.ssh(f"{INSTALL} --reinstall libssl3t64 haproxy", timeout=300)
    assert ubuntu.invocation_id("api-load-balancer-of-user") != theirs
    assert ubuntu.invocation_id("api-load-balancer") == ours

    reasons = read_reboot_reasons(ubuntu)
    assert all(name in reasons for name in ("api-load-balancer", "haproxy", "libssl.so.3")), reasons
    assert "kube-proxy" not in reasons
    ubuntu.restart("api-load-balancer")
    assert "api-load-balancer" not in read_reboot_reasons(ubuntu)


def test_rules_return_after_an_update_of_nftables(ubuntu):
    ubuntu.ssh("systemctl enable --now nftables && nft add table ip control")
    wait_for(ubuntu, "nft list table ip pods")
    ubuntu.ssh(f"{INSTALL} --reinstall nftables", timeout=300)
    assert "control" not in ubuntu.ssh("nft list tables")
    wait_for(ubuntu, "nft list table ip pods")


def test_routing_rules_and_virtual_address_outlast_networkd(ubuntu):
    """A restart alone deletes nothing on this release, so the link is also configured again."""

    def restart_networkd():
        ubuntu.ssh("systemctl restart systemd-networkd && networkctl reconfigure lan")
        ubuntu.ssh("/lib/systemd/systemd-networkd-wait-online --interface=lan")

    ubuntu.write("/etc/systemd/network/10-lan.network", "[Match]\nName=lan\n[Network]\nAddress=192.0.2.1/24\n")
    ubuntu.ssh("ip link add lan type veth peer name switch && ip link set switch up")
    restart_networkd()
    instance = "interface lan\nstate BACKUP\nnopreempt\nvirtual_router_id 1\nvirtual_ipaddress {\n192.0.2.9/32\n}"
    ubuntu.write("/srv/keepalived.conf", f"vrrp_instance api {{\n{instance}\n}}\n")
    ubuntu.ssh("systemd-run --unit=vrrp keepalived --dont-fork --vrrp --use-file=/srv/keepalived.conf")
    has_address = "ip address show lan | grep -q 192.0.2.9"
    wait_for(ubuntu, has_address)
    ubuntu.ssh("ip rule add from 10.244.0.5 table 7")
    restart_networkd()
    wait_for(ubuntu, has_address)
    assert "10.244.0.5" in ubuntu.ssh("ip rule")

    # The control: without the drop-in, the rule is lost.
    ubuntu.ssh("rm /etc/systemd/networkd.conf.d/90-quorate.conf")
    restart_networkd()
    wait_for(ubuntu, "! ip rule | grep -q 10.244.0.5")


@contextlib.contextmanager
def hold_lock(host, statement):
    """Hold a lock through the library of apt or dnf. Yields the PID of the holder."""
    script = f"import apt_pkg, dnf.lock, signal\n{statement}\nopen('/run/held', 'w')\nsignal.pause()\n"
    host.write("/srv/hold.py", script)
    host.ssh("rm -f /run/held && systemd-run --unit=update python3 /srv/hold.py")
    wait_for(host, "test -e /run/held")
    try:
        yield host.unit("update", "MainPID")[0]
    finally:
        host.ssh("systemctl stop update", check=False)


INSTALL_IPSET = {
    "quorate.kubernetes.builtin": {"module": "package", "arguments": {"name": "ipset", "update_cache": True}}
}


@pytest.mark.parametrize(
    "statement",
    [
        "apt_pkg.init(); apt_pkg.pkgsystem_lock()",
        "apt_pkg.get_lock('/var/lib/apt/lists/lock')",
        "apt_pkg.get_lock('/var/cache/apt/archives/lock')",
        "dnf.lock.build_rpmdb_lock(dnf.const.PERSISTDIR, True).__enter__()",
        "dnf.lock.build_metadata_lock(dnf.const.SYSTEM_CACHEDIR, True).__enter__()",
    ],
    ids=["dpkg", "lists", "archives", "rpmdb", "metadata"],
)
def test_failure_names_the_holder_of_a_lock(ubuntu, statement):
    with hold_lock(ubuntu, statement) as pid:
        result = ubuntu.play(INSTALL_IPSET, options=["-e", "node_package_lock_timeout=1"])
    assert result.code != 0
    assert f"PID {pid}, update.service" in result.last["msg"]


def test_installation_outwaits_an_update(ubuntu):
    """The lock is held for longer than the 60 seconds of the module apt."""
    with hold_lock(ubuntu, "apt_pkg.get_lock('/var/lib/apt/lists/lock'); signal.alarm(80)") as pid:
        result = ubuntu.play(INSTALL_IPSET)
    assert result.changed
    assert f"PID {pid}" in result.output
    assert ubuntu.ssh("command -v ipset")


AS_ADMIN = ["--become", "-e", "ansible_user=admin ansible_become_exe=sudo-rs"]


def test_sudo_rs_works_or_names_the_remedy(ubuntu):
    result = ubuntu.play(harness.HOST_FACTS, options=[*AS_ADMIN, "-e", "ansible_become_password=lab-password"])
    if ansible_version.startswith(("2.19.", "2.20.")):
        assert result.code != 0
        assert "sudo.ws" in result.output
    else:
        assert result.code == 0, result.output


def test_sudo_rs_without_a_password(ubuntu):
    assert "--ask-become-pass" in ubuntu.play(harness.HOST_FACTS, options=AS_ADMIN).last["msg"]


@pytest.mark.parametrize("release", ["24.04", "26.04"])
def test_apparmor_drop_in_gives_a_profile_the_rules_for_its_stacked_label(ubuntu, release):
    """The profiles are only compiled. No kernel loads them."""
    root = f"/srv/{release}"
    base = f"{root}/etc/apparmor.d"
    name = "cri-containerd.apparmor.d"

    def compile_profile(rules=""):
        text = (
            f"abi <abi/3.0>,\ninclude <tunables/global>\nprofile {name} {{\ninclude <abstractions/base>\n{rules}\n}}\n"
        )
        parser = f"LD_LIBRARY_PATH=$(echo {root}/usr/lib/*-linux-gnu) $(find {root} -name apparmor_parser)"
        options = f"--skip-kernel-load --skip-cache --stdout --base={base} --kernel-features={base}/abi/3.0"
        return ubuntu.ssh(f"set -o pipefail; {parser} {options} | sha256sum", stdin=text)

    plain = compile_profile()
    wanted = compile_profile(
        f"signal (send,receive) peer={name}//&unconfined,\nptrace (read) peer={name}//&unconfined,"
    )
    ubuntu.ssh(f"cp -r /etc/apparmor.d/abstractions/base.d {base}/abstractions/")
    assert compile_profile() == wanted != plain


def test_reset_removes_the_files(ubuntu):
    assert ubuntu.play({"quorate.kubernetes.host_reset": {}}).changed
    assert ubuntu.ssh(f"ls {' '.join(file['path'] for file in FILES)}", check=False) == ""
    assert ubuntu.unit("nftables", "ActiveState", "DropInPaths") == ("active", "")
