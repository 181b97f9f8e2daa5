"""The step rotation: when it starts a stage, and the errors that prevent it."""

from __future__ import annotations

import datetime
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.action import authorities
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
    _rotation_step,
)
from tests import tasks
from tests.company_root import CompanyRoot
from tests.unit.plugins.plugin_utils._state._pki.hosts import SETTINGS, Hosts


class Cluster:
    """Hosts, and the directory with their CAs."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.hosts = Hosts(directory)

    def run(self, stage: str, *names: str, check_mode: bool = False, **options: Any) -> dict[str, Any]:
        """Run the action, and then apply its stage to all hosts, as the playbooks do."""
        result = self.act(stage, *names, check_mode=check_mode, **options)
        if result.get("changed") and not check_mode:
            self.hosts.apply()
        return result

    def act(
        self,
        stage: str,
        *names: str,
        check_mode: bool = False,
        unreachable: bool = False,
        key_age: float = 0,
        **variables: Any,
    ) -> dict[str, Any]:
        """Run only the action."""
        arguments = {
            "stage": stage,
            "names": list(names),
            "pki_directory": str(self.directory),
            **variables.pop("arguments", {}),
        }
        task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False, args=arguments)
        action = tasks.load_step(_rotation_step, task)
        self.hosts.let_pass(key_age)
        variables = {"rotate_tokens": {"secrets": []}, "rotate_encryption": {"keys": {}}, **variables}
        hostvars = {
            name: {"ansible_facts": {"host_observation": one}, **variables}
            for name, one in self.hosts.observations.items()
        }
        play_hosts = [name for name in hostvars if not (unreachable and name == "m1")]
        return dict(
            action.run(
                None, {"cluster_topology": self.hosts.topology, "hostvars": hostvars, "ansible_play_hosts": play_hosts}
            )
        )

    def files(self) -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in self.directory.rglob("*") if path.is_file()}


@pytest.fixture
def cluster(tmp_path: Path) -> Cluster:
    return Cluster(tmp_path / "pki")


def test_next_rotation_starts_only_after_the_last_one_has_ended(cluster: Cluster) -> None:
    for stage in ("add", "use", "drop"):
        assert cluster.run(stage, "etcd")["rotated"] == ["etcd"]
    assert cluster.run("add", "etcd")["rotated"] == []
    cluster.run("end", "etcd")
    assert cluster.run("add", "etcd")["rotated"] == ["etcd"]


@pytest.mark.parametrize(
    ("hours", "lost", "expired"),
    [
        pytest.param(1, True, [], id="valid certificates, key lost"),
        pytest.param(-1, False, [], id="expired certificates"),
        pytest.param(-1, True, ["etcd"], id="expired certificates, key lost"),
    ],
)
def test_authority_counts_as_expired_if_it_cannot_renew_expired_certificates(
    cluster: Cluster, hours: int, lost: bool, expired: list[str]
) -> None:
    store = _authority.AuthorityStore(str(cluster.directory))
    key = store.load_signer("etcd")[1]
    begin, life = (
        datetime.datetime.now(tz=datetime.timezone.utc) - datetime.timedelta(days=1),
        datetime.timedelta(days=1, hours=hours),
    )
    # The authority is older than its certificates.
    issuer = _x509.make_authority(common_name(store, "etcd"), key, days=9, now=begin)
    leaf = _x509.sign(_x509.Subject("m1"), key.public_key(), issuer=issuer, key=key, life=life, now=begin)
    cluster.hosts.observations["m1"]["certificates"]["/etc/etcd/pki/server.crt"]["pem"] = _x509.dump_bundle([leaf])
    if lost:
        (cluster.directory / "etcd/ca.key").unlink()
    result = cluster.act("add", "etcd", "front_proxy")
    assert result["expired"] == expired
    assert result["next"] == {"etcd": "drop" if expired else "use", "front_proxy": "use"}


def test_copy_with_other_cas_is_refused_before_anything_stops(cluster: Cluster, tmp_path: Path) -> None:
    name, words = "etcd", "certificates of other CAs"
    copy = shutil.copytree(cluster.directory, tmp_path / "copy")
    for stage in ("add", "use", "drop", "end"):
        cluster.run(stage, name)
    cluster.directory = copy
    before = cluster.files()
    for check_mode in (True, False):
        assert words in cluster.act("add", name, check_mode=check_mode)["msg"]
    assert cluster.files() == before


@pytest.fixture
def root(cluster: Cluster, tmp_path: Path) -> CompanyRoot:
    company = CompanyRoot(tmp_path)
    company.certify(cluster.directory / "etcd")
    cluster.hosts.apply()
    return company


def test_rotation_of_everything_waits_for_the_next_intermediate(cluster: Cluster, root: CompanyRoot) -> None:
    def add(check_mode: bool = False) -> dict[str, Any]:
        return cluster.run("add", *_rotation.ALL_NAMES, check_mode=check_mode, arguments={"everything": True})

    etcd = cluster.directory / "etcd"
    before = cluster.files()
    preview = add(check_mode=True)
    assert "CN=example-root" in preview["waiting"]
    assert cluster.files() == before
    assert add()["plan"] == preview["plan"]
    assert {path for path, _content in cluster.files().items() - before.items()} == {
        etcd / "next.key",
        etcd / "next.csr",
    }
    again = add()
    assert (again["changed"], "waiting" in again) == (False, True)
    (etcd / "next.crt").write_text(root.sign((etcd / "next.csr").read_text()))
    begun = add()
    assert "waiting" not in begun
    assert {"etcd", "kubernetes", "encryption"} <= set(begun["rotated"])


@pytest.mark.usefixtures("root")
def test_nothing_is_stopped_for_an_expired_intermediate_that_waits(cluster: Cluster) -> None:
    with mock.patch.object(_authority.AuthorityStore, "has_expired", return_value=True):
        result = cluster.act("add", "etcd", "kubernetes", check_mode=True)
    assert (result["expired"], result["downtime"], "waiting" in result) == ([], False, True)


@pytest.mark.usefixtures("root")
def test_root_is_left_on_request(cluster: Cluster) -> None:
    result = cluster.run("add", "etcd", arguments={"self_signed": True})
    assert result["rotated"] == ["etcd"]
    assert "leave CN=example-root for the self-signed CA" in result["plan"][1]
    # The run that continues does not need the option.
    assert "waiting" not in cluster.run("add", "etcd")
    assert cluster.run("use", "etcd")["rotated"] == ["etcd"]
    assert "waiting" not in cluster.run("add", "etcd")


def test_unreachable_host_is_an_error(cluster: Cluster) -> None:
    result = cluster.run("add", "etcd", unreachable=True)
    assert result["failed"]
    assert "m1 could not be observed" in result["msg"]


def test_old_signing_key_is_accepted_until_its_tokens_have_expired(cluster: Cluster) -> None:
    for stage in ("add", "use"):
        cluster.run(stage, "service_account")
    early = cluster.run("drop", "service_account")
    assert early["rotated"] == []
    assert "run the playbook rotate_keys with -e rotate_only=service_account" in early["postponed"]
    late = cluster.run("drop", "service_account", key_age=4000)
    assert (late["rotated"], late["postponed"]) == (["service_account"], "")


def test_old_signing_key_is_accepted_while_longer_tokens_may_exist(cluster: Cluster) -> None:
    for stage in ("add", "use"):
        cluster.run(stage, "service_account")
    longer = cluster.run("drop", "service_account", key_age=4000, rotate_tokens={"seconds": 86400.0, "secrets": []})
    assert longer["rotated"] == []
    assert "tokens that it signed may be valid until" in longer["postponed"]
    endless = {"seconds": 3607.0, "secrets": ["shop/deployer"]}
    listed = cluster.run("drop", "service_account", key_age=4000, rotate_tokens=endless)
    assert listed["rotated"] == []
    assert "these Secrets have tokens that it signed, which never expire: shop/deployer." in listed["postponed"]
    assert "valid until" not in listed["postponed"]
    at_once = cluster.run("drop", "service_account", rotate_tokens=endless, arguments={"token_seconds": 0})
    assert (at_once["rotated"], at_once["postponed"]) == (["service_account"], "")
    assert "These Secrets have tokens that it signed: shop/deployer. To replace the token" in at_once["warnings"][0]


def test_encryption_key_is_not_dropped_while_it_is_used(cluster: Cluster) -> None:
    store = _authority.AuthorityStore(str(cluster.directory))
    [old] = store.read_encryption_keys()
    for stage in ("add", "use"):
        cluster.run(stage, "encryption")
    refused = cluster.run("drop", "encryption", rotate_encryption={"keys": {old["name"]: 1}})
    assert refused["failed"]
    assert f"{old['name']} still encrypts values in etcd" in refused["msg"]
    assert cluster.run("drop", "encryption", rotate_encryption={"keys": {"another": 5}})["rotated"] == ["encryption"]


def test_check_mode_shows_all_stages_and_writes_nothing(cluster: Cluster) -> None:
    before = {path: path.read_bytes() for path in cluster.directory.rglob("*") if path.is_file()}
    plans = [cluster.run(stage, "etcd", check_mode=True)["plan"] for stage in ("add", "use", "drop")]
    assert plans[0][0].startswith("make ")
    assert plans[1:] == [["use the new one of etcd"], ["no longer accept the old one of etcd"]]
    assert {path: path.read_bytes() for path in cluster.directory.rglob("*") if path.is_file()} == before


# --- steps that cannot be undone ---------------------------------------------------------------------------------------

STAGES = ("add", "use", "drop", "end")
AT_ONCE = {"token_seconds": 0}
READERS = {"kubernetes": "kubelet", "etcd": "etcd", "service_account": "kube-apiserver", "encryption": "kube-apiserver"}


def prepared(cluster: Cluster, name: str, stage: str) -> None:
    """Carry out the stages before this one. The hosts have not got the last of them."""
    *earlier, last = STAGES[: STAGES.index(stage)]
    for one in earlier:
        assert cluster.run(one, name, arguments=AT_ONCE)["rotated"] == [name]
    assert cluster.act(last, name, arguments=AT_ONCE)["rotated"] == [name]


@pytest.mark.parametrize("stage", STAGES[1:])
@pytest.mark.parametrize("name", READERS)
def test_stage_waits_until_all_processes_run_with_the_one_before(cluster: Cluster, name: str, stage: str) -> None:
    prepared(cluster, name, stage)
    before = cluster.files()
    without_files = cluster.act(stage, name, arguments=AT_ONCE)
    assert without_files["failed"]
    assert "is outdated" in without_files["msg"]
    cluster.hosts.apply(leave_out={"m2": [READERS[name]]})
    without_restart = cluster.act(stage, name, arguments=AT_ONCE)
    assert without_restart["failed"]
    assert without_restart["behind"] == {"m2": [f"{READERS[name]} runs with other files"]}
    assert f"m2: {READERS[name]} runs with other files" in without_restart["msg"]
    assert cluster.files() == before
    cluster.hosts.apply()
    assert "failed" not in cluster.act(stage, name, arguments=AT_ONCE)
    assert cluster.files() != before


@pytest.mark.parametrize("stage", STAGES[1:])
def test_stage_of_the_front_proxy_waits_for_its_files(cluster: Cluster, stage: str) -> None:
    prepared(cluster, "front_proxy", stage)
    assert sorted(cluster.act(stage, "front_proxy")["behind"]) == ["m1", "m2", "m3"]
    cluster.hosts.install()
    assert "failed" not in cluster.act(stage, "front_proxy")


def test_only_what_has_this_stage_next_is_checked(cluster: Cluster) -> None:
    """An interrupted run begins with the first stage again."""
    prepared(cluster, "etcd", "drop")
    assert [cluster.act(stage, "etcd").get("failed") for stage in STAGES] == [None, None, True, None]


def test_check_mode_names_the_hosts_that_are_behind(cluster: Cluster) -> None:
    prepared(cluster, "etcd", "use")
    cluster.hosts.apply(leave_out={"m3": ["etcd"]})
    before = cluster.files()
    result = cluster.act("use", "etcd", check_mode=True)
    assert (result["changed"], result["behind"]) == (True, {"m3": ["etcd runs with other files"]})
    assert "m3: etcd runs with other files" in result["warnings"][0]
    assert cluster.files() == before


@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(lambda directory: (directory / "etcd/ca.key").unlink(), id="without key"),
        pytest.param(lambda directory: expire(directory, "etcd"), id="expired"),
    ],
)
def test_ca_that_cannot_sign_is_replaced(cluster: Cluster, damage: Callable[[Path], None]) -> None:
    old = cluster.hosts.store().read_trusted("etcd")
    damage(cluster.directory)
    assert [cluster.run(stage, "etcd").get("msg") for stage in STAGES] == [None] * 4
    assert old not in cluster.hosts.store().read_trusted("etcd")
    assert not (cluster.directory / "rotation.json").exists()


def common_name(store: _authority.AuthorityStore, name: str) -> str:
    """A copy of an authority needs its name, or the certificates of the hosts are of another one."""
    return str(next(iter(store.load_signer(name)[0].subject)).value)


def expire(directory: Path, name: str) -> None:
    long_ago = datetime.datetime.now(tz=datetime.timezone.utc) - datetime.timedelta(days=20)
    store = _authority.AuthorityStore(str(directory))
    certificate = _x509.make_authority(common_name(store, name), store.load_signer(name)[1], days=10, now=long_ago)
    for file in ("ca.crt", "trusted.crt"):
        (directory / name / file).write_text(_x509.dump_bundle([certificate]), encoding="ascii")


@pytest.mark.parametrize(
    ("name", "variable"), [("encryption", "rotate_encryption"), ("service_account", "rotate_tokens")]
)
def test_key_is_not_dropped_if_nothing_was_read_about_its_use(cluster: Cluster, name: str, variable: str) -> None:
    for stage in ("add", "use"):
        cluster.run(stage, name)
    before = cluster.files()
    skipped: dict[str, Any] = {variable: {"skipped": True}}
    assert variable in cluster.act("drop", name, key_age=4000, **skipped)["msg"]
    assert cluster.files() == before


# --- repair ------------------------------------------------------------------------------------------------------------


@pytest.fixture
def ahead(cluster: Cluster) -> Cluster:
    """A cluster after a rotation of the CA of etcd that has restarted nothing."""
    earlier = _rotation.Rotation(cluster.hosts.store(), SETTINGS)
    for stage in _rotation.STAGES:
        earlier.carry_out(["etcd"], stage)
    earlier.end(["etcd"])
    cluster.hosts.install()
    return cluster


def test_same_stages_finish_a_rotation_that_restarted_nothing(ahead: Cluster) -> None:
    before = ahead.files()
    preview = ahead.act("add", "etcd", check_mode=True)
    assert ahead.files() == before
    repaired = ahead.act("add", "etcd")
    assert (repaired["changed"], repaired["rotated"], repaired["plan"]) == (True, [], preview["plan"])
    assert "etcd on m1, m2, m3" in repaired["warnings"][0]
    ahead.hosts.install()
    assert not ahead.act("add", "etcd")["changed"], "an interrupted repair must not begin another rotation"
    assert ahead.act("drop", "etcd")["failed"]
    ahead.hosts.apply()
    assert [ahead.run(stage, "etcd")["rotated"] for stage in STAGES] == [[], [], ["etcd"], []]
    assert ahead.files() == before


def test_repair_without_the_former_key_needs_consent_to_downtime(ahead: Cluster) -> None:
    (ahead.directory / "etcd/former.key").unlink()
    before = ahead.files()
    assert "rotate_accept_downtime=true" in ahead.act("add", "etcd")["msg"]
    assert ahead.files() == before
    assert ahead.act("add", "etcd", check_mode=True, arguments={"accept_downtime": True})["downtime"]


@pytest.mark.parametrize("check_mode", [False, True])
def test_module_authorities_repairs_it_too(ahead: Cluster, *, check_mode: bool) -> None:
    """So the playbook site brings the cluster back."""
    arguments = {"pki_directory": str(ahead.directory), "hosts": ahead.hosts.topology["in_use"]}
    task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False, args=arguments)
    action = authorities.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None)
    hostvars = {name: {"ansible_facts": {"host_observation": one}} for name, one in ahead.hosts.observations.items()}
    assert action.run(None, {"cluster_topology": {**ahead.hosts.topology, "etcd": []}, "hostvars": hostvars})["changed"]
    assert len(ahead.hosts.store().read_certificates("etcd/ca.crt")) == (1 if check_mode else 2)


def test_keys_of_deleted_pools_are_replaced_too(tmp_path: Path) -> None:
    """A later pool would use them."""
    cluster = Cluster(tmp_path / "pki")
    _authority_apply.AuthorityMaker(cluster.hosts.store(), SETTINGS, pools=True).carry_out()
    cluster.hosts.topology["pools"] = {}
    before = {path: path.read_bytes() for path in cluster.directory.glob("pools/*.key")}
    for stage in _rotation.STAGES:
        cluster.run(stage, "pools", "pool_tokens")
    assert [path.read_bytes() == content for path, content in before.items()] == [False, False]
