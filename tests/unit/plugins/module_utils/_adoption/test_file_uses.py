"""Which credentials of kubeadm pods and jobs use."""

import base64
import json
import os

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _file_observe, _file_uses

PEM = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"


def build_pod(source, command):
    container = {"args": [command], "volumeMounts": [{"name": "host", "mountPath": "/mnt"}]}
    spec = {"containers": [container], "volumes": [{"name": "host", "hostPath": {"path": source}}]}
    return {"metadata": {"namespace": "a", "name": "b"}, "spec": spec}


def name_files(uses):
    return " ".join(os.path.basename(use["path"]) + ("" if use["is_certain"] else "?") for use in uses)


@pytest.mark.parametrize(
    ("source", "command", "files"),
    [
        ("/etc/kubernetes/admin.conf", "", "admin.conf"),
        ("/etc/kubernetes", "--kubeconfig=/mnt/super-admin.conf", "super-admin.conf"),
        ("/etc/kubernetes", "--cloud-config=/mnt/cloud.conf", ""),
        ("/etc/kubernetes/pki/ca.crt", "", ""),
        ("/etc/kubernetes/pki", "--key=/mnt/apiserver-etcd-client.key", "apiserver-etcd-client.key"),
        ("/etc/kubernetes/pki/etcd/", "cd /mnt; etcdctl --key peer.key", "peer.key"),
        ("/etc/kubernetes/pki/etcd", "/backup.sh", "healthcheck-client.key? peer.key? server.key?"),
        ("/", "--tls-key=/tls/server.key", ""),
        ("/", "/mnt/etc/kubernetes/pki/ca.key", "ca.key"),
        ("/var/lib/kubelet", "", ""),
    ],
)
def test_mounts(source, command, files):
    pod = build_pod(source, command)
    assert name_files(_file_uses.find_in_object("pod", pod)) == files
    assert _file_uses.find_in_object("pod", {**pod, "status": {"phase": "Succeeded"}}) == []


def test_script_in_an_image_may_use_all_but_the_ca_keys():
    files = name_files(_file_uses.find_in_object("pod", build_pod("/etc/kubernetes", "/backup.sh"))).split()
    assert {"admin.conf?", "peer.key?", "sa.key?", "ca.key?"} - set(files) == {"ca.key?"}


def test_script_of_a_cron_job_is_searched_without_its_comments(tmp_path, monkeypatch):
    script = "#!/bin/sh\n# /etc/kubernetes/admin.conf\nD=/etc/kubernetes/pki\netcdctl --key $D/etcd/peer.key\n"
    (tmp_path / "backup.sh").write_text(script)
    (tmp_path / "log").write_text("/etc/kubernetes/kubelet.conf")
    (tmp_path / "crontab").write_text(f"@daily root {tmp_path}/backup.sh >{tmp_path}/log 2>/dev/null")
    monkeypatch.setattr(_file_observe, "JOB_FILES", [f"{tmp_path}/crontab"])
    assert name_files(_file_observe.find_in_host_files()) == "peer.key"


@pytest.mark.parametrize(
    ("text", "pem", "source"),
    [
        (f"client-certificate-data: {base64.b64encode(PEM.encode()).decode()}", PEM, "conf"),
        (json.dumps({"client-certificate": "pair.pem"}), PEM, "pair.pem"),
        ("token: abc", "", "conf"),
    ],
    ids=["embedded", "file", "token"],
)
def test_only_the_certificate_of_a_kubeconfig_is_read(tmp_path, text, pem, source):
    (tmp_path / "conf").write_text(text)
    (tmp_path / "pair.pem").write_text(PEM + "\n" + PEM.replace("CERTIFICATE", "PRIVATE KEY"))
    assert _file_observe.read_certificate(f"{tmp_path}/conf") == (pem, f"{tmp_path}/{source}")
