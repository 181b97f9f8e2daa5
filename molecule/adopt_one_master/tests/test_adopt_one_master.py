"""The API is down while the only master moves. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import json
import os
import shlex
from pathlib import Path

import pytest
import yaml

from lab.inventory import listing_of
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.wait import wait_until

PLAIN = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
SURVEYED = Path(os.environ["QUORATE_TEST_INVENTORY"])
KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=10s"
MANIFEST, ENCRYPTION = "/etc/kubernetes/manifests/kube-apiserver.yaml", "/etc/kubernetes/pki/encryption.yaml"
FLANNEL = f"{KUBECTL} get pods --namespace=kube-flannel --output=jsonpath={{..containerStatuses[0].containerID}}"
PROXY = "--namespace=kube-system daemonset/kube-proxy"
# The collection has files of the same names.
OF_USER = {
    "/etc/etcd/pki/ca.crt": "left over",
    "/etc/systemd/system/etcd-snapshot.service": "[Service]\nExecStart=/bin/true",
    "/etc/systemd/system/etcd-snapshot.timer": "[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target",
}
CONSENT = ("-e", "adopt_accept_downtime=true")


def run(playbook, *arguments):
    return assert_ok(run_playbook(playbook, *arguments, inventory=SURVEYED))


def write(host, path, content):
    run_command(
        host, f"echo {shlex.quote(yaml.safe_dump(content))} >/etc/kubernetes/new && mv /etc/kubernetes/new {path}"
    )


def assert_secret_is_readable(host):
    text = wait_until("the API", lambda: host.run(f"{KUBECTL} get secret shop --output=json").stdout, within=60)
    assert base64.b64decode(json.loads(text)["data"]["word"]).decode() == TEST_SECRET


@pytest.fixture(scope="session")
def inventory_data():
    """The tests need the hosts before the survey has written its inventory."""
    return listing_of(PLAIN / "hosts.yml")


def test_kubeadm_encrypts_secrets(hosts):
    master, key = hosts["m1"], {"name": "key1", "secret": base64.b64encode(os.urandom(32)).decode()}
    resources = [{"resources": ["secrets"], "providers": [{"secretbox": {"keys": [key]}}, {"identity": {}}]}]
    write(
        master,
        ENCRYPTION,
        {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources},
    )
    pod = yaml.safe_load(run_command(master, f"cat {MANIFEST}"))
    pod["spec"]["containers"][0]["command"].append(f"--encryption-provider-config={ENCRYPTION}")
    write(master, MANIFEST, pod)
    is_back = f"pgrep -a kube-apiserver | grep -q encryption && {KUBECTL} get --raw=/readyz && {KUBECTL} wait --for=condition=Ready nodes --all"
    wait_until(
        "the new API server",
        lambda: master.run(f"{is_back} && pgrep kube-sched && pgrep kube-contr").succeeded,
        within=180,
    )
    run_command(master, f"{KUBECTL} create secret generic shop --from-literal=word={shlex.quote(TEST_SECRET)}")
    assert master.run("grep -r k8s:enc:secretbox:v1:key1 /var/lib/etcd").succeeded


def test_survey_asks_for_consent_to_the_outage(hosts):
    # With another first configuration, flannel counts as a part of the user's network, as with Canal.
    for host in hosts.values():
        run_command(host, "cp /etc/cni/net.d/10-flannel.conflist /etc/cni/net.d/05-own.conflist")
    survey = ("adopt_survey", "-e", f"adopt_survey_directory={SURVEYED}")
    refused = run_playbook(*survey, inventory=PLAIN)
    assert (refused.code != 0, "adopt_accept_downtime" in refused.flat_output) == (True, True), refused.last_lines
    assert_ok(run_playbook(*survey, *CONSENT, inventory=PLAIN))
    settings = yaml.safe_load((SURVEYED / "group_vars/all/cluster.yml").read_text(encoding="utf-8"))
    assert (settings["cluster_network"], settings["masters_encrypted_resources"]) == ("none", ["secrets"])
    (SURVEYED / "group_vars/all/secret.yml").write_text(json.dumps({"pki_passphrase": TEST_SECRET}), encoding="utf-8")


def test_rollback_works_while_the_api_is_down(hosts):
    run_command(hosts["m1"], f"{KUBECTL} get {PROXY} --output=yaml >/root/proxy.yml")
    for path, text in OF_USER.items():
        run_command(hosts["m1"], "mkdir -p %s && echo %s >%s", os.path.dirname(path), text, path)
    run_command(hosts["m1"], "systemctl enable --now etcd-snapshot.timer")
    kill_playbook_at(
        "adopt", *CONSENT, inventory=SURVEYED, task="Prepare the adoption of the control plane", line="changed"
    )
    run("adopt_rollback")
    assert hosts["m1"].file(MANIFEST).exists
    assert_secret_is_readable(hosts["m1"])


def test_adoption_goes_on_while_etcd_is_down_and_the_network_stays(hosts):
    before = run_command(hosts["m1"], FLANNEL).split()
    kill_playbook_at("adopt", *CONSENT, inventory=SURVEYED, task="Prepare the adoption of etcd", line="changed")
    run("adopt", *CONSENT)
    assert_secret_is_readable(hosts["m1"])
    assert (len(before), run_command(hosts["m1"], FLANNEL).split()) == (len(hosts), before)


def test_rollback_needs_the_daemon_set_and_restores_the_files_of_the_user(hosts):
    def proxies():
        return [run_command(host, "systemctl show --value --property=MainPID kube-proxy") for host in hosts.values()]

    master, before = hosts["m1"], proxies()
    run_command(master, f"{KUBECTL} delete {PROXY}")
    refused = run_playbook("adopt_rollback", *CONSENT, inventory=SURVEYED)
    assert (refused.code != 0, "deleted DaemonSets: kube-system/kube-proxy" in refused.flat_output) == (True, True), (
        refused.last_lines
    )
    assert proxies() == before
    run_command(master, f"{KUBECTL} create --filename=/root/proxy.yml")
    run("adopt_rollback", *CONSENT)
    assert run_command(master, f"{KUBECTL} get {PROXY} --output=jsonpath={{.status.numberReady}}") == str(len(hosts))
    assert {path: master.file(path).content_string.strip() for path in OF_USER} == OF_USER
    run_command(master, "systemctl is-enabled etcd-snapshot.timer && systemctl is-active etcd-snapshot.timer")
    run("adopt", *CONSENT)


def test_finished_cluster_is_an_ordinary_one(hosts):
    settings = {"pki_archive_passphrase": "a passphrase of the test"}
    (variables := SURVEYED / "group_vars/all/backup.yml").write_text(yaml.safe_dump(settings))
    assert "the key key1 of the encryption provider" in run_playbook("backup", inventory=SURVEYED).flat_output
    variables.write_text(yaml.safe_dump({**settings, "pki_archive_external_keys": ["key1"]}))
    run("backup")
    run("drill")
    archives = set(SURVEYED.glob("snapshots/*.pki.vault"))
    run("adopt_finish", "-e", "adopt_confirmed=kubernetes")
    assert set(SURVEYED.glob("snapshots/*.pki.vault")) > archives
    assert run_command(hosts["m1"], f"{KUBECTL} get daemonsets --all-namespaces --output=name").split() == [
        "daemonset.apps/kube-flannel-ds"
    ]
    assert_unchanged(run("site"))
    run("smoke_test")
    assert_secret_is_readable(hosts["m1"])
