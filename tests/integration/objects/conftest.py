"""A cluster with real controllers, whose encryption key only an archive has, as after a rotation."""

from __future__ import annotations

import json
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
)
from tests.integration.api import harness

from .control_node import PASSPHRASE, ControlNode


@pytest.fixture(scope="package")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("objects")
    authority = harness.Authority(folder / "pki")
    store = _authority.AuthorityStore(str(folder / "pki"))
    settings = _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(store, settings).carry_out()

    providers = [{"secretbox": {"keys": store.read_encryption_keys()}}]
    resources = [{"resources": ["secrets", "databases.example.com"], "providers": providers}]
    # Like a provider of the user, which the control node cannot decrypt.
    own_key = {"name": "own", "secret": "A" * 43 + "="}
    resources.append({"resources": ["limitranges"], "providers": [{"aesgcm": {"keys": [own_key]}}]})
    config = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": resources}
    (folder / "encryption.json").write_text(json.dumps(config))

    (folder / "snapshots").mkdir()
    archive = _archive.create_archive(_archive.read_directory(store.directory), PASSPHRASE)
    (folder / "snapshots/20260101T000000Z.pki.vault").write_bytes(archive)
    shutil.rmtree(folder / "pki/encryption")

    # With this routing, the API server does not dial a Service that has no ready pod.
    api_flags = [f"--encryption-provider-config={folder}/encryption.json", "--enable-aggregator-routing"]
    controller_flags = [
        "--controllers=*",
        "--pvclaimbinder-sync-period=1s",
        f"--flex-volume-plugin-dir={folder}/plugins",
        f"--service-account-private-key-file={folder}/pki/apiserver.key",
    ]
    with harness.start_cluster(
        folder, authority=authority, api_flags=api_flags, controller_flags=controller_flags
    ) as running:
        yield running


@pytest.fixture
def control(cluster):
    return ControlNode(cluster)
