"""Steps that add, promote and remove members of etcd, for each possible state before."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _member_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._member_plan import (
    MemberChangeRefused,
    MemberData,
    MemberHost,
    MemberNotStarted,
    MemberStep,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    EtcdCluster,
    Member,
    MemberHealth,
    MemberStatus,
)

OWN_CLUSTER, OTHER_CLUSTER = 77, 88
MEMBER_IDS = {f"m{number}": number for number in range(1, 8)}


def url(name: str, port: int = 2380) -> str:
    return f"https://{name}:{port}"


def entry(name: str, *, learner: bool = False, started: bool = True, named: bool = True, peer: str = "") -> Member:
    clients = (url(name, 2379),) if started else ()
    return Member(MEMBER_IDS[name], name if named else "", (peer or url(name),), clients, learner)


def unstarted(name: str) -> Member:
    """A member that was added and has never started."""
    return entry(name, learner=True, started=False, named=False)


def cluster(*members: Member, dead: str = "", leader: str = "m1") -> EtcdCluster:
    status = MemberStatus(
        identity=0,
        version="3.7.3",
        storage="",
        leader=MEMBER_IDS[leader],
        term=2,
        index=1,
        size=1,
        used=1,
        quota=1,
        learner=False,
    )
    health = {
        one.identity: MemberHealth(live=False, ready=False, cause="connection refused")
        if one.name in dead.split()
        else MemberHealth(live=True, ready=not one.learner, status=status)
        for one in members
        if one.clients
    }
    return EtcdCluster(OWN_CLUSTER, members, health)


THREE = (entry("m1"), entry("m2"), entry("m3"))


def host(name: str, *, data: str = "empty", running: bool = False) -> MemberHost:
    contents = {
        "empty": MemberData(),
        "own": MemberData(filled=True, member=MEMBER_IDS[name], cluster=OWN_CLUSTER),
        "former": MemberData(filled=True, member=99, cluster=OWN_CLUSTER),
        "foreign": MemberData(filled=True, member=MEMBER_IDS[name], cluster=OTHER_CLUSTER),
        "unknown": MemberData(filled=True),
        "no log": MemberData(filled=True, has_log=False),
    }
    return MemberHost(name, (url(name),), data=contents[data], running=running)


def verbs(steps: list[MemberStep]) -> str:
    return " ".join(step.verb + (f":{step.member}" if step.member else "") for step in steps)


@pytest.mark.parametrize(
    ("before", "new", "steps"),
    [
        pytest.param(cluster(*THREE), host("m4"), "add", id="new host"),
        pytest.param(cluster(entry("m1")), host("m2"), "add", id="from one to two"),
        pytest.param(cluster(*THREE), host("m3", data="own", running=True), "", id="already a member"),
        pytest.param(cluster(*THREE, dead="m3"), host("m3", data="own"), "", id="existing member that is down"),
        pytest.param(cluster(*THREE, unstarted("m4")), host("m4"), "", id="interrupted after adding"),
        pytest.param(
            cluster(*THREE, unstarted("m4")), host("m4", data="own"), "", id="interrupted during the first start"
        ),
        pytest.param(
            cluster(*THREE, entry("m4", learner=True)),
            host("m4", data="own", running=True),
            "",
            id="interrupted before the promotion",
        ),
        pytest.param(cluster(*THREE, dead="m3"), host("m3"), "remove:3 add", id="data lost"),
        pytest.param(
            cluster(*THREE), host("m3", running=True), "stop remove:3 add", id="data of a running process lost"
        ),
        pytest.param(
            cluster(*THREE, dead="m3"),
            host("m3", data="no log", running=True),
            "remove:3 stop back_up add",
            id="data lost, then started without it",
        ),
        pytest.param(
            cluster(*THREE, unstarted("m4")),
            host("m4", data="no log"),
            "remove:4 back_up add",
            id="interrupted before it wrote a log",
        ),
        pytest.param(
            cluster(entry("m1"), entry("m2"), entry("m3", started=False)),
            host("m3"),
            "remove:3 add",
            id="member of the bootstrap that never started",
        ),
        pytest.param(
            cluster(*THREE, entry("m4", learner=True), dead="m4"),
            host("m4"),
            "remove:4 add",
            id="learner with lost data",
        ),
        pytest.param(
            cluster(*THREE), host("m4", data="former"), "back_up add", id="removed earlier, with its old data"
        ),
        pytest.param(cluster(*THREE), host("m4", data="foreign"), "back_up add", id="data of another cluster"),
        pytest.param(
            cluster(*THREE),
            host("m4", data="foreign", running=True),
            "stop back_up add",
            id="running member of another cluster",
        ),
        pytest.param(
            cluster(*THREE), host("m4", data="unknown"), "back_up add", id="damaged data, not in the member list"
        ),
        pytest.param(
            cluster(*THREE, dead="m3"),
            host("m3", data="foreign"),
            "remove:3 back_up add",
            id="rebuilt, with data of another cluster",
        ),
        pytest.param(
            cluster(*THREE), host("m3", data="unknown", running=True), "", id="damaged data of a healthy member"
        ),
        pytest.param(
            cluster(entry("m1"), entry("m2"), entry("m3", peer="https://former:2380"), dead="m3"),
            host("m3", data="own"),
            "update:3",
            id="changed address",
        ),
        pytest.param(
            cluster(entry("m1"), entry("m2"), entry("m3", peer="https://former:2380"), dead="m3"),
            host("m3"),
            "remove:3 add",
            id="rebuilt at another address",
        ),
        pytest.param(
            cluster(entry("m1"), entry("m2"), dataclasses.replace(entry("m7"), peers=(url("m3"),)), dead="m7"),
            host("m3"),
            "remove:7 add",
            id="rebuilt under another name at the same address",
        ),
        pytest.param(
            cluster(*THREE, unstarted("m5")), host("m4"), "remove:5 add", id="another host added, never started"
        ),
        pytest.param(
            cluster(*THREE, entry("m5", learner=True), dead="m5"),
            host("m4"),
            "remove:5 add",
            id="another host is a dead learner",
        ),
        pytest.param(
            cluster(*THREE, entry("m5", learner=True)),
            host("m4"),
            "promote:5 add",
            id="another host is a healthy learner",
        ),
    ],
)
def test_join(before: EtcdCluster, new: MemberHost, steps: str) -> None:
    assert verbs(_member_plan.plan_join(before, new)) == steps


@pytest.mark.parametrize(("wanted", "steps"), [(["m4", "m5"], "promote:5 add"), (["m4"], "remove:5 add")])
def test_learner_that_is_no_longer_wanted_is_removed(wanted: list[str], steps: str) -> None:
    before = cluster(*THREE, entry("m5", learner=True))
    assert verbs(_member_plan.plan_join(before, host("m4"), wanted=wanted)) == steps


@pytest.mark.parametrize(
    ("before", "new", "words"),
    [
        pytest.param(cluster(*THREE, dead="m2"), host("m4"), "m2 is not", id="one of three down"),
        pytest.param(
            cluster(*THREE), host("m3"), "Two hosts have the same name", id="member of this name runs on another host"
        ),
        pytest.param(
            cluster(*THREE),
            dataclasses.replace(host("m3", running=True), crashes=True),
            "Two hosts have the same name",
            id="member runs on another host, and the unit here is in a crash loop",
        ),
        pytest.param(
            cluster(*THREE, dead="m2"),
            host("m3", running=True),
            "m3 may not be stopped",
            id="data lost, but quorum needs the running process",
        ),
        pytest.param(
            cluster(*THREE, dead="m2 m3"), host("m3"), "may not be removed", id="data lost while another one is down"
        ),
        pytest.param(cluster(entry("m1")), host("m1", running=True), "downtime", id="only member with lost data"),
        pytest.param(
            cluster(*THREE, dead="m3"),
            host("m3", data="unknown"),
            "It is unknown which member",
            id="damaged data of a dead member",
        ),
    ],
)
def test_join_is_refused(before: EtcdCluster, new: MemberHost, words: str) -> None:
    with pytest.raises(MemberChangeRefused, match=words):
        _member_plan.plan_join(before, new)


def test_interrupted_join_continues_with_the_remaining_steps() -> None:
    """The host lost its data. After each step, only the remaining steps are planned."""
    data_lost = cluster(*THREE, dead="m3")
    assert verbs(_member_plan.plan_join(data_lost, host("m3"))) == "remove:3 add"
    removed = cluster(entry("m1"), entry("m2"))
    assert verbs(_member_plan.plan_join(removed, host("m3"))) == "add"
    added = cluster(entry("m1"), entry("m2"), unstarted("m3"))
    assert verbs(_member_plan.plan_join(added, host("m3"))) == ""
    started = cluster(entry("m1"), entry("m2"), entry("m3", learner=True))
    assert verbs(_member_plan.plan_join(started, host("m3", data="own", running=True))) == ""
    assert verbs(_member_plan.plan_promotion(started, "m3", [])) == "promote:3"


@pytest.mark.parametrize(
    ("before", "peers", "steps"),
    [
        pytest.param(cluster(*THREE), [], "", id="already a voter"),
        pytest.param(cluster(*THREE), [url("m3")], "", id="unchanged address"),
        pytest.param(cluster(*THREE), ["https://moved:2380"], "update:3", id="changed address"),
        pytest.param(cluster(entry("m1"), entry("m3", learner=True)), [], "promote:3", id="learner"),
        pytest.param(cluster(entry("m1"), unstarted("m3")), [url("m3")], "promote:3", id="learner without a name"),
    ],
)
def test_promote(before: EtcdCluster, peers: list[str], steps: str) -> None:
    assert verbs(_member_plan.plan_promotion(before, "m3", peers)) == steps


@pytest.mark.parametrize(
    ("members", "wanted", "last"),
    [
        pytest.param(THREE, ["m1", "m2", "m3", "m4"], True, id="all wanted members are voters then"),
        pytest.param(THREE, ["m1", "m2", "m3", "m4", "m5"], False, id="another host has to join"),
        pytest.param(THREE, ["m1", "m2", "m4"], False, id="another member has to leave"),
        pytest.param((*THREE, unstarted("m5")), ["m1", "m2", "m3", "m4", "m5"], False, id="another learner"),
        pytest.param(THREE, None, False, id="wanted members unknown"),
    ],
)
def test_completes_cluster(members: tuple[Member, ...], wanted: list[str] | None, last: bool) -> None:
    assert (
        _member_plan.is_last_promotion(cluster(*members, entry("m4", learner=True)), MEMBER_IDS["m4"], wanted) is last
    )


def test_promotion_of_an_unknown_member_is_an_error() -> None:
    with pytest.raises(MemberChangeRefused, match=r"m4 is not in the member list \(m1, m2, m3\)"):
        _member_plan.plan_promotion(cluster(*THREE), "m4", [])


def test_promotion_waits_until_the_learner_has_a_name() -> None:
    with pytest.raises(MemberNotStarted):
        _member_plan.plan_promotion(cluster(*THREE, unstarted("m4")), "m4", [])
    with pytest.raises(MemberChangeRefused) as refused:
        _member_plan.plan_promotion(cluster(*THREE), "m4", [])
    assert refused.type is MemberChangeRefused


@pytest.mark.parametrize(
    ("before", "name", "steps"),
    [
        pytest.param(cluster(*THREE), "m4", "", id="already removed"),
        pytest.param(cluster(*THREE), "m3", "remove:3", id="follower"),
        pytest.param(cluster(*THREE, leader="m3"), "m3", "move_leader:2 remove:3", id="leader"),
        pytest.param(
            cluster(*THREE, leader="m3", dead="m3"), "m3", "remove:3", id="dead member, still reported as leader"
        ),
        pytest.param(cluster(*THREE, dead="m1"), "m1", "remove:1", id="dead member, first in the list"),
        pytest.param(cluster(*THREE, entry("m4", learner=True), dead="m4"), "m4", "remove:4", id="dead learner"),
    ],
)
def test_removal(before: EtcdCluster, name: str, steps: str) -> None:
    assert verbs(_member_plan.plan_removal(before, name)) == steps


@pytest.mark.parametrize(
    ("before", "removed", "steps"),
    [
        pytest.param(
            cluster(*THREE), host("m3", data="own", running=True), "remove:3 stop back_up", id="running member"
        ),
        pytest.param(cluster(*THREE[:2]), host("m3", data="own"), "back_up", id="interrupted after the removal"),
        pytest.param(cluster(*THREE[:2]), host("m3"), "", id="already removed, without data"),
    ],
)
def test_removal_stops_etcd_and_backs_up_its_data(before: EtcdCluster, removed: MemberHost, steps: str) -> None:
    assert verbs(_member_plan.plan_removal(before, removed.name, cleared=removed)) == steps


@pytest.mark.parametrize(
    ("before", "name", "words"),
    [
        pytest.param(
            cluster(*THREE, dead="m2"),
            "m3",
            "of the 2 left 1 would be healthy",
            id="healthy member while another one is down",
        ),
        pytest.param(cluster(entry("m1"), entry("m2")), "m2", "force", id="one of two"),
        pytest.param(cluster(entry("m1")), "m1", "the only voter", id="only member"),
    ],
)
def test_removal_is_refused(before: EtcdCluster, name: str, words: str) -> None:
    with pytest.raises(MemberChangeRefused, match=words):
        _member_plan.plan_removal(before, name)


@pytest.mark.parametrize(
    ("before", "name", "transferee"),
    [
        pytest.param(cluster(*THREE), "m1", "m3", id="last by name"),
        pytest.param(cluster(*THREE, leader="m3"), "m3", "m2", id="last of the others"),
        pytest.param(cluster(*THREE), "m2", None, id="not the leader"),
        pytest.param(cluster(*THREE, dead="m3"), "m1", "m2", id="last one down"),
        pytest.param(cluster(*THREE, entry("m4", learner=True)), "m1", "m3", id="last one is a learner"),
        pytest.param(cluster(entry("m1")), "m1", None, id="no other member"),
    ],
)
def test_transferee(before: EtcdCluster, name: str, transferee: str | None) -> None:
    member = _member_plan.choose_transferee(before, name)
    assert (member.name if member else None) == transferee


def test_one_of_two_is_removed_by_force() -> None:
    assert verbs(_member_plan.plan_removal(cluster(entry("m1"), entry("m2")), "m2", force=True)) == "remove:2"


def test_member_without_a_name_is_removed_by_its_address() -> None:
    assert verbs(_member_plan.plan_removal(cluster(*THREE, unstarted("m4")), "m4", [url("m4")])) == "remove:4"


@pytest.mark.parametrize(
    ("before", "setting"),
    [
        pytest.param(
            cluster(entry("m1"), unstarted("m2")),
            "m1=https://m1:2380,m2=https://m2:2380",
            id="own entry without a name",
        ),
        pytest.param(cluster(entry("m2"), entry("m1")), "m1=https://m1:2380,m2=https://m2:2380", id="sorted"),
        pytest.param(
            cluster(entry("m1"), unstarted("m5")),
            "5=https://m5:2380,m1=https://m1:2380",
            id="entry of another host without a name",
        ),
    ],
)
def test_initial_cluster(before: EtcdCluster, setting: str) -> None:
    assert _member_plan.build_initial_cluster(before, [], name="m2", peers=[url("m2")]) == setting


def test_initial_cluster_is_predicted_in_check_mode() -> None:
    before = cluster(*THREE, dead="m3")
    steps = _member_plan.plan_join(before, host("m3"))
    predicted = _member_plan.build_initial_cluster(before, steps, name="m3", peers=[url("m3")])
    assert predicted == "m1=https://m1:2380,m2=https://m2:2380,m3=https://m3:2380"


FIVE = (*THREE, entry("m4"), entry("m5"))


@pytest.mark.parametrize(
    ("members", "dead", "replaces", "expected"),
    [
        pytest.param(THREE, "m2", ["m2"], "remove:2 add", id="one of three"),
        pytest.param(FIVE, "m2 m3", ["m2", "m3"], "remove:2 remove:3 add", id="two of five"),
        pytest.param((THREE[0], THREE[2]), "", ["m2"], "add", id="dead member already removed"),
        pytest.param((*THREE[:1], THREE[2], unstarted("m6")), "", ["m2"], "", id="dead member removed, spare added"),
        pytest.param((*THREE, entry("m6")), "m2", ["m2"], "", id="spare is already a member"),
    ],
)
def test_spare_replaces_dead_members(
    members: tuple[Member, ...], dead: str, replaces: list[str], expected: str
) -> None:
    data = "own" if any(one.name == "m6" for one in members) else "empty"
    assert (
        verbs(_member_plan.plan_join(cluster(*members, dead=dead), host("m6", data=data), replaces=replaces))
        == expected
    )


@pytest.mark.parametrize(
    ("members", "dead", "replaces", "words"),
    [
        pytest.param(THREE, "", ["m2"], "m2 was to be replaced, but it answers again", id="member recovered"),
        pytest.param(THREE, "m2 m3", ["m2"], "m2 may not be removed", id="without quorum"),
        pytest.param(FIVE, "m2 m3", ["m2"], "m3 is not", id="another member is down and not replaced"),
    ],
)
def test_replacement_is_refused(members: tuple[Member, ...], dead: str, replaces: list[str], words: str) -> None:
    with pytest.raises(MemberChangeRefused, match=words):
        _member_plan.plan_join(cluster(*members, dead=dead), host("m6"), replaces=replaces)


@pytest.mark.parametrize(
    ("learner", "replaces", "expected"),
    [
        pytest.param(True, [], ["Add m6 as a learner."], id="learner"),
        pytest.param(
            True,
            ["m2"],
            ["Remove the member m2, if it is still dead.", "Add m6 as a learner."],
            id="learner that replaces a member",
        ),
        pytest.param(False, [], ["Promote m6 when it has caught up with the leader."], id="voter"),
    ],
)
def test_check_mode_steps(learner: bool, replaces: list[str], expected: list[str]) -> None:
    assert _member_plan.predict_steps("m6", learner=learner, replaces=replaces) == expected


@pytest.mark.parametrize("data", ["empty", "no log", "former"])
@pytest.mark.parametrize("dead", ["", "m3"])
def test_member_that_runs_with_its_data_in_another_directory_stays(data: str, dead: str) -> None:
    moved = dataclasses.replace(host("m3", data=data, running=True), in_use=host("m3", data="own").data)
    with pytest.raises(MemberChangeRefused, match="runs with its data, but in other directories"):
        _member_plan.plan_join(cluster(*THREE, dead=dead), moved)


def test_replaced_host_does_not_join_beside_its_spare() -> None:
    with pytest.raises(
        MemberChangeRefused, match="m4 was not added, because m3 is an etcd member, but an unused spare"
    ):
        _member_plan.plan_join(cluster(*THREE), host("m4", data="former"), spares=["m3", "m5"])
    assert verbs(_member_plan.plan_join(cluster(*THREE), host("m4"), spares=["m5"])) == "add"
    assert verbs(_member_plan.plan_join(cluster(*THREE, dead="m2"), host("m2"), spares=["m3"])) == "remove:2 add"


def test_check_mode_counts_members_that_it_has_not_started() -> None:
    before = cluster(*THREE, entry("m4", learner=True), dead="m3")
    assumed = _member_plan.assume_healthy(before, ["m3", "m4", "m5"])
    assert [(peer.name, peer.healthy, peer.learner) for peer in _member_plan.list_peers(assumed)] == [
        (f"m{n}", True, False) for n in range(1, 6)
    ]
    assert verbs(_member_plan.plan_join(assumed, host("m6"))) == "add"
    assert _member_plan.assume_healthy(before, []) == before


def damaged(name: str, **options) -> MemberHost:
    found = host(name, **{"data": "own", **options})
    return dataclasses.replace(found, damage="panic", in_use=found.data)


@pytest.mark.parametrize(
    ("before", "member", "steps"),
    [
        pytest.param(
            cluster(*THREE, dead="m3"), damaged("m3", running=True), "remove:3 stop back_up add", id="crash loop"
        ),
        pytest.param(
            cluster(*THREE, dead="m3"), damaged("m3", data="unknown"), "remove:3 back_up add", id="unreadable log"
        ),
        pytest.param(
            cluster(*THREE[:2]),
            host("m3", data="unknown", running=True),
            "stop back_up add",
            id="killed after the removal",
        ),
        pytest.param(cluster(*THREE[:2]), host("m3"), "add", id="killed after the backup"),
        pytest.param(
            cluster(*THREE[:2], unstarted("m3")), damaged("m3", data="empty"), "", id="killed after the addition"
        ),
        pytest.param(
            cluster(*THREE[:2], entry("m3", learner=True)), host("m3", data="own", running=True), "", id="learner runs"
        ),
        pytest.param(cluster(*THREE), damaged("m3", running=True), "", id="member answers again"),
    ],
)
def test_rejoin(before: EtcdCluster, member: MemberHost, steps: str) -> None:
    assert verbs(_member_plan.plan_rejoin(before, member)) == steps


def test_rejoin_refuses_a_member_that_is_only_down() -> None:
    with pytest.raises(MemberChangeRefused, match="shows no damaged data"):
        _member_plan.plan_rejoin(cluster(*THREE, dead="m3"), host("m3", data="own"))


def test_rejoin_needs_all_other_members_or_removes_the_damaged_ones() -> None:
    before = cluster(*THREE, entry("m4"), entry("m5"), dead="m3 m4")
    with pytest.raises(MemberChangeRefused, match="Bring back m4"):
        _member_plan.plan_rejoin(before, damaged("m3"))
    assert verbs(_member_plan.plan_rejoin(before, damaged("m3"), replaces=["m4"])) == "remove:4 remove:3 back_up add"
