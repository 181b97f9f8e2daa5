"""The command that deletes the journals. It has a host of its own, because each scenario searches its journals for secrets."""

from __future__ import annotations

import time

import pytest
import yaml

from lab.inventory import SETTINGS
from tests.cluster.lab_command import run_lab_command
from tests.manual.reader import Reader

pytestmark = pytest.mark.long

ON_HOST = "ansible all -m shell -a"


@pytest.fixture
def reader(tmp_path):
    reader = Reader(tmp_path / "cluster", {}, {})
    reader.write("inventory/hosts.yml", "all: {hosts: {journals: {ansible_host: 192.168.77.52}}}")
    reader.set(**yaml.safe_load(SETTINGS.read_text(encoding="utf-8")))
    inventory = f"--inventory={reader.directory / 'inventory/hosts.yml'}"
    run_lab_command("hosts", inventory, "--fresh")
    yield reader
    run_lab_command("destroy", inventory)


def test_journal_loses_its_old_lines(reader):
    search = f"{ON_HOST} 'journalctl --identifier=test'"
    reader.type(f"{ON_HOST} 'logger --tag=test old-secret && journalctl --sync'")
    assert "old-secret" in reader.type(search).output
    # The command keeps the last second.
    time.sleep(2)
    reader.follow("delete-journals")
    assert "old-secret" not in reader.type(search).output
