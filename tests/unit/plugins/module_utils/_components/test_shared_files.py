"""Files that other software edits: which edits stay, and which are damage."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _apply,
    _containerd_imports,
    _crash_loops,
    _model,
    _observe,
    _override_plan,
    _overrides,
    _plan,
    _settings_file,
    _shared_files,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import CNI_FILE

FLANNEL = {"type": "flannel", "delegate": {"hairpinMode": True}}
PORTMAP = {"type": "portmap"}
MESH = {"name": "istio-cni", "type": "istio-cni"}


def chain(*plugins: Any, indent: int = 2) -> str:
    return json.dumps({"name": "cbr0", "plugins": plugins}, indent=indent, sort_keys=True)


CNI = _model.File(CNI_FILE, chain(FLANNEL, PORTMAP, indent=4), mode="0600")
TOML = _model.File(_containerd_imports.CONFIG, 'version = 3\nimports = ["a", "b"]\n\n[plugins."a.b".c]\nd = true\n')
SAVED = 'imports = ["a", "b"]\nversion = 3\n\n[plugins]\n\n  [plugins."a.b"]\n\n    [plugins."a.b".c]\n      d = true\n'

EDITS = {
    "saved by go-toml": (TOML, SAVED, True),
    "other value": (TOML, SAVED.replace("true", "false"), False),
    "other type": (TOML, SAVED.replace("true", '"true"'), False),
    "other table": (TOML, SAVED.replace('"a.b"', "a.b"), False),
    "further setting": (TOML, SAVED + "e = 1\n", False),
    "repeated setting": (TOML, SAVED + "d = true\n", False),
    "repeated table": (TOML, SAVED + "[plugins]\n", False),
    "table for a setting": (TOML, SAVED + "[version.a]\n", False),
    "garbage": (TOML, SAVED + "\0\0", False),
    "empty": (TOML, "", False),
    "mesh": (CNI, chain(FLANNEL, PORTMAP, MESH), True),
    "mesh uninstalled": (CNI, chain(FLANNEL, PORTMAP), True),
    "other network first": (CNI, chain(MESH, FLANNEL, PORTMAP), False),
    "own plugin lost": (CNI, chain(FLANNEL, MESH), False),
    "own plugin changed": (CNI, chain({"type": "flannel"}, PORTMAP, MESH), False),
    "plugin without type": (CNI, chain(FLANNEL, PORTMAP, {}), False),
    "no object": (CNI, "[]", False),
    "truncated": (CNI, CNI.content[:-1], False),
}


@pytest.mark.parametrize(("file", "text", "stays"), EDITS.values(), ids=EDITS)
def test_edit(file: _model.File, text: str, stays: bool) -> None:
    record = _shared_files.build_records([file])[file.path]
    state = {"digest": "other", "mode": "0644"}
    observed = _shared_files.ignore_extensions(state, path=file.path, text=text, record=record)
    assert observed == ({"digest": file.digest, "mode": file.mode} if stays else state)


@pytest.mark.parametrize(
    ("installed", "is_recorded", "kept"),
    [
        pytest.param(chain(FLANNEL, PORTMAP, MESH), True, [MESH], id="own plugin goes, chained one stays"),
        pytest.param(chain(FLANNEL, {"type": "portmop"}), True, [], id="misspelt"),
        pytest.param("{", True, [], id="damaged"),
        pytest.param(chain(FLANNEL, MESH), False, [MESH], id="adopted"),
        pytest.param(CNI.content, False, [], id="own plugin of an earlier release"),
    ],
)
def test_new_cni_configuration(installed: str, is_recorded: bool, kept: list[Any]) -> None:
    record = _shared_files.build_records([CNI])[CNI_FILE] if is_recorded else None
    wanted = _model.File(CNI_FILE, chain(FLANNEL))
    written = _shared_files.keep_chained_plugins(wanted, installed=installed, record=record)
    assert json.loads(written.content)["plugins"] == [FLANNEL, *kept]


def test_misspelt_plugin_is_repaired_on_a_node_of_an_earlier_release() -> None:
    saved_by_an_editor = CNI.content.replace("portmap", "portmop") + "\n"
    assert _shared_files.keep_chained_plugins(CNI, installed=saved_by_an_editor, record=None) == CNI


def test_chained_plugin_survives_runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "cni"
    for module in (_apply, _shared_files):
        monkeypatch.setattr(module, "CNI_FILE", str(path))
    monkeypatch.setattr(_observe, "RECORDS", str(tmp_path / "records"))
    monkeypatch.setattr(_model, "UNIT_DIRECTORY", str(tmp_path / "units"))
    stopped = _units.UnitState(False, "inactive", False, False, 0, "", False, 0, 0)
    monkeypatch.setattr(_crash_loops, "read_states", lambda names: dict.fromkeys(names, stopped))
    for name in ("os.chown", "os.fchown"):
        monkeypatch.setattr(name, lambda *_arguments: None)

    def apply(*plugins: Any) -> bool:
        file = _model.File(str(path), chain(*plugins, indent=4))
        component = _model.Component("web", files=(file,), state=_model.STOPPED)
        on_host = _apply.ComponentOnHost(component, _files.DigestCache(str(tmp_path / "digests")))
        on_host.prepare()
        on_host.finish(wait=False)
        return on_host.has_step("write")

    assert apply(FLANNEL, PORTMAP)
    path.write_text(chain(FLANNEL, PORTMAP, MESH))
    assert not apply(FLANNEL, PORTMAP)
    assert apply(FLANNEL)
    assert not apply(FLANNEL)
    assert json.loads(path.read_text())["plugins"] == [FLANNEL, MESH]


def test_ignored_drop_in_does_not_come_into_effect_unasked(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    config = str(tmp_path / "config")
    monkeypatch.setattr(_containerd_imports, "CONFIG", config)
    monkeypatch.setattr(_containerd_imports, "DROP_INS", f"{tmp_path}/*.toml")
    monkeypatch.setattr(_override_plan, "CONFIGURATIONS", {"containerd": (config, _settings_file.parse_toml)})
    (tmp_path / "old.toml").touch()
    monkeypatch.setattr(_model, "UNIT_DIRECTORY", str(tmp_path / "units"))
    record = {"files": [config, _model.Component("containerd").unit_path]}
    dormant = _overrides.observe([], {"containerd": record})["containerd"]["dormant"]
    steps = [_plan.ComponentStep("write", path) for path in ("/hosts.toml", _containerd_imports.BINARIES)]
    [refusal] = _override_plan.describe_dormant_drop_ins(dormant, steps)
    assert "old.toml" in refusal
    assert not _override_plan.describe_dormant_drop_ins(dormant, steps[:1]), "the imports stay"
    assert not _overrides.list_dormant_drop_ins([]), "a new node"
    assert not _overrides.list_dormant_drop_ins([config, _containerd_imports.BINARIES]), "a repair"
    Path(config).write_text('imports = ["*.toml"]\n', encoding="utf-8")
    assert not _overrides.list_dormant_drop_ins([config]), "a tool has added the import"
