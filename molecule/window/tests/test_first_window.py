"""The first window resumes a killed upgrade, with the command of docs/maintenance.md#upgrade-or-reboot-in-a-maintenance-window.

A hook ends the window as soon as a host is begun.
"""

from __future__ import annotations

import pytest

from lab.versions import CURRENT, PREVIOUS
from tests.cluster import tls
from tests.cluster.hosts import run_command, service_properties, start_times
from tests.cluster.node_states import list_cordoned, read_kubelet_versions
from tests.cluster.playbook import kill_playbook_when
from tests.cluster.window import WINDOW_ENDED

pytestmark = pytest.mark.usefixtures("watcher", "members", "application")

MASTERS = ["m1", "m2", "m3"]
OLD, NEW = PREVIOUS["kubernetes"], CURRENT["kubernetes"]
API_SERVER = "kube-apiserver.service"


@pytest.fixture
def killed_upgrade(inventory, hosts, addresses, api):
    """The control node fails while the API server of the second master stops, so nothing starts the new version."""
    kill_playbook_when(
        "upgrade",
        inventory=inventory,
        condition=lambda: service_properties(hosts["m2"])[API_SERVER]["ActiveState"] == "deactivating",
    )
    run_command(hosts["m2"], f"pkill -KILL -x python3; systemctl stop {API_SERVER}")
    with pytest.raises(ConnectionRefusedError):
        tls.http_status(addresses["m2"], port=api.port, path="/readyz")


@pytest.mark.usefixtures("killed_upgrade")
def test_first_window_finishes_the_masters_that_it_has_begun(api, hosts, server_versions, available, in_window, report):
    """Only one API server may be down at a time, so the run has to repair m2 before it restarts m3."""
    reader = in_window("")
    started = start_times(hosts["m1"])["kube-apiserver"]
    with available():
        run = reader.follow("upgrade-in-window", fails=True)
    assert run.code == WINDOW_ENDED, run.last_lines
    assert server_versions() == dict.fromkeys(MASTERS, NEW)
    assert start_times(hosts["m1"])["kube-apiserver"] == started
    assert read_kubelet_versions(api) == {**dict.fromkeys(MASTERS, NEW), "w1": OLD, "w2": OLD, "w3": OLD}
    assert list_cordoned(api) == []
    reader.sees("upgrade-in-window", run, first="The window has ended. Left")
    assert reader.problems == []
    report(run.output[run.output.index("The window has ended. Left") :].partition("Next:")[0])
