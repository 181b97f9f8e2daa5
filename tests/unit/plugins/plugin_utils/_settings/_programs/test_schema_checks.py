"""Settings of hosts and pools against the schemas of upstream. tests/integration/new_version asks the binaries."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Effect, Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._programs import _schema_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import (
    _partial_settings,
    _schema,
    _text_formats,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import (
    _expressions,
    _program_settings,
)
from tests import config_files
from tests.defaults import DEFAULTS
from tests.new_version import schemas

API = "masters_api_server_flags"
CONFIG = "workers_kubelet_config"
FLAGS = "workers_kubelet_flags"
PROXY = "workers_kube_proxy_config"
SCHEDULER = "masters_scheduler_config"
MEMORY = {"memory.available": "500Mi"}
CRITICAL = "shutdownGracePeriodCriticalPods"


def check(variables: dict[str, Any], *, pools: Any = None, is_new: bool = True) -> tuple[list[Problem], list[str]]:
    inventory = Inventory(
        groups={"masters": ["m1"], "workers": ["w1"]},
        variables={"m1": variables, "w1": variables},
        connections={},
        defaults=DEFAULTS,
        scale=_initial_defaults.InitialDefaults(merged_eviction=is_new),
    )
    return _schema_checks.check(inventory, pools=pools or {})


@pytest.mark.parametrize(
    "variables",
    [
        {
            CONFIG: {
                "maxPods": 200.0,
                "failSwapOn": "n",
                "podPidsLimit": None,
                "removed": None,
                "clusterDNS": ["10.0.0.1"],
            }
        },
        {CONFIG: {"reservedMemory": [{"numaNode": 0, "limits": {"memory": "1Gi", "cpu": 1}}]}},
        {CONFIG: {"evictionHard": MEMORY}},
        {CONFIG: {"kubeReserved": {"cpu": "0.5", "memory": "1.5Gi", "ephemeral-storage": "10G", "pid": "1000"}}},
        {CONFIG: {"evictionHard": {"nodefs.available": "7.5%", "pid.available": "1k", "imagefs.available": "0%"}}},
        {CONFIG: {"evictionMinimumReclaim": {"memory.available": "0Mi"}, "qosReserved": {"memory": "50%"}}},
        {CONFIG: {"containerLogMaxSize": "50Mi", "reservedSystemCPUs": "0-1,8", "logging": {"flushFrequency": 0}}},
        {CONFIG: {"containerLogMaxSize": "", "reservedSystemCPUs": ""}},
        {CONFIG: {"evictionSoft": MEMORY}, FLAGS: {"eviction-soft-grace-period": "memory.available=2m"}},
        {CONFIG: {"imageGCHighThresholdPercent": 70}, FLAGS: {"image-gc-low-threshold": 60}},
        {CONFIG: {"shutdownGracePeriod": "60s", CRITICAL: "0s"}},
        {CONFIG: {"shutdownGracePeriod": "0s"}},
        {CONFIG: {"cpuManagerPolicy": "static"}, "workers_reserve_resources": True},
        {CONFIG: {"cpuManagerPolicy": "static"}, FLAGS: {"reserved-cpus": 0}},
        {CONFIG: {"enforceNodeAllocatable": ["system-reserved"]}, FLAGS: {"system-reserved-cgroup": "/system.slice"}},
        {CONFIG: {"maxParallelImagePulls": 5, "imageMaximumGCAge": "168h", "imageMinimumGCAge": "0s"}},
        {PROXY: {"mode": "", "nodePortAddresses": ["primary"], "ipvs": {"minSyncPeriod": "0s", "syncPeriod": "0s"}}},
        {SCHEDULER: {"profiles": [{"pluginConfig": []}], "percentageOfNodesToScore": 0}},
        {CONFIG: {CRITICAL: "20s"}, "workers_graceful_shutdown": True},
        {
            FLAGS: {
                "kube-reserved": "cpu=1, memory=1Gi",
                "reserved-memory": "0:memory=1Gi,hugepages-1Gi=2Gi;1:memory=1G",
            }
        },
        {API: {"service-node-port-range": "20000-32767"}, "etcd_flags": {"auto-compaction-retention": 8}},
        {"etcd_flags": {"tls-min-version": "TLS1.3", "cipher-suites": None}},
        {CONFIG: {"maxPods": "unread"}, FLAGS: {"config": "/etc/own.yaml"}},
        {PROXY: {"mode": 1}, "cluster_kube_proxy": False},
        {FLAGS: {"max-pods": "0x10", "fail-swap-on": "F", "removed": None}},
        {API: {"default-watch-cache-size": 1, "audit-log-batch-max-size": 2.0, "feature-gates": "kube:AllAlpha=False"}},
        {"etcd_flags": {"feature-gates": {"LeaseCheckpoint": True}}, "flannel_flags": {"log_backtrace_at": "a.go:1"}},
    ],
)
def test_valid_settings(variables: dict[str, Any]) -> None:
    assert check(variables) == ([], [])


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({CONFIG: {"max-pods": 200}}, "maxPods?"),
        ({CONFIG: {"MaxPod": 200}}, "maxPods?"),
        ({CONFIG: {"node-ip": "10.0.0.1"}}, FLAGS),
        ({CONFIG: {"authorization-mode": "Webhook"}}, "{authorization: {mode: ...}}"),
        ({CONFIG: {"registerWithTaints": [{"key": "a", "efect": "NoSchedule"}]}}, "effect?"),
        ({CONFIG: {1: 2}}, "unknown"),
        ({PROXY: {"strictARP": True}}, "{ipvs: {strictARP: ...}}"),
        ({FLAGS: {"kube-reserved": "cpu=1,memory=1Gi"}, CONFIG: {"kubeReserved": {"pid": "100"}}}, "turns off pid"),
        ({CONFIG: {"systemReserved": {"cpu": "500m", "memory": "512m"}}}, "thousandths"),
        ({CONFIG: {"evictionHard": {"nodefs.available": None}}}, "0%"),
    ],
)
def test_setting_that_would_be_ignored(variables: dict[str, Any], expected: str) -> None:
    [error], warnings = check(variables)
    assert (error.effect, warnings) == (Effect.INEFFECTIVE, [])
    assert expected in f"{error.what}. {error.remedy}"


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({CONFIG: {"featureGates": {"allAlpha": True}}}, "AllAlpha?"),
        ({CONFIG: {"featureGates": {"NodeSwap": False}}}, "locked to true"),
        ({"masters_admission_plugins": ["AlwaysPullImages", "PodSecurityPolicy"]}, "Remove it"),
        ({"masters_admission_plugins": ["AlwaysPullImage"]}, "AlwaysPullImages?"),
        ({API: {"disable-admission-plugins": ["Priority", "servicEaccount"]}}, "ServiceAccount?"),
        ({"masters_scheduler_config": {"profile": []}}, "does not start"),
        ({FLAGS: {"maxPods": 200}}, "max-pods?"),
        ({FLAGS: {"shutdown-grace-period": "1m"}}, f"shutdownGracePeriod in {CONFIG}"),
        ({API: {"node-monitor-period": "1s"}}, "masters_controller_manager_flags"),
        ({API: {"feature-gates": {"PodSecurityPolicy": True}}}, "PodSecurityPolicy"),
        ({"flannel_flags": {"ip_masq": True}}, "ip-masq?"),
        ({CONFIG: {"evictionHard": {"memory.availabel": "1Gi"}}}, "memory.available?"),
        ({CONFIG: {"kubeReserved": {"ephemeralStorage": "1Gi"}}}, "ephemeral-storage?"),
        ({CONFIG: {"cpuManagerPolicy": "Static"}}, "none or static"),
        ({CONFIG: {"cpuManagerPolicy": "static"}}, "reservedSystemCPUs"),
        ({CONFIG: {"memoryManagerPolicy": "Static"}}, "reservedMemory"),
        ({CONFIG: {"enforceNodeAllocatable": ["pods", "system-reserved"]}}, "systemReservedCgroup"),
        ({CONFIG: {"enforceNodeAllocatable": ["pods", "none"]}}, "either none"),
        ({CONFIG: {"reservedSystemCPUs": "0"}, FLAGS: {"kube-reserved-cgroup": "/a"}}, "kubeReservedCgroup"),
        ({CONFIG: {"serializeImagePulls": True, "maxParallelImagePulls": 5}}, "serializeImagePulls to false"),
        ({CONFIG: {"imageMaximumGCAge": "1m"}}, "imageMinimumGCAge"),
        ({CONFIG: {"containerLogMaxFiles": 1}}, "at least 2"),
        ({PROXY: {"mode": "IPVS"}}, "iptables or ipvs"),
        ({PROXY: {"mode": "ipvs", "ipvs": {"minSyncPeriod": "1m"}}}, "syncPeriod"),
        ({PROXY: {"nodePortAddresses": ["192.0.2.1"]}}, "/32"),
        ({SCHEDULER: {"percentageOfNodesToScore": 101}}, "0 to 100"),
        ({SCHEDULER: {"profiles": [{"schedulerName": "a"}, {}]}}, "schedulerName"),
        ({SCHEDULER: {"podInitialBackoffSeconds": 20}}, "podMaxBackoffSeconds"),
    ],
)
def test_setting_that_would_prevent_the_start(variables: dict[str, Any], expected: str) -> None:
    [error], warnings = check(variables)
    assert (error.effect, warnings) == (Effect.NO_START, [])
    assert expected in f"{error.what}. {error.remedy}"


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({FLAGS: {"max_pods": 200}}, "max-pods"),
        ({"flannel_flags": {"future": 1}, "cluster_versions": {"flannel": "0.99.0"}}, "no schema of 0.99.0"),
        ({"etcd_flags": {"feature-gates": "LeaseCheckpoint=true"}}, "InitialCorruptCheck"),
        ({FLAGS: {"eviction-hard": "memory.available<1Gi"}}, "nodefs.available"),
        ({CONFIG: {"evictionHard": {}}}, "memory.available"),
        ({CONFIG: {"shutdownGracePeriod": "60s"}, "workers_graceful_shutdown": True}, CRITICAL),
        (
            {FLAGS: {"kube-reserved": "cpu=1", "system-reserved": "pid=100"}, "workers_reserve_resources": True},
            "turns off memory",
        ),
        ({FLAGS: {"of-own-build": 1}, "artifacts_extra": {"kubernetes": {"official": False}}}, "of-own-build"),
    ],
)
def test_warning(variables: dict[str, Any], expected: str) -> None:
    errors, [warning] = check(variables)
    assert not errors
    assert expected in warning


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({CONFIG: {"maxPods": "200"}}, "200 without quotes"),
        ({CONFIG: {"maxPods": True}}, "whole number"),
        ({CONFIG: {"maxPods": 2**31}}, "2147483647"),
        ({CONFIG: {"failSwapOn": "False"}}, "false without quotes"),
        ({CONFIG: {"kubeReserved": {"cpu": 1}}}, '"1"'),
        ({CONFIG: {"kubeReserved": {"memory": "512MB"}}}, "512Mi"),
        ({CONFIG: {"systemReserved": {"memory": "1 Gi"}}}, "512Mi"),
        ({CONFIG: {"systemReserved": {"memory": "10%"}}}, "512Mi"),
        ({CONFIG: {"evictionHard": {"memory.available": "<500Mi"}}}, "500Mi"),
        ({CONFIG: {"evictionHard": {"nodefs.available": "0"}}}, "0%"),
        ({CONFIG: {"evictionHard": {"nodefs.available": "110%"}}}, "10%"),
        ({CONFIG: {"evictionMinimumReclaim": {"nodefs.available": "1GB"}}}, "500Mi"),
        ({CONFIG: {"containerLogMaxSize": "10m"}}, "10Mi"),
        ({CONFIG: {"containerLogMaxSize": "1.5Gi"}}, "1536Mi"),
        ({CONFIG: {"qosReserved": {"memory": "1Gi"}}}, "50%"),
        ({CONFIG: {"reservedSystemCPUs": "500m"}}, "0-3"),
        ({PROXY: {"logging": {"flushFrequency": "5 sec"}}}, "1m30s"),
        ({FLAGS: {"system-reserved": "cpu=1,memory=1GB"}}, "512Mi"),
        ({FLAGS: {"kube-reserved": {"memory": "1GiB"}}}, "512Mi"),
        ({FLAGS: {"eviction-soft-grace-period": "memory.available=90"}}, "1m30s"),
        ({FLAGS: {"reserved-memory": "memory=1Gi"}}, "0:memory"),
        ({API: {"service-node-port-range": "30000:32767"}}, "30000-32767"),
        ({"etcd_flags": {"auto-compaction-retention": "1d"}}, "24h"),
        ({"etcd_flags": {"tls-min-version": "TLS1.3"}}, "cipher-suites: null"),
        ({CONFIG: {"evictionSoft": MEMORY}}, "evictionSoftGracePeriod"),
        ({CONFIG: {"imageGCHighThresholdPercent": 75}}, "Set both"),
        ({CONFIG: {CRITICAL: "20s"}}, "shutdownGracePeriod"),
        ({CONFIG: {CRITICAL: "1m"}, "workers_graceful_shutdown": True}, "shutdownGracePeriod"),
        ({CONFIG: {"clusterDNS": "10.0.0.1"}}, "["),
        ({CONFIG: {"evictionHard": "memory.available<1Gi"}}, "{"),
        ({PROXY: {"ipvs": {"strictARP": "yes"}}}, "true or false"),
        ({FLAGS: {"eviction-soft": MEMORY}}, "NAME<VALUE"),
        ({API: {"profiling": "no"}}, "true or false"),
        ({API: {"feature-gates": ["AllAlpha"]}}, "true"),
        ({"etcd_flags": {"heartbeat-interval": "100ms"}}, "whole number"),
    ],
)
def test_wrong_type_is_refused_with_the_right_form(variables: dict[str, Any], expected: str) -> None:
    [error], warnings = check(variables)
    assert not warnings
    assert expected in error.remedy


def test_messages_repeat_no_secret() -> None:
    errors, warnings = check({CONFIG: {"staticPodURLHeader": {"A": "hunter2"}}, API: {"token=hunter2": "hunter2"}})
    assert (len(errors), len(warnings)) == (2, 0)
    assert "hunter2" not in str((errors, warnings))


def test_running_cluster_is_warned_until_it_chooses() -> None:
    _errors, [warning] = check({CONFIG: {"evictionHard": MEMORY}}, is_new=False)
    assert _partial_settings.MERGE in warning
    for choice in (True, False):
        assert check({CONFIG: {"evictionHard": MEMORY, _partial_settings.MERGE: choice}}, is_new=False) == ([], [])


def test_pools_get_the_checks_of_workers() -> None:
    pools = {"web": {CONFIG: {"max-pods": 1, "failSwapOn": 0}, FLAGS: {"healthz-port": 1}}, "batch": {}}
    errors, warnings = check({}, pools=pools)
    assert ([error.place for error in errors], warnings) == (["pool web"] * 3, [])


@pytest.mark.parametrize("variables", [{FLAGS: {"provider-id": "cloud://m1"}}, {CONFIG: {"providerID": "cloud://m1"}}])
def test_pool_with_a_provider_id_is_refused(variables: dict[str, Any]) -> None:
    [error], warnings = check({}, pools={"web": variables, "batch": {}})
    assert (error.place, error.effect, warnings) == ("pool web", Effect.INEFFECTIVE, [])
    assert "cloud://m1" in error.what


def test_no_schema_is_loaded_without_settings() -> None:
    _schema.load.cache_clear()
    check({CONFIG: {}})
    assert _schema.load.cache_info().misses == 0


@pytest.mark.parametrize(("package", "version"), schemas.list_defaults())
def test_default_version_has_its_schema(package: str, version: str) -> None:
    assert _schema.load(package, version).version == version, "run: python -m tests.new_version.schemas"


@pytest.mark.parametrize(("package", "version"), schemas.list_defaults())
def test_check_of_durations_agrees_with_the_schema(package: str, version: str) -> None:
    for flags in _schema.load(package, version).flags.values():
        typed = {name: kind == "duration" for name, kind in flags.items() if kind != "any"}
        assert {name: _program_settings.is_duration_flag(name) for name in typed} == typed


def list_keys(fields: Any) -> Iterator[tuple[str, Any]]:
    for key, expected in fields.items():
        yield key, expected
        inner = expected[0] if isinstance(expected, list) else expected
        if isinstance(inner, dict):
            yield from list_keys(inner)


@pytest.mark.parametrize(("package", "version"), schemas.list_defaults())
def test_each_duration_of_a_configuration_is_checked(package: str, version: str) -> None:
    for key, expected in list_keys(_schema.load(package, version).configs):
        if expected == "duration":
            assert list(_program_settings.find_problems(CONFIG, {key: "5 minutes"})), key


def test_each_format_belongs_to_a_setting_of_upstream() -> None:
    loaded = [_schema.load(package, version) for package, version in schemas.list_defaults()]
    assert _text_formats.FLAGS.keys() <= {name for one in loaded for flags in one.flags.values() for name in flags}
    assert _text_formats.KEYS.keys() <= {key for one in loaded for key, _type in list_keys(one.configs)}


def test_check_knows_the_gates_of_the_role_etcd() -> None:
    variables = yaml.safe_load((_expressions.ROLES / "etcd/vars/main/flags.yml").read_text(encoding="utf-8"))
    assert variables["__etcd_flags"]["feature-gates"] == dict.fromkeys(_partial_settings.ETCD_GATES, True)


def set_file(file: str, config: dict[str, Any]) -> dict[str, Any]:
    variables = {name: variable for variable, (name, _flag) in _schema_checks.API_SERVER_FILES.items()}
    return {variables[file]: config} if file in variables else {_schema_checks.ADMISSION: {file: config}}


@pytest.mark.parametrize(("file", "config"), config_files.REFUSED, ids=str)
def test_file_with_which_the_api_server_does_not_start(file: str, config: dict[str, Any]) -> None:
    errors, warnings = check(set_file(file, config))
    assert (len(errors), warnings) == (1, [])
    own_files = dict.fromkeys(("audit-policy-file", "authentication-config", "admission-control-config-file"), "/own")
    assert check({**set_file(file, config), API: own_files}) == ([], [])


@pytest.mark.parametrize(("file", "config"), config_files.ACCEPTED, ids=str)
def test_file_with_which_the_api_server_starts(file: str, config: dict[str, Any]) -> None:
    assert check(set_file(file, config)) == ([], [])


def test_settings_of_a_disabled_plugin_are_not_read() -> None:
    variables = set_file("EventRateLimit", {"limits": []})
    assert check({**variables, API: {"enable-admission-plugins": ["NodeRestriction"]}}) == ([], [])


@pytest.mark.parametrize(
    "variables",
    [
        {"masters_scheduler_config": {"apiVersion": "kubescheduler.config.k8s.io/v1beta3"}},
        {"masters_admission_plugins": ["ImagePolicyWebhook"]},
        {API: {"service-account-issuer": ["", "https://a"]}},
        {API: {"tls-sni-cert-key": ["a.crt", "a.key", "b.crt", "b.key"]}},
    ],
)
def test_outdated_or_incomplete_setting(variables: dict[str, Any]) -> None:
    assert len(check(variables)[0]) == 1
