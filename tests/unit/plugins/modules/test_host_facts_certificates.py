"""The module host_facts repeats the paths of certificates. They have to be those that the role pki writes."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from unittest import mock

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _observe as _etcd_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _observe as _kubernetes_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model

VARIABLES = Path(__file__).resolve().parents[4] / "roles/pki/vars/main"


def load(file: str) -> Any:
    return yaml.safe_load((VARIABLES / file).read_text(encoding="utf-8"))


def defined_paths(kind: str, name: str) -> tuple[str, str]:
    """Paths of a certificate of the role pki and of its key."""
    [entry] = [entry for entry in load("certificates.yml")["__pki_certificates"][kind] if entry["name"] == name]
    # The subject can be a template. It does not affect the paths.
    certificate = _model.parse_certificate({**entry, "common_name": "name"})
    return certificate.path, certificate.key


def bundle_path(kind: str, authority: str) -> str:
    [path] = [
        one["path"]
        for one in load("trust.yml")["__pki_trust"][kind]
        if one["authorities"] == [authority] and not one.get("chain")
    ]
    return str(path)


def test_paths_for_the_api_are_those_of_the_role() -> None:
    assert defined_paths("node", "kubelet") == (
        _kubernetes_observe.KUBELET_CERTIFICATE,
        _kubernetes_observe.KUBELET_KEY,
    )
    assert defined_paths("master", "kube-controller-manager") == (
        _kubernetes_observe.CONTROLLER_CERTIFICATE,
        _kubernetes_observe.CONTROLLER_KEY,
    )
    assert bundle_path("node", "kubernetes") == _kubernetes_observe.KUBERNETES_CA


def test_paths_for_etcd_are_those_of_the_role() -> None:
    certificate, key = defined_paths("etcd", "etcd operator")
    with mock.patch.object(_http, "get_with_certificate", return_value=None) as ask:
        _etcd_observe.read_health_problem()
    ask.assert_called_once_with(
        _etcd_observe.ETCD_HEALTH, ca=bundle_path("etcd", "etcd"), certificate=certificate, key=key
    )
