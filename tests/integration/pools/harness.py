"""An API server and a controller manager with the settings of pools, and approvers as processes on this machine."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import yaml
from ansible.template import trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _objects, _program
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _pool_secrets,
)
from tests.cluster.stolen_token import Machine, Target
from tests.integration.api import harness
from tests.templating import templar_with

NETWORK = "192.0.2"


def topology(pools: dict[str, _model.Pool]) -> dict:
    return {
        "pools": {name: dataclasses.asdict(pool) for name, pool in pools.items()},
        "hosts": {"m1": {"name": "m1", "address": f"{NETWORK}.11"}},
        "leaving": {},
        "expelled": {},
        "has_cloud_provider": False,
        "api": {"addresses": [], "endpoint": f"https://{NETWORK}.11:6443"},
    }


@dataclasses.dataclass
class Pools:
    cluster: harness.Cluster
    target: Target
    program: Path
    login: tuple[Path, Path]

    def apply(self, objects: list) -> None:
        self.cluster.kubectl(
            "apply",
            "--server-side",
            "--filename=-",
            stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}),
        )

    @contextlib.contextmanager
    def approver(self) -> Iterator[subprocess.Popen]:
        """Run the packed program, without the collection on its path."""
        flags = {
            "server": self.cluster.server,
            "ca": self.login[0].with_name("kubernetes") / "ca.crt",
            "certificate": self.login[0],
            "key": self.login[1],
        }
        with subprocess.Popen(
            [sys.executable, "-I", "-S", self.program, *(f"--{name}={value}" for name, value in flags.items())]
        ) as process:
            try:
                yield process
            finally:
                process.kill()


@contextlib.contextmanager
def start(folder: Path, pools: dict[str, _model.Pool], *, forget_after: int = 0) -> Iterator[Pools]:
    authority = harness.Authority(folder / "pki")
    store = _authority.AuthorityStore(str(folder / "pki"))
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256"), pools=True
    ).carry_out()
    (folder / "bundle.crt").write_text(_pool_secrets.build_kubelet_bundle(store))
    (folder / "approver.zip").write_bytes(_program.build_archive("approver"))
    api_flags = [
        f"--client-ca-file={folder}/bundle.crt",
        "--enable-bootstrap-token-auth",
        "--enable-admission-plugins=NodeRestriction",
    ]
    signers = [
        f"--cluster-signing-kubelet-{usage}-{part}-file={store.path(f'pools/ca.{ending}')}"
        for usage in ("client", "serving")
        for part, ending in (("cert", "crt"), ("key", "key"))
    ]
    # The approver of Kubernetes runs too, and must approve nothing.
    controllers = (
        "--controllers=certificatesigningrequest-signing-controller,certificatesigningrequest-approving-controller"
    )
    with harness.start_cluster(
        folder, authority=authority, api_flags=api_flags, controller_flags=[*signers, controllers]
    ) as cluster:
        tokens = {name: _pool_secrets.derive_token(store, name, 1) for name in pools}
        target = Target(cluster.api, store.read_trusted("kubernetes"), tokens, NETWORK, ("m1", f"{NETWORK}.11"))
        running = Pools(
            cluster, target, folder / "approver.zip", authority.issue("approver", common_name="quorate:pool-approver")
        )
        variables = {
            "cluster_topology": topology(pools),
            "ansible_facts": {},
            "__pools_flannel_prefix": "flannel.alpha.coreos.com/",
        }
        template = (harness.ROOT / "roles/pools/templates/pool-access.yml.j2").read_text()
        running.apply(
            list(
                yaml.safe_load_all(
                    templar_with(variables).template(trust_as_template(template), escape_backslashes=False)
                )
            )
        )
        settings = _objects.build_approver_config(
            topology(pools), forget_after=forget_after, flannel_prefix="flannel.alpha.coreos.com/"
        )
        running.apply(
            [
                settings,
                *(
                    one
                    for name in pools
                    for one in _objects.build_pool_objects(name, token=tokens[name], definition={}, agent=b"")
                ),
            ]
        )
        cluster.create_node("m1")
        secret = f"/api/v1/namespaces/kube-system/secrets/{_model.get_secret_name('web')}"
        harness.wait_for(lambda: Machine(target, "web-1").request(secret).status == 200, description="the token")
        yield running
