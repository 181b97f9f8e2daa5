# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses the files in the answer of a host, and takes the secrets out. Hosts have no parser for YAML or TOML."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Mapping
from typing import Any

import tomllib
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import _values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values

SECRET = "(secret)"
MALFORMED = (AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""What reading data of an unexpected shape raises. A host may return anything."""

_SECRET_NAME = re.compile(r"(?i).*(password|secret|token|psk)|auth")
_SECRET_TABLES = ("headers", "header", "staticPodURLHeader")
_SECRET_TEXT = re.compile(
    r"(?im)PRIVATE KEY-----|://[^/\s]+@|(password|secret|token|access_key)=(?!true|false)|^\s*(aws_access_key|credentials|password|secret)\s"
)


class AnswerError(Exception):
    """A file of a host cannot be parsed. The message does not quote it."""


def parsed(raw: Mapping[str, Any]) -> dict[str, Any]:
    """The answer as the survey reads it. It may be logged."""
    if "kubelet" not in raw:
        return {"traces": raw["traces"]}
    manifests = {name: document(text, f"{_survey_model.MANIFESTS}/{name}") for name, text in raw["manifests"].items()}
    own = {name: manifests.pop(f"{name}.yaml") for name in _survey_model.STATIC_PODS if f"{name}.yaml" in manifests}
    found = {
        **{key: raw.get(key) for key in ("traces", "system", "public", "missing_keys", "etcd")},
        "kubelet": _unit(raw["kubelet"], document(raw["kubelet"]["config"], "the configuration of kubelet")),
        "containerd": raw["containerd"] and _containerd(raw["containerd"]),
        "pods": {name: _static_pod(pod["spec"], raw["processes"].get(name)) for name, pod in own.items()},
        "other_pods": {file: _other_pod(pod) for file, pod in manifests.items() if pod},
        "api": raw.get("api") and _api(raw["api"]),
    }
    return dict(without_secrets(found))


def document(text: str, name: str) -> dict[str, Any]:
    """The mapping in a file of YAML or JSON, with the types of JSON."""
    try:
        found: Any = next(filter(None, yaml.safe_load_all(text.expandtabs() if text.lstrip().startswith("{") else text)), {})
    except yaml.YAMLError:
        found = None
    if not isinstance(found, dict) or _text_values.size_problem(found):
        raise AnswerError(f"{name} is no YAML mapping of a usual size")
    return dict(json.loads(json.dumps(found, default=str)))


def without_secrets(value: Any, name: str = "") -> Any:
    # A proxy may lack its scheme.
    if (value and name in _SECRET_TABLES) or (name.endswith("_proxy") and "@" in str(value)):
        return SECRET
    if isinstance(value, Mapping):
        return {key: without_secrets(item, "" if name == "labels" else key) for key, item in value.items()}
    if isinstance(value, list):
        return [without_secrets(item, name) for item in value]
    return SECRET if value and isinstance(value, str) and (_SECRET_NAME.fullmatch(name) or _SECRET_TEXT.search(value)) else value


def key_digest(secret: str) -> str:
    """Tells whether two masters have the same encryption key."""
    return hashlib.sha256(secret.encode()).hexdigest()[:16]


def _unit(unit: Mapping[str, Any], config: Mapping[str, Any]) -> dict[str, Any]:
    return {**_values.without(unit, "arguments", "default"), "flags": _survey_model.flags(unit["arguments"]), "config": config}


def _containerd(unit: Mapping[str, Any]) -> dict[str, Any]:
    return _unit(unit, _values.beyond(tomllib.loads(unit["config"]), tomllib.loads(unit["default"])))


def _pod(spec: Mapping[str, Any]) -> dict[str, Any]:
    """What matters of a pod and its first container. Of the environment only the names, because values may be secret."""
    first, *sidecars = spec["containers"]
    volumes = {volume["name"]: volume for volume in spec.get("volumes") or ()}
    return {
        "image": first["image"],
        "flags": _survey_model.flags([*(first.get("command") or ())[1:], *(first.get("args") or ())]),
        "environment": [entry["name"] for entry in first.get("env") or ()] + (["envFrom"] if first.get("envFrom") else []),
        "mounts": {mount["mountPath"].rstrip("/"): _source(volumes[mount["name"]], mount) for mount in first.get("volumeMounts") or ()},
        "resources": first.get("resources") or {},
        "sidecars": [container["name"] for container in sidecars],
        "init": [container["name"] for container in spec.get("initContainers") or ()],
        "spec": _values.without(spec, "containers", "initContainers", "volumes"),
    }


def _source(volume: Mapping[str, Any], mount: Mapping[str, Any]) -> str:
    """The path on the host, or the name of a ConfigMap."""
    source = volume.get("hostPath", {}).get("path") or volume.get("configMap", {}).get("name", "")
    return f"{source}/{mount.get('subPath', '')}".rstrip("/")


def _static_pod(spec: Mapping[str, Any], process: Mapping[str, Any] | None) -> dict[str, Any]:
    pod, texts = _pod(spec), process["files"] if process else {}
    files: dict[str, Any] = {
        flag: text if flag == _survey_model.OIDC_CA else document(text, f"the file of --{flag}") for flag, text in texts.items()
    }
    for entry in files.get(_survey_model.ENCRYPTION, {}).get("resources", ()):
        for settings in (settings or {} for provider in entry["providers"] for settings in provider.values()):
            for key in settings.get("keys", ()):
                key["digest"] = key_digest(key.pop("secret"))
    return {**pod, "files": files, "runs": process is not None and _survey_model.flags(process["arguments"]) == pod["flags"]}


def _other_pod(pod: Mapping[str, Any]) -> dict[str, Any]:
    paths = [volume["hostPath"]["path"] for volume in pod.get("spec", {}).get("volumes") or () if "hostPath" in volume]
    return {"name": pod.get("metadata", {}).get("name", ""), "paths": paths}


def _api(api: Mapping[str, Any]) -> dict[str, Any]:
    return {**api, **{kind: [_workload(one) for one in api[kind]] for kind in ("proxy", "flannel", "dns") if kind in api}}


def _workload(workload: Mapping[str, Any]) -> dict[str, Any]:
    files: dict[str, Any] = dict.fromkeys(workload["files"])
    for name, text in workload["files"].items():
        if name in ("config.conf", "net-conf.json", "cni-conf.json"):
            files[name] = document(text, f"{name} of {workload['name']}")
        elif name == "Corefile":
            files[name] = text
    return {**_values.without(workload, "pod"), **_pod(workload["pod"]), "files": files}
