"""Validation of the variables in an inventory against the argument specifications of the roles."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import (
    _text_values,
    _value_reader,
    _variables,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

KNOWN = _variables.collect_declared(
    {
        "cluster": {
            "argument_specs": {
                "main": {
                    "options": {
                        "cluster_name": {"type": "str", "default": "kubernetes"},
                        "cluster_foreign_variables": {
                            "type": "list",
                            "elements": "str",
                            "default": ["etcd_exporter_*"],
                        },
                    }
                }
            }
        },
        "etcd": {
            "argument_specs": {
                "main": {
                    "options": {
                        "etcd_heartbeat_interval": {"type": "int", "default": 100, "aliases": ["etcd_heartbeat"]}
                    }
                },
                "plan": {},
            }
        },
        "container_runtime": {
            "argument_specs": {"main": {"options": {"container_runtime_token": {"type": "str", "no_log": True}}}}
        },
    }
)


@pytest.mark.parametrize(
    ("spec", "value", "result"),
    [
        pytest.param({"type": "str"}, "a", "a", id="text"),
        pytest.param({"type": "str"}, 5, "5", id="number as text"),
        pytest.param({}, "a", "a", id="text is the default type"),
        pytest.param({"type": "int"}, 5, 5, id="number"),
        pytest.param({"type": "int"}, "5", 5, id="number from the command line"),
        pytest.param({"type": "float"}, "0.5", 0.5, id="fraction"),
        pytest.param({"type": "bool"}, True, True, id="Boolean"),
        pytest.param({"type": "bool"}, "no", False, id="Boolean from the command line"),
        pytest.param({"type": "list", "elements": "int"}, ["1", 2], [1, 2], id="list"),
        pytest.param({"type": "list"}, (1, "a"), [1, "a"], id="list of anything"),
        pytest.param({"type": "list", "elements": "int"}, "1,2", [1, 2], id="list from the command line"),
        pytest.param({"type": "dict"}, '{"a": false}', {"a": False}, id="mapping from an INI file"),
        pytest.param({"type": "dict"}, {1: None}, {"1": None}, id="mapping"),
        pytest.param(
            {"type": "dict", "options": {"a": {"type": "int"}}}, {"a": "1"}, {"a": 1}, id="mapping with options"
        ),
        pytest.param({"type": "raw"}, {1}, {1}, id="anything"),
        pytest.param({"type": "str"}, None, None, id="null for an optional value"),
        pytest.param({"type": "str", "choices": ["a", "b"]}, "b", "b", id="choice"),
        pytest.param({"type": "list", "elements": "str", "choices": ["a", "b"]}, ["b", "a"], ["b", "a"], id="choices"),
    ],
)
def test_valid_values(spec: dict[str, Any], value: Any, result: Any) -> None:
    assert _value_reader.read(value, spec, place="") == result


@pytest.mark.parametrize(
    ("spec", "value", "reason"),
    [
        pytest.param({"type": "str"}, ["a"], ' is ["a"], but text is needed', id="list as text"),
        pytest.param({"type": "str"}, True, " is true, but text is needed", id="Boolean as text"),
        pytest.param({"type": "str", "default": ""}, None, " has no value (null)", id="null"),
        pytest.param({"type": "int"}, "5x", ' is "5x", but a whole number is needed', id="text as number"),
        pytest.param({"type": "int"}, 5.5, " is 5.5, but a whole number is needed", id="fraction as number"),
        pytest.param({"type": "int"}, True, " is true, but a whole number is needed", id="Boolean as number"),
        pytest.param({"type": "float"}, "fast", ' is "fast", but a number is needed', id="text as fraction"),
        pytest.param({"type": "bool"}, "perhaps", ' is "perhaps", but true or false is needed', id="text as Boolean"),
        pytest.param({"type": "bool"}, 2, " is 2, but true or false is needed", id="number as Boolean"),
        pytest.param({"type": "bool"}, [], " is [], but true or false is needed", id="list as Boolean"),
        pytest.param(
            {"type": "list"},
            "[a,",
            ' is "[a,", but a list is needed',
            id="half a list",
        ),
        pytest.param({"type": "list"}, "[" * 70 + "]" * 70, " is nested more than 64 levels deep", id="deep text"),
        pytest.param(
            {"type": "list", "elements": "int"}, [1, "b"], '[1] is "b", but a whole number is needed', id="element"
        ),
        pytest.param({"type": "list", "elements": "str"}, [None], "[0] has no value (null)", id="null in a list"),
        pytest.param(
            {"type": "dict"}, ["a"], ' is ["a"], but a mapping of names to values is needed', id="list as mapping"
        ),
        pytest.param({"type": "dict", "options": {"mode": {}}}, {"moed": 1}, ' has an unknown key "moed"', id="key"),
        pytest.param(
            {"type": "dict", "options": {"mode": {}}}, {"colour": 1}, ' has an unknown key "colour"', id="unknown key"
        ),
        pytest.param(
            {"type": "dict", "options": {"a": {"type": "int"}}},
            {"a": []},
            ".a is [], but a whole number is needed",
            id="nested",
        ),
        pytest.param(
            {"type": "dict", "options": {"a": {"required": True}, "b": {}}}, {"b": 1}, " has no a", id="missing key"
        ),
        pytest.param(
            {"type": "list", "elements": "dict", "options": {"a": {"type": "int"}}},
            [{"a": 1}, {"a": "x"}],
            '[1].a is "x", but a whole number is needed',
            id="nested in a list",
        ),
        pytest.param({"type": "str", "choices": ["a", "b"]}, "c", ' is "c", but only a, b are possible', id="choice"),
        pytest.param(
            {"type": "list", "elements": "str", "choices": ["a"]},
            ["a", "c"],
            '[1] is "c", but only a are possible',
            id="choices",
        ),
        pytest.param(
            {"type": "int", "no_log": True}, "hush", " is (secret), but a whole number is needed", id="secret"
        ),
        pytest.param(
            {"type": "list", "elements": "int", "no_log": True},
            ["hush"],
            "[0] is (secret), but a whole number is needed",
            id="secrets",
        ),
    ],
)
def test_invalid_values(spec: dict[str, Any], value: Any, reason: str) -> None:
    with pytest.raises(_value_reader.VariableError) as caught:
        _value_reader.read(value, spec, place="")
    assert [problem.what for problem in caught.value.problems] == [reason]


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        pytest.param("etcd_heartbeat_intervall", "Did you mean etcd_heartbeat_interval?", id="additional letter"),
        pytest.param("cluster_nmae", "Did you mean cluster_name?", id="swapped letters"),
        pytest.param("etcd_colour", None, id="no similar variable"),
        pytest.param("cluster_game_id", None, id="longer name"),
        pytest.param("cluster_node", None, id="another short word"),
        pytest.param("Cluster_Name", "Did you mean cluster_name?", id="capitals"),
        pytest.param("etcd_heart_int", "Did you mean etcd_heartbeat_interval?", id="abbreviated"),
        pytest.param("etcd_interval_heartbeat", "Did you mean etcd_heartbeat_interval?", id="words in another order"),
        pytest.param("clutser_name", "Did you mean cluster_name?", id="prefix misspelt"),
        pytest.param(
            "container_runtme_token", "Did you mean container_runtime_token?", id="prefix of two words misspelt"
        ),
        pytest.param("containers_running", None, id="similar prefix, no similar variable"),
        pytest.param("http_proxy", None, id="unrelated variable"),
        pytest.param("etcd", None, id="prefix only"),
        pytest.param("cluster_topology", None, id="fact of the collection"),
        pytest.param("etcd_plan", None, id="registered plan"),
        pytest.param("pki_authorities", None, id="injected fact of the collection"),
        pytest.param("etcd_exporter_port", None, id="declared foreign"),
    ],
)
def test_unknown_variable(name: str, remedy: str | None) -> None:
    problem = _variables.check_misspelling(name, known=KNOWN, foreign=["etcd_exporter_*"])
    if remedy is None:
        assert problem is None
    else:
        assert problem is not None
        assert problem.remedy.startswith(remedy)
        assert problem.what == f"{name} is not a variable of quorate.kubernetes and would have no effect"


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        pytest.param("etcd_data_directory", "/srv/etcd", "", id="valid"),
        pytest.param(
            "etcd_data_directory", "srv/etcd", 'etcd_data_directory is "srv/etcd", but an absolute path', id="relative"
        ),
        pytest.param("etcd_data_directory", "~/etcd", 'etcd_data_directory is "~/etcd"', id="home directory"),
        pytest.param("etcd_data_directory", "/srv/../etcd", 'etcd_data_directory is "/srv/../etcd"', id="parent"),
        pytest.param(
            "etcd_data_directory", "/srv/$(reboot)", 'etcd_data_directory is "/srv/$(reboot)"', id="special characters"
        ),
        pytest.param("etcd_data_directory", "", 'etcd_data_directory is ""', id="empty"),
        pytest.param("workers_network_ready_path", "", "", id="optional and empty"),
        pytest.param(
            "workers_network_ready_path", "ready", 'workers_network_ready_path is "ready"', id="optional and relative"
        ),
        pytest.param(
            "container_runtime_archives",
            ["/srv/a.tar", "b.tar"],
            'container_runtime_archives[1] is "b.tar"',
            id="in a list",
        ),
        pytest.param("container_runtime_archives", [], "", id="empty list"),
        pytest.param("etcd_restore_path", None, "", id="null for an optional value"),
        pytest.param("etcd_snapshot_destination", "../snapshots", "", id="on the control node"),
    ],
)
def test_paths_on_hosts_must_be_absolute(name: str, value: Any, expected: str) -> None:
    spec = {"type": "list", "elements": "path"} if isinstance(value, list) else {"type": "path"}
    if name == "etcd_data_directory":
        spec["default"] = "/var/lib/etcd"
    found = _variables.check(
        {"m1": {name: value}}, known=_variables.DeclaredVariables(specs={name: spec}, roles=("etcd",))
    ).problems
    assert [problem.what for problem in found if not problem.what.startswith(expected or "none")] == []
    assert len(found) == bool(expected)
    assert all("such as /" in problem.what and problem.remedy and problem.hosts == ("m1",) for problem in found)


def test_check_returns_valid_values_and_problems_by_host() -> None:
    found = _variables.check(
        {
            "m1": {"etcd_heartbeat": "50", "cluster_name": ["a"], "etcd_exporter_port": 1},
            "m2": {"etcd_exporter_port": 1, "etcd_colour": 1, "cluster_nmae": 1, "cluster_foreign_variables": []},
            "m3": {"container_runtime_token": ["hush"]},
        },
        known=KNOWN,
    )
    assert found.values == {"m1": {"etcd_heartbeat": 50}, "m2": {"cluster_foreign_variables": []}, "m3": {}}
    assert [(problem.hosts, problem.what) for problem in found.problems] == [
        (("m1",), 'cluster_name is ["a"], but text is needed'),
        (("m3",), "container_runtime_token is (secret), but text is needed"),
        (("m2",), "cluster_nmae is not a variable of quorate.kubernetes and would have no effect"),
    ]
    assert found.doubtful == ("etcd_colour",)


def test_each_violated_rule_is_a_separate_problem() -> None:
    specs: dict[str, dict[str, Any]] = {
        "etcd_ready_timeout": {"type": "int", "default": 90},
        "node_sysctls": {"type": "dict", "default": {}},
    }
    found = _variables.check(
        {"m1": {"etcd_ready_timeout": "-5", "node_sysctls": {"a b": 1, "c": ""}}, "m2": {"etcd_ready_timeout": 60}},
        known=_variables.DeclaredVariables(specs=specs, roles=("etcd", "node")),
    )
    assert [(problem.hosts, problem.what.split(", but ")[0]) for problem in found.problems] == [
        (("m1",), "etcd_ready_timeout is -5"),
        (("m1",), 'node_sysctls has {"a b": 1}'),
        (("m1",), 'node_sysctls has {"c": ""}'),
    ]


def test_invalid_list_of_foreign_variables_is_reported() -> None:
    found = _variables.check({"m1": {"cluster_foreign_variables": 5, "etcd_exporter_port": 1}}, known=KNOWN)
    assert [problem.what for problem in found.problems] == ["cluster_foreign_variables is 5, but a list is needed"]


@pytest.mark.parametrize(
    ("name", "spec", "value", "expected"),
    [
        ("node_labels", {"type": "dict"}, None, True),
        ("node_labels", {"type": "dict"}, "", True),
        ("node_taints", {"type": "list"}, [], False),
        ("masters_encryption", {"type": "bool"}, False, False),
        ("etcd_data_directory", {"type": "path"}, "", True),
        ("pki_directory", {"type": "path"}, "", True),
        ("workers_network_ready_path", {"type": "path"}, "", False),
        ("status_directory", {"type": "path"}, None, False),
        ("etcd_snapshot_destination", {"type": "path"}, "", False),
        ("pki_archive_directory", {"type": "path"}, "", True),
        ("node_features", {"type": "list"}, " ", True),
    ],
)
def test_empty_values_that_mean_the_default(name: str, spec: dict[str, Any], value: Any, *, expected: bool) -> None:
    assert _variables.DeclaredVariables(specs={name: spec}, roles=()).means_default(name, value) is expected


def test_a_word_of_its_own_is_no_abbreviation() -> None:
    known = _variables.DeclaredVariables(specs={"reboot_timeout": {}}, roles=("reboot",))
    assert [_variables.check_misspelling(name, known=known) is None for name in ("reboot_time", "reboot_timeo")] == [
        True,
        False,
    ]


@pytest.mark.parametrize(
    ("names", "is_error"),
    [
        (
            "remote_hosts worker_batch nodes_labels real_mode head_mode artifact_directory pool_batch cluster_site rebooted_all",
            False,
        ),
        (
            "clustr_version clutser_name ndoe_labels node_lables ectd_flags master_api_server_flags cluster_verison pki_dir",
            True,
        ),
    ],
)
def test_name_of_a_company_is_no_error(names: str, *, is_error: bool) -> None:
    found = _variables.check(
        {"m1": dict.fromkeys(names.split(), "paris")}, known=_expressions.load_declared_variables()
    )
    assert {problem.what.split()[0] for problem in found.problems} == set(names.split() if is_error else ())


def test_truth_value_for_a_choice_is_answered_with_the_choices() -> None:
    with pytest.raises(_value_reader.VariableError, match="is true, but only auto, enforce"):
        _expressions.load_declared_variables().read("cluster_network_policy", True)


@pytest.mark.parametrize(
    ("name", "value", "meant"),
    [
        ("etcd_quota_bytes", 2**33 / 2, 2**32),
        ("etcd_quota_bytes", "800.0", 800),
        ("node_sysctls", {"a": 1024.0, "b": "1.0"}, {"a": 1024, "b": "1.0"}),
        ("container_runtime_config", {"a": [{"b": 3.0, "c": 0.5, "d": True}]}, {"a": [{"b": 3, "c": 0.5, "d": True}]}),
        # It works, and another file would restart kubelet.
        ("workers_kubelet_config", {"maxPods": 110.0}, {"maxPods": 110.0}),
        ("artifacts_lock_file", "none", ""),
        ("node_zone", "none", "none"),
    ],
)
def test_value_for_the_roles(name: str, value: Any, meant: Any) -> None:
    found = _expressions.load_declared_variables().read(name, value)
    assert (repr(found), _text_values.is_usable_as_written(value, found)) == (repr(meant), repr(meant) == repr(value))


@pytest.mark.parametrize(
    ("name", "meant"),
    [
        ("addons_load_balancer", "addons_load_balancer_addresses"),
        ("addons_metallb_enabled", "addons_load_balancer_addresses"),
        ("addons_ingress_enabled", "addons_ingress"),
        ("addons_helm_charts", "addons_extra"),
        ("addons_storage_path", "addons_storage_directory"),
        ("masters_apiserver_extra_args", "masters_api_server_flags"),
        ("workers_labels", "node_labels"),
        ("cluster_vip", "cluster_api_virtual_address"),
        ("monitoring_team", ""),
    ],
)
def test_suggestion_follows_the_words(name: str, meant: str) -> None:
    assert _variables.suggest(name, known=_expressions.load_declared_variables()) == meant


@pytest.mark.parametrize(
    ("name", "instead"),
    [
        ("artifacts_refusals", "ansible.builtin.assert"),
        ("etcd_snapshot_spread", "etcd_snapshot_randomized_delay"),
        ("heal_pause", "heal_cooldown"),
    ],
)
def test_former_variable_is_refused(name, instead):
    [problem] = _variables.check({"m1": {name: 60}}, known=KNOWN).problems
    assert name in problem.what
    assert instead in problem.remedy
