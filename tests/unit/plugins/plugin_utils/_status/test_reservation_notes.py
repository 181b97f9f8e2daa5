"""The report names the setting for nodes that reserve no memory."""

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _reservation_notes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Machine


@pytest.mark.parametrize(
    ("machine", "is_new", "has_note"),
    [
        (Machine(["node"], {}), False, True),
        (Machine(["node"], {}), True, False),
        (Machine(["etcd"], {}), False, False),
        (Machine(["node"], {"workers_reserve_resources": True}), False, False),
        (Machine(["node"], {"workers_reserve_resources": False}), True, True),
        (Machine(["node"], {"workers_kubelet_config": {"systemReserved": {"memory": "1Gi"}}}), False, False),
        (Machine(["node"], {}, unknown=["workers_kubelet_config"]), False, False),
    ],
)
def test_note(machine, is_new, has_note):
    notes = _reservation_notes.build_notes({"h1": machine}, reserves_by_default=is_new)
    assert [note["setting"] for note in notes] == (["workers_reserve_resources"] if has_note else [])
