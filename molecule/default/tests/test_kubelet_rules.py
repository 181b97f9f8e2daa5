"""kubelet does not start with the settings that the inventory check refuses, although its file is valid."""

from __future__ import annotations

import json

import pytest
import yaml

from tests.cluster.hosts import run_command
from tests.config_files import REFUSED_ON_A_NODE

pytestmark = pytest.mark.usefixtures("healthy_cluster")

DIRECTORY = "/etc/kubernetes/kubelet"


def test_kubelet_exits(hosts):
    host = hosts["w2"]
    config = yaml.safe_load(run_command(host, f"cat {DIRECTORY}/config.yaml"))
    # The policy static is refused only without a reservation.
    config = {key: value for key, value in config.items() if not key.endswith("Reserved")}
    program = run_command(host, "readlink /proc/$(systemctl show --property=MainPID --value kubelet)/exe").strip()
    start = f"timeout 30 {program} --config=/run/rule.json --kubeconfig={DIRECTORY}/kubeconfig --hostname-override=w2"
    codes = []
    run_command(host, "systemctl stop kubelet")
    try:
        for settings in REFUSED_ON_A_NODE:
            run_command(host, "printf %%s %s >/run/rule.json", json.dumps({**config, **settings}))
            codes.append(host.run(start).rc)
    finally:
        run_command(host, "rm -f /run/rule.json; systemctl start kubelet")
    assert codes == [1] * len(REFUSED_ON_A_NODE)
