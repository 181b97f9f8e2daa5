"""A small master outlasts greedy pods, a full disk and a wrong clock."""

import json
import time

from tests.cluster.hosts import run_command, service_properties
from tests.cluster.machines import assert_system_is_configured
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.script_pods import PODS, create_script_pod, delete_script_pod
from tests.cluster.wait import wait_until

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
LOAD_SECONDS = 120
# Guaranteed pods have the lowest OOM score that a pod can get.
GUARANTEED = {"limits": {"cpu": "100m", "memory": "200Mi"}}
GREEDY_PODS = {
    "cpu": (
        "for i in 1 2 3 4 5 6 7 8; do (while true; do :; done) & done; wait",
        {"requests": {"cpu": "1", "memory": "32Mi"}},
    ),
    "disk": (
        "while true; do dd if=/dev/zero of=/srv/load bs=1M count=200 conv=fsync status=none; done",
        {"requests": {"memory": "64Mi"}},
    ),
    "guaranteed": ("tail /dev/zero", GUARANTEED),
    # Without a request, the other pods would leave it too little CPU to fill the memory.
    "memory": ("tail /dev/zero", {"requests": {"cpu": "400m"}}),
}


def read_main_pids(host):
    return {unit: shown["MainPID"] for unit, shown in service_properties(host).items()}


def read_oom_score(host, unit):
    return int(run_command(host, f"cat /proc/{read_main_pids(host)[unit]}/oom_score_adj"))


def write_object(api):
    return api.request(CONFIG_MAPS, method="POST", body={"metadata": {"generateName": "write-"}}).status


def has_run_out_of_memory(pod):
    return pod["status"].get("reason") == "Evicted" or "OOMKilled" in str(pod["status"])


def test_kernel_and_swap_are_configured(hosts):
    assert_system_is_configured(hosts["m1"])


def test_kernel_prefers_the_units_to_pods(hosts):
    host = hosts["m1"]
    for name in ("etcd", "kube-apiserver", "api-load-balancer", "flanneld"):
        assert read_oom_score(host, f"{name}.service") < -997
    for control in ("cpu.weight", "io.weight", "memory.low"):
        of_units = run_command(host, f"cat /sys/fs/cgroup/system.slice/{control}").split()[-1]
        of_pods = run_command(host, f"cat /sys/fs/cgroup/kubepods.slice/{control}").split()[-1]
        assert int(of_units) > int(of_pods), control


def test_running_process_gets_its_protection_without_a_restart(hosts, inventory):
    host = hosts["m1"]
    processes = read_main_pids(host)
    run_command(host, "rm /etc/systemd/system/etcd.service.d/00-protection.conf && systemctl daemon-reload")
    run_command(host, f"echo 0 >/proc/{processes['etcd.service']}/oom_score_adj")
    assert_ok(run_playbook("site", inventory=inventory))
    assert read_main_pids(host) == processes
    assert read_oom_score(host, "etcd.service") < -997
    assert int(run_command(host, "cat /sys/fs/cgroup/system.slice/etcd.service/cpu.weight")) > 100


def test_greedy_pods_restart_no_unit(api, hosts, report):
    host = hosts["m1"]
    processes = read_main_pids(host)
    for name, (script, resources) in GREEDY_PODS.items():
        create_script_pod(api, name, node="m1", script=f"touch /srv/{name}; {script}", resources=resources)
    wait_until("the pods", lambda: set(GREEDY_PODS) <= set(run_command(host, "ls /srv").split()), within=600, every=5)
    durations = []
    end = time.monotonic() + LOAD_SECONDS
    while time.monotonic() < end:
        began = time.monotonic()
        assert write_object(api) == 201
        durations.append(time.monotonic() - began)
        time.sleep(1)
    wait_until("the end of the memory", lambda: has_run_out_of_memory(api.get(f"{PODS}/memory")), within=600, every=5)
    load = run_command(host, "cut -d' ' -f1 /proc/loadavg").strip()
    report(f"{len(durations)} writes at a load of {load}: the slowest took {max(durations):.1f} s")
    assert read_main_pids(host) == processes
    for name in GREEDY_PODS:
        delete_script_pod(api, name)


def test_snapshots_without_room_are_a_warning_and_former_data_is_named(hosts, inventory):
    master, directory = hosts["m1"], "/var/lib/quorate/snapshots"
    run_command(master, "systemctl start etcd-snapshot && mkdir /var/lib/etcd/member.backup-1")
    run_command(master, f"mount --types tmpfs --options size=200m tmpfs {directory}")
    try:
        assert master.run("systemctl start etcd-snapshot").failed
        run_playbook("status", inventory=inventory)
    finally:
        run_command(master, f"umount {directory} && rmdir /var/lib/etcd/member.backup-1")
    report = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))
    assert "no room for a snapshot" in run_command(master, "journalctl --unit=etcd-snapshot")
    assert [one["state"] for one in report["findings"] if "etcd-snapshot" in one["what"]] == ["warning"]
    assert [note for note in report["notes"] if "/var/lib/etcd/member.backup-1" in note["what"]]
    run_command(master, "systemctl start etcd-snapshot")


def test_units_return_after_a_full_disk_and_a_wrong_clock(api, hosts):
    host = hosts["m1"]
    running = " ".join(unit for unit, pid in read_main_pids(host).items() if pid != "0")
    assert "No space left" in host.run("fallocate --length 1T /srv/filler").stderr
    run_command(host, f"date --set=2020-01-01 && systemctl kill --kill-who=main --signal=KILL {running}")
    time.sleep(60)
    assert host.run("systemctl is-active kube-apiserver").rc != 0
    run_command(host, f"rm /srv/filler && date --set=@{time.time():.0f}")
    wait_until("a write", lambda: write_object(api) == 201, within=900, every=5)
    wait_until(
        "all units",
        lambda: set(run_command(host, f"systemctl is-active {running}").split()) == {"active"},
        within=900,
        every=5,
    )
    wait_until("kubelet", lambda: api.request("/api/v1/nodes/m1/proxy/healthz").status == 200, within=900, every=5)
