"""The playbook reboot finds updates without package lists on the host, and installs them after the drain."""

from __future__ import annotations

import pytest

from tests.cluster.hosts import run_command, run_script
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.power import PowerSupply
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

COMMAND = (*read_playbook("os-updates"), "--limit=w1")
# A small package of Debian. An empty one with a lower version takes its place, and notes what runs while it is replaced.
PACKAGE = "sl"
PROCESSES = "/root/processes-during-upgrade"
INSTALL_OLD = f"""
folder=$(mktemp --directory) && mkdir $folder/DEBIAN && cd $folder/DEBIAN &&
printf 'Package: {PACKAGE}\\nVersion: 0\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' > control &&
printf '#!/bin/sh\\nps -e -o args > {PROCESSES}\\n' > prerm && chmod 755 prerm &&
dpkg-deb --build $folder $folder.deb && dpkg --install $folder.deb
"""
APPLICATION = "sleep 1000000"


@pytest.fixture
def outdated(hosts):
    worker = hosts["w1"]
    worker.check_output(INSTALL_OLD)
    run_command(worker, "find /var/lib/apt/lists -type f -delete")
    return worker


def test_preview_names_new_packages_and_writes_nothing(outdated, inventory):
    def read_contents():
        found = run_script(outdated, "files", "/var/lib/apt", "/var/lib/dpkg", "/var/cache/apt")
        return {path: entry for path, entry in found.items() if entry["kind"] == "file"}

    before = read_contents()
    run = assert_ok(run_playbook(*COMMAND, "--check", inventory=inventory))
    assert "w1: reboot host (packages will be upgraded: " in run.flat_output
    assert read_contents() == before


def test_packages_are_upgraded_after_the_application_has_stopped(outdated, notebook, inventory):
    notebook.write("before-the-update")
    assert APPLICATION in run_command(outdated, "ps -e -o args")
    with PowerSupply(["w1"]):
        assert_ok(run_playbook(*COMMAND, inventory=inventory))
    assert outdated.package(PACKAGE).version != "0"
    processes = outdated.file(PROCESSES).content_string
    assert "kubelet" in processes
    assert APPLICATION not in processes
    assert notebook.read()[-1] == "before-the-update"
    assert "No host has to reboot." in assert_ok(run_playbook(*COMMAND, inventory=inventory)).flat_output
