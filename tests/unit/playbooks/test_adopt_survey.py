"""Runs the survey and the comparison with Ansible. A program in the place of ssh gives the recorded answers of the hosts."""

import json
import os
import subprocess
import sys

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._templates import ROLES
from tests.kubeadm_answers import (
    BOX_KEYS,
    certificate,
    encrypting,
    private_files,
    raw,
    static_pod,
)

SSH = r"""
import json, pathlib, re, runpy, sys

folder, module = pathlib.Path(sys.argv[0]).parent, sys.stdin.read()
hosts = json.loads((folder / "answers.json").read_text())
answer = hosts["private"] if re.search(r'private\W+true', module) else next((hosts[one] for one in sys.argv if one in hosts), None)
if answer is None:
    sys.exit(255)
mask = re.search(r"mask\W+([0-9a-f]{64})", module)[1]
print(json.dumps({"masked": runpy.run_path(hosts["masking"])["apply_mask"](answer, mask)}))
"""
COMPARE = """
- hosts: all
  gather_facts: false
  tasks:
    - import_role: {name: quorate.kubernetes.cluster, tasks_from: check}
      vars: {__cluster_manifests: false}
    - import_role: {name: quorate.kubernetes.adopt, tasks_from: compare_and_import}
      check_mode: true
    - assert: {that: [__adopt_imported is changed, "(inventory_dir ~ '/pki') is not exists"]}
    - import_role: {name: quorate.kubernetes.adopt, tasks_from: compare_and_import}
    - import_role: {name: quorate.kubernetes.adopt, tasks_from: compare_and_import}
    - assert: {that: [__adopt_imported is not changed, "__adopt_compared.frozen_settings.m2.node_address == '192.168.77.12'"]}
"""


@pytest.fixture
def run(tmp_path):
    metrics = static_pod("etcd", "--listen-metrics-urls=http://192.168.77.11:2381")
    hosts, masking = raw(encrypting(), metrics), ROLES.parent / "plugins/module_utils/_mask.py"
    (tmp_path / "answers.json").write_text(
        json.dumps({**hosts, "private": private_files(hosts), "masking": str(masking)})
    )
    (tmp_path / "ssh").write_text(f"#!{sys.executable}{SSH}")
    (tmp_path / "ssh").chmod(0o700)
    (tmp_path / "empty.cfg").touch()
    environment = {
        **os.environ,
        "ANSIBLE_COLLECTIONS_PATH": str(ROLES.parent / "collections"),
        "ANSIBLE_CONFIG": str(tmp_path / "empty.cfg"),
        "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3",
        "ANSIBLE_SSH_EXECUTABLE": str(tmp_path / "ssh"),
    }

    def playbook(*arguments, code=0):
        command = [sys.executable, "-m", "ansible", "playbook", *arguments]
        done = subprocess.run(
            command,
            cwd=tmp_path,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == code, done.stdout[-3000:] + done.stderr
        return done.stdout + done.stderr

    return playbook


@pytest.mark.long
def test_inventory_of_the_survey_is_accepted_and_no_key_is_logged(run, tmp_path):
    output = run("-vvv", "-i", "m1,m2,m3,w1", "quorate.kubernetes.adopt_survey")
    assert "The cluster can be adopted" in output
    output += "".join(path.read_text() for path in (tmp_path / "surveyed").rglob("*") if path.is_file())
    (tmp_path / "compare.yml").write_text(COMPARE)
    output += run("-vvv", "-i", "surveyed/hosts.yml", "compare.yml")
    secrets = [BOX_KEYS[0]["secret"], *(text.splitlines()[2] for text in private_files(raw()).values() if text)]
    assert not [secret for secret in secrets if secret in output]
    assert '"mask"' not in output
    assert "masters_encryption" not in (tmp_path / "surveyed/group_vars/all/cluster.yml").read_text()
    assert (tmp_path / "surveyed/pki/kubernetes/ca.crt").read_text() == certificate("ca")
    scale = _initial_defaults.parse((tmp_path / "surveyed/pki/scale.json").read_bytes())
    assert scale == _initial_defaults.InitialDefaults(pool_checks=True, dns_port=53)


def test_unreachable_host_fails_the_survey_which_still_reports(run, tmp_path):
    run("-i", "lost,m1", "quorate.kubernetes.adopt_survey", code=2)
    assert os.listdir(tmp_path / "surveyed") == ["report.md"]
    assert "lost: The host was not read" in (tmp_path / "surveyed/report.md").read_text()
