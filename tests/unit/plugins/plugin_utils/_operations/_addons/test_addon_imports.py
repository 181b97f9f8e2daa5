"""A run without add-ons of the user or a backup storage does not load the code for them."""

from __future__ import annotations

import os
import subprocess
import sys

PROGRAM = """
import sys

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._manifests import _manifest_variables

inventory = Inventory({"masters": ["m1"]}, {"m1": {}}, {}, {})
assert _checks.check(inventory, directory=".", loader=None) == ([], [])
assert _manifest_variables.check(inventory, directory=".", loader=None) == ([], [])
print(*sys.modules)

from ansible_collections.quorate.kubernetes.plugins.action import step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _addons_step

print(*sys.modules)
"""


def test_code_for_charts_extra_addons_and_backups_is_not_loaded_without_them():
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    output = subprocess.check_output([sys.executable, "-c", PROGRAM], env=environment, text=True)
    after_checks, after_action = output.splitlines()
    assert "._manifests._reader" not in after_checks
    assert "._addons._plan" in after_action
    for name in (
        "._charts",
        "._extra_checks",
        "._crd_files",
        "._remote.",
        "._backup.",
        "plugin_utils._operations._adoption",
    ):
        assert name not in after_action
