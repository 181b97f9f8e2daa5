"""The cluster of test_adopt.py loses all masters but one, and then has to pass Kubernetes' conformance tests.

By now it has been adopted from kubeadm, upgraded and restored from a snapshot, and its CAs have been rotated.
QUORATE_TEST_FOCUS=conformance runs all conformance tests, which takes hours.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from lab.inventory import listing_of
from tests.cluster.etcd import all_voters, member_roles
from tests.cluster.hosts import run_command
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import ROOT, run_lab_command
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.progress import PROGRESS
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.release

SURVIVOR, LOST = "m1", ["m2", "m3", "m4"]
LAB = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
# A run on kept hosts resumes from these results.
RESULTS = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "kept/conformance")
# What the past of the cluster can break: its CAs, keys and RBAC, the revisions of etcd, its network, and the way to the kubelets.
SUBJECTS = (
    r"\[sig-api-machinery\] (Aggregator|Watchers)",
    r"\[sig-auth\]",
    r"\[sig-cli\] Kubectl logs",
    r"\[sig-network\] (DNS|HostPort|Networking|Proxy|Services)",
    r"\[sig-node\] (Secrets|Pods .*websockets)",
)
FOCUS = os.environ.get("QUORATE_TEST_FOCUS") or rf"({'|'.join(SUBJECTS)}).*\[Conformance\]"


@pytest.fixture(scope="session")
def inventory_data(inventory):
    return listing_of(inventory / "hosts.yml")


@pytest.fixture(scope="module", autouse=True)
def delete_snapshots(hosts):
    """The cluster does not encrypt its Secrets, so the search for secrets would find them there."""
    yield
    run_command(hosts[SURVIVOR], "find /var/lib/quorate -path '*/snapshots/*.db' -delete")


def run_conformance_tests(*options):
    """Return the exit code and the lines of the output."""
    command = [sys.executable, "-m", "lab", "conformance", f"--inventory={LAB}", f"--results={RESULTS}"]
    command += [f"--focus={FOCUS}", *options]
    lines = []
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as child:
        for line in child.stdout:
            lines.append(line.rstrip())
            PROGRESS.activity = lines[-1]
    return child.returncode, lines


def test_cluster_is_recovered_from_one_survivor(reader, inventory, final_inventory, api, etcdctl):
    create_config_map(api, "before-the-loss")
    run_lab_command("kill", *LOST)
    shutil.rmtree(final_inventory, ignore_errors=True)
    inventory_with_groups(inventory, final_inventory, {"masters": [SURVIVOR]})

    reader.with_inventory(final_inventory).follow("survivors-confirm")
    wait_until("the load balancer", lambda: api.get(f"{CONFIG_MAPS}/before-the-loss"), within=30)
    assert member_roles(etcdctl, SURVIVOR) == all_voters([SURVIVOR])

    reader.replacing({"m2 m3": " ".join(LOST)}).follow("delete-lost-nodes")
    assert_ok(run_playbook("site", inventory=final_inventory))
    assert_ok(run_playbook("status", "-e", "status_wait=300", inventory=final_inventory))


def test_conformance_tests_pass(inventory, report):
    """A test may miss a deadline while the others take the processors. It then has to pass alone, and the report names it."""
    shutil.copy(inventory / "admin.kubeconfig", LAB)
    code, lines = run_conformance_tests("--processes=12")
    if code != 0:
        code, lines = run_conformance_tests("--processes=1", "--repeat=failed")
    summary = [line for line in lines if not line.startswith("[")]
    for line in summary:
        report(line)
    assert code == 0, "\n".join(summary)
