# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every declared option gives the same value in each ordinary spelling, at every depth."""

from __future__ import annotations

import json
import os
import random
import re
from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._plain import to_plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._addons import _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts import _row
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import (
    _value_reader,
    _value_types,
    _variable_rules,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._empty_values import Spec
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._templates import ROLES

KNOWN = _expressions.load_declared_variables()
# No word is a certificate. test_trusted_cas.py has the spellings of this one.
NAMES = [name for name in KNOWN.specs if name != "node_trusted_cas"]
WORDS = ("web", "no", "1.10", "010", "a-b.example.com", "x/y")
SUFFIXES = {
    "seconds": {"s": 1, "m": 60},
    "milliseconds": {"ms": 1, "s": 1000},
    "days": {"d": 1},
    "bytes": {"Ki": 1024, " KiB": 1024},
}
TRUTHS = {
    True: ("true", "True", "YES", "on", 1, "1", "true\n"),
    False: ("false", "False", "NO", "off", 0, "0", "false\n"),
}


def read(name: str, value: Any) -> Any:
    return _value_reader.read(value, KNOWN.get_type(name), place=name)


def element_of(spec: Spec) -> Spec:
    return {**spec, "type": spec.get("elements", "raw")}


def draw(spec: Spec, dice: random.Random) -> Any:
    """A value as the roles should get it."""
    kind = spec.get("type", "str")
    if kind == "list":
        return [draw(element_of(spec), dice) for _index in range(dice.randint(1, 2))]
    if "choices" in spec:
        return dice.choice(spec["choices"])
    if "options" in spec:
        return {key: key == spec.get("switch") or draw(option, dice) for key, option in spec["options"].items()}
    if kind == "dict":
        return {"first": draw(spec.get("entries", {}), dice)}
    if kind in ("int", "float"):
        return dice.randint(1, 9) * (384_000 if kind == "int" else 384_000.0)
    return dice.random() < 0.5 if kind == "bool" else dice.choice(WORDS)


def spell(value: Any, spec: Spec) -> Iterator[Any]:
    """The ways in which YAML, an INI file, -e and expressions deliver a value. Each differs from it in one place."""
    yield value
    if isinstance(value, (list, dict)):
        yield from (json.dumps(value), repr(value), yaml.safe_dump(value, default_flow_style=True, width=10**6))
        yield from spell_list(value, spec) if isinstance(value, list) else spell_mapping(value, spec)
    elif isinstance(value, bool):
        yield from TRUTHS[value]
    elif isinstance(value, (int, float)):
        yield from (str(value), f" {value}\n", float(value))
        yield from (f"{value // size}{suffix}" for suffix, size in SUFFIXES.get(spec.get("unit", ""), {}).items())
    elif "choices" in spec:
        yield from (value.upper(), value.lower(), f"{value}\n")
    elif spec.get("is_host_path"):
        yield from (f"{value}/", value.replace("/", "//"))
    elif spec.get("type") in ("str", "path") and not spec.get("verbatim"):
        yield f"{value}\n"


def spell_list(value: list[Any], spec: Spec) -> Iterator[Any]:
    yield from ([first, *value[1:]] for first in spell(value[0], element_of(spec)))
    if len(value) == 1:
        yield value[0]
    if isinstance(value[0], str):
        yield from (",".join(value), ", ".join(value), f"[{', '.join(value)}]")
    else:
        yield [None, *value]


def spell_mapping(value: dict[str, Any], spec: Spec) -> Iterator[Any]:
    for key, item in value.items():
        if inner := spec.get("entries") or spec.get("options", {}).get(key):
            yield from ({**value, key: written} for written in spell(item, inner))


def walk(spec: Spec) -> Iterator[Spec]:
    yield spec
    for inner in [spec["entries"]] if "entries" in spec else spec.get("options", {}).values():
        yield from walk(inner)


@pytest.mark.parametrize("seed", range(8))
def test_each_spelling_gives_the_same_value(seed: int) -> None:
    for name in NAMES:
        spec = {**KNOWN.get_type(name), "is_host_path": name in _variable_rules.HOST_PATHS}
        value = draw(spec, random.Random(f"{seed} {name}"))  # noqa: S311 - no secret
        for written in spell(value, spec):
            # JSON tells 1 from 1.0 and from true.
            assert json.dumps(read(name, written), sort_keys=True) == json.dumps(value, sort_keys=True), (name, written)


@pytest.mark.parametrize(
    ("empty", "guards"), [(None, set()), ("", {"namespace", "release"}), (" ", {"namespace", "release"})]
)
def test_empty_option_is_left_out_unless_that_could_delete_something(empty: Any, guards: set[str]) -> None:
    refused = set()
    mappings = [
        {**spec, "type": "dict"} for name in KNOWN.specs for spec in walk(KNOWN.get_type(name)) if "options" in spec
    ]
    for spec in mappings:
        value = draw(spec, random.Random(0))  # noqa: S311 - no secret
        for key in value:
            try:
                result = _value_reader.read({**value, key: empty}, spec, place="")
            except _value_reader.VariableError:
                refused.add(key)
            else:
                assert result == {other: item for other, item in value.items() if other != key}
    switches = {"enabled", "prune", "rollback", "skip_crds"}
    assert refused == {"apiVersion", "kind", "name", "network", "maximum", *switches, *guards}


def test_each_refusal_shows_a_form_that_is_accepted() -> None:
    specs = [spec for name in NAMES for spec in walk(KNOWN.get_type(name)) if spec.get("type") != "raw"]
    for spec in specs:
        with pytest.raises(_value_reader.VariableError) as caught:
            _value_reader.read([[[True]]], spec, place="")
        form = caught.value.problems[0].remedy.removeprefix("Write it like ")
        assert _value_reader.read(yaml.safe_load(re.split(r" or |\. |, without", form)[0]), spec, place="") is not None


@pytest.mark.parametrize(
    ("name", "written", "value"),
    [
        ("etcd_ready_timeout", "1m30s", 90),
        ("pki_certificate_days", "8760h", 365),
        ("etcd_quota_bytes", "1.5Gi", 3 * 2**29),
        ("node_clock_skew", "500ms", 0.5),
        ("node_labels", "a=b,c=", {"a": "b", "c": ""}),
        ("node_taints", [{"key": "a", "value": "b", "effect": "NoExecute"}], ["a=b:NoExecute"]),
        ("node_taints", {"key": "a", "effect": "NoExecute"}, ["a:NoExecute"]),
        (
            "addons_ingress_flags",
            {"--accessLog": True, "log.Level": "DEBUG"},
            {"accesslog": True, "log.level": "DEBUG"},
        ),
        ("addons_extra", {"a": {"enabled": "no", "values": 1}}, {"a": {"enabled": False}}),
        ("cluster_versions", {"etcd": None}, {}),
        ("remove_hosts", ["a,b", 7], ["a", "b", "7"]),
        ("etcd_data_directory", "/", "/"),
        ("pki_passphrase", " as it is/ ", " as it is/ "),
        ("pki_passphrase", "from echo\n", "from echo\n"),
        ("rotate_former_passphrases", ["from echo\n"], ["from echo\n"]),
        ("cluster_version", "1.36.7\r\n", "1.36.7"),
        ("cluster_versions", {"runc": "1.5.4\n"}, {"runc": "1.5.4"}),
        ("cluster_versions", "runc=1.5.4,pause=3.10", {"runc": "1.5.4", "pause": "3.10"}),
        ("log_shipper_headers", {"Authorization": "Basic YQ==\n"}, {"Authorization": "Basic YQ=="}),
        ("pin_versions", {"runc": "1.5.4", "etcd": "v3.7.3"}, ["runc=1.5.4", "etcd=v3.7.3"]),
        ("cluster_accept_unsupported", {"kubernetes": "1.40"}, ["kubernetes=1.40"]),
        ("node_sysctls", ["vm.max_map_count = 262144"], {"vm.max_map_count": "262144"}),
        ("container_runtime_name", "CRI-O", "crio"),
        ("cluster_api_endpoint", "https://api.example.com:6443/", "api.example.com:6443"),
        ("cluster_api_endpoint", "https://api.example.com", "api.example.com:443"),
        ("container_runtime_registries", {"https://quay.io/": {"username": "a"}}, {"quay.io": {"username": "a"}}),
        ("heal_mode", "at-once", "at_once"),
        ("bundle_architectures", "x86_64,linux/arm64", ["amd64", "arm64"]),
        ("remove_hosts", "node/w1\nnode/w2 w3", ["w1", "w2", "w3"]),
        ("cluster_hooks", {"before_run": "~/a.yml"}, {"before_run": os.path.expanduser("~/a.yml")}),
        ("etcd_flags", {"--log-level": "warn\n", "--metrics": None}, {"log-level": "warn", "metrics": None}),
        ("masters_api_server_flags", "--api-audiences=a --api-audiences b", {"api-audiences": ["a", "b"]}),
        ("flannel_flags", [{"name": "iface", "value": name} for name in "abc"], {"iface": ["a", "b", "c"]}),
        ("masters_audit_policy", "# All.\n---\nrules:\n- level: None", {"rules": [{"level": "None"}]}),
        ("masters_admission_plugins", "# Ours.\n- AlwaysPullImages\n- Priority", ["AlwaysPullImages", "Priority"]),
        ("workers_kubelet_config", {"maxPods": "200", "failSwapOn": "False"}, {"maxPods": 200, "failSwapOn": False}),
        ("workers_kubelet_config", {"clusterDNS": "10.0.0.1"}, {"clusterDNS": ["10.0.0.1"]}),
        ("workers_kubelet_config", {"kubeReserved": {"cpu": 1}}, {"kubeReserved": {"cpu": "1"}}),
        ("workers_kubelet_config", {"reservedSystemCPUs": "1"}, {"reservedSystemCPUs": "1"}),
        ("workers_kube_proxy_config", {"clientConnection": {"qps": "2.5"}}, {"clientConnection": {"qps": 2.5}}),
        ("masters_scheduler_config", "parallelism: '8'", {"parallelism": 8}),
        (
            "masters_admission_config",
            {"plugins": [{"name": "EventRateLimit", "configuration": {"limits": [{"qps": "5"}]}}]},
            {"EventRateLimit": {"limits": [{"qps": 5}]}},
        ),
        ("flannel_flags", ["-v=2", "--ip-masq", "--iface", "eth1"], {"v": "2", "ip-masq": True, "iface": "eth1"}),
        ("workers_kubelet_flags", ["kube-reserved=cpu=1,pid=9"], {"kube-reserved": "cpu=1,pid=9"}),
        ("workers_kubelet_flags", ['--eviction-hard="pid.available<1k"'], {"eviction-hard": "pid.available<1k"}),
        ("workers_kubelet_flags", "--pod-max-pids -1 \\\n  --v='2'\n", {"pod-max-pids": "-1", "v": "2"}),
        ("masters_api_server_flags", [{"name": "event-ttl", "value": "2h"}], {"event-ttl": "2h"}),
        ("addons_ingress_flags", ["--log.Level=DEBUG"], {"log.level": "DEBUG"}),
    ],
)
def test_other_notations(name: str, written: Any, value: Any) -> None:
    assert read(name, written) == value


@pytest.mark.parametrize(
    ("name", "written", "advice"),
    [
        ("etcd_quota_bytes", "8GB", "4Gi"),
        ("restore_from", "snapshots/a.db", "restore_snapshot"),
        ("pin_versions", {"pause": 3.1}, "PACKAGE=VERSION"),
        ("etcd_flags", {"--auth-token": "hush", "auth-token": "simple"}, "Keep one"),
        ("masters_api_server_flags", ["--audit-log-path=hush", "--audit-log-path=b"], "as a list"),
        ("masters_api_server_flags", ["kube-apiserver", "--v=2"], "name-of-the-flag"),
        ("masters_admission_config", {"plugins": [{"name": "PodSecurity", "path": "hush"}]}, "the content"),
        ("etcd_ready_timeout", "1500ms", "5m"),
        ("etcd_snapshot_keep", "7d", "like 7"),
        ("node_taints", [{"key": "a", "value": True, "effect": "NoExecute"}], "KEY=VALUE:EFFECT"),
        ("addons_extra", {"a": {"createNamespace": True}}, "Remove it"),
        ("addons_extra", {"a": {"valueFiles": "hush"}}, "values_files?"),
        ("addons_extra", {"a": {"chart": "a", "charts": "hush"}}, "Remove it"),
        ("addons_extra", {"a": {"values": "word=hush"}}, "{replicas: 2}"),
        ("addons_extra", {"a": {"values_files": "a: hush\nb: c"}}, "not its content"),
        ("addons_extra", {"a": {"password": 1.10}}, "quotes"),
        ("cluster_pools", {"a": {"minimum": 1}}, "Remove it"),
        ("container_runtime_registries", {"quay.io": {"mirror": "hush"}}, "mirrors?"),
        ("container_runtime_proxy", {"HTTPS_PROXY": "hush"}, "Use https"),
    ],
)
def test_refusal_has_advice_and_no_secret(name: str, written: Any, advice: str) -> None:
    with pytest.raises(_value_reader.VariableError) as caught:
        read(name, written)
    [problem] = caught.value.problems
    assert advice in problem.remedy
    assert "hush" not in str(problem)


@pytest.mark.parametrize("text", ["2026-01-31", "2026-01-31T10:00:00Z", "2026-01-31T10:00:00+02:00"])
def test_time_without_quotes_keeps_its_form(text: str) -> None:
    assert to_plain(yaml.safe_load(text)) == text


def test_mistake_in_an_addon_stops_only_runs_that_apply_addons() -> None:
    assert KNOWN.read("addons_extra", "{a: {file: b}}") == {"a": {"file": "b"}}


def test_each_key_of_an_addon_has_a_type() -> None:
    assert {*_row.KEYS, *_rows.MANIFEST_KEYS} <= _value_types.ADDON["options"].keys()


def test_roles_read_each_structure_by_its_own_type() -> None:
    text = "\n".join(path.read_text() for path in ROLES.rglob("*") if path.suffix in (".yml", ".j2"))
    for name in _value_types.STRUCTURES:
        filters = re.findall(rf"\b{name} \| quorate\.kubernetes\.(as_\w+\b(?:\('\w+'\))?)(?! \| length)", text)
        assert set(filters) <= {f"as_declared('{name}')"}
