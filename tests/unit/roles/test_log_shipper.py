"""The configuration of the log shipper, for each kind of host and endpoint."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from tests.cluster import logs
from tests.templating import templar_with

OTLP = "https://logs.example.com:4318"


@pytest.mark.parametrize(
    ("kinds", "sources", "reads_any_file"),
    [
        pytest.param(["etcd"], ["journald"], False, id="only etcd"),
        pytest.param(["node", "worker"], ["journald", "file_log/pods"], True, id="worker"),
        pytest.param(["etcd", "master", "node"], ["journald", "file_log/pods", "file_log/audit"], True, id="master"),
    ],
)
def test_host_sends_the_logs_that_it_has(kinds: list[str], sources: list[str], *, reads_any_file: bool) -> None:
    """Without pods and an audit log, the shipper needs no capability."""
    result = logs.config(kinds, log_shipper_endpoint=OTLP)
    assert list(result["receivers"]) == result["service"]["pipelines"]["logs"]["receivers"] == sources
    template = trust_as_template((logs.ROLE / "templates/log-shipper.service.j2").read_text(encoding="utf-8"))
    unit = Templar(loader=DataLoader(), variables=logs.role_variables(kinds)).template(template).splitlines()
    assert ("AmbientCapabilities=CAP_DAC_READ_SEARCH" in unit) == reads_any_file
    assert f"CapabilityBoundingSet={'CAP_DAC_READ_SEARCH' if reads_any_file else ''}" in unit


@pytest.mark.parametrize(
    ("endpoint", "name", "expected"),
    [
        pytest.param(OTLP, "otlp_http", {"endpoint": OTLP}, id="OTLP"),
        pytest.param(
            "syslog+tls://logs.example.com:6514",
            "syslog",
            {"endpoint": "logs.example.com", "port": 6514, "tls": {"insecure": False}},
            id="syslog with TLS",
        ),
        pytest.param(
            "syslog+tcp://192.0.2.9:514",
            "syslog",
            {"endpoint": "192.0.2.9", "port": 514, "tls": {"insecure": True}},
            id="syslog without TLS",
        ),
    ],
)
def test_exporter_of_an_endpoint(endpoint: str, name: str, expected: dict[str, Any]) -> None:
    result = logs.config(["node"], log_shipper_endpoint=endpoint, log_shipper_queue_size="5000")
    assert result["service"]["pipelines"]["logs"]["exporters"] == [name]
    [(only, exporter)] = result["exporters"].items()
    assert (only, {key: exporter[key] for key in expected}) == (name, expected)
    assert exporter["retry_on_failure"] == {"max_elapsed_time": 0}, "logs would be dropped after five minutes"
    assert (exporter["sending_queue"]["storage"], exporter["sending_queue"]["queue_size"]) == ("file_storage", 5000)


def test_audit_log_is_read_where_the_api_server_writes_it() -> None:
    result = logs.config(["master", "node"], log_shipper_endpoint=OTLP, masters_audit_directory="/srv/audit")
    assert result["receivers"]["file_log/audit"]["include"] == ["/srv/audit/audit*.log"]
    masters = DataLoader().load_from_file(str(logs.ROLE.parent / "masters/defaults/main.yml"))
    default = logs.config(["master", "node"], log_shipper_endpoint=OTLP)
    assert default["receivers"]["file_log/audit"]["include"] == [f"{masters['masters_audit_directory']}/audit*.log"]


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        pytest.param({}, {"otlp_http": {"tls": {}, "headers": {}}}, id="none"),
        pytest.param(
            {"log_shipper_headers": {"Authorization": "Bearer 1"}, "log_shipper_tls": {"ca_pem": "PEM"}},
            {"otlp_http": {"tls": {"ca_pem": "PEM"}, "headers": {"Authorization": "Bearer 1"}}},
            id="headers and CA",
        ),
        pytest.param(
            {"log_shipper_endpoint": "syslog+tls://logs.example.com:6514", "log_shipper_tls": {"key_pem": "PEM"}},
            {"syslog": {"tls": {"key_pem": "PEM"}}},
            id="syslog",
        ),
    ],
)
def test_credentials_are_only_in_the_secret_file(settings: dict[str, Any], expected: dict[str, Any]) -> None:
    variables = logs.role_variables(["node"], **{"log_shipper_endpoint": OTLP, **settings})
    templar = templar_with(variables)
    assert templar.template(variables["__log_shipper_secrets"]) == {"exporters": expected}
    assert "PEM" not in str(templar.template(variables["__log_shipper_config"]))
    config, secrets = DataLoader().load_from_file(str(logs.ROLE / "vars/main.yml"))["__log_shipper_files"]
    assert ("secret" in config, config["mode"]) == (False, "0600")
    assert ("secret" in secrets, secrets["mode"]) == (True, "0600")


@pytest.mark.parametrize(
    ("present", "expected"),
    [pytest.param([], [], id="never installed"), pytest.param(["log-shipper"], ["absent"], id="disabled")],
)
def test_disabled_shipper_is_removed(present: list[str], expected: list[str]) -> None:
    """A service with the same name that the collection did not install stays."""
    variables = logs.role_variables(
        ["node"], ansible_facts={"host_observation": {"components": {name: {} for name in present}}}
    )
    result = Templar(loader=DataLoader(), variables=variables).template(variables["log_shipper_components"])
    assert [one["state"] for one in result] == expected
