"""Who is asked, and what stops which kind of run."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _pool_secrets, _rotation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import (
    _host_report,
    _pki_summary,
    _validation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._former_cluster import Traces
from tests import observations

from .masters import SETTINGS, answer, keys, make

ADDRESSES = {
    name: f"192.0.2.{number}" for number, name in enumerate(["m1", "m2", "m3", "e1", "e2", "e3", "w1", "w2", "s1"], 1)
}
MASTERS, MEMBERS = ["m1", "m2", "m3"], ["e1", "e2", "e3"]
EMPTY = observations.testimony()
DEAD = None


def peers(*names, runs=True, is_current=True, address=""):
    return {
        "is_current": is_current,
        "others": [{"name": one, "address": address or ADDRESSES[one], "runs": runs} for one in names],
    }


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    """The folder of the cluster, a copy from before a rotation, and what masters say that have either."""
    folder = tmp_path_factory.mktemp("pki")
    store = make(folder, pools=False)
    old = {"old_keys": keys(folder), "old": answer(folder)}
    for stage in _rotation.STAGES:
        _rotation.Rotation(store, SETTINGS).carry_out(["service_account"], stage)
    _rotation.Rotation(_authority.AuthorityStore(str(folder)), SETTINGS).end(["service_account"])
    return {**old, "keys": keys(folder), "master": answer(folder)}


def validate(
    answers,
    own_keys,
    *,
    masters=tuple(MASTERS),
    etcd=None,
    workers=("w1",),
    spares=(),
    expelled=(),
    replaced=None,
    **options,
):
    """Ask as the action does."""
    names = list(dict.fromkeys([*masters, *(etcd or masters), *workers]))
    topology = {
        "hosts": {name: {"name": name, "address": ADDRESSES[name]} for name in (*names, *spares)},
        "masters": masters,
        "etcd": etcd or masters,
        "nodes": [*masters, *workers],
        "etcd_spares": spares,
        "expelled": expelled,
        "leaving": {},
        "etcd_replaced": replaced or {},
        "pools": {},
    }
    validation = _validation.CheckoutValidation(topology, own_keys, **options)
    for name in names:
        if validation.needs_report(name):
            said = answers.get(name, EMPTY)
            one = _host_report.HostReport(name, error="it is down") if said is DEAD else _host_report.parse(name, said)
            validation = dataclasses.replace(
                validation, reports=[*validation.reports, _host_report.from_dict(dataclasses.asdict(one))]
            )
    return validation


def asked(validation):
    return [one.host for one in validation.reports]


def refused(validation, purpose="change", **options):
    return [one.category for one in validation.decide(purpose, **options).refusals]


def stopped(validation):
    """Without an adoption, adopt and upkeep have to be stopped by the same as change."""
    assert refused(validation, "adopt") == refused(validation, "upkeep") == refused(validation, "change")
    return [
        purpose
        for purpose in sorted(_validation.ACCEPTED_BY_PURPOSE.keys() - {"adopt", "upkeep"})
        if refused(validation, purpose)
    ]


def test_healthy_cluster_has_one_witness(world):
    validation = validate(dict.fromkeys(MASTERS, world["master"]), world["keys"])
    verdict = validation.decide("change")
    assert (asked(validation), stopped(validation), verdict.is_current, verdict.masters) == (["m1"], [], True, ["m1"])


def test_next_master_is_asked_if_one_cannot_list_the_nodes(world):
    answers = {"m1": {**world["master"], "nodes": None}, "m2": {**world["master"], "nodes": [*MASTERS, "w1", "w2"]}}
    validation = validate(answers, world["keys"])
    assert (asked(validation), refused(validation)) == (["m1", "m2"], [Category.RUNNING_HOST])
    assert refused(validate(answers, world["keys"], workers=("w1", "w2"))) == []


@pytest.mark.parametrize(
    ("has_api", "options", "refusals"),
    [
        pytest.param(True, {}, [Category.NO_WITNESS], id="rotation"),
        pytest.param(True, {"needs_nodes": False, "is_slice": True}, [Category.SLICE], id="slice of an AWX job"),
        pytest.param(True, {"needs_nodes": False}, [], id="whole AWX job"),
        pytest.param(False, {}, [], id="rotation that has to start the API servers"),
    ],
)
def test_failed_list_of_nodes_does_not_count_as_an_empty_one(world, has_api, options, refusals):
    master = {**world["master"], "masters": peers(is_current=has_api), "nodes": None}
    assert refused(validate(dict.fromkeys(MASTERS, master), world["keys"], **options)) == refusals


def test_slice_cannot_restore_or_reset_without_a_list_of_nodes(world):
    master = {**world["master"], "masters": peers(is_current=True), "nodes": None}
    validation = validate(dict.fromkeys(MASTERS, master), world["keys"], needs_nodes=False, is_slice=True)
    assert stopped(validation) == ["change", "reset", "restore"]


def test_external_etcd_adds_one_member(world):
    member = {**EMPTY, "components": ["etcd"], "members": peers()}
    master = {**world["master"], "members": None}
    answers = {**dict.fromkeys(MASTERS, master), **dict.fromkeys(MEMBERS, member)}
    assert asked(validate(answers, world["keys"], etcd=MEMBERS)) == ["m1", "e1"]
    lacking = {**member, "members": peers("e3")}
    assert refused(validate({**answers, "e1": lacking, "e2": lacking}, world["keys"], etcd=["e1", "e2"])) == [
        Category.RUNNING_HOST
    ]


@pytest.mark.parametrize(
    "said",
    [
        {"members": peers("s1")},
        {"masters": peers("s1"), "nodes": ["s1"], "endpoints": peers("s1")["others"]},
        {"contents": {_pool_secrets.RECORD: '{"token_versions": {"a": 1e999}}'}},
        {"contents": {_pool_secrets.RECORD: "[" * 200_000}},
        {"components": ["x" * _host_report.MAX_OBSERVATION_BYTES]},
    ],
    ids=["members", "masters and nodes", "a huge number", "deep nesting", "a long answer"],
)
def test_one_host_of_etcd_stops_no_run(world, said):
    master, member = (
        {**world["master"], "members": None, "masters": peers(is_current=False)},
        {**EMPTY, "members": peers()},
    )
    validation = validate(
        {**dict.fromkeys(MASTERS, master), "e1": {**member, **said}, "e2": member}, world["keys"], etcd=MEMBERS
    )
    assert stopped(validation) == []
    assert len(str(validation.reports)) < _host_report.MAX_OBSERVATION_BYTES


def test_api_server_tells_of_members_if_those_of_the_inventory_do_not_answer(world):
    master = {**world["master"], "members": None, "endpoints": peers("e2")["others"]}
    assert refused(validate({"m1": master}, world["keys"], etcd=["e1"])) == [Category.RUNNING_HOST]


def test_etcd_that_has_outlived_its_masters_tells_of_the_keys(world, tmp_path):
    def member(said):
        contents = {_host_report.MEMBER_CERTIFICATE: said["contents"][_host_report.CERTIFICATES["etcd"]]}
        return dict.fromkeys(MEMBERS, {**EMPTY, "components": ["etcd"], "members": peers(), "contents": contents})  # noqa: RUF024

    answers, options = member(world["master"]), {"etcd": MEMBERS, "lost": MASTERS}
    assert "no restore is needed" in validate(answers, world["keys"], etcd=MEMBERS).decide("change").refusals[0].remedy
    assert refused(validate(answers, world["keys"], unverified=["e1"], **options)) == []
    assert refused(validate(answers, world["old_keys"], unverified=["e1", "e2"], **options)) == [Category.OLDER_KEYS]
    make(tmp_path)
    assert refused(validate(member(answer(tmp_path)), world["keys"], **options)) == [Category.OTHER_AUTHORITIES]
    assert refused(validate({"e2": DEAD}, world["keys"], etcd=MEMBERS)) == [Category.NO_WITNESS]


@pytest.mark.parametrize("first", [EMPTY, DEAD, {"components": "anything"}], ids=["empty", "dead", "invalid"])
def test_next_master_is_asked_if_the_first_is_no_witness(world, first):
    answers = {"m1": first, "m2": world["master"], "m3": world["master"]}
    current, stale = validate(answers, world["keys"]), validate(answers, world["old_keys"])
    assert (asked(current), refused(current), current.decide("change").masters) == (["m1", "m2"], [], ["m2"])
    assert (asked(stale), refused(stale)) == (MASTERS, [Category.OLDER_KEYS])


def test_master_from_an_old_image_does_not_vouch_for_an_old_checkout(world):
    answers = {"m1": world["old"], "m2": world["master"], "m3": world["master"]}
    assert refused(validate(answers, world["old_keys"], unverified=["m2", "m3"])) == [Category.OLDER_KEYS]
    assert refused(validate(answers, world["keys"], unverified=["m1"])) == []


def test_older_keys_stop_all_but_reports_and_a_restore_that_wants_them(world):
    validation = validate(dict.fromkeys(MASTERS, world["master"]), world["old_keys"])
    assert stopped(validation) == ["change", "restore", "use"]
    assert refused(validation, "change", older_keys=True) == [Category.OLDER_KEYS]
    verdict = validation.decide("restore", older_keys=True)
    assert (verdict.refusals, verdict.is_current, verdict.hosts_are_empty) == ([], False, False)


@pytest.mark.parametrize("source", ["members", "masters"])
@pytest.mark.parametrize(
    ("runs", "options", "purposes"),
    [
        pytest.param(True, {}, ["change", "reset", "restore", "use"], id="running"),
        pytest.param(
            True, {"lost": ["m2", "m3"]}, ["change", "reset", "restore", "use"], id="running, but said to be lost"
        ),
        pytest.param(True, {"leaving": ["m2", "m3"]}, [], id="removed by this run"),
        pytest.param(True, {"leaving": ["m2"]}, ["change", "reset", "restore", "use"], id="one of them removed"),
        pytest.param(False, {}, ["change", "use"], id="dead"),
        pytest.param(False, {"lost": ["m2"]}, ["change", "use"], id="one confirmed"),
        pytest.param(False, {"lost": ["m2", "M3"]}, [], id="confirmed"),
    ],
)
def test_inventory_that_lacks_hosts(world, source, runs, options, purposes):
    validation = validate(
        {"m1": {**world["master"], source: peers("m2", "m3", runs=runs)}}, world["keys"], masters=["m1"], **options
    )
    assert stopped(validation) == purposes
    assert all("m3 (192.0.2.3)" in one.what for one in validation.decide("change").refusals)


@pytest.mark.parametrize(
    ("said", "options", "kinds"),
    [
        pytest.param({"members": peers("s1")}, {"spares": ["s1"]}, [Category.OTHER_KIND], id="a spare is a member"),
        pytest.param({"masters": peers("w1")}, {}, [Category.OTHER_KIND], id="a worker runs an API server"),
        pytest.param({"masters": peers("w1", runs=False)}, {}, [], id="a worker has only the label"),
        pytest.param({"masters": peers("e1")}, {"expelled": ["e1"]}, [], id="an expelled master still runs"),
        pytest.param(
            {"members": peers("e1", runs=False)}, {"replaced": {"e1": "m3"}}, [], id="a replacement is unfinished"
        ),
        pytest.param(
            {"members": peers("e1", runs=False, address=ADDRESSES["m3"])}, {}, [], id="a new host has its address"
        ),
        pytest.param({"members": peers("m3", address="192.0.2.99")}, {}, [], id="a master is to move"),
        pytest.param(
            {"members": peers("m3", address="192.0.2.99")},
            {"silent": ["m3"]},
            [Category.RUNNING_HOST],
            id="a master has moved",
        ),
        pytest.param({"nodes": ["m1", "w1", "w2"]}, {}, [Category.RUNNING_HOST], id="a worker would be cut off"),
        pytest.param({"nodes": ["m1", "w1", "w2"]}, {"lost": ["w2"]}, [], id="that worker is lost"),
    ],
)
def test_hosts_in_another_role_or_place(world, said, options, kinds):
    assert refused(validate({"m1": {**world["master"], **said}}, world["keys"], **options)) == kinds


def test_list_through_the_quorum_wins(world):
    cut_off = {**world["master"], "members": peers("e1", runs=False, is_current=False)}
    assert refused(validate({"m1": cut_off, "m2": world["master"]}, world["keys"])) == []
    assert refused(validate({"m1": cut_off}, world["keys"])) == [Category.DEAD_HOST]


def test_worker_tells_only_that_a_cluster_has_run(world):
    validation = validate({"w1": {**world["old"], "members": peers("e1"), "nodes": ["e2"]}}, world["keys"])
    assert refused(validation) == [Category.NO_WITNESS]


@pytest.mark.parametrize(
    "answers",
    [
        pytest.param(dict.fromkeys(MASTERS, DEAD), id="all dead"),
        pytest.param({"m1": DEAD}, id="one dead, the others empty"),
        pytest.param({"w1": {**EMPTY, "components": ["kubelet"]}}, id="all empty, a worker has run"),
    ],
)
def test_lost_masters_need_the_confirmation_that_the_message_names(world, answers):
    validation = validate(answers, world["keys"])
    assert stopped(validation) == ["change"]
    assert "cluster_lost_hosts=m1,m2,m3" in validation.decide("change").refusals[0].remedy
    verdict = validate(answers, world["keys"], lost=MASTERS).decide("change")
    assert (verdict.refusals, verdict.is_current, verdict.hosts_are_empty) == ([], False, False)


@pytest.mark.parametrize(("denying", "may_be_lost"), [(["m2"], False), (["w1"], True)])
def test_master_that_refuses_the_login_is_not_called_lost(world, denying, may_be_lost):
    [refusal] = validate(dict.fromkeys(MASTERS, DEAD), world["keys"], denying=denying).decide("change").refusals
    assert "(m1, m2, m3: it is down)" in refusal.what
    assert ("restore" in refusal.remedy) is may_be_lost


@pytest.mark.parametrize("has_keys", [False, True])
def test_new_cluster_needs_no_witness(world, has_keys):
    validation = validate({"w1": DEAD}, world["keys"] if has_keys else _pki_summary.PkiSummary())
    assert (
        stopped(validation),
        validation.decide("change").hosts_are_empty,
        validation.decide("restore").hosts_are_empty,
    ) == (
        [],
        True,
        False,
    )
    assert ("w1" in asked(validation)) == has_keys
    assert refused(dataclasses.replace(validation, is_slice=True)) == [Category.SLICE]


@pytest.mark.parametrize(
    ("options", "stops", "accepted"),
    [
        pytest.param({}, [], [Category.ABSENT_WORKER], id="disabled"),
        pytest.param({"is_slice": True}, ["change", "reset", "restore"], [], id="slice"),
        pytest.param({"is_slice": True, "workers": ("w1", "w2")}, [], [], id="workflow with the name of its template"),
        pytest.param({"leaving": ["w2"]}, [], [], id="being removed"),
        pytest.param({"lost": ["w2"]}, [], [], id="lost"),
    ],
)
def test_awx_job_that_lacks_a_worker(world, options, stops, accepted):
    validation = validate(
        {"m1": {**world["master"], "nodes": [*MASTERS, "w1", "w2"]}}, world["keys"], needs_nodes=False, **options
    )
    assert (stopped(validation), [one.category for one in validation.decide("change").accepted]) == (stops, accepted)


def test_run_without_keys_meets_a_cluster(world):
    assert refused(validate({"m3": world["master"]}, _pki_summary.PkiSummary())) == [Category.OTHER_AUTHORITIES]


def test_masters_without_an_api_server_tell_by_their_certificates_and_records(world):
    """A build or a restore was interrupted."""
    stopped_master = {**world["master"], "components": ["etcd"], "digests": {}, "encryption_keys": [], "masters": None}
    answers = dict.fromkeys(MASTERS, stopped_master)
    assert refused(validate(answers, world["keys"])) == []
    assert refused(validate(answers, world["old_keys"], unverified=MASTERS)) == [Category.OLDER_KEYS]
    assert refused(validate({**answers, "m3": DEAD}, world["keys"])) == [Category.NO_WITNESS]
    assert refused(validate({**answers, "m3": DEAD}, world["keys"], lost=["m3"])) == []


def test_older_keys_than_those_of_the_remote_need_a_master_that_runs_with_them(world):
    def with_remote(validation):
        return dataclasses.replace(
            validation, topology={**validation.topology, "remote": {"path": "/backups", "has_newer_keys": True}}
        )

    assert refused(with_remote(validate({}, world["old_keys"])), "restore") == [Category.OLDER_KEYS]
    assert refused(with_remote(validate({}, world["old_keys"])), "restore", older_keys=True) == []
    assert with_remote(validate({"m1": world["old"]}, world["old_keys"])).decide("change").is_current


def test_newer_keys_do_not_hide_older_ones_from_a_restore(world):
    answers = dict.fromkeys(MASTERS, world["old"])
    assert not validate(answers, world["keys"]).decide("restore").refusals
    result = validate(answers, world["keys"], stages={"etcd": {"stage": "add", "new": "other"}}).decide("restore")
    assert [finding.category for finding in result.accepted] == [Category.NEWER_KEYS]
    assert [finding.category for finding in result.refusals] == [Category.OLDER_KEYS]


@pytest.mark.parametrize(
    ("answers", "traces", "is_lost"),
    [
        pytest.param({}, Traces(), False, id="first build"),
        pytest.param({}, Traces(record="cluster_versions.txt"), True, id="record"),
        pytest.param({}, Traces(snapshot="a.db"), True, id="snapshot"),
        pytest.param(
            {"m2": {**EMPTY, "components": ["etcd"]}}, Traces(snapshot="a.db"), False, id="one member is left"
        ),
        pytest.param({"m2": DEAD}, Traces(snapshot="a.db"), False, id="one master may be left"),
        pytest.param(
            {"m1": {**EMPTY, "digests": {_host_report.STATIC_API_SERVER: "0"}}},
            Traces(record="cluster_versions.txt"),
            False,
            id="surveyed cluster of kubeadm",
        ),
    ],
)
def test_lost_cluster_stops_a_build_but_no_restore(world, answers, traces, is_lost):
    validation = validate(answers, world["keys"], traces=traces)
    assert (Category.LOST_CLUSTER in refused(validation)) == is_lost
    assert refused(validation, "restore") == refused(validation, "reset") == []
