"""A real control plane with many played nodes. Each test continues from the state that the previous one left."""

from __future__ import annotations

import collections
import json
import os
import re
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from tests.bench.played.cluster import Cluster
from tests.cluster.availability import assert_available
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, environment, run_playbook
from tests.cluster.ssh import forward_port
from tests.cluster.wait import wait_until

NODES = int(os.environ.get("QUORATE_TEST_NODES", "500"))
NODES_AT_ONCE = 25
PODS_OF_A_NODE = 10
PODS_OF_A_SET = 250
MASTERS = ["m1", "m2", "m3"]
PLAYED = {"quorate-test": "played"}
SETS = "/apis/apps/v1/namespaces/default/replicasets"
BUCKET = re.compile(
    r'(?m)^apiserver_request_sli_duration_seconds_bucket\{.*scope="(\w+)".*verb="(\w+)".*le="([^"]+)"\} (\S+)'
)


def observe(inventory, folder) -> dict:
    """The observation of each real host, from a run of site that has to change nothing."""
    save = {
        "ansible.builtin.copy": {
            "content": "{{ ansible_facts.host_observation | to_json }}",
            "dest": f"{folder}/{{{{ inventory_hostname }}}}",
        }
    }
    plays = [
        {"import_playbook": "quorate.kubernetes.site"},
        {"hosts": "all", "gather_facts": False, "tasks": [{**save, "delegate_to": "localhost", "changed_when": False}]},
    ]
    (folder / "observe.yml").write_text(yaml.safe_dump(plays))
    done = subprocess.run(
        ["ansible-playbook", "-i", inventory, folder / "observe.yml"],
        env=environment(),
        check=False,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    assert_unchanged(assert_ok(Run(code=done.returncode, output=done.stdout)))
    return {name: json.loads((folder / name).read_text()) for name in ("m1", "w1")}


def essence(observation) -> dict:
    """What a run plans from, without times, keys and what is random."""
    random = {path for certificate, one in observation["certificates"].items() for path in (certificate, one["key"])}
    return {
        "artifacts": observation["artifacts"],
        "certificates": {path: (one["key"], one["authority"]) for path, one in observation["certificates"].items()},
        "components": {
            name: {
                **one,
                "named_keys": None,
                "repairs": one.get("repairs", []),
                # A run uses the digest of the running binary only to find a deviation.
                "program_digest": None,
                "deviations": _model.list_deviations(one, observation),
                "unit": {key: one["unit"][key] for key in ("active", "process", "inputs")},
            }
            for name, one in observation["components"].items()
        },
        "files": {
            path: (one["mode"], one["owner"], one["group"], path in random or one["digest"])
            for path, one in observation["files"].items()
            if one
        },
    }


def test_played_host_of_the_benchmark_is_like_a_real_one(inventory, variables, addresses, tmp_path):
    real = observe(inventory, tmp_path)
    played = Cluster(tmp_path / "played", masters=0)
    shutil.copytree(inventory / "pki", played.inventory / "pki", ignore=shutil.ignore_patterns(".cluster.json"))
    connection = {name: value for name, value in played.variables.items() if name.startswith("ansible_")}
    played.variables = {
        **{name: value for name, value in variables["m1"].items() if not name.startswith("ansible_")},
        **connection,
    }
    for name, address in addresses.items():
        played.add("masters" if name in MASTERS else "workers", name, address)
    hardware = {key: real["m1"]["kernel"][key] for key in ("cpus", "memory_class")}

    def report_real_hardware(_name, module, _arguments, answer):
        """The resources that kubelet reserves depend on it."""
        if module == "host_facts":
            answer["ansible_facts"]["host_observation"]["kernel"].update(hardware)

    played.watch = report_real_hardware
    calls = played.playbook("site").ok().calls
    for name, wanted in real.items():
        found = played.host(name).host_facts(next(call[2] for call in calls if call[:2] == (name, "host_facts")))
        found = found["ansible_facts"]["host_observation"]
        assert essence(found) == essence(wanted)
        # What Ansible pays for an observation depends on its size.
        assert len(json.dumps(found)) / len(json.dumps(wanted)) == pytest.approx(1, abs=0.15)


def test_programs_run_with_the_settings_for_the_size(api, hosts):
    assert "--goaway-chance=0.001" in run_command(hosts["m1"], "ps -ww -o args -C kube-apiserver")
    assert "--kube-api-qps=500" in run_command(hosts["m1"], "ps -ww -o args -C kube-controller-manager")
    assert f"--quota-backend-bytes={8 * 2**30}" in run_command(hosts["m1"], "ps -ww -o args -C etcd")
    assert f"--quota-backend-bytes={8 * 2**30}" in run_command(
        hosts["m1"], "systemctl is-active etcd-events && systemctl cat etcd-events"
    )
    assert api.get("/apis/apps/v1/namespaces/kube-system/deployments/coredns")["spec"]["replicas"] == 2


@pytest.fixture(scope="module")
def kwok(inventory, addresses, find_program, tmp_path_factory):
    """It reaches the API through the load balancer of a worker, as nodes do."""
    log = (tmp_path_factory.mktemp("kwok") / "log").open("w")
    with log, forward_port(addresses["w1"], port=7443) as port:
        flags = {
            "config": Path(__file__).with_name("stages.yml"),
            "kubeconfig": inventory / "admin.kubeconfig",
            "master": f"https://127.0.0.1:{port}",
            "manage-nodes-with-label-selector": "quorate-test=played",
            "node-lease-duration-seconds": 40,
        }
        with subprocess.Popen(
            [find_program("kwok", "kwok"), *(f"--{name}={value}" for name, value in flags.items())], stderr=log
        ) as process:
            yield
            process.kill()


def create(api, path, thing):
    response = api.request(path, method="POST", body=thing, timeout=60)
    assert response.status == 201, response.text


def is_ready(api, name) -> bool:
    conditions = api.get(f"/api/v1/nodes/{name}")["status"].get("conditions", [])
    return any((one["type"], one["status"]) == ("Ready", "True") for one in conditions)


def running(api) -> int:
    return sum(one["status"].get("readyReplicas", 0) for one in api.get(SETS)["items"])


def latencies(api, addresses) -> str:
    """The upper bound of the 99th percentile since each API server has started, as the SLOs of Kubernetes define it."""
    counts = collections.defaultdict(collections.Counter)
    for name in MASTERS:
        for scope, verb, bound, count in BUCKET.findall(
            api.at_server(f"https://{addresses[name]}:6443", timeout=60).request("/metrics").text
        ):
            if verb not in ("WATCH", "CONNECT"):
                kind = (
                    "lists"
                    if verb == "LIST" and scope != "resource"
                    else "reads"
                    if verb in ("GET", "LIST")
                    else "writes"
                )
                counts[kind][float(bound)] += float(count)
    assert counts.keys() == {"lists", "reads", "writes"}
    return ", ".join(
        f"{min(bound for bound, count in buckets.items() if count >= 0.99 * max(buckets.values())):g} s of {max(buckets.values()):.0f} {kind}"
        for kind, buckets in sorted(counts.items())
    )


@pytest.mark.usefixtures("kwok")
def test_pods_run_on_played_nodes(api, addresses, report):
    room = {"cpu": "8", "memory": "32Gi", "pods": "110"}
    node = {
        "spec": {"taints": [{"key": "played", "effect": "NoSchedule"}]},
        "status": {"allocatable": room, "capacity": room},
    }
    # KWOK has one queue for all leases. Behind hundreds of new ones, a renewal comes too late, and the pods of that node never get ready again.
    for first in range(0, NODES, NODES_AT_ONCE):
        names = [f"played-{number}" for number in range(first, min(first + NODES_AT_ONCE, NODES))]
        run_parallel(
            lambda name: create(api, "/api/v1/nodes", {"metadata": {"name": name, "labels": PLAYED}, **node}), names
        )
        wait_until(
            "the nodes", lambda names=names: all(is_ready(api, name) for name in reversed(names)), within=120, every=1
        )
    began, pod = time.monotonic(), {"nodeSelector": PLAYED, "tolerations": [{"key": "played", "operator": "Exists"}]}
    pod.update(containers=[{"name": "main", "image": "played"}], automountServiceAccountToken=False)
    for number, first in enumerate(range(0, NODES * PODS_OF_A_NODE, PODS_OF_A_SET)):
        labels, replicas = {"set": str(number)}, min(PODS_OF_A_SET, NODES * PODS_OF_A_NODE - first)
        spec = {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        }
        create(api, SETS, {"metadata": {"name": f"played-{number}"}, "spec": spec})
        wait_until("the pods", lambda wanted=first + replicas: running(api) == wanted, within=300, every=1)
    report(
        f"{NODES} nodes, {running(api)} pods after {time.monotonic() - began:.0f} s. p99: {latencies(api, addresses)}"
    )
    nodes = api.get("/api/v1/nodes", query={"labelSelector": "quorate-test=played"})["items"]
    assert len({one["spec"]["podCIDR"] for one in nodes}) == NODES


@pytest.mark.usefixtures("kwok")
def test_no_request_fails_while_the_masters_restart(inventory, api, addresses, report):
    flags = {
        "etcd_flags": {"snapshot-count": 20000},
        "masters_api_server_flags": {"event-ttl": "2h"},
        "masters_controller_manager_flags": {"v": 1},
        "masters_scheduler_flags": {"v": 1},
    }
    statuses = []
    with assert_available(api, addresses, through="w1", servers=MASTERS), ThreadPoolExecutor(1) as thread:
        site = thread.submit(run_playbook, "site", f"--extra-vars={json.dumps(flags)}", inventory=inventory)
        while not site.done():
            began = time.monotonic()
            statuses.append((run_playbook("status", inventory=inventory), time.monotonic() - began))
            time.sleep(20)
    output = assert_ok(site.result()).output
    report(
        f"status took at most {max(seconds for _run, seconds in statuses):.0f} s. p99 since the restarts: {latencies(api, addresses)}"
    )
    restarted = re.findall(r"(?m)^ +([\w, ]+): restart [\w, -]*kube-apiserver", output)
    assert {name for hosts in restarted for name in hosts.split(", ")} >= set(MASTERS), output
    # A component that restarts is a finding.
    assert [
        run.last_lines
        for run, _seconds in statuses
        if not re.search(r"(HEALTHY|WARNING|BROKEN) +kubernetes", run.output)
    ] == []
    assert running(api) == NODES * PODS_OF_A_NODE
