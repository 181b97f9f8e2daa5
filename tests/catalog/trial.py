"""Takes a group of add-ons from the preview to the removal. Helm and plain requests check each step."""

from __future__ import annotations

import copy
import json
import re
import time
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _model, _observe, _reader
from tests.integration.api import harness

from .cluster import ADMISSION, CRDS, NODE
from .control_node import ControlNode, Run

DATA = (CRDS, "/api/v1/namespaces", "/api/v1/persistentvolumeclaims")
RUNNING = (
    *(f"/apis/apps/v1/{plural}" for plural in ("daemonsets", "deployments", "statefulsets")),
    *(f"{ADMISSION}/{kind}webhookconfigurations" for kind in ("mutating", "validating")),
)
PROBES = (_model.ADDONS, _model.AGGREGATED_APIS, _model.CONTROLLERS, _model.POD_CREATION, _model.WEBHOOKS)
"""The other probes of status are about nodes, DNS and the control plane."""


class Trial:
    """Each step raises an AssertionError if it fails."""

    def __init__(
        self, cluster: harness.Cluster, *, previous: dict[str, Any], current: dict[str, Any], helm: Path, logs: Path
    ) -> None:
        self._cluster = cluster
        self._node = ControlNode(cluster, helm=helm)
        self._previous = previous
        self._current = current
        self._logs = logs

    def run(self) -> None:
        self._preview()
        self._install()
        self._repeat("no-change", self._previous)
        self._upgrade()
        self._repeat("no-change-after-upgrade", self._current)
        self._check_status()
        self._remove()
        self._check_status()

    def _preview(self) -> None:
        before = self._read_state()
        quick_start = copy.deepcopy(self._previous)
        advice = []
        for entry in quick_start["addons_extra"].values():
            level = entry.pop("pod_security", None)
            if level:
                advice.append(f"'pod_security: {level}' with 'namespace: {entry['namespace']}'")
        if advice:
            run = self._run("quick-start", quick_start, "--check", may_fail=True)
            missing = [text for text in advice if text not in run.text]
            assert not missing, f"the preview does not ask for {missing}"
        assert self._run("preview", self._previous, "--check").has_changed, "the preview shows no change"
        assert self._read_state() == before, "the preview has changed the cluster"

    def _install(self) -> None:
        assert self._run("install", self._previous).has_changed, "the installation reports no change"
        self._check_releases(self._previous, revision=1)

    def _repeat(self, step: str, variables: dict[str, Any]) -> None:
        before = self._read_state()
        assert not self._run(step, variables).has_changed, "a second run reports a change"
        assert self._read_state() == before, "a second run has changed the cluster"

    def _upgrade(self) -> None:
        before = self._read_state()
        preview = self._run("upgrade-preview", self._current, "--check", may_fail=True)
        assert self._read_state() == before, "the preview has changed the cluster"
        # A project may drop a field of a CRD on purpose. Confirm that, as the preview asks.
        reduced = ",".join(dict.fromkeys(re.findall(r"-e addons_remove=([\w.,-]*\w)", preview.text)))
        assert reduced or not preview.has_failed, "the preview has failed"
        flags = [f"--extra-vars=addons_remove={reduced}"] if reduced else []
        if reduced:
            print(f"  the preview asks for addons_remove={reduced}")
        run = self._run("upgrade", self._current, *flags)
        assert preview.release_changes <= run.release_changes, "the preview has shown other changes"
        assert reduced or preview.release_changes == run.release_changes, "the preview has left out changes"
        self._check_releases(self._current, revision=2)
        self._check_definitions()

    def _remove(self) -> None:
        data = self._read_generations(*DATA)
        self._run("removal", {})
        assert not self._list_releases(), "releases are left"
        left = self._read_generations(*RUNNING)
        assert not left, f"the removal has left {sorted(left)}"
        lost = set(data) - set(self._read_generations(*DATA))
        assert not lost, f"the removal has deleted {sorted(lost)}"

    def _run(self, step: str, variables: dict[str, Any], *flags: str, may_fail: bool = False) -> Run:
        print(f"  {step}: ", end="", flush=True)
        started = time.monotonic()
        run = self._node.run(variables, *flags, log=self._logs / f"{step}.log")
        print(f"{time.monotonic() - started:.0f} s, {len(run.output.splitlines())} lines")
        assert may_fail or not run.has_failed, f"the run has failed:\n{run.output[-2000:]}"
        return run

    def _check_releases(self, variables: dict[str, Any], *, revision: int) -> None:
        expected = {}
        for name, entry in variables["addons_extra"].items():
            (chart,) = self._show("chart", entry)
            key = f"{entry['namespace']}/{entry.get('release', name)}"
            expected[key] = f"{chart['name']}-{chart['version']} is deployed in revision {revision}"
        found = self._list_releases()
        assert found == expected, f"Helm lists {found}, not {expected}"

    def _check_definitions(self) -> None:
        """Helm itself would not upgrade those of the directory crds."""
        for entry in self._current["addons_extra"].values():
            for wanted in self._show("crds", entry):
                name = wanted["metadata"]["name"]
                live = self._cluster.api.get(f"{CRDS}/{name}")
                assert _list_fields(live["spec"]) == _list_fields(wanted["spec"]), f"{name} is not that of the chart"

    def _check_status(self) -> None:
        context = _client.build_module_context(self._cluster.access())
        reader = _reader.ApiReader({NODE: self._cluster.server}, context=context)
        nodes = self._cluster.api.get("/api/v1/nodes")["items"]
        # Some symptoms count only after minutes.
        later = time.time() + 3600
        for name in PROBES:
            result = _observe.run_probe(_observe.PROBES[name], _reader.ProbeContext(reader, later, "", nodes))
            assert result == _model.ProbeResult(), f"status reports {result}"
        print("  status: healthy")

    def _show(self, part: str, entry: dict[str, Any]) -> list[dict[str, Any]]:
        options = {"repository": "--repo", "version": "--version"}
        flags = [f"{flag}={entry[key]}" for key, flag in options.items() if key in entry]
        text = self._node.run_helm("show", part, entry["chart"], *flags)
        # For a registry, Helm also prints what it has pulled.
        return [item for item in yaml.load_all(text, Loader=yaml.CBaseLoader) if "apiVersion" in item]

    def _list_releases(self) -> dict[str, str]:
        releases = json.loads(self._node.run_helm("list", "--all-namespaces", "--output=json"))
        return {
            f"{release['namespace']}/{release['name']}": "{chart} is {status} in revision {revision}".format(**release)
            for release in releases
        }

    def _read_state(self) -> dict[str, int]:
        """Helm stores each revision in a new Secret."""
        return self._read_generations(*DATA, *RUNNING, "/api/v1/secrets")

    def _read_generations(self, *collections: str) -> dict[str, int]:
        generations = {}
        for collection in collections:
            for item in self._cluster.api.request(collection, headers=_reader.METADATA_ONLY).data["items"] or ():
                metadata = item["metadata"]
                if "deletionTimestamp" not in metadata:
                    name = f"{collection}/{metadata.get('namespace', '')}/{metadata['name']}"
                    generations[name] = metadata.get("generation", 0)
        return generations


def _list_fields(value: Any, path: str = "") -> set[str]:
    """Return the path of each property in the schemas of a definition."""
    if isinstance(value, list):
        value = dict(enumerate(value))
    if not isinstance(value, dict):
        return set()
    fields = {f"{path}.{name}" for name in value.get("properties", ())}
    for key, item in value.items():
        fields |= _list_fields(item, f"{path}.{key}")
    return fields
