"""An administrator leaves. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import json
import os
import shutil
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from lab import paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from tests import stored_snapshots
from tests.cluster.api import KubeconfigApi
from tests.cluster.checkout_secrets import CheckoutSecrets, Targets, read_files
from tests.cluster.playbook import assert_unchanged
from tests.cluster.pools import Pools
from tests.cluster.secrets import TEST_SECRET, search_files, search_patterns
from tests.cluster.wait import wait_until
from tests.manual.reader import VARIABLES, Reader

LAB_INVENTORY = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "lock_out")
STORAGE = WORK / "storage"
TEAM, COLLEAGUE, LEAVER = (Reader(WORK / name, {}, {}) for name in ("team", "colleague", "leaver"))
OLD_PASSPHRASES = {
    "pki_passphrase": "the old passphrase of the keys",
    "pki_archive_passphrase": "the old passphrase of the archives",
}
SECRETS = "/api/v1/namespaces/default/secrets"
EVERYTHING = {"API", "kubelet", "etcd", "pool", "pki", "archive", "stored snapshot", "newest snapshot"}


def run(reader, command, *, fails=False):
    return reader.type(f"ansible-playbook quorate.kubernetes.{command}", fails=fails)


def try_secrets_of(reader):
    admin = KubeconfigApi(TEAM.directory / "inventory/admin.kubeconfig")
    return Targets(admin, TEAM.directory, STORAGE).try_secrets(CheckoutSecrets(reader.directory))


def assert_leaver_is_locked_out():
    assert {place: opened for place, opened in try_secrets_of(LEAVER).items() if opened} == {}


@pytest.fixture(scope="module")
def cloud():
    lab = Lab(cache=paths.cache(), architecture=platform.architecture())
    with Cloud(lab, inventory=LAB_INVENTORY).served(port=18077) as served:
        yield served


@pytest.fixture
def pools(inventory, cloud):
    return Pools(inventory, cloud=cloud)


def test_team_builds_a_cluster(cloud):
    shutil.rmtree(WORK, ignore_errors=True)
    STORAGE.mkdir(parents=True)
    TEAM.write("inventory/hosts.yml", (LAB_INVENTORY / "hosts.yml").read_text())
    TEAM.write(VARIABLES, (LAB_INVENTORY / "group_vars/all/lab.yml").read_text())
    TEAM.set(
        artifacts_mirror=cloud.mirror,
        cluster_pools={"web": {"network": "192.168.77.0/24", "maximum": 2, "architectures": [platform.architecture()]}},
        cluster_remote=str(STORAGE),
        node_metrics=True,
        pki_break_glass_kubeconfig="{{ inventory_dir }}/break-glass.kubeconfig",
        **OLD_PASSPHRASES,
    )
    run(TEAM, "site")


def test_checkout_gets_each_kind_of_secret(pools):
    run(TEAM, "user_data")
    pools.boot("web-1")
    password = {"metadata": {"name": "password"}, "stringData": {"value": TEST_SECRET}}
    token = {
        "metadata": {"name": "token", "annotations": {"kubernetes.io/service-account.name": "default"}},
        "type": "kubernetes.io/service-account-token",
    }
    for secret in (password, token):
        assert pools.api.request(SECRETS, method="POST", body=secret).status == 201
    run(TEAM, "monitoring")
    run(TEAM, "kubeconfig -e pki_user=carl")
    wait_until("the token", lambda: pools.api.get(f"{SECRETS}/token")["data"]["token"], within=60)
    pools.wait_for("web-1")
    run(TEAM, "backup")
    for reader in (COLLEAGUE, LEAVER):
        shutil.copytree(TEAM.directory, reader.directory)


def test_each_secret_of_the_checkout_opens_something(report):
    opened = try_secrets_of(LEAVER)
    assert [place for place, targets in opened.items() if not targets] == []
    assert set().union(*opened.values()) == EVERYTHING
    for kind in ("carl.kubeconfig", "monitoring/", "user_data/", ".vault/", "bootstrap-token-", "default/token"):
        assert any(kind in place for place in opened), f"the search has missed {kind}"
    report(f"The checkout has a working secret in {len(opened)} places")


def test_team_changes_the_passphrases():
    TEAM.follow("passphrases")
    TEAM.set(rotate_former_passphrases=[])
    stored = read_files(STORAGE)
    assert "update your inventory" in run(COLLEAGUE, "backup", fails=True).flat_output
    assert read_files(STORAGE) == stored


def test_repetition_with_values_from_ansible_vault_changes_nothing():
    (WORK / "vault-password").write_text(TEST_SECRET)
    vault = VaultLib([("default", VaultSecret(TEST_SECRET.encode()))])
    items = [f"!vault {json.dumps(vault.encrypt(value).decode())}" for value in OLD_PASSPHRASES.values()]
    (WORK / "former.yml").write_text(f"rotate_former_passphrases: [{', '.join(items)}]")
    assert_unchanged(run(TEAM, "rotate_passphrases -e @../former.yml --vault-password-file=../vault-password"))


def test_team_replaces_all_keys_and_keeps_its_pool(pools):
    uid = pools.nodes()["web-1"]["metadata"]["uid"]
    TEAM.follow("rotate-all")
    pools.boot("web-2")
    for name in ("web-1", "web-2"):
        pools.wait_for(name)
        assert pools.api.request(f"/api/v1/nodes/{name}/proxy/healthz").status == 200
    assert pools.nodes()["web-1"]["metadata"]["uid"] == uid


def test_only_the_new_checkout_opens_anything():
    assert_leaver_is_locked_out()
    assert set().union(*try_secrets_of(TEAM).values()) == EVERYTHING


def test_colleague_restores_an_old_snapshot_with_only_the_new_passphrases(pools):
    assert pools.api.request(f"{SECRETS}/password", method="DELETE").status == 200
    COLLEAGUE.set(**TEAM.variables())
    snapshot = stored_snapshots.list_names(STORAGE)[0]
    run(COLLEAGUE, f"restore -e restore_snapshot={snapshot} -e restore_confirmed=kubernetes")
    assert base64.b64decode(pools.api.get(f"{SECRETS}/password")["data"]["value"]).decode() == TEST_SECRET
    pools.wait_for("web-1")
    assert_leaver_is_locked_out()


def test_no_run_has_shown_an_old_passphrase():
    """The search at the end of the scenario knows only the new ones."""
    assert search_files(search_patterns(OLD_PASSPHRASES), os.environ["QUORATE_RECORDS_PATH"]) == set()
