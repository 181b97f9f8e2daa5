# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses the files in the answer of a host, and takes the secrets out.

The control node does this, because hosts have no parser for YAML or TOML.
"""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Mapping
from typing import Any

import tomllib
import yaml

from .....module_utils._adoption import _survey_model
from ...._settings._values import _text_values
from . import _values

SECRET_PLACEHOLDER = "(secret)"
MALFORMED_DATA_ERRORS = (AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""What reading data of an unexpected shape raises. A host may return anything."""

_SECRET_NAME = re.compile(r"(?i).*(password|secret|token|psk)|auth")
_SECRET_TABLES = ("headers", "header", "staticPodURLHeader")
_SECRET_TEXT = re.compile(
    r"(?im)PRIVATE KEY-----"
    r"|://[^/\s]+@"
    r"|(password|secret|token|access_key)=(?!true|false)"
    r"|^\s*(aws_access_key|credentials|password|secret)\s"
)


class AnswerError(Exception):
    """A file of a host cannot be parsed. The message does not quote it."""


def parse_answer(raw: Mapping[str, Any]) -> dict[str, Any]:
    """Convert what kubeadm_info has read into the form that the survey uses. The result may be logged."""
    if "kubelet" not in raw:
        return {"traces": raw["traces"]}
    manifests = {}
    for file, text in raw["manifests"].items():
        manifests[file] = parse_document(text, f"{_survey_model.MANIFESTS}/{file}")

    answer: dict[str, Any] = {key: raw.get(key) for key in ("traces", "system", "public", "missing_keys", "etcd")}
    kubelet_config = parse_document(raw["kubelet"]["config"], "the configuration of kubelet")
    answer["kubelet"] = _parse_unit(raw["kubelet"], kubelet_config)
    answer["containerd"] = raw["containerd"] and _parse_containerd(raw["containerd"])
    answer["pods"] = {}
    for name in _survey_model.STATIC_PODS:
        manifest = manifests.pop(f"{name}.yaml", None)
        if manifest is not None:
            answer["pods"][name] = _parse_static_pod(manifest["spec"], raw["processes"].get(name))
    answer["other_pods"] = {file: _parse_other_pod(pod) for file, pod in manifests.items() if pod}
    answer["api"] = raw.get("api") and _parse_api(raw["api"])
    return dict(redact_secrets(answer))


def parse_document(text: str, name: str) -> dict[str, Any]:
    """Return the first mapping in a YAML or JSON file, with the types of JSON. C(name) is for the error."""
    if text.lstrip().startswith("{"):
        # JSON may be indented with tabs, which the YAML parser rejects.
        text = text.expandtabs()
    try:
        non_empty_documents = filter(None, yaml.safe_load_all(text))
        document: Any = next(non_empty_documents, {})
    except yaml.YAMLError:
        document = None
    if not isinstance(document, dict) or _text_values.check_size(document):
        raise AnswerError(f"{name} is too large, or is not a YAML mapping")
    return dict(json.loads(json.dumps(document, default=str)))


def redact_secrets(value: Any, name: str = "") -> Any:
    """Return a copy with a placeholder for all that looks like a secret. C(name) is the key of the value."""
    if value and name in _SECRET_TABLES:
        return SECRET_PLACEHOLDER
    # The address of a proxy may lack its scheme, so that _SECRET_TEXT would miss its password.
    if name.endswith("_proxy") and "@" in str(value):
        return SECRET_PLACEHOLDER
    if isinstance(value, Mapping):
        if name == "labels":
            # The name of a label does not make its value a secret.
            return {key: redact_secrets(item) for key, item in value.items()}
        return {key: redact_secrets(item, key) for key, item in value.items()}
    if isinstance(value, list):
        return [redact_secrets(item, name) for item in value]
    if value and isinstance(value, str) and (_SECRET_NAME.fullmatch(name) or _SECRET_TEXT.search(value)):
        return SECRET_PLACEHOLDER
    return value


def hash_encryption_key(secret: str) -> str:
    """Return a digest that shows whether two masters have the same key, without revealing the key."""
    return hashlib.sha256(secret.encode()).hexdigest()[:16]


def _parse_unit(unit: Mapping[str, Any], config: Mapping[str, Any]) -> dict[str, Any]:
    parsed = _values.without_keys(unit, "arguments", "default")
    parsed["flags"] = _survey_model.parse_flags(unit["arguments"])
    parsed["config"] = config
    return parsed


def _parse_containerd(unit: Mapping[str, Any]) -> dict[str, Any]:
    defaults = tomllib.loads(unit["default"])
    dumps = {}
    for key in ("config", "with_drop_ins", "without_drop_ins"):
        config = tomllib.loads(unit.get(key, unit["config"]))
        dumps[key] = _values.without_defaults(config, defaults)
    return {**_parse_unit(unit, dumps["config"]), **dumps}


def _parse_pod_spec(spec: Mapping[str, Any]) -> dict[str, Any]:
    """Summarise a pod and its first container. Environment variables lose their values, which may be secret."""
    container, *sidecars = spec["containers"]
    volumes = {volume["name"]: volume for volume in spec.get("volumes") or ()}
    image = container["image"]
    command = container.get("command") or ()
    arguments = container.get("args") or ()
    flags = _survey_model.parse_flags([*command[1:], *arguments])
    environment = [entry["name"] for entry in container.get("env") or ()]
    if container.get("envFrom"):
        environment.append("envFrom")
    mounts = {}
    for mount in container.get("volumeMounts") or ():
        path = mount["mountPath"].rstrip("/")
        mounts[path] = _get_mount_source(volumes[mount["name"]], mount)
    return {
        "image": image,
        "flags": flags,
        "environment": environment,
        "mounts": mounts,
        "resources": container.get("resources") or {},
        "sidecars": [sidecar["name"] for sidecar in sidecars],
        "init": [init_container["name"] for init_container in spec.get("initContainers") or ()],
        "spec": _values.without_keys(spec, "containers", "initContainers", "volumes"),
    }


def _get_mount_source(volume: Mapping[str, Any], mount: Mapping[str, Any]) -> str:
    """Return the path on the host, or the name of a ConfigMap."""
    source = volume.get("hostPath", {}).get("path") or volume.get("configMap", {}).get("name", "")
    return f"{source}/{mount.get('subPath', '')}".rstrip("/")


def _parse_static_pod(spec: Mapping[str, Any], process: Mapping[str, Any] | None) -> dict[str, Any]:
    pod = _parse_pod_spec(spec)
    files: dict[str, Any] = {}
    if process:
        for flag, text in process["files"].items():
            is_pem = flag == _survey_model.OIDC_CA
            files[flag] = text if is_pem else parse_document(text, f"the file of --{flag}")
    _replace_keys_with_digests(files.get(_survey_model.ENCRYPTION, {}))
    pod["files"] = files
    pod["runs"] = process is not None and _survey_model.parse_flags(process["arguments"]) == pod["flags"]
    return pod


def _replace_keys_with_digests(encryption_config: Mapping[str, Any]) -> None:
    for entry in encryption_config.get("resources", ()):
        for provider in entry["providers"]:
            for settings in filter(None, provider.values()):
                for key in settings.get("keys", ()):
                    key["digest"] = hash_encryption_key(key.pop("secret"))


def _parse_other_pod(pod: Mapping[str, Any]) -> dict[str, Any]:
    """Summarise a static pod that is not kubeadm's."""
    return {"name": pod.get("metadata", {}).get("name", "")}


def _parse_api(api: Mapping[str, Any]) -> dict[str, Any]:
    parsed = {**api}
    for kind in ("proxy", "flannel", "dns"):
        if kind in api:
            parsed[kind] = [_parse_workload(workload) for workload in api[kind]]
    return parsed


def _parse_workload(workload: Mapping[str, Any]) -> dict[str, Any]:
    """Summarise a DaemonSet or a Deployment. Of the files that the survey does not know, only the names are kept."""
    files: dict[str, Any] = dict.fromkeys(workload["files"])
    for name, text in workload["files"].items():
        if name in ("config.conf", "net-conf.json", "cni-conf.json"):
            files[name] = parse_document(text, f"{name} of {workload['name']}")
        elif name == "Corefile":
            files[name] = text
    return {**_values.without_keys(workload, "pod"), **_parse_pod_spec(workload["pod"]), "files": files}
