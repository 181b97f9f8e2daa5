"""A cluster on hosts as people have them, from the preflight to the repair of what others have changed. Each test builds on those before it."""

from __future__ import annotations

import contextlib
import json
import shutil
import subprocess

import pytest
import yaml

from lab.process import as_root
from tests.cluster.api import connect
from tests.cluster.hosts import run_command, start_times
from tests.cluster.inventory import link_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until

PUBLIC = "192.168.77.111"
"""No interface has this address. This machine translates it to that of m1, as a cloud does."""

M1, M2, M3, W1 = "K8S_Master_1", "K8S_Master_2", "k8s-m3.Example.com", "192.168.77.21"
NODES = {"k8s-master-1": "m1", "k8s-master-2": "m2", "k8s-m3.example.com": "m3", "ip-192-168-77-21": "w1"}
WORKER = "ip-192-168-77-21"
RECORD = "node_addresses.txt"
HOSTS = f"[masters]\n{M1} ansible_host={PUBLIC}\n{M2} ansible_become=true\n{M3}\n[workers]\n{W1}\n"


@pytest.fixture(scope="module")
def company(inventory, addresses, tmp_path_factory):
    """The inventory. Two masters are aliases in the configuration of SSH."""
    folder = tmp_path_factory.mktemp("company")
    (folder / "ssh").write_text(f"Host {M2}\n  HostName {addresses['m2']}\nHost {M3}\n  HostName {addresses['m3']}\n")
    own = folder / "inventory"
    (own / "group_vars/all").mkdir(parents=True)
    (own / "group_vars/all/lab.yml").symlink_to((inventory / "group_vars/all/lab.yml").resolve())
    settings = {"ansible_ssh_common_args": f"-F {folder / 'ssh'}"}
    (own / "group_vars/all/company.yml").write_text(yaml.safe_dump(settings))
    (own / "host_vars").mkdir()
    (own / f"host_vars/{M2}.yml").write_text("ansible_user: admin\n")
    (own / "hosts.ini").write_text(HOSTS)
    rule = ["OUTPUT", "-d", PUBLIC, "-j", "DNAT", "--to-destination", addresses["m1"]]
    subprocess.run(as_root(["iptables", "-t", "nat", "-I", *rule]), check=True)
    yield own
    subprocess.run(as_root(["iptables", "-t", "nat", "-D", *rule]), check=True)
    # The search for secrets takes the keys from the folder of the scenario.
    shutil.copytree(own / "pki", inventory / "pki")


@pytest.fixture
def play(company):
    return lambda name, *arguments, inventory=company: run_playbook(name, *arguments, inventory=inventory)


@pytest.fixture
def outside(company):
    return connect(company / "admin.kubeconfig")


@contextlib.contextmanager
def meanwhile(host, do, undo):
    run_command(host, do)
    try:
        yield
    finally:
        run_command(host, undo)


def with_hosts(company, tmp_path, text):
    other = link_inventory(company, tmp_path / "other", exclude=["hosts.ini", RECORD])
    (other / "hosts.ini").write_text(text)
    return other


def findings(play, company):
    """What status reports, without the missing backup."""
    play("status")
    report = json.loads((company / "status/status.json").read_text())
    return [
        f"{one['state']} {one['category']}: {one['what']}" for one in report["findings"] if one["category"] != "backups"
    ]


def test_preflight_reports_everything_at_once(play, hosts):
    listen = "systemd-run --collect --unit=listener socat TCP-LISTEN:6443,reuseaddr,fork OPEN:/dev/null"
    resolver = "cp /etc/resolv.conf /run/resolv.conf && echo nameserver 127.0.0.1 >/etc/resolv.conf"
    filtering = "iptables -A INPUT -p tcp --dport 22 -j ACCEPT && iptables -P INPUT DROP"
    with (
        meanwhile(hosts["m1"], listen, "systemctl stop listener"),
        meanwhile(hosts["m1"], "mkdir -m 700 /etc/kubernetes", "rmdir /etc/kubernetes"),
        meanwhile(hosts["m2"], "mount -t tmpfs -o noexec,size=5G tmpfs /opt", "umount /opt"),
        meanwhile(hosts["m2"], "ln -s /mnt/ssd/etcd /var/lib/etcd", "rm /var/lib/etcd"),
        meanwhile(hosts["m3"], resolver, "cat /run/resolv.conf >/etc/resolv.conf"),
        meanwhile(hosts["w1"], filtering, "iptables -P INPUT ACCEPT && iptables -F INPUT"),
        meanwhile(
            hosts["w1"], "mkdir -p /etc/cni/net.d && echo {} >/etc/cni/net.d/10-calico.conflist", "rm -r /etc/cni"
        ),
    ):
        run = play("site")
    assert run.code, run.last_lines
    for expected in (
        f"{M1}: Its port 6443 is in use",
        "chmod o+x /etc/kubernetes",
        f"{M2}: Its directory /opt/quorate is on a file system with the option noexec",
        "/var/lib/etcd is a file or a link to nothing",
        f"{M3}: Its /etc/resolv.conf has the name server 127.0.0.1",
        f"{W1}: Its firewall iptables",
        "/etc/cni/net.d/10-calico.conflist",
    ):
        assert expected in run.flat_output, run.last_lines
    assert [name for name, host in hosts.items() if host.file("/opt/quorate").exists] == []


def test_site_finds_names_and_addresses(play, company, hosts, addresses):
    (company / RECORD).unlink()
    # Only the address at which SSH arrives tells these two apart, and sudo hides it.
    run_command(hosts["m2"], "ip address add 192.168.77.112/24 dev eth0")
    assert_ok(play("site", "--check"))
    assert not (company / RECORD).exists()
    assert_ok(play("site"))
    api = connect(company / "admin.kubeconfig")
    assert api.host == PUBLIC
    found = {
        node["metadata"]["name"]: node["status"]["addresses"][0]["address"]
        for node in api.get("/api/v1/nodes")["items"]
    }
    assert found == {node: addresses[name] for node, name in NODES.items()}


def test_addresses_stay_without_the_record(play, company, hosts):
    recorded = (company / RECORD).read_text()
    (company / RECORD).unlink()
    for arguments in (["site", f"--limit={W1}"], ["status"]):
        assert_unchanged(assert_ok(play(*arguments)))
        assert (company / RECORD).read_text() == recorded
        (company / RECORD).unlink()
    for host in hosts.values():
        run_command(host, "rm -f /var/lib/quorate/records.json")
    for run in (play("site", f"--limit={W1}"), play("status")):
        assert run.code, run.last_lines
        assert RECORD in run.flat_output, run.last_lines
    assert_unchanged(assert_ok(play("site")))
    assert (company / RECORD).read_text() == recorded


def test_swapped_machines_are_refused_by_every_playbook(play, company, addresses, tmp_path):
    swapped = HOSTS.replace(f"{W1}\n", f"{W1} ansible_host={addresses['m3']}\n").replace(
        f"{M3}\n", f"{M3} ansible_host={W1}\n"
    )
    other = with_hosts(company, tmp_path, swapped)
    # The records of the cluster show the first mistake. A node_address overrides them, so only the machine shows the second.
    for hosts, expected in (
        (swapped, f"A run has found it on {M3}, and {RECORD}"),
        (swapped.replace(f"{M3} ", f"{M3} node_address={W1} "), f"{W1}: This machine was built as {M3}"),
    ):
        (other / "hosts.ini").write_text(hosts)
        run = play("reset", f"--limit={W1}", "--extra-vars=reset_confirmed=true", inventory=other)
        assert run.code, run.last_lines
        assert expected in run.flat_output, run.last_lines


def test_other_name_and_other_directory_are_refused(play, company, hosts, tmp_path):
    before = {name: start_times(host) for name, host in hosts.items()}
    renamed = with_hosts(company, tmp_path, HOSTS.replace(f"{W1}\n", f"w1 ansible_host={W1}\n"))
    run = play("site", "--extra-vars=etcd_data_directory=/srv/etcd", inventory=renamed)
    assert run.code, run.last_lines
    assert f"w1: It was built as {WORKER}" in run.flat_output, run.last_lines
    assert "has its data in /var/lib/etcd" in run.flat_output, run.last_lines
    assert {name: start_times(host) for name, host in hosts.items()} == before


def test_site_restores_what_status_reports(play, company, hosts, outside):
    run_command(hosts["m1"], "sysctl -w net.ipv4.ip_forward=0")
    run_command(hosts["m2"], "ip link set flannel.1 down && ip link set flannel.1 up")
    run_command(
        hosts["m3"],
        "ctr -n k8s.io images remove $(ctr -n k8s.io images list -q | grep coredns) && rm /opt/cni/bin/bridge",
    )
    assert outside.request(f"/api/v1/nodes/{WORKER}", method="DELETE").status == 200
    found = "\n".join(findings(play, company))
    for expected in (
        f"broken network: pods on {M1} are cut off: net.ipv4.ip_forward is 0",
        f"broken network: pods on {M2} are cut off: routes of the interface flannel.1 are missing",
        f"broken network: pods on {W1} are cut off: its Node was deleted",
        f"is missing on {M3}",
        "/opt/cni/bin/bridge is missing",
    ):
        assert expected in found
    assert_ok(play("site"))
    assert_ok(play("status", "--extra-vars=status_wait=90"))
    assert findings(play, company) == []


def test_node_with_another_subnet_is_repaired(play, company, hosts, outside):
    def subnet():
        return outside.request(f"/api/v1/nodes/{WORKER}").data.get("spec", {}).get("podCIDR")

    before = subnet()
    assert outside.request(f"/api/v1/nodes/{WORKER}", method="DELETE").status == 200
    run_command(hosts["w1"], "systemctl restart kubelet")
    assert wait_until("the node has a subnet", subnet, within=60) != before
    assert f"broken network: pods on {W1} are cut off: its subnet has changed from {before} to {subnet()}" in findings(
        play, company
    )
    assert_ok(play("site", f"--limit={W1}"))


def test_status_names_the_node_behind_a_firewall(play, company, hosts):
    rule = "INPUT -p udp --dport 8472 -j DROP"
    with meanwhile(hosts["m2"], f"iptables -I {rule}", f"iptables -D {rule}"):
        [found] = [one for one in findings(play, company) if " network: " in one]
    assert found.startswith(f"broken network: pods on {M2} do not reach those on {W1}, {M1}, {M3}")


def test_status_notices_that_only_pods_are_cut_off(play, company, hosts, outside):
    pods = outside.get("/api/v1/namespaces/kube-system/pods?fieldSelector=status.phase=Running")["items"]
    with meanwhile(
        hosts[NODES[pods[0]["spec"]["nodeName"]]], "iptables -I FORWARD -j DROP", "iptables -D FORWARD -j DROP"
    ):
        [found] = [one for one in findings(play, company) if " network: " in one]
    assert "a firewall may drop forwarded packets" in found


def test_pods_work_with_the_plugin_of_an_addon(play, hosts):
    configuration = json.loads(hosts["w1"].file("/etc/cni/net.d/10-flannel.conflist").content)
    configuration["plugins"].append({"type": "addon"})
    run_command(
        hosts["w1"],
        "cp /opt/cni/bin/portmap /opt/cni/bin/addon && echo %s >/etc/cni/net.d/00-addon.conflist",
        json.dumps(configuration),
    )
    assert_ok(play("smoke_test", f"--limit={W1}"))


def test_hosts_leave_under_their_names_in_kubernetes(play, company, hosts, outside, etcdctl, tmp_path):
    (company / "more.ini").write_text(f"[workers]\n{M1}\n")
    credentials = tmp_path / "kubelet.pem"
    credentials.write_text(
        run_command(hosts["w1"], "cat /etc/kubernetes/kubelet/client.crt /etc/kubernetes/kubelet/client.key")
    )
    assert_ok(play("remove", f"--extra-vars=remove_hosts={W1}", "--extra-vars=remove_compromised=true"))
    ask = ["curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}", "--cert", credentials]
    trusted = ["--cacert", company / "pki/kubernetes/trusted.crt", f"https://{PUBLIC}:6443/api/v1/services"]
    assert subprocess.run([*ask, *trusted], capture_output=True, text=True, check=True).stdout in ("403", "500")
    (company / "hosts.ini").write_text((company / "hosts.ini").read_text().replace(f"{W1}\n", ""))
    assert_ok(play("remove", f"--extra-vars=remove_hosts={M2}"))
    assert {node["metadata"]["name"] for node in outside.get("/api/v1/nodes")["items"]} == {
        "k8s-master-1",
        "k8s-m3.example.com",
    }
    assert {member["name"] for member in json.loads(etcdctl("m1", "member", "list", "-w", "json"))["members"]} == {
        M1,
        M3,
    }
