"""What the playbook backup records about volumes, with played hosts. tests/integration/api has the real probe."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status._model import LAST_BACKUP
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock._claim import RECORDS

pytestmark = pytest.mark.long


def back_up(cluster):
    """Return whether the run has asked the API, and the volumes in the records of the master."""
    run = cluster.playbook("backup").ok()
    has_asked = "cluster_info" in [module for _host, module, _arguments in run.calls]
    return has_asked, json.loads(cluster.host("m1").path(RECORDS).read_text())["backup"].get("volumes")


def test_times_of_volumes_are_recorded_and_outlast_a_failure_of_the_probe(build_cluster):
    cluster = build_cluster(masters=1, workers=1, backups=True)
    assert back_up(cluster) == (False, None)

    store = cluster.host("m1").store()
    store.values["/registry/persistentvolumes/data"] = b"{}"
    store.save()
    symptom = {"subject": "shop/data", "cause": LAST_BACKUP, "name": "daily", "since": 0.0}
    cluster.host("m1").path("/symptoms.json").write_text(json.dumps({"volume_backups": {"symptoms": [symptom]}}))
    assert back_up(cluster) == (True, {"shop/data": 0})

    cluster.change("m1", fails=["cluster_info"])
    assert back_up(cluster) == (True, {"shop/data": 0})
