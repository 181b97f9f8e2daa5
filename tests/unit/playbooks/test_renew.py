"""The playbook renew_certificates on simulated hosts that are not built."""

from __future__ import annotations

import re

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

SITE = "quorate.kubernetes.site"


@pytest.fixture
def cluster(tmp_path):
    found = Cluster(tmp_path, masters=1)
    found.add_workers(1)
    return found


def test_cluster_without_certificates_fails_and_names_site(cluster):
    run = cluster.playbook("renew_certificates")
    assert (run.code, run.changed) == (2, []), run.output[-2000:]
    assert SITE in run.output
    assert "No changes" not in run.output


def test_new_host_is_named_and_fails_only_a_run_of_its_own(cluster):
    built = cluster.playbook("site").ok()
    assert re.search(r"Certificates: valid until \d{4}-\d\d-\d\d; they last as long as their CA", built.output)
    assert re.search(r"Backups: no timer .*schedule_backup", built.output)
    [new] = cluster.add_workers(1)
    run = cluster.playbook("renew_certificates", "--extra-vars=pki_renew=kubelet").ok()
    assert {"m1", "w0001"} <= set(run.changed)
    advice = "".join(line for line in run.output.splitlines() if SITE in line)
    assert new in advice
    assert "w0001" not in advice
    assert cluster.playbook("renew_certificates", f"--limit={new}").code == 2
