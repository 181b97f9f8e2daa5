"""The preview of an upgrade reports at once what the new version, and what a drain would refuse."""

from tests.cluster.notebook import IMAGE
from tests.cluster.trial import NEW
from tests.manual.reader import read_playbook

PODS = ("bare", "accepted")


def test_dropped_flag_and_pod_without_controller_are_refused_unless_accepted(cluster, kubectl):
    on_worker = '--overrides={"spec": {"nodeName": "w1"}}'
    for name in PODS:
        kubectl("run", name, f"--image={IMAGE}", on_worker, "--command", "--", "sleep", "1000")
    flags = {"concurrent-service-syncs": 2}
    command = [word.replace("pod:shop/debug", "pod:default/accepted") for word in read_playbook("accept-finding")]
    try:
        run = cluster.play(*command, "--check", cluster_version=NEW, masters_controller_manager_flags=flags)
    finally:
        kubectl("delete", "pod", *PODS, "--now")
    assert run.code != 0, run.last_lines
    assert "ERROR [setting:concurrent-service-syncs]" in run.flat_output, run.last_lines
    assert "ERROR [pod:default/bare]" in run.flat_output, run.last_lines
    assert "ERROR [pod:default/accepted]" not in run.flat_output, run.last_lines
    assert "Could not be checked" not in run.flat_output, run.last_lines
