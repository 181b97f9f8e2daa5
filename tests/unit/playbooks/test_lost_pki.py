"""The recovery of a lost pki, on simulated hosts. The scenario readme has real ones."""

from __future__ import annotations

import json
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _host_files
from tests.bench.played.cluster import Cluster
from tests.company_root import CompanyRoot, openssl

pytestmark = pytest.mark.long

BEGIN = ("--extra-vars=rotate_lost=pki", "--extra-vars=rotate_until=add")
IGNORE_CLIENTS = "--extra-vars=rotate_ignore_outdated_clients=true"
FINISH = ("--extra-vars=rotate_lost=pki", IGNORE_CLIENTS)
CAS = ("kubernetes", "etcd", "front_proxy")


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    del cluster.variables["cluster_pod_network"]
    cluster.add_workers(1)
    cluster.playbook("site").ok()
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def lose_control_node(cluster):
    """Only the inventory is left. Returns the former pki."""
    former = shutil.move(cluster.inventory, cluster.folder / "former")
    cluster.inventory.mkdir()
    return _authority.AuthorityStore(f"{former}/pki", cluster.variables.get("pki_passphrase", ""))


def open_pki(cluster):
    return _authority.AuthorityStore(str(cluster.inventory / "pki"), cluster.variables.get("pki_passphrase", ""))


def refusal(cluster, playbook, *options):
    before = {path: path.read_bytes() for path in cluster.folder.glob("hosts/*.json")}
    run = cluster.playbook(playbook, *options)
    assert run.code == 2, run.output[-3000:]
    assert {path: path.read_bytes() for path in before} == before
    return " ".join(run.output.split())


def assert_recovered(cluster, former):
    pki = open_pki(cluster)
    for name in CAS:
        pki.check_signer(name)
        assert set(pki.read_trusted_certificates(name)).isdisjoint(former.read_known(name))
    assert cluster.host("m1").state["contents"][_host_files.KUBERNETES_CA] == pki.read_trusted("kubernetes")
    assert pki.read_encryption_keys()[0] == former.read_encryption_keys()[0]
    assert pki.read_service_account_key() == former.read_service_account_key()
    assert cluster.playbook("site").ok().changed == []


def test_site_names_the_command_and_its_preview_writes_nothing(cluster):
    lose_control_node(cluster)
    assert "rotate_ca with -e rotate_lost=pki -e rotate_until=add" in refusal(cluster, "site")
    assert "This is lost: - The keys of the CAs" in refusal(cluster, "rotate_ca", *BEGIN, "--check")
    assert not (cluster.inventory / "pki").exists()


def test_killed_recovery_goes_on_and_keeps_keys_and_defaults(cluster):
    former = lose_control_node(cluster)
    # As in the README. The file is lost too.
    cluster.variables["pki_archive_passphrase"] = "{{ lookup('file', inventory_dir ~ '/passphrase', errors='ignore') }}"
    killed = cluster.playbook("rotate_ca", *BEGIN, "-vvv", kill_after=("m1", 2))
    assert killed.code < 0, killed.output[-3000:]
    for secret in (former.read_encryption_keys()[0]["secret"], former.read_service_account_key().splitlines()[1]):
        assert secret not in killed.output
    repeated = cluster.playbook("rotate_ca", *BEGIN).ok().output
    assert "rotate_ignore_outdated_clients=true" in repeated
    assert "- The keys of the CAs" in repeated
    assert cluster.playbook("site").ok().changed == []
    cluster.playbook("rotate_ca", *FINISH).ok()
    assert_recovered(cluster, former)
    assert open_pki(cluster).read("scale.json") == former.read("scale.json")
    assert "is not lost" in refusal(cluster, "rotate_ca", *BEGIN)


def test_masters_without_a_copy_show_the_defaults(cluster):
    former = lose_control_node(cluster)
    # Earlier versions have stored no copy. The signature is now wrong too, as if by a lost key of a rotation.
    records = cluster.host("m1").path(_claim.RECORDS)
    document = json.loads(records.read_text())
    del document["scale"]
    records.write_text(json.dumps(document) + "\n")
    cluster.playbook("rotate_ca", *BEGIN).ok()
    derived, recorded = (json.loads(pki.read("scale.json")) for pki in (open_pki(cluster), former))
    # No file of these hosts depends on them.
    assert {name for name in recorded if derived[name] != recorded[name]} == {
        "drop_wildcard_search",
        "label",
        "merged_eviction",
        "pool_checks",
    }


def test_lost_passphrase_needs_its_own_confirmation_and_deletes_nothing(cluster):
    cluster.variables |= {
        "pki_passphrase": "the passphrase that gets lost",
        "etcd_snapshot_destination": str(cluster.folder / "saved"),
    }
    cluster.playbook("site").ok()
    cluster.playbook("backup").ok()
    [archive] = cluster.inventory.rglob("*.pki.vault")
    cluster.variables["pki_passphrase"] = "a passphrase that is new"
    assert "-e rotate_lost=passphrase" in refusal(cluster, "rotate_ca", *BEGIN)
    cluster.playbook("rotate_ca", "--extra-vars=rotate_lost=passphrase", IGNORE_CLIENTS).ok()
    [remains] = cluster.inventory.glob("pki.*.bak")
    assert_recovered(cluster, _authority.AuthorityStore(str(remains), "the passphrase that gets lost"))
    assert archive in set(cluster.inventory.rglob("*.pki.vault")) > {archive}


@pytest.mark.lab
def test_backup_storage_is_a_copy_until_its_passphrase_is_lost(cluster):
    old, new = cluster.folder / "storage", cluster.folder / "new-storage"
    old.mkdir()
    new.mkdir()
    del cluster.variables["etcd_snapshot_destination"]
    cluster.variables |= {"cluster_remote": str(old), "pki_archive_passphrase": "the passphrase that gets lost"}
    cluster.playbook("backup").ok()
    stored = set(old.rglob("*"))
    former = lose_control_node(cluster)
    assert "is not lost" in refusal(cluster, "rotate_ca", *BEGIN)

    shutil.rmtree(cluster.inventory)
    cluster.inventory.mkdir()
    cluster.variables["pki_archive_passphrase"] = "a passphrase that is new"
    assert "a-passphrase-is-lost" in refusal(cluster, "rotate_ca", *BEGIN)
    cluster.variables["cluster_remote"] = str(new)
    cluster.playbook("rotate_ca", "--extra-vars=rotate_lost=passphrase", IGNORE_CLIENTS).ok()
    assert set(old.rglob("*")) == stored

    shutil.rmtree(cluster.inventory)
    cluster.inventory.mkdir()
    cluster.playbook("site").ok()
    assert_recovered(cluster, former)


def test_external_etcd_and_pools_recover_from_the_middle_of_a_rotation(tmp_path):
    cluster = Cluster(tmp_path, masters=2)
    cluster.groups["etcd"] = {}
    cluster.add("etcd", "e1")
    cluster.add_workers(1)
    cluster.variables["cluster_pools"] = {"spot": {"network": "198.18.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "http://mirror.invalid"
    cluster.playbook("site").ok()
    cluster.playbook("rotate_all", "--extra-vars=rotate_until=add").ok()
    # The first master has the certificates of the stage use, and no component has restarted.
    assert cluster.playbook("rotate_all", kill_after=("m1", 1)).code < 0
    former = lose_control_node(cluster)
    run = cluster.playbook("rotate_ca", *FINISH).ok()
    assert "The key of the pool tokens" in run.output
    pki = open_pki(cluster)
    for name in CAS:
        assert set(pki.read_trusted_certificates(name)).isdisjoint(former.read_known(name))
    assert cluster.host("e1").state["contents"][_host_files.MEMBER_CA] == pki.read_trusted("etcd")
    assert sorted(map(str, pki.read_encryption_keys())) == sorted(map(str, former.read_encryption_keys()))
    assert cluster.playbook("site").ok().changed == []


def test_ca_of_a_company_stays_below_its_root(tmp_path):
    cluster, root = Cluster(tmp_path, masters=1), CompanyRoot(tmp_path)
    ca = cluster.inventory / "pki/kubernetes"
    ca.mkdir(parents=True)
    openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", ca / "ca.key")
    root.certify(ca)
    cluster.add_workers(1)
    cluster.playbook("site").ok()
    lose_control_node(cluster)
    assert "have CN=example-root sign" in refusal(cluster, "rotate_ca", *BEGIN)
    (ca / "next.crt").write_text(root.sign((ca / "next.csr").read_text()))
    cluster.playbook("rotate_ca", *FINISH).ok()
    openssl("verify", "-CAfile", root.certificate, ca / "trusted.crt")
