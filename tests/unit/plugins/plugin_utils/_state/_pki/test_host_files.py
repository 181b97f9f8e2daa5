"""The table of the files that a rotation changes agrees with the roles that install them."""

from __future__ import annotations

import itertools
import re
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _host_files

ROLES = Path(__file__).resolve().parents[6] / "roles"
VARIABLES: dict[str, Any] = {
    name: value
    for path in ROLES.glob("*/vars/**/*.yml")
    for name, value in (yaml.safe_load(path.read_text(encoding="utf-8")) or {}).items()
}
COMPONENTS = {
    entry["name"]: entry
    for name, value in VARIABLES.items()
    if name.endswith(("_components", "_approver")) and isinstance(value, list)
    for entry in value
    if isinstance(entry, dict) and "unit_template" in entry
} | {entry["name"]: entry for entry in _standalone.build_definitions(["network_policy"], present=[], templates={})}


def test_certificates_are_those_of_the_role() -> None:
    of_role = {
        kind: {one["path"]: one["authority"] for one in entries}
        for kind, entries in VARIABLES["__pki_certificates"].items()
    }
    standalone = itertools.chain(*_standalone.with_certificates({}, node="w1").values())
    of_role |= {one["name"]: {one["path"]: one["authority"]} for one in standalone}
    assert of_role == _host_files.CERTIFICATES


def test_bundles_are_those_of_the_role() -> None:
    trust = VARIABLES["__pki_trust"]
    of_role = {kind: {one["path"]: one["authorities"] for one in entries} for kind, entries in trust.items()}
    assert of_role == {
        kind: {path: [name] for path, name in paths.items()} for kind, paths in _host_files.BUNDLES.items()
    }
    assert {one["path"] for entries in trust.values() for one in entries if one.get("chain")} == {
        _host_files.KUBERNETES_CHAIN
    }


def test_readers_are_the_components_with_a_bundle_or_key_among_their_inputs() -> None:
    rotated = {path for table in (_host_files.BUNDLES, _host_files.KEYS) for paths in table.values() for path in paths}
    of_roles = {("flanneld", frozenset(paths)) for paths in VARIABLES["__flannel_store_watch"].values()}
    for (name, component), has_pools in itertools.product(COMPONENTS.items(), (False, True)):
        watch, files = (
            value if isinstance(value, list) else [] for value in (component.get("watch"), component.get("files"))
        )
        # The files of these components are an expression of several lists.
        lists = re.findall(r"__masters_\w+_files", str(component.get("files")))
        files = [*files, *(file for one in lists if has_pools or "_pool_" not in one for file in VARIABLES[one])]
        inputs = {*watch, *(file["path"] for file in files if file.get("restart", True) and file["path"] in rotated)}
        if inputs & rotated:
            of_roles.add((name, frozenset(inputs)))
    assert of_roles == {
        (name, frozenset(paths)) for readers in _host_files.READERS.values() for name, paths in readers.items()
    }


def test_hosts_report_the_keys_that_these_files_name() -> None:
    assert set(_observe.KEY_NAME_PATTERNS) == {_host_files.ENCRYPTION_CONFIG, _host_files.LOAD_BALANCER_CONFIG}
    assert [file["path"] for file in COMPONENTS[_host_files.LOAD_BALANCER]["files"] if file["reload"]] == [
        _host_files.LOAD_BALANCER_CONFIG
    ]
