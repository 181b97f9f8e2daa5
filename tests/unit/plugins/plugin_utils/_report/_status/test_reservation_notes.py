"""The report names the setting for nodes that reserve no memory."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _reservation_notes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import MachineSettings


@pytest.mark.parametrize(
    ("machine", "is_new", "has_note"),
    [
        (MachineSettings(["node"], {}), False, True),
        (MachineSettings(["node"], {}), True, False),
        (MachineSettings(["etcd"], {}), False, False),
        (MachineSettings(["node"], {"workers_reserve_resources": True}), False, False),
        (MachineSettings(["node"], {"workers_reserve_resources": False}), True, True),
        (MachineSettings(["node"], {"workers_kubelet_config": {"systemReserved": {"memory": "1Gi"}}}), False, False),
        (MachineSettings(["node"], {}, unknown=["workers_kubelet_config"]), False, False),
    ],
)
def test_note(machine, is_new, has_note):
    notes = _reservation_notes.build_notes({"h1": machine}, reserves_by_default=is_new)
    assert [note["setting"] for note in notes] == (["workers_reserve_resources"] if has_note else [])
