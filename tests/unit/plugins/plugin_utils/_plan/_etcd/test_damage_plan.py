"""What the playbooks site and maintain_etcd say and do about damaged data."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd import _bootstrap_plan, _damage_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd._bootstrap_plan import MemberObservation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _rejoin

CAUSE = "panic: failed to open database: invalid database"
HOSTS = {
    "healthy": MemberObservation(True, "existing", running=True, started=True, cluster_id="c", quorum=True),
    "stopped": MemberObservation(True, "existing", cluster_id="c"),
    "damaged": MemberObservation(True, "existing", cluster_id="c", damage=CAUSE),
    "unreadable": MemberObservation(True, "existing", damage=CAUSE),
    "logless": MemberObservation(False, "existing", damage=CAUSE),
}


@pytest.mark.parametrize(
    ("states", "component", "words"),
    [
        ("damaged healthy healthy", "etcd", "maintain_etcd with -e etcd_corrupt_member=m1."),
        ("unreadable healthy healthy", "etcd-events", "maintain_etcd with -e etcd_corrupt_member=m1."),
        ("damaged damaged healthy healthy healthy", "etcd", "etcd_corrupt_member=m1,m2."),
        ("damaged", "etcd", "playbook restore"),
        ("logless", "etcd", "playbook restore"),
        ("damaged stopped", "etcd", "playbook restore"),
        ("damaged damaged stopped", "etcd", "playbook restore"),
        ("damaged damaged stopped", "etcd-events", "cluster_events_store=shared"),
        ("damaged stopped stopped", "etcd", ""),
        ("logless healthy healthy", "etcd", ""),
    ],
)
def test_site_refuses_unless_it_can_help(states: str, component: str, words: str) -> None:
    hosts = {f"m{number}": HOSTS[state] for number, state in enumerate(states.split(), 1)}
    problem = _bootstrap_plan.refuse_damaged_members(_bootstrap_plan.decide(hosts), hosts, component=component)[
        "m1"
    ].problem
    assert (words in problem and CAUSE in problem) if words else not problem


def test_failed_start_names_both_ways() -> None:
    advice = _damage_plan.explain_failed_start("etcd", "m1", CAUSE)
    assert "etcd_corrupt_member=m1" in advice
    assert "playbook restore" in advice
    assert not _damage_plan.explain_failed_start("etcd", "m1", "fatal: discovery failed: bind: address already in use")
    assert not _damage_plan.explain_failed_start("containerd", "m1", CAUSE)


def rejoin(names: str, *, version: str = "3.7.3", **members: dict[str, Any]) -> list[str]:
    topology = {"etcd": list(members), "binaries": {"etcd": f"/opt/{version}"}, "versions": {"etcd": version}}
    common = {
        "artifacts": {"/opt/3.7.3/etcd": "0"},
        "contents": {"/etc/etcd/bootstrap.env": "ETCD_INITIAL_CLUSTER_STATE=existing"},
    }
    return list(
        _rejoin.plan_named(
            topology, {name: {**common, "etcd": one} for name, one in members.items()}, names.split()
        ).etcd
    )


UP, DOWN = {"trouble": "", "quorum": True}, {"trouble": None, "quorum": False, "damage": CAUSE}


def test_only_named_members_that_are_down_join_again() -> None:
    assert rejoin("m3", m1=UP, m2=UP, m3=DOWN) == ["m3"]
    assert rejoin("m1", m1=UP, m2=UP, m3=DOWN) == rejoin("m9", m1=UP, m2=UP, m3=DOWN) == []
    assert rejoin("m3", m1={**UP, "trouble": "ALARM CORRUPT"}, m2=UP, m3=DOWN) == []


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"m3": DOWN}, "playbook restore"),
        ({"m1": UP, "m2": UP, "m3": DOWN, "version": "3.7.4"}, "etcd 3.7.4, which m3 lacks"),
        ({"m1": UP, "m2": UP, "m3": {**DOWN, "elsewhere": ["/srv/etcd"]}}, "another directory"),
    ],
)
def test_rejoin_is_refused(options: dict[str, Any], words: str) -> None:
    with pytest.raises(_rejoin.RejoinError, match=words):
        rejoin("m3", **options)
