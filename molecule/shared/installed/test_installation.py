"""The scenario runs what users run: the installed package, with the defaults of Ansible."""

from __future__ import annotations

import json
import os
import re
import subprocess
from pathlib import Path

from tests.cluster.lab_command import ROOT

# Where the collection is, the callbacks that observe the runs, and how Molecule reads the output.
OWN_SETTINGS = {
    "CONFIG_FILE",
    "COLLECTIONS_PATHS",
    "CALLBACKS_ENABLED",
    "DEFAULT_CALLBACK_PLUGIN_PATH",
    "ANSIBLE_FORCE_COLOR",
    "DEFAULT_DEBUG",
    "VERBOSE_TO_STDERR",
}
# Ansible takes these from the general variables of a shell.
SETTINGS_OF_THE_SHELL = {"EDITOR", "PAGER", "ANSIBLE_NOCOLOR"}


def test_ansible_has_its_defaults():
    command = ["ansible-config", "dump", "--only-changed", "--format=json"]
    changed = json.loads(subprocess.run(command, capture_output=True, text=True, check=True).stdout)
    # The shared configuration turns INJECT_INVOCATION on, and the scenario turns it off again.
    names = {
        setting["name"]
        for setting in changed
        if "name" in setting and (setting["name"], setting["value"]) != ("INJECT_INVOCATION", False)
    }
    assert names - OWN_SETTINGS - SETTINGS_OF_THE_SHELL == set()


def test_all_runs_so_far_read_their_tasks_from_the_package():
    output = Path(os.environ["QUORATE_RECORDS_PATH"], "output.log").read_text(encoding="utf-8")
    [folder] = {Path(found) for found in re.findall(r"task path: (\S+?)/(?:roles|playbooks)/", output)}
    assert (folder / "MANIFEST.json").exists()
    assert not folder.resolve().is_relative_to(ROOT)
