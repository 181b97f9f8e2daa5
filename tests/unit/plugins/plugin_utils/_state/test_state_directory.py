"""The one folder of a cluster on the control node."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._variables import DeclaredVariables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._value_checks import (
    InventorySettings,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state import _state_directory

GROUPS = {"masters": ["m1", "m2"], "workers": ["w1", "w2"]}


@pytest.mark.parametrize(
    ("folders", "state", "expected"),
    [
        pytest.param({"m1": "i/a", "w1": "i/a"}, [], "i/a", id="one subfolder"),
        pytest.param({"m1": "i", "w1": ""}, [], "i", id="worker from add_host"),
        pytest.param({"m1": "i/a", "w1": "i/b"}, [], "i", id="two subfolders"),
        pytest.param({"m1": "i/a", "w1": "i/b"}, ["i/a"], "i/a", id="existing cluster gets a second subfolder"),
        pytest.param({"m1": "i/a", "w1": "i/b"}, ["i/a", "i"], None, id="CAs in two places"),
        pytest.param({"m1": "i", "w1": "other"}, [], None, id="two inventories"),
        pytest.param({"m1": "i/a", "w1": "i/a", "m2": "i/b", "w2": "i/b"}, [], None, id="a cluster in each subfolder"),
    ],
)
def test_find(folders: dict[str, str], state: list[str], expected: str | None, tmp_path: Path) -> None:
    for name in ("i", *(f"{folder}/pki" for folder in state)):
        (tmp_path / name).mkdir(parents=True, exist_ok=True)
    absolute = {host: folder and str(tmp_path / folder) for host, folder in folders.items()}
    folder, problems = _state_directory.find_inventory_directory(absolute, groups=GROUPS, sources=[str(tmp_path / "i")])
    assert (None if problems else str(Path(folder).relative_to(tmp_path))) == expected


@pytest.mark.parametrize(("on_master", "count"), [("/srv/i/pki", 0), ("/srv/other", 1)])
def test_hosts_need_the_same_pki_directory(on_master: str, count: int) -> None:
    values = {"m1": {"pki_directory": on_master}, "w1": {}}
    settings = InventorySettings(
        values=values, given=values, known=DeclaredVariables(specs={"pki_directory": {}}, roles=("pki",))
    )
    assert len(_state_directory.check_pki_directory(settings, folder="/srv/i")) == count


def test_two_dots_after_a_link_lead_where_the_kernel_goes(tmp_path: Path) -> None:
    for name in ("inventory", "state", "deploy"):
        (tmp_path / name).mkdir()
    (link := tmp_path / "deploy/current").symlink_to("../inventory")
    values = {"m1": {"cluster_state_directory": f"{link}/../state", "pki_directory": f"{link}/../pki"}}
    settings = InventorySettings(values=values, given=values, known=DeclaredVariables(specs={}, roles=()))
    assert _state_directory.find_state_directory(settings, folder=str(link)) == (str(tmp_path / "state"), [])
    assert [problem.what.split()[0] for problem in _state_directory.check_ambiguous_paths(settings)] == [
        "pki_directory"
    ]
    (tmp_path / "deploy/state/pki").mkdir(parents=True)
    [problem] = _state_directory.find_state_directory(settings, folder=str(link))[1]
    assert problem.remedy.endswith(f"mv {tmp_path}/deploy/state/pki {tmp_path}/state")
