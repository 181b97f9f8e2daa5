"""A systemd timer on the control node renews the certificates."""

from __future__ import annotations

import json
import ssl
from collections.abc import Mapping
from pathlib import Path

import pytest

from tests.cluster import control_node
from tests.cluster.inventory import link_inventory

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SCHEDULE_COMMAND = f"{control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook --inventory={control_node.INVENTORY} quorate.kubernetes.schedule_renewal --become"
REPORT_UNIT = "[Service]\nType=oneshot\nExecStart=/usr/bin/touch /run/reported\n"


def test_timer_renews_certificates_and_reports_failures(
    inventory: Path, tmp_path: Path, addresses: Mapping[str, str]
) -> None:
    control_node.create(tmp_path, inventory=link_inventory(inventory, tmp_path / "inventory"), programs=[])
    control_node.run_command(f"printf '{REPORT_UNIT}' > /etc/systemd/system/report.service")
    variables = {
        "pki_renewal_arguments": ["--extra-vars=pki_renew=kubelet"],
        "pki_renewal_failure_unit": "report.service",
    }
    control_node.run_command(f"{SCHEDULE_COMMAND} --extra-vars='{json.dumps(variables)}'")
    assert "quorate-renew.timer" in control_node.run_command("systemctl list-timers")

    endpoint = (addresses["w1"], 10250)
    before = ssl.get_server_certificate(endpoint, timeout=10)
    # Start the service as the timer does.
    control_node.run_command("systemctl start quorate-renew.service")
    assert ssl.get_server_certificate(endpoint, timeout=10) != before
    control_node.run_command("test ! -e /run/reported")

    control_node.run_command(f"mv {control_node.INVENTORY}/pki /srv/pki-backup")
    with pytest.raises(AssertionError, match=r"quorate-renew.service failed"):
        control_node.run_command("systemctl start quorate-renew.service")
    assert "Nothing was changed" in control_node.run_command("journalctl --unit=quorate-renew --output=cat")
    control_node.run_command("test -e /run/reported")

    control_node.run_command(
        f"mv /srv/pki-backup {control_node.INVENTORY}/pki; {SCHEDULE_COMMAND} --extra-vars=pki_renewal_timer=false"
    )
    assert "quorate-renew" not in control_node.run_command("ls /etc/systemd/system; systemctl list-timers --all")
    control_node.remove(tmp_path)
