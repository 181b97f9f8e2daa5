"""The lock of the cluster and the history, with played hosts. The scenario rotate has real ones."""

from __future__ import annotations

import contextlib
import re
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim, _run_lock
from tests import claims
from tests.cluster.wait import wait_until

HOLDER = {"user": "anna", "machine": "laptop", "playbook": "upgrade", "since": "noon"}


@pytest.fixture(scope="module")
def cluster(build_cluster):
    return build_cluster(masters=3, workers=2, backups=True)


def claims_of(cluster):
    return sorted(path.name for path in cluster.folder.glob(f"hosts/*{_claim.DIRECTORY}/*"))


@contextlib.contextmanager
def other_run(cluster, host, *workers):
    claim, root, stop = _claim.Claim("other", HOLDER, workers), cluster.host(host).root, threading.Event()

    def renew():
        while not stop.wait(0.5):
            claims.run(_claim.build_script(claim), root=root)

    assert claims.run(_claim.build_script(claim), root=root).endswith(b"claim granted\n")
    (thread := threading.Thread(target=renew)).start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
        claims.run(_claim.build_script(claim, "release"), root=root)


def test_run_that_meets_another_observes_nothing(cluster):
    with other_run(cluster, "m1"):
        run = cluster.playbook("site")
    assert (run.code, run.calls) == (2, [])
    assert "Another run is at work on this cluster: upgrade of anna on laptop, since noon" in run.output


def test_runs_on_different_workers_go_side_by_side(cluster):
    with other_run(cluster, "m1", "w0001"):
        cluster.playbook("site", "--limit=w0002").ok()
        assert claims_of(cluster) == ["other"]
        assert "Another run is at work" in cluster.playbook("site", "--limit=w0001").output


@pytest.fixture
def minority(cluster):
    """Only m1 grants the lock."""
    for name in ("m2", "m3"):
        cluster.change(name, fails=["sh"])
    yield
    for name in ("m2", "m3"):
        cluster.change(name, fails=[])


@pytest.mark.long
@pytest.mark.usefixtures("minority")
def test_minority_restarts_nothing_unless_it_is_told_to_and_history_lists_it(cluster):
    cluster.variables["masters_api_server_flags"] = {"event-ttl": "2h"}
    run = cluster.playbook("site")
    assert "holds the run lock on only 1 of 3" in run.output
    assert "components" not in {module for _name, module, _arguments in run.calls}
    # The played hosts have gone before its renewer could release it.
    for name in claims_of(cluster):
        (claims.directory(cluster.host("m1").root) / name).unlink(missing_ok=True)
    cluster.playbook("site", "--extra-vars=cluster_lock_majority=false").ok()
    assert claims_of(cluster) == []
    report = cluster.playbook("history").ok().output
    assert len(re.findall(r"Z site, by ", report)) == report.count("  finished at ") == 2
    assert "restarted kube-apiserver on m1, m2, m3 (changed: /etc/systemd/system/kube-apiserver.service)" in report


WAITS = "This run waits for it"


def wait_for_output(cluster, run, text):
    log = cluster.folder / "output.log"
    wait_until(text, lambda: run.done() or text in log.read_text(), within=600)
    assert not run.done(), run.result().output


@pytest.mark.parametrize("playbook", ["backup", pytest.param("renew_certificates", marks=pytest.mark.long)])
def test_playbook_of_a_timer_waits_for_a_run_of_this_machine(cluster, playbook):
    (cluster.folder / "output.log").write_text("")
    with ThreadPoolExecutor() as pool, subprocess.Popen(["sleep", "3600"]) as other:
        try:
            assert _run_lock.acquire(cluster.inventory, process=other.pid) == ""
            run = pool.submit(cluster.playbook, playbook)
            wait_for_output(cluster, run, WAITS)
            assert claims_of(cluster) == []
        finally:
            other.kill()
    assert run.result().ok().calls


@pytest.mark.long
def test_backup_holds_nothing_while_it_waits_and_takes_in_what_the_other_run_has_recorded(cluster):
    (cluster.folder / "output.log").write_text("")
    record = cluster.inventory / "cluster_versions.txt"
    content = record.read_text()
    with ThreadPoolExecutor() as pool, contextlib.ExitStack() as later:
        # m1 has lost its claim, as after a reboot.
        with other_run(cluster, "m2"):
            run = pool.submit(cluster.playbook, "backup")
            wait_for_output(cluster, run, f"(as m2 says). {WAITS}")
            wait_until("the release", lambda: not (cluster.inventory / _run_lock.NAME).exists(), within=600)
            assert claims_of(cluster) == ["other"]
            later.enter_context(other_run(cluster, "m1"))
        wait_for_output(cluster, run, f"(as m1 says). {WAITS}")
        record.unlink()
    assert "save snapshot" in run.result().ok().output
    assert (record.read_text(), claims_of(cluster)) == (content, [])


@pytest.mark.long
@pytest.mark.parametrize("seconds", [0, 20])
def test_drill_is_refused_when_its_time_is_over(cluster, seconds):
    with other_run(cluster, "m1"):
        run = cluster.playbook("drill", f"--extra-vars=cluster_lock_timeout={seconds}")
    assert (run.code, run.calls, WAITS in run.output) == (2, [], bool(seconds))
    assert "Wait for that run or stop it" in run.output
