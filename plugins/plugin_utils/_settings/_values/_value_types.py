# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the parts of the types of variables that an argument specification cannot express.

C(_value_reader.py) explains the keys.
"""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Mapping
from typing import Any

from ....module_utils._artifacts._plan import ARCHITECTURES
from . import _command_line, _config_notations, _text_values, _trusted_cas, _variable_rules
from ._empty_values import Spec

# The programs that get these settings refuse 800.0 for a whole number. Kubernetes accepts it in its configuration
# files.
NEED_WHOLE_NUMBERS = re.compile(r"container_runtime_config|flannel_(backend|network|cni_config)")


def _strip_slashes(value: Any) -> Any:
    """Remove trailing and doubled slashes.

    A shell completes a directory with a slash, and a path that is built from it has two.
    """
    if isinstance(value, list):
        return [_strip_slashes(item) for item in value]
    if not isinstance(value, str):
        return value
    return re.sub(r"(?<=[^/])/$", "", re.sub(r"/+", "/", value.strip()))


def _strip_slashes_of_list(value: Any) -> Any:
    return _strip_slashes(_text_values.as_list(value))


def _split_names(value: Any) -> Any:
    """Flatten a list whose items may have several names. An INI file delivers a name of digits as a number."""
    items = value if isinstance(value, (list, tuple)) else [value]
    names = []
    for item in items:
        parsed = _text_values.as_list(item) if item is not None else None
        names += parsed if isinstance(parsed, list) else [item]
    return names


def _split_hosts(value: Any) -> Any:
    """Split names of hosts also at white space, and drop the node/ of C(kubectl get nodes -o name)."""
    hosts = []
    for item in _split_names(value):
        hosts += [name.removeprefix("node/") for name in item.split()] if isinstance(item, str) else [item]
    return hosts


def _parse_pairs(value: Any) -> Any:
    """Convert KEY=VALUE, as kubectl has labels and sysctl has its settings, to a mapping."""
    items = _text_values.as_list(value)
    if isinstance(items, list) and all(isinstance(item, str) and item.count("=") == 1 for item in items):
        value = dict(re.split(r"\s*=\s*", item) for item in items)
    return _strip_line_breaks(value)


def _strip_line_breaks(value: Any) -> Any:
    if not isinstance(value, Mapping):
        return value
    return {name: _text_values.strip_line_break(item) for name, item in value.items()}


def _format_releases(value: Any) -> Any:
    """Convert a mapping like cluster_versions to a list of PACKAGE=VERSION."""
    versions = _text_values.as_mapping(value)
    # YAML reads 1.10 as 1.1, so a version that is a number is refused.
    if isinstance(versions, Mapping) and all(isinstance(version, str) for version in versions.values()):
        return [f"{package}={version}" for package, version in versions.items()]
    return value


def _parse_endpoint(value: Any) -> Any:
    """Convert the server of a kubeconfig to HOST:PORT."""
    match = re.fullmatch(r"https://([^/:]+)(:\d+)?/?", str(value).strip())
    return f"{match[1]}{match[2] or ':443'}" if match else value


def _name_registries(value: Any) -> Any:
    """Remove https:// from the names of registries, as C(docker login) does."""
    registries = _text_values.as_mapping(value)
    if not isinstance(registries, Mapping):
        return value
    named = {re.sub(r"^https://([^/]+)/?$", r"\1", str(name)): entry for name, entry in registries.items()}
    return named if len(named) == len(registries) else value


def _expand_home(value: Any) -> Any:
    """Expand ~ in a mapping of paths on the control node."""
    paths = _text_values.as_mapping(value)
    if not isinstance(paths, Mapping):
        return value
    return {name: os.path.expanduser(path) if isinstance(path, str) else path for name, path in paths.items()}


def _format_taints(value: Any) -> Any:
    """Convert taints in the notation of a Node, mappings with key, value and effect, to texts."""
    items = [value] if isinstance(value, Mapping) else _text_values.as_list(value)
    return [_format_taint(item) for item in items] if isinstance(items, list) else value


def _format_taint(taint: Any) -> Any:
    if not isinstance(taint, Mapping) or taint.keys() - {"value"} != {"key", "effect"}:
        return taint
    parts = {name: part for name, part in taint.items() if name != "value" or part not in (None, "")}
    # YAML reads yes and true alike, but a toleration tells them apart.
    if not all(isinstance(part, str) for part in parts.values()):
        return taint
    form = "{key}={value}:{effect}" if "value" in parts else "{key}:{effect}"
    return form.format_map(parts)


def _lower_flags(value: Any) -> Any:
    """Normalize the flags of Traefik, which ignores their case. Only one spelling replaces a flag of the template."""
    flags = _command_line.parse_flags(value)
    if not isinstance(flags, Mapping):
        return value
    return {name.lower(): item for name, item in flags.items()}


def _make_numbers_whole(value: Any) -> Any:
    parsed = _text_values.as_mapping(value)
    return value if _text_values.check_size(parsed) else _text_values.convert_whole_floats(parsed)


def _parse_settings(value: Any) -> Any:
    return _make_numbers_whole(_parse_pairs(value))


def _declare_config(file: str) -> Spec:
    return {"prepare": functools.partial(_config_notations.parse_config, file=file)}


TEXT: Spec = {"type": "str"}
DOCUMENT: Spec = {"type": "str", "verbatim": True}
PASSWORD: Spec = {"type": "str", "exact": True}
PATHS: Spec = {"type": "list", "elements": "path", "example": "[shop/first.yaml, shop/second.yaml]"}
NAMES: Spec = {"type": "list", "elements": "str", "prepare": _split_names}
HOSTS: Spec = {**NAMES, "prepare": _split_hosts}
RELEASES: Spec = {"prepare": _format_releases, "example": "[PACKAGE=VERSION, runc=1.5.4]"}
# As uname and the platforms of images have them.
ARCHITECTURE: Spec = {
    "synonyms": {"x86_64": "amd64", "linux/amd64": "amd64", "aarch64": "arm64", "linux/arm64": "arm64"}
}
OBJECTS: Spec = {
    "type": "list",
    "elements": "dict",
    "no_log": True,
    "example": "[{apiVersion: v1, kind: Namespace, metadata: {name: shop}}]",
}
LABELS: Spec = {"type": "dict", "prepare": _parse_pairs, "example": "{example.com/disk: ssd}"}
TAINTS: Spec = {
    "type": "list",
    "elements": "str",
    "prepare": _format_taints,
    "example": "[KEY=VALUE:EFFECT, gpu=true:NoSchedule]",
}
QUANTITIES: Spec = {"type": "dict", "example": "{cpu: 100m, memory: 128Mi}"}
RESOURCES: Spec = {
    "options": {"requests": QUANTITIES, "limits": QUANTITIES, "claims": {"type": "list", "elements": "dict"}},
    "hints": {"Put it below requests or limits": "cpu memory ephemeral_storage"},
}

# An environment variable that is not set must neither delete objects nor move a release.
GUARD: Spec = {"type": "bool", "no_log": False, "refuses": (None, "")}
RELEASE_NAME: Spec = {"type": "str", "no_log": False, "refuses": ("",), "example": "shop"}

ADDON: Spec = {
    "type": "dict",
    "no_log": True,
    "switch": "enabled",
    "example": "{files: [shop.yaml]} or {enabled: false}",
    "options": {
        "enabled": GUARD,
        "network": {"type": "bool", "no_log": False},
        "prune": GUARD,
        "wait": {"type": "bool", "no_log": False},
        "timeout": {"type": "int", "no_log": False, "unit": "seconds"},
        "needs": {"type": "list", "elements": "str", "example": "[ingress, storage]"},
        "health": {
            "type": "list",
            "elements": "dict",
            "example": "[{apiVersion: apps/v1, kind: Deployment, namespace: shop, name: web}]",
            "options": {
                "apiVersion": {"type": "str", "required": True},
                "kind": {"type": "str", "required": True},
                "name": {"type": "str", "required": True},
                "namespace": TEXT,
                "condition": TEXT,
            },
        },
        "files": PATHS,
        "objects": OBJECTS,
        "text": DOCUMENT,
        "chart": TEXT,
        "repository": {"type": "str", "example": "https://charts.example.com"},
        "version": {"type": "str", "no_log": False, "exact": True, "example": "1.2.3"},
        "release": RELEASE_NAME,
        "namespace": RELEASE_NAME,
        "pod_security": {"type": "str", "no_log": False, "choices": ["privileged", "baseline", "restricted"]},
        "rollback": GUARD,
        "skip_crds": GUARD,
        "values": {"type": "dict", "example": "{replicas: 2}"},
        "values_files": PATHS,
        "username": TEXT,
        "password": PASSWORD,
        "ca_file": {"type": "path"},
        "plain_http": {"type": "bool", "no_log": False},
    },
    # The keys of Helm, kubernetes.core, Helmfile, Flux, Argo CD and k3s.
    "hints": {
        "Remove it. The namespace of an entry is always created": "create_namespace",
        "Remove it. The key of the entry names the add-on, and release names its release": "name",
        "Use enabled: true or enabled: false": "state release_state installed disabled disable",
        "Use chart": "chart_ref chart_name",
        "Use repository for a chart. Download a manifest, and name it in files": "url",
        "Use repository": "repo repo_url chart_repo chart_repo_url repository_url",
        "Use version": "chart_version target_revision revision tag",
        "Use release": "release_name",
        "Use namespace": "release_namespace target_namespace",
        "Use values, such as {image: {tag: v2}}": "set set_values release_values values_content values_object parameters",
        "Use rollback": "atomic rollback_on_failure",
        "Use timeout": "wait_timeout",
        "Use needs": "depends_on depends dependencies requires after",
        "Use files": "src path paths directory manifest manifests",
        "Use objects": "definition resource_definition",
        "Use text": "content",
        "Use username": "user repo_username",
        "Use password": "pass token repo_password",
        "Use ca_file": "ca ca_cert",
    },
}

POOL: Spec = {
    "type": "dict",
    "example": "{network: 10.0.1.0/24, maximum: 10}",
    "options": {
        "names": {"type": "str", "example": "web-*"},
        "network": {"type": "str", "required": True, "example": "10.0.1.0/24"},
        "maximum": {"type": "int", "required": True},
        "labels": LABELS,
        "taints": TAINTS,
        "architectures": {"type": "list", "elements": "str", "choices": list(ARCHITECTURES), **ARCHITECTURE},
        "name_command": {"type": "str", "example": "hostname -s"},
        "token_version": {"type": "int"},
        "settings": {"type": "dict", "no_log": True, "example": "{workers_kubelet_config: {maxPods: 50}}"},
    },
    "hints": {
        "Remove it. The key of the entry names the pool, and names is the pattern for its nodes": "name",
        "Remove it. Whatever starts the machines decides their number, up to maximum": (
            "minimum min min_size min_count min_nodes size count replicas desired desired_size desired_capacity"
        ),
        "Use maximum": "max max_size max_count max_nodes limit",
        "Use network": "cidr subnet subnets",
        "Use labels": "node_labels zone region",
        "Use taints": "node_taints",
        "Use architectures": "arch",
        "Use settings": "vars variables",
    },
}

REGISTRY: Spec = {
    "type": "dict",
    "example": "{mirrors: [https://mirror.example.com]}",
    "options": {
        "mirrors": {"type": "list", "elements": "str", "example": "[https://mirror.example.com]"},
        "ca": DOCUMENT,
        "username": TEXT,
        "password": PASSWORD,
    },
    "hints": {
        "Use mirrors": "endpoint endpoints url",
        "Use username and password": "auth user pass token",
        "Use ca, with the text of the certificate": "ca_file ca_cert tls",
        "Give it a ca, or a mirror that begins with http://": "insecure insecure_skip_verify skip_verify plain_http",
    },
}
PROXY_URL: Spec = {"type": "str", "example": "http://proxy.example.com:3128"}

STRUCTURES: Mapping[str, Spec] = {
    "addons_cloud_objects": OBJECTS,
    "addons_coredns_resources": RESOURCES,
    "addons_extra": {"entries": ADDON, "example": "{shop: {files: [shop.yaml]}}"},
    "addons_headlamp_resources": RESOURCES,
    "addons_ingress_flags": {"prepare": _lower_flags, "example": "{log.level: DEBUG}"},
    "addons_ingress_resources": RESOURCES,
    "addons_load_balancer_resources": RESOURCES,
    "addons_metrics_server_resources": RESOURCES,
    "addons_network_objects": OBJECTS,
    "addons_objects": OBJECTS,
    "addons_storage_resources": RESOURCES,
    "cluster_hooks": {"prepare": _expand_home, "example": "{before_drain: /path/to/tasks.yml}"},
    "cluster_pools": {"entries": POOL, "example": f"{{web: {POOL['example']}}}"},
    "cluster_versions": {
        "entries": {"type": "raw"},
        "prepare": _parse_pairs,
        "example": "{PACKAGE: VERSION}. That of Kubernetes is cluster_version",
    },
    "container_runtime_classes": {
        "entries": {"type": "dict", "example": "{path: /usr/bin/crun}"},
        "example": "{crun: {path: /usr/bin/crun}}",
    },
    "container_runtime_proxy": {
        # A text for no_proxy goes to the runtime as it is. Another spelling would restart the runtime.
        "options": {"http": PROXY_URL, "https": PROXY_URL, "no_proxy": {"type": "raw"}},
        "hints": {"Use http": "http_proxy", "Use https": "https_proxy"},
        "example": "{https: http://proxy.example.com:3128}",
    },
    "container_runtime_registries": {
        "entries": REGISTRY,
        "prepare": _name_registries,
        "example": f"{{docker.io: {REGISTRY['example']}}}",
    },
    "masters_admission_config": {"prepare": _config_notations.parse_admission_config},
    "masters_scheduler_config": _declare_config("kube-scheduler"),
    "node_extra_packages": {"entries": {"type": "str"}, "example": "{iscsiadm: open-iscsi}"},
    "node_labels": LABELS,
    "node_taints": TAINTS,
    "node_trusted_cas": {"prepare": _trusted_cas.parse, "example": _trusted_cas.EXAMPLE},
    "node_unit_templates": {"entries": {"type": "path"}, "example": "{node-exporter: /path/to/unit.j2}"},
    "pki_renew": NAMES,
    "pki_user_groups": NAMES,
    "remove_hosts": HOSTS,
    "remove_members": HOSTS,
    "restore_copy_keeps": NAMES,
    "restore_copy_starts": NAMES,
    "restore_lost_keys": NAMES,
    "restore_members": HOSTS,
    "rotate_only": NAMES,
    "workers_kube_proxy_config": _declare_config("kube-proxy"),
    "workers_kubelet_config": _declare_config("kubelet"),
}
"""Roles get these variables from the topology, or through the filter as_declared. So they also work with C(-e)."""

NOTATIONS: Mapping[str, Spec] = {
    "artifacts_accept_unpinned": RELEASES,
    "bundle_architectures": ARCHITECTURE,
    "cluster_accept_unsupported": {**RELEASES, "example": "[kubernetes=1.39]"},
    "cluster_api_endpoint": {"prepare": _parse_endpoint},
    "log_shipper_headers": {"prepare": _strip_line_breaks},
    "node_journald_config": {"prepare": _parse_settings},
    "node_sysctls": {"prepare": _parse_settings},
    "pin_architectures": ARCHITECTURE,
    "pin_versions": RELEASES,
    "restore_from": {"example": "members. To restore a snapshot, leave it out, and set restore_snapshot=PATH"},
}
"""Other notations of the remaining variables. The role cluster replaces a variable that has one."""


def complete_spec(name: str, spec: Spec) -> Spec:
    """Return the argument specification of a variable, with all else that is known of its type."""
    if name in STRUCTURES:
        return {**spec, **STRUCTURES[name]}
    if name in NOTATIONS:
        return {**spec, **NOTATIONS[name]}
    # Keys are encrypted with a passphrase as it is, also if it ends with a line break.
    if name.endswith(("_passphrase", "_passphrases", "_text")):
        return {**spec, "verbatim": True}
    if name in _variable_rules.HOST_PATHS or name == "flannel_etcd_prefix":
        return {**spec, "prepare": _strip_slashes_of_list if spec.get("type") == "list" else _strip_slashes}
    if NEED_WHOLE_NUMBERS.fullmatch(name):
        return {**spec, "prepare": _make_numbers_whole}
    if unit := _variable_rules.find_unit(name):
        return {**spec, "unit": unit}
    if name.endswith("_flags"):
        return {**spec, "prepare": _command_line.parse_flags, "example": "{name-of-the-flag: VALUE}"}
    if name.endswith("_schedule"):
        return {**spec, "example": 'daily or "22:30". Without quotes, YAML reads a time as a number'}
    return spec
