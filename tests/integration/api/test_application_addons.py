"""A real API server accepts the built-in kinds of the add-ons for volumes, addresses and ingress, and each change between cluster shapes."""

from __future__ import annotations

import pytest
import yaml

from tests.unit.roles.test_application_addons import ADDRESSES, SHAPES, TEMPLATES, rendered

from . import harness

# The scenario applications has their definitions.
CUSTOM = {"Gateway", "GatewayClass", "IPAddressPool", "L2Advertisement"}


@pytest.mark.long
def test_objects_are_valid_and_can_change(tmp_path):
    """With its own API server, because default classes would change the objects of other tests."""
    with harness.start_cluster(tmp_path) as cluster:
        for shape in SHAPES:
            for settings in (ADDRESSES, {}):
                kinds = [pair for name in TEMPLATES for pair in rendered(name, shape, **settings).items()]
                text = yaml.safe_dump_all(thing for kind, things in kinds if kind not in CUSTOM for thing in things)
                cluster.kubectl(
                    "apply", "--server-side", "--validate=strict", "--warnings-as-errors", "--filename=-", stdin=text
                )

        def reads_secrets(account):
            user = f"--as=system:serviceaccount:{account}"
            return (
                cluster.kubectl(
                    "auth", "can-i", "list", "secrets", "--namespace=kube-system", user, check=False
                ).strip()
                == "yes"
            )

        on_workers = ["kube-system:local-path-helper", "kube-system:traefik", "metallb-system:metallb-speaker"]
        assert list(filter(reads_secrets, on_workers)) == ["kube-system:traefik"]
