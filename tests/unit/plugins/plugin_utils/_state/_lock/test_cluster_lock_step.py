"""What the release of the lock tells the history."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _new_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _model, _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import (
    _claim,
    _cluster_lock_step,
    _lock_directory,
)
from tests import tasks

HOSTS = ["m1", "w1", "w2"]


@pytest.mark.parametrize(
    ("remaining", "endings"),
    [
        pytest.param(HOSTS, [{"absent": [], "has_window_ended": False}], id="all hosts have finished"),
        pytest.param(["m1", "w1"], [{"absent": ["w2"], "has_window_ended": False}], id="one was unreachable"),
        pytest.param([], [], id="one was unreachable, and the others were refused"),
    ],
)
def test_run_has_finished_only_if_a_host_has_come_to_its_end(remaining, endings):
    _new_hosts.record_observation("m1", is_empty=False)
    _run_plan.save(_model.Plan(cluster=_model.ClusterHosts(hosts=HOSTS)))
    lock = _lock_directory.get_current()
    lock.begin(_claim.Claim("run", {}), hosts=[])
    variables = {
        "cluster_topology": {"in_use": HOSTS},
        "ansible_play_hosts_all": ["localhost", *HOSTS],
        "ansible_play_hosts": ["localhost", *remaining],
    }
    with lock.progress_file.open("rb") as progress:
        _cluster_lock_step._release(tasks.create_task(variables), lock)
        assert [json.loads(line) for line in progress][1:] == endings
    assert lock.read_claim() is None
