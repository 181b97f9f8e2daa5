"""Installs firewalld and NetworkManager as on the RHEL family, and systemd-resolved as on Ubuntu, before the cluster is built."""

from __future__ import annotations

from collections.abc import Mapping

from testinfra.host import Host

from tests.cluster.hosts import run_command, run_parallel
from tests.manual.reader import Reader

INSTALL = "apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends firewalld network-manager"
# NetworkManager does not manage eth0 of a container. So it knows no name servers, and would wait for an interface for a minute at each boot.
START = """
printf '[main]\\ndns=none\\n' > /etc/NetworkManager/conf.d/lab.conf &&
systemctl mask NetworkManager-wait-online && systemctl enable --now firewalld NetworkManager
"""
# The package replaces /etc/resolv.conf, so systemd-resolved gets the former name servers.
RESOLVED = """
servers=$(awk '/^nameserver/ {printf "%s ", $2}' /etc/resolv.conf) &&
mkdir -p /etc/systemd/resolved.conf.d && printf '[Resolve]\\nDNS=%s\\n' "$servers" > /etc/systemd/resolved.conf.d/lab.conf &&
DEBIAN_FRONTEND=noninteractive apt-get install -qq --no-install-recommends systemd-resolved &&
systemctl enable --now systemd-resolved && ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
"""
# systemd listens at once. So no test has to wait for a program.
LISTEN = "systemd-run --unit=open-port --socket-property=ListenStream=10250 --socket-property=Accept=yes true"
CONNECT = "timeout 5 bash -c '</dev/tcp/%s/10250'"


def test_firewalld_blocks_connections_between_hosts(hosts: Mapping[str, Host]) -> None:
    run_parallel(lambda name: run_command(hosts[name], INSTALL), hosts)
    run_parallel(lambda name: run_command(hosts[name], START), hosts)
    run_command(hosts["w1"], LISTEN)
    address = hosts["w1"].backend.get_hostname()
    hosts["w1"].run_expect([0], CONNECT, address)
    hosts["m1"].run_expect([1, 124], CONNECT, address)
    run_command(hosts["w1"], "systemctl stop open-port.socket")


def test_port_of_the_api_is_opened(reader: Reader, hosts: Mapping[str, Host]) -> None:
    connect, address = CONNECT.replace("10250", "6443"), hosts["m1"].backend.get_hostname()
    run_command(hosts["m1"], LISTEN.replace("10250", "6443"))
    hosts["w1"].run_expect([1, 124], connect, address)
    reader.follow_on(hosts["m1"], "open-api-port")
    hosts["w1"].run_expect([0], connect, address)
    run_command(hosts["m1"], "systemctl stop open-port.socket")


def test_ubuntu_resolves_names_with_a_local_stub(hosts: Mapping[str, Host]) -> None:
    run_command(hosts["w2"], RESOLVED)
    assert "nameserver 127.0.0.53" in hosts["w2"].file("/etc/resolv.conf").content_string
