"""Findings about processes and pods that do not run as they were defined."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings, _parse
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state
from tests import observations

from .examples import facts

RUNC = "use runc 1.1 instead of 1.2"
UNIT = {"active": "active", "static": False, "enabled": True, "program": "/opt/kubelet"}
SETTINGS = {
    "1": {"path": "/a.conf", "name": "maxPods", "value": "5", "written": "6"},
    "2": {"path": "/a.conf", "name": "same", "value": "5", "written": "5"},
    "3": {"path": "/b.conf", "name": "", "value": "5", "written": ""},
}


def parse_empty_host(**sections):
    observed = {
        **observations.ordinary(),
        "components": {},
        "files": {},
        "certificates": {},
        "reboot": None,
        "space": {},
        **sections,
    }
    return _parse.parse_host({"ansible_facts": {"host_observation": observed}}, plugin="flannel", wanted={})


@pytest.mark.parametrize(
    ("sections", "what", "command"),
    [
        (
            {"outdated_pods": {RUNC: ["a/b", "a/c\x1b"]}},
            f"pods on w1, w2 still {RUNC}: a/b, a/b, a/c and 1 more",
            "upgrade -e upgrade_only=runc",
        ),
        (
            {"outdated_pods": {"use a conmon that was replaced since": []}},
            "pods on w1, w2 still use a conmon that was replaced since",
            "site -e workers_drain=true",
        ),
        (
            {"overrides": {"kubelet": {"blocking": ["/a replaces it"], "settings": {}}}},
            "w1, w2: /a replaces it",
            "cat kubelet'",
        ),
        (
            {"overrides": {"kubelet": {"blocking": [], "settings": SETTINGS}}},
            "w1, w2: /a.conf overrides maxPods of kubelet",
            "cat kubelet'",
        ),
        (
            {"components": {"kubelet": {"unit": UNIT, "program_digest": "1"}}, "artifacts": {"/opt/kubelet": "2"}},
            "kubelet on w1, w2 needs a restart: it runs another program than /opt/kubelet",
            "site",
        ),
        (
            {"apparmor_denies_signals": ["crio-default"]},
            "AppArmor denies signals within containers on w1, w2, see docs/hosts.md#apparmor",
            "reboot_all=true --limit w1,w2",
        ),
    ],
)
def test_hosts_with_one_cause_share_a_warning(sections, what, command):
    host = parse_empty_host(**sections)
    changes = {name: getattr(host, name) for name in ("outdated_pods", "overrides", "deviations", "denies_signals")}
    [finding] = _findings.run_checks(facts(hosts={"w1": changes, "w2": changes}))
    assert (get_state(finding), finding.what, finding.remedy.endswith(command)) == ("warning", what, True)


def test_machine_of_a_pool_with_outdated_pods():
    found = _findings.run_checks(facts(nodes={"w1": {"pool": "web", "outdated_pods": RUNC}}))
    assert [one.remedy.split()[:3] for one in found if f"pods on w1 still {RUNC}" in one.what] == [
        ["kubectl", "drain", "w1"]
    ]


def test_damaged_runtime_is_one_finding_with_the_command_that_rebuilds_it():
    units = {**facts().hosts["w1"].units, "containerd": "activating", "kubelet": "activating"}
    host = {"units": units, "runtime_damage": {"containerd": "invalid database"}}
    [finding] = _findings.run_checks(facts(hosts={"w1": host}, nodes={"w1": {"ready": False}}))
    assert finding.remedy.endswith("site --limit w1 -e container_runtime_rebuild=w1")


@pytest.mark.parametrize(
    ("services", "expected"), [(["containerd", "kubelet"], True), (["containerd"], True), (["firewalld"], False)]
)
def test_services_of_another_tool_are_noticed(services, expected):
    assert parse_empty_host(unmanaged_services=services).has_other_installation is expected
