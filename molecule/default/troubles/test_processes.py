"""Processes and pods that do not run as their files say."""

from __future__ import annotations

import json
import shlex
import shutil
import uuid
from pathlib import Path

import pytest

from lab.versions import DEFAULT
from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

DROP_INS = {
    ("w2", "kubelet"): ("/run/systemd/system/kubelet.service.d/10-test.conf", "--lock-file=/run/{}"),
    ("m2", "etcd"): ("/usr/lib/systemd/system/etcd.service.d/10-test.conf", "--log-rotation-config-json={}"),
}
HARMLESS = "/etc/systemd/system/kubelet.service.d/test.conf"
PROXY_UNIT = "/etc/systemd/system/kube-proxy.service"
BUNDLES = "/run/containerd/io.containerd.runtime.v2.task/k8s.io"


def process(host, unit):
    return f"/proc/{run_command(host, 'systemctl show --property=MainPID --value %s', unit).strip()}"


def command(host, unit):
    return run_command(host, "cat %s/cmdline", process(host, unit)).rstrip("\0").split("\0")


def put(host, path, text):
    run_command(host, "printf %s %s | install -D -m 0600 /dev/stdin %s", "%s", text, path)


def findings(inventory, folder, *options):
    run_playbook("status", f"--extra-vars=status_directory={folder}", *options, inventory=inventory)
    return [
        one
        for one in json.loads((folder / "status.json").read_text())["findings"]
        if one["category"] in ("hosts", "nodes")
    ]


def test_change_that_an_included_file_overrides_is_refused(hosts, inventory, variables):
    folder = "/run/test-kubelet.d"
    settings = {
        "workers_kubelet_flags": {"config-dir": folder},
        "workers_kubelet_config": {**variables["w2"]["workers_kubelet_config"], "maxPods": 50},
    }
    before = start_times(hosts["w2"])
    put(
        hosts["w2"],
        f"{folder}/a.conf",
        "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nmaxPods: 60\n",
    )
    try:
        run = run_playbook("site", "--limit=w2", "--extra-vars", json.dumps(settings), inventory=inventory)
    finally:
        run_command(hosts["w2"], "rm -r %s", folder)
    assert (run.code, f"{folder}/a.conf overrides maxPods of kubelet" in run.flat_output) == (2, True), run.last_lines
    assert start_times(hosts["w2"]) == before


def runc_versions(host):
    return {Path(path).parent.name for path in run_command(host, f"awk 1 {BUNDLES}/*/runtime").split()}


def test_pods_with_a_former_runc_are_named_until_a_drain_has_replaced_them(
    hosts, inventory, variables, kubectl, tmp_path
):
    host, source = hosts["w2"], Path(variables["w2"]["artifacts_directory"]).expanduser()
    image = run_command(host, r"sed -n 's/^sandbox = //p' /etc/containerd/config.toml").strip('"\n')
    pod = {
        "nodeSelector": {"kubernetes.io/hostname": "w2"},
        "containers": [{"name": "a", "image": image, "imagePullPolicy": "Never"}],
    }
    template = {"metadata": {"labels": {"app": "stays"}}, "spec": pod}
    spec = {"selector": {"matchLabels": {"app": "stays"}}, "template": template}
    daemon_set = {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": "stays"}, "spec": spec}

    def is_ready():
        return kubectl("get", "daemonset", "stays", "--output=jsonpath={.status.numberReady}").strip() == "1"

    # Only a version that the inventory names is a way back.
    former = {"cluster_versions": {**variables["w2"]["cluster_versions"], "runc": DEFAULT["runc"]}}
    kubectl("create", "--validate=false", "--filename=-", stdin=json.dumps(daemon_set))
    try:
        wait_until("the pod of the DaemonSet", is_ready, within=60)
        [old] = runc_versions(host)
        new = f"{old.rpartition('.')[0]}.99"
        shutil.copytree(source, tmp_path / "artifacts", copy_function=lambda path, link: Path(link).symlink_to(path))
        shutil.copytree(source / "runc" / old, tmp_path / "artifacts/runc" / new)
        settings = {
            "artifacts_directory": str(tmp_path / "artifacts"),
            "cluster_versions": {**variables["w2"]["cluster_versions"], "runc": new},
        }
        options, named = ("--extra-vars", json.dumps(settings)), f"still use runc {old} instead of {new}"
        no_drain = "--extra-vars=upgrade_drain=false"
        run = assert_ok(run_playbook("upgrade", "--limit=w2", no_drain, *options, inventory=inventory))
        assert f"Not in effect yet: pods on w2 {named}: default/stays-" in run.flat_output, run.last_lines
        assert runc_versions(host) == {old}
        [finding] = [one for one in findings(inventory, tmp_path / "status", *options) if named in one["what"]]
        assert "w2" in finding["hosts"]
        run = assert_ok(
            run_playbook("upgrade", "--limit=w2", *options, *finding["command"].split()[-2:], inventory=inventory)
        )
        assert (runc_versions(host), is_ready(), "Not in effect" in run.output) == ({new}, True, False)
    finally:
        # One run installs a version and replaces the pods.
        back = run_playbook("upgrade", "--limit=w2", "--extra-vars", json.dumps(former), inventory=inventory)
        versions = runc_versions(host)
        kubectl("delete", "daemonset", "stays", "--cascade=foreground")
    assert_ok(back)
    assert (versions, kubectl("get", "node", "w2", "--output=jsonpath={.spec.unschedulable}").strip()) == ({old}, "")


def test_overrides_are_refused_and_processes_get_their_definition_back(hosts, inventory, tmp_path):
    # Not the secret of the tests, because no command line may have that.
    secret, scheduler = uuid.uuid4().hex, command(hosts["m3"], "kube-scheduler")[0]
    before = {key: command(hosts[key[0]], key[1]) for key in (*DROP_INS, ("w1", "kube-proxy"), ("w2", "kube-proxy"))}
    put(hosts["w1"], HARMLESS, f"[Service]\nLimitCORE=0\nEnvironment=TOKEN={secret}\n")
    run_command(hosts["w1"], "systemctl set-property --runtime kubelet TasksMax=5000")
    kubelet = process(hosts["w1"], "kubelet")
    try:
        try:
            for (name, unit), (path, flag) in DROP_INS.items():
                put(
                    hosts[name],
                    path,
                    f"[Service]\nExecStart=\nExecStart={shlex.join([*before[name, unit], flag.format(secret)])}\n",
                )
                run_command(hosts[name], "systemctl daemon-reload && systemctl restart %s", unit)
            by_hand = shlex.join(before["w2", "kube-proxy"])
            run_command(hosts["w2"], f"systemctl stop kube-proxy && systemd-run --collect --unit=by-hand {by_hand}")
            found = str(findings(inventory, tmp_path / "overridden"))
            refused = run_playbook(
                "site", "-vvv", "--extra-vars", '{"workers_kubelet_flags": {"v": 1}}', inventory=inventory
            )
            assert (refused.code, sum(refused.changed.values())) == (2, 0), refused.last_lines
            for text in (found, refused.flat_output):
                for (_name, unit), (path, _flag) in DROP_INS.items():
                    assert f"{path} replaces the command line of {unit}" in text, text[-3000:]
                assert ("runs kube-proxy outside of its unit" in text, HARMLESS in text, secret in text) == (
                    True,
                    False,
                    False,
                )
        finally:
            for (name, _unit), (path, _flag) in DROP_INS.items():
                run_command(hosts[name], "rm -f %s", path)
            run_command(hosts["w2"], "systemctl stop by-hand || true")
        run_command(
            hosts["w1"], f"ln -sf /dev/null {PROXY_UNIT} && systemctl daemon-reload && systemctl stop kube-proxy"
        )
        run_command(
            hosts["m3"],
            "f=%s; cp -p $f $f.x && echo >>$f.x && mv $f.x $f && systemctl restart kube-scheduler",
            scheduler,
        )
        found = str(findings(inventory, tmp_path / "deviating"))
        assert (
            "kubelet on w2 needs a restart: it runs with another command line than its unit has: --lock-file" in found
        )
    finally:
        run = run_playbook("site", "--diff", inventory=inventory)
        run_command(
            hosts["w1"], f"rm -rf {HARMLESS} /run/systemd/system.control/kubelet.service.d && systemctl daemon-reload"
        )
    assert "m2: restart etcd; before, the other members have a quorum" in assert_ok(run).flat_output
    assert secret not in run.output + found
    assert {key: command(hosts[key[0]], key[1]) for key in before} == before
    run_command(hosts["m3"], "cmp %s %s/exe", scheduler, process(hosts["m3"], "kube-scheduler"))
    assert process(hosts["w1"], "kubelet") == kubelet
