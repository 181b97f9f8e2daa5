# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images and definitions of add-ons, with a proxy on the loopback address that answers for GitHub and Docker Hub."""

import json
import os

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _bundle_contents
from lab import official
from lab.process import LabError
from tests.cluster import registry
from tests.cluster.upstream import GITHUB, Tunnel, Upstream, archive, sha256
from tests.gate import digests

from .test_pin import DEFAULTS, ROOT, Checkout, examine

HUB, TOKENS, RAW = "registry-1.docker.io", "auth.docker.io", "raw.githubusercontent.com"
TOKEN = f"{TOKENS}/token?service=registry.docker.io&scope=repository%3Alibrary%2Ftraefik%3Apull"
MANIFESTS, MANIFEST = f"{HUB}/v2/library/traefik/manifests", b'{"schemaVersion": 2}'
DEFINITIONS = b"kind: CustomResourceDefinition\n"
KEY = "gateway_api/1.6.99/any/standard-install.yaml"
NEW = {"addons_ingress": True, "cluster_versions": {"gateway_api": "1.6.99", "traefik": "3.7.99"}}

# It stands for the step addons, which needs a cluster.
ACTION = """
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _crd_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _bundle_needs

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        if self._task.args:
            needs = _bundle_needs.collect_needs(self._templar, task_vars, architectures=["amd64", "arm64"], versions=[])
            return {"msg": sorted({name for need in needs for name in need.names()})}
        return {"msg": _crd_files.fetch(self, task_vars, "gateway_api").read_text()}
"""


class Hub(Tunnel):
    def do_GET(self):  # noqa: N802 - the name that http.server looks for
        if self.key.startswith(HUB) and self.headers.get("Authorization") != "Bearer anybody":
            scope = 'service="registry.docker.io",scope="repository:library/traefik:pull"'
            self.answer(401, {"WWW-Authenticate": f'Bearer realm="{self.server.realm}",{scope}'})
        else:
            super().do_GET()


@pytest.fixture
def servers(tmp_path, monkeypatch):
    monkeypatch.setattr(registry, "ADDRESS", "127.0.0.1")
    result = Upstream(tmp_path, further_names=(HUB, TOKENS, RAW, "api.github.com"), handler=Hub)
    result.realm = f"https://{TOKENS}/token"
    result.files.update({TOKEN: b'{"token": "anybody"}', f"{MANIFESTS}/v3.7.99": MANIFEST})
    result.files[f"{GITHUB}/kubernetes-sigs/gateway-api/releases/download/v1.6.99/standard-install.yaml"] = DEFINITIONS
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    for name, value in {
        "HTTPS_PROXY": result.url,
        "HTTP_PROXY": result.url,
        "SSL_CERT_FILE": result.certificate,
    }.items():
        monkeypatch.setenv(name, str(value))
    yield result
    result.stop()
    assert result.refused == []


@pytest.fixture
def checkout(tmp_path):
    return Checkout(tmp_path, tmp_path)


class TestDockerHub:
    def test_rebuilt_tag_keeps_the_digest_of_the_collection(self, servers, monkeypatch, tmp_path):
        (tmp_path / "netrc").write_text("default login user password secret")
        monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
        monkeypatch.setitem(_version.IMAGES["traefik"].digests, DEFAULTS["traefik"], f"sha256:{sha256(MANIFEST)}")
        servers.files.update(
            {f"{MANIFESTS}/sha256:{sha256(MANIFEST)}": MANIFEST, f"{MANIFESTS}/v{DEFAULTS['traefik']}": MANIFEST + b" "}
        )
        assert list(examine("traefik").files.values()) == [sha256(MANIFEST)]
        assert servers.logins == [None, "Bearer anybody"]

    def test_token_is_not_fetched_by_plain_http(self, servers):
        servers.realm = f"{servers.url}/token"
        with pytest.raises(ArtifactError, match="HTTP 401"):
            examine("traefik")
        assert servers.requests == []

    def test_answer_without_a_token(self, servers):
        servers.files[TOKEN] = b"<html>"
        with pytest.raises(ArtifactError, match="has given no token"):
            examine("traefik")

    @pytest.mark.usefixtures("servers")
    def test_make_digests_names_the_line_for_a_new_image(self):
        assert digests.main(["traefik=3.7.99"]).startswith(
            f'Add "3.7.99": "sha256:{sha256(MANIFEST)}" to traefik in IMAGES'
        )


@pytest.mark.usefixtures("servers")
def test_pin_covers_the_addons_that_are_on(checkout):
    # The collection has the checksums of these versions, so pin does not ask for them.
    known = {"etcd": "3.7.4", "containerd": "2.4.2", "runc": "1.5.3", "metrics_server": "0.9.1"}
    versions = {**NEW["cluster_versions"], **known, "busybox": "1.99.0"}
    checkout.set(**{**NEW, "cluster_versions": versions}, cluster_network="none")
    code, output = checkout.pin()
    assert code == 0, output
    assert checkout.pins() == {KEY: sha256(DEFINITIONS), "traefik/3.7.99/registry/manifest": sha256(MANIFEST)}


def ask(checkout, cases):
    """The message of the action for each case, which has further keywords of its task."""
    (checkout.folder / "action_plugins").mkdir()
    (checkout.folder / "action_plugins/ask.py").write_text(ACTION)
    tasks = [{"ask": {}, "register": name, "ignore_errors": True, **keywords} for name, keywords in cases.items()]
    answers = {"content": {name: f"{{{{ {name}.msg }}}}" for name in cases}, "dest": str(checkout.folder / "answers")}
    local = {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_python_interpreter": "{{ ansible_playbook_python }}",
    }
    play = {"hosts": "m1", "gather_facts": False, "tasks": [*tasks, {"copy": answers, "vars": local}]}
    (checkout.folder / "ask.yml").write_text(
        yaml.safe_dump([yaml.safe_load((ROOT / "playbooks/pin.yml").read_text())[0], play])
    )
    code, output = checkout.run("-i", "inventory/hosts.yml", "ask.yml")
    assert code == 0, output
    return json.loads((checkout.folder / "answers").read_text())


def test_definitions_from_each_source(servers, checkout, tmp_path):
    for name, content in {"bundle": DEFINITIONS, "changed": b"other"}.items():
        (file := tmp_path / name / "artifacts" / KEY).parent.mkdir(parents=True)
        file.write_bytes(content)
        about = dict.fromkeys(("collection", "python", "architecture"), "")
        manifest = {**about, "format": _bundle_contents.FORMAT, "files": {f"artifacts/{KEY}": sha256(DEFINITIONS)}}
        (tmp_path / name / _bundle_contents.MANIFEST).write_text(json.dumps(manifest))
    servers.files.update({f"{RAW}/mirror/{KEY}": DEFINITIONS, f"{RAW}/changed/{KEY}": b"other"})
    checkout.set(**NEW)
    accepted, mirror = (
        {"artifacts_accept_unpinned": "gateway_api"},
        {"artifacts_source": "mirror", "artifacts_delivery": "pull"},
    )

    def directory(path):
        return {"vars": {"artifacts_source": "directory", "artifacts_directory": f"{{{{ inventory_dir }}}}/../{path}"}}

    found = ask(
        checkout,
        {
            "preview": {"vars": accepted, "check_mode": True},
            "unpinned": {},
            "official": {"vars": accepted},
            "mirror": {"vars": {**mirror, "artifacts_mirror": f"https://{RAW}/mirror"}},
            "changed_mirror": {"vars": {**mirror, "artifacts_mirror": f"https://{RAW}/changed"}, "check_mode": True},
            "directory": directory("bundle/artifacts"),
            "changed_directory": directory("changed/artifacts"),
            "empty_directory": directory("changed"),
            "bundle": {"vars": {"artifacts_bundle": str(tmp_path / "bundle")}},
            "changed_bundle": {"vars": {"artifacts_bundle": str(tmp_path / "changed")}},
            "needed": {"ask": {"for_bundle": True}},
        },
    )

    assert {found[name] for name in ("preview", "official", "mirror", "directory", "bundle")} == {DEFINITIONS.decode()}
    assert "pin_versions=gateway_api=1.6.99" in found["unpinned"], "the preview has pinned nothing"
    assert all(
        f"expects SHA-256 {sha256(DEFINITIONS)}" in found[name] for name in ("changed_mirror", "changed_directory")
    )
    assert f"{KEY} is not in the directory" in found["empty_directory"]
    assert "is damaged" in found["changed_bundle"]
    assert checkout.pins() == {KEY: sha256(DEFINITIONS)}
    assert len([request for request in servers.requests if GITHUB in request]) == 1
    of_addons = [
        name.removeprefix("artifacts/")
        for name in found["needed"]
        if name.split("/")[1] in _component_table.get_addon_packages()
    ]
    assert of_addons == [KEY, "traefik/3.7.99/amd64/traefik.tar", "traefik/3.7.99/arm64/traefik.tar"]


def test_lab_takes_the_official_traefik(servers, tmp_path):
    release, content = (
        f"{GITHUB}/traefik/traefik/releases/download/v3.7.1/traefik_v3.7.1",
        archive({"traefik": b"program"}),
    )
    servers.files[f"{release}_checksums.txt"] = f"{sha256(content)}  traefik_v3.7.1_linux_amd64.tar.gz\n".encode()
    servers.files[f"{release}_linux_amd64.tar.gz"] = archive({"traefik": b"other"})
    with pytest.raises(LabError, match=r"(?s)expects SHA-256.*install micromamba"):
        official.download_traefik("3.7.1", tmp_path, architecture="amd64")
    servers.files[f"{release}_linux_amd64.tar.gz"] = content
    assert official.download_traefik("3.7.1", tmp_path, architecture="amd64").read_bytes() == b"program"
