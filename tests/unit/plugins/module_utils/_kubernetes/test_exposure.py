"""The Secrets that pods can read."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _exposure
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._exposure import ExposedSecrets

POD: dict[str, Any] = {
    "metadata": {"namespace": "shop", "name": "cart-0"},
    "spec": {
        "serviceAccountName": "cart",
        "imagePullSecrets": [{"name": "registry"}],
        "containers": [
            {
                "name": "cart",
                "env": [
                    {"name": "A", "valueFrom": {"secretKeyRef": {"name": "database", "key": "password"}}},
                    {"name": "B", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "b"}}},
                ],
                "envFrom": [{"secretRef": {"name": "payment"}}, {"configMapRef": {"name": "settings"}}],
            }
        ],
        "initContainers": [
            {"name": "first", "env": [{"name": "C", "valueFrom": {"secretKeyRef": {"name": "setup", "key": "c"}}}]}
        ],
        "volumes": [
            {"name": "tls", "secret": {"secretName": "certificate"}},
            {
                "name": "all",
                "projected": {"sources": [{"secret": {"name": "part"}}, {"serviceAccountToken": {"path": "token"}}]},
            },
            {"name": "disk", "csi": {"driver": "x", "nodePublishSecretRef": {"name": "storage"}}},
            {"name": "settings", "configMap": {"name": "settings"}},
            {"name": "scratch", "emptyDir": {}},
        ],
    },
}


def test_all_secrets_of_a_pod_are_reported() -> None:
    names = ("certificate", "database", "part", "payment", "registry", "setup", "storage")
    assert _exposure.find_exposed_secrets([POD, POD]) == ExposedSecrets(
        ("shop/cart",), tuple(f"shop/{name}" for name in names)
    )
