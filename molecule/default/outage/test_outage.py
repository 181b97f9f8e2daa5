"""The cluster returns without a playbook when a passing cause has ended. Each test continues from the state that the previous one left."""

import time

import pytest

from lab import podman
from tests.cluster.hosts import run_command, service_properties
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook, smoke_test_results
from tests.cluster.power import PowerSupply
from tests.cluster.script_pods import PODS, create_script_pod, delete_script_pod
from tests.cluster.wait import wait_until, wait_until_empty

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
NETWORK_DELAY = 120
LATE_NETWORK = """\
[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
ExecStartPre=ip -4 address flush dev eth0
ExecStart=sh -c 'sleep {delay}; ip address add {address}/24 brd + dev eth0; ip route add default via 192.168.77.1'
[Install]
WantedBy=sysinit.target
"""
# A container has no devices, so this unit fails in the place of a disk that misses its timeout.
LATE_DISK = """\
[Unit]
DefaultDependencies=no
StartLimitIntervalSec=0
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=test -e /run/disk-is-attached
"""
LATE_MOUNT = "/srv/etcd /var/lib/etcd none bind,nofail,x-systemd.requires=late-disk.service 0 0\n"


def append_to_file(host, path, text):
    run_command(host, "printf %%s %s >>%s", text, path)


def list_inactive_units(host):
    return [unit for unit, shown in service_properties(host).items() if shown["ActiveState"] != "active"]


def count_restarts(host, unit):
    return int(service_properties(host)[f"{unit}.service"]["NRestarts"])


def assert_not_broken(inventory):
    assert_ok(run_playbook("status", "--extra-vars=status_wait=180", inventory=inventory))


def assert_smoke_test_passes(api, inventory):
    def list_names():
        paths = ("/api/v1/namespaces", "/apis/scheduling.k8s.io/v1/priorityclasses")
        return {one["metadata"]["name"] for path in paths for one in api.get(path)["items"]}

    before = list_names()
    run = assert_unchanged(assert_ok(run_playbook("smoke_test", inventory=inventory)))
    assert smoke_test_results(run) == ["passed"] * 9, run.last_lines
    assert "20 paths between nodes" in run.output, run.last_lines
    assert "affinity and taints" in run.output, run.last_lines
    assert list_names() <= before


def test_masters_reserve_resources(nodes):
    for name in MASTERS:
        capacity = nodes[name]["status"]["capacity"]
        allocatable = nodes[name]["status"]["allocatable"]
        reserved_kibibytes = int(capacity["memory"].removesuffix("Ki")) - int(allocatable["memory"].removesuffix("Ki"))
        assert reserved_kibibytes > 2**20
        assert allocatable["cpu"] != capacity["cpu"]


def test_cluster_returns_after_a_power_cut_with_a_late_network(api, hosts, addresses, inventory, report):
    masters = {name: hosts[name] for name in MASTERS}
    for name, host in masters.items():
        unit = LATE_NETWORK.format(delay=NETWORK_DELAY, address=addresses[name])
        append_to_file(host, "/etc/systemd/system/late-network.service", unit)
        run_command(host, "systemctl enable late-network")
    run_lab_command("kill", *masters)
    podman.podman("start", *masters)
    time.sleep(NETWORK_DELAY)
    began = time.monotonic()
    for host in masters.values():
        wait_until_empty("all units", lambda host=host: list_inactive_units(host), within=600)
        run_command(host, "systemctl disable late-network && rm /etc/systemd/system/late-network.service")
        assert count_restarts(host, "etcd") > 20
    report(f"all units were active {time.monotonic() - began:.0f} s after the network had come")
    assert_not_broken(inventory)
    assert_smoke_test_passes(api, inventory)
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_member_waits_for_its_disk(hosts, etcdctl):
    host = hosts["m3"]
    run_command(host, "systemctl stop etcd && mv /var/lib/etcd /srv/etcd && install -d -o etcd -m 700 /var/lib/etcd")
    append_to_file(host, "/etc/systemd/system/late-disk.service", LATE_DISK)
    append_to_file(host, "/etc/fstab", LATE_MOUNT)
    run_lab_command("kill", "m3")
    run_lab_command("start", "m3")
    wait_until("many attempts", lambda: count_restarts(host, "etcd") > 20, within=300, every=2)
    assert run_command(host, "ls -A /var/lib/etcd") == ""
    run_command(host, "touch /run/disk-is-attached")
    wait_until_empty("all units", lambda: list_inactive_units(host), within=300)
    assert "is healthy" in etcdctl("m3", "endpoint", "health")

    run_command(host, "systemctl stop etcd && umount /var/lib/etcd && mv -T /srv/etcd /var/lib/etcd")
    run_command(host, "sed -i /late-disk/d /etc/fstab && rm /etc/systemd/system/late-disk.service")
    run_command(host, "systemctl daemon-reload && systemctl start etcd")
    wait_until("the member without the disk", lambda: etcdctl("m3", "endpoint", "health"), within=120)


def test_pod_gets_time_to_stop_in_a_shutdown(api, hosts, inventory, kubectl):
    host = hosts["m2"]
    # systemd alone would send SIGTERM too, but stop kubelet and the network of pods at the same time.
    script = "trap 'sleep 10; touch /srv/stopped; exit' TERM; touch /srv/started; while true; do sleep 1; done"
    create_script_pod(api, "slow-to-stop", node="m2", script=script)
    wait_until("the pod", lambda: host.file("/srv/started").exists, within=120)
    went_off = []
    with PowerSupply(["m2"], while_off=went_off.append):
        run_command(host, "shutdown --reboot +0")
        wait_until("the reboot", lambda: went_off and not list_inactive_units(host), within=600, every=2)
    assert host.file("/srv/stopped").exists
    assert api.get(f"{PODS}/slow-to-stop")["status"]["phase"] == "Succeeded", "otherwise kubelet would start it again"
    delete_script_pod(api, "slow-to-stop")
    assert_not_broken(inventory)
    run_command(host, "rm /srv/started /srv/stopped")
    # Kubernetes keeps the pods of add-ons that the shutdown has ended.
    kubectl("delete", "pods", "--namespace=kube-system", "--field-selector=status.phase!=Running,status.phase!=Pending")


def test_crash_loop_is_reported_and_ends_with_its_cause(hosts, inventory):
    host = hosts["m2"]
    run_command(host, "mv /var/lib/kubelet/cpu_manager_state /srv && echo damaged >/var/lib/kubelet/cpu_manager_state")
    run_command(host, "systemctl kill --kill-who=main --signal=KILL kubelet")
    wait_until("the crash loop", lambda: count_restarts(host, "kubelet") > 6, within=300, every=2)
    status = run_playbook("status", inventory=inventory)
    assert "kubelet is in a crash loop on m2" in status.flat_output, status.last_lines
    site = run_playbook("site", "--extra-vars=workers_ready_timeout=900", inventory=inventory)
    assert site.code != 0
    assert "kubelet did not become ready: it exited" in site.flat_output, site.last_lines
    run_command(host, "mv /srv/cpu_manager_state /var/lib/kubelet")
    assert_not_broken(inventory)
