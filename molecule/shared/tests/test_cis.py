"""The automated checks of the CIS Kubernetes Benchmark. docs/reference/cis.md lists them."""

from __future__ import annotations

from collections.abc import Callable, Mapping

import yaml
from testinfra.host import Host

from tests.cluster import cis
from tests.cluster.hosts import run_command, run_parallel, run_script
from tests.manual.reader import blocks


def test_hosts_pass_the_cis_checks(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], node_names: list[str]
) -> None:
    settings = run_parallel(
        lambda name: cis.Host(**run_script(hosts[name], "settings", *cis.PROGRAMS, "--", *cis.FOLDERS)), hosts
    )
    groups = {"masters": group_hosts("masters"), "etcd": group_hosts("etcd"), "nodes": node_names}
    problems = {(name, check.problem(settings[name])) for check in cis.CHECKS for name in groups[check.group]}
    assert [(name, problem) for name, problem in sorted(problems) if problem] == []


def test_auditor_finds_the_authorizers_that_the_benchmark_requires(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    [block] = blocks("cis-authorizers")
    for name in group_hosts("masters"):
        authorizers = yaml.safe_load(run_command(hosts[name], block.text))["authorizers"]
        types = [authorizer["type"] for authorizer in authorizers]
        assert types in (["Node", "RBAC"], ["Webhook", "Node", "RBAC"]), name
