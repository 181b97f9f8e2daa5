"""The playbook pin and make digests, with the real gpgv and cosign. A proxy on loopback stands in for all servers of upstream and of Sigstore."""

from __future__ import annotations

import base64
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _pin_plan, _upstream
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._run_memory import RequestCache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._sources import ArtifactResolver
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins, _revision
from tests import sigstore, web_server
from tests.cluster import registry
from tests.cluster.upstream import GITHUB, IMAGES, KUBERNETES, Upstream, archive, sha256
from tests.gate import digests
from tests.manual.reader import blocks, read_playbook

ROOT = Path(__file__).resolve().parents[3]
MINOR = _component_table.DEFAULT_KUBERNETES
DEFAULTS = _component_table.versions(MINOR)
# The collection has no checksums of these.
NEW = {
    "kubernetes": f"{MINOR}.99",
    "runc": "1.5.99",
    "containerd": "2.4.99",
    "coredns": "1.15.99",
    "kube_network_policies": "1.1.99",
}
VERSIONS = {
    **DEFAULTS,
    **NEW,
    "etcd": "3.7.99",
    "flannel": "0.28.99",
    "crio": f"{MINOR}.99",
    "otelcol_contrib": "0.999.0",
}
API, STORAGE = "api.github.com", "storage.googleapis.com"
GOOGLE, ACTIONS = "https://accounts.google.com", "https://token.actions.githubusercontent.com"
STAGING, PROMOTER = (f"krel-{name}@k8s-releng-prod.iam.gserviceaccount.com" for name in ("staging", "trust"))
RUNC = f"{GITHUB}/opencontainers/runc/releases/download/v{VERSIONS['runc']}"
FLANNEL = f"{API}/repos/flannel-io/flannel/releases/tags/v{VERSIONS['flannel']}"
# Any connection to a host fails, and so does become.
HOSTS = """
all: {vars: {ansible_ssh_executable: /bin/false, ansible_become: true, ansible_become_exe: /bin/false, ansible_become_user: nobody}}
masters: {hosts: {m1: {ansible_host: 192.0.2.11}}}
workers: {hosts: {w1: {ansible_host: w1.example.com}}}
web: {hosts: {web1: {ansible_host: 192.0.2.31}}}
"""


def program(package, name, architecture="amd64"):
    return f"{package} {name} {architecture}".encode()


class Gpg:
    """The keys maintainer and expired are in `keys`, and stranger is not."""

    def __init__(self, folder):
        self.home, self.keys = folder, folder / "keys"
        for name, life in (("maintainer", "never"), ("expired", "1d"), ("stranger", "never")):
            self.run("--passphrase=", "--quick-generate-key", name, "ed25519", "sign", life)
        self.keys.mkdir()
        (self.keys / "runc.asc").write_bytes(
            b"Two keys\n\n" + b"\n".join(self.run("--export", name) for name in ("expired", "maintainer"))
        )

    def run(self, *arguments, content=b""):
        command = [
            "gpg",
            f"--homedir={self.home}",
            "--batch",
            "--armor",
            "--faked-system-time=20200101T000000!",
            *arguments,
        ]
        return subprocess.run(command, input=content, capture_output=True, check=True).stdout

    def sign(self, content, key="maintainer"):
        return self.run(f"--local-user={key}", "--detach-sign", content=content)


class Servers(Upstream):
    """Has all releases of VERSIONS, without signatures."""

    def __init__(self, folder):
        super().__init__(
            folder, further_names=(API, STORAGE, sigstore.TUF, sigstore.REKOR), handler=sigstore.SearchableLog
        )
        self.sigstore = sigstore.Sigstore(self.files)
        for architecture in ("arm64", "amd64"):
            self.publish(
                lambda *file, of=architecture: program(*file, of), versions=VERSIONS, architecture=architecture
            )
        sums = [f"{sha256(self.get(f'{RUNC}/runc.{one}'))}  runc.{one}\n" for one in _plan.ARCHITECTURES]
        self.put(f"{RUNC}/runc.sha256sum", "".join(sums).encode())
        self.files[f"{IMAGES}/v2/"] = b"{}"

    def redirect(self, key):
        return self.redirects.get(key)

    def get(self, key):
        return self.files[self.redirects.get(key, key).removeprefix("https://")]

    def put(self, key, content):
        self.redirects.pop(key, None)
        self.files[key] = content

    def add_image(self, name, version, files):
        """Returns the digest of its manifest."""
        layer = archive(files)
        kind = "application/vnd.oci.image.manifest.v1+json"
        manifest = json.dumps(
            {"schemaVersion": 2, "mediaType": kind, "layers": [{"digest": f"sha256:{sha256(layer)}"}]}
        ).encode()
        self.files[f"{IMAGES}/v2/{name}/blobs/sha256:{sha256(layer)}"] = layer
        for reference in (f"v{version}", f"sha256:{sha256(manifest)}"):
            self.files[f"{IMAGES}/v2/{name}/manifests/{reference}"] = manifest
        return sha256(manifest)

    def sign(self, key, identity, issuer, *, content=None):
        for suffix, signature in self.sigstore.sign(content or self.get(key), identity, issuer).items():
            self.files[key + suffix] = signature

    def sign_runc(self, gpg, key="maintainer"):
        for architecture in _plan.ARCHITECTURES:
            self.put(f"{RUNC}/runc.{architecture}.asc", gpg.sign(self.get(f"{RUNC}/runc.{architecture}"), key))


@pytest.fixture(scope="module")
def gpg(tmp_path_factory):
    folder = tmp_path_factory.mktemp("gpg")
    yield Gpg(folder)
    subprocess.run(["gpgconf", f"--homedir={folder}", "--kill", "all"], check=True)


@pytest.fixture
def servers(tmp_path, monkeypatch):
    """All clients of the test use the proxy, and find no cosign."""
    monkeypatch.setattr(registry, "ADDRESS", "127.0.0.1")
    result = Servers(tmp_path)
    (tmp_path / "root.json").write_bytes(result.sigstore.root)
    (tmp_path / "bin").mkdir()
    for name in ("gpg", "gpgv", "sh", "sha256sum"):
        (tmp_path / "bin" / name).symlink_to(shutil.which(name))
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    trust = {"SSL_CERT_FILE": result.certificate, "TUF_ROOT": tmp_path / "tuf", "TUF_ROOT_JSON": tmp_path / "root.json"}
    for name, value in {"HTTPS_PROXY": result.url, "HTTP_PROXY": result.url, "PATH": tmp_path / "bin", **trust}.items():
        monkeypatch.setenv(name, str(value))
    # cosign takes the root only together with a mirror that is not its default.
    monkeypatch.setenv("TUF_MIRROR", f"https://{sigstore.TUF}/")
    yield result
    result.stop()
    assert result.refused == []


@pytest.fixture(scope="module")
def real_cosign():
    return sigstore.cosign()


@pytest.fixture
def cosign(real_cosign, tmp_path, monkeypatch):
    (tmp_path / "bin/cosign").symlink_to(real_cosign)
    # As in a pipeline that signs its own images.
    monkeypatch.setenv("COSIGN_KEY", str(tmp_path / "cosign.key"))


def release(package):
    return _pin_plan.build_release(
        package, VERSIONS[package], catalogue=_component_table.build_artifact_table(), architectures=["amd64"]
    )


def examine(package, *, verify=False, keys=ROOT / "roles/pin/files", official=None):
    return _upstream.UpstreamClient(official or {}, keys=keys, progress=print).examine(release(package), verify=verify)


def expected(package, *names):
    return {f"{package}/{VERSIONS[package]}/amd64/{name}": sha256(program(package, name)) for name in names}


class TestChecksums:
    def test_plain_files_need_no_download(self, servers):
        found = examine("kubernetes")
        assert expected("kubernetes", "kubelet", "kubectl").items() < found.files.items()
        assert (len(found.files), found.checksum) == (6, "upstream")
        assert all(request.endswith(".sha256") for request in servers.requests)

    def test_archive_gives_the_checksums_of_its_files(self, servers):
        found = examine("etcd")
        assert found.files == expected("etcd", "etcd", "etcdctl", "etcdutl")
        assert found.downloads.items() < servers.digests.items()

    def test_archive_with_another_checksum_is_refused(self, servers):
        servers.files[servers.stored_at(f"etcd-v{VERSIONS['etcd']}-linux-amd64.tar.gz")] += b"\0"
        with pytest.raises(ArtifactError, match="SHA256SUMS expects SHA-256"):
            examine("etcd")

    @pytest.mark.parametrize(("package", "name"), [("runc", "runc.amd64"), ("flannel_cni", "flannel-amd64")])
    def test_upstream_has_to_agree_with_the_collection(self, servers, package, name):
        key = f"{package}/{VERSIONS[package]}/amd64/{name}"
        assert examine(package, official=servers.digests).checksum == "collection"
        with pytest.raises(ArtifactError, match="official files in this collection expects"):
            examine(package, official={key: "0" * 64})

    def test_version_that_does_not_exist(self, servers):
        servers.files.clear()
        with pytest.raises(ArtifactError, match=f"Check that upstream has released runc {VERSIONS['runc']}"):
            examine("runc")

    def test_github_vouches_for_a_file_without_a_checksum(self, servers):
        name = f"flannel-v{VERSIONS['flannel']}-linux-amd64.tar.gz"
        digest = sha256(servers.files[servers.stored_at(name)])
        servers.put(FLANNEL, json.dumps({"assets": [{"name": name, "digest": f"sha256:{digest}"}]}).encode())
        assert examine("flannel").checksum == "github"
        servers.faults[FLANNEL] = [web_server.status(403)]
        assert (examine("flannel").checksum, servers.faults[FLANNEL]) == ("download", [])
        servers.files[FLANNEL] = servers.files[FLANNEL].replace(digest.encode(), b"0" * 64)
        with pytest.raises(ArtifactError, match="expects SHA-256 0000"):
            examine("flannel")

    def test_image_has_to_agree_with_the_collection(self, servers, monkeypatch):
        servers.add_image("coredns/coredns", VERSIONS["coredns"], {})
        monkeypatch.setitem(_version.IMAGES["coredns"].digests, VERSIONS["coredns"], f"sha256:{'0' * 64}")
        with pytest.raises(ArtifactError, match="this collection expects SHA-256 0000"):
            examine("coredns")


class TestGpgv:
    @pytest.mark.parametrize(("key", "reason"), [("stranger", "No public key"), ("expired", "has expired")])
    def test_wrong_key(self, servers, gpg, key, reason):
        servers.sign_runc(gpg, key)
        with pytest.raises(ArtifactError, match=f"has no valid signature .*{reason}"):
            examine("runc", verify=True, keys=gpg.keys)

    def test_file_and_checksum_were_both_replaced(self, servers, gpg):
        servers.sign_runc(gpg)
        assert examine("runc", verify=True, keys=gpg.keys).files == expected("runc", "runc")
        servers.put(f"{RUNC}/runc.amd64", b"other")
        servers.put(f"{RUNC}/runc.sha256sum", sha256(b"other").encode())
        with pytest.raises(ArtifactError, match="BAD signature"):
            examine("runc", verify=True, keys=gpg.keys)

    def test_signed_message_is_no_signature_of_the_file(self, servers, gpg):
        servers.put(f"{RUNC}/runc.amd64.asc", gpg.run("--local-user=maintainer", "--clear-sign", content=b"a mail"))
        with pytest.raises(ArtifactError, match="has no valid signature"):
            examine("runc", verify=True, keys=gpg.keys)

    @pytest.mark.usefixtures("servers")
    def test_missing_signature(self):
        with pytest.raises(ArtifactError, match=r"runc\.amd64\.asc is missing"):
            examine("runc", verify=True)

    def test_gpgv_gets_the_keys_of_the_collection(self, servers, gpg, tmp_path):
        """They refuse our signature, and gpg finds all of them in what gpgv was given."""
        servers.sign_runc(gpg)
        real = (tmp_path / "bin/gpgv").resolve()
        (tmp_path / "bin/gpgv").unlink()
        (tmp_path / "bin/gpgv").write_text(
            f'#!/bin/sh\ngpg "$1" --show-keys "${{2#*=}}" >{tmp_path}/keys\nexec {real} "$@"\n'
        )
        (tmp_path / "bin/gpgv").chmod(0o755)
        with pytest.raises(ArtifactError, match="No public key"):
            examine("runc", verify=True)
        fingerprints = (ROOT / "roles/pin/files/runc.asc").read_text().partition("\n\n")[0].splitlines()[1:]
        assert fingerprints
        assert set(fingerprints) < set((tmp_path / "keys").read_text().split())


def publish_archive(servers, package):
    """Publish the last build of a package. Returns its key."""
    files = release(package).downloads[-1]
    key, content = (
        files[0].url.removeprefix("https://"),
        archive({one.member: program(package, one.file) for one in files}),
    )
    servers.files.update({key: content, files[0].checksum.removeprefix("https://"): sha256(content).encode()})
    return key


@pytest.mark.long
@pytest.mark.usefixtures("servers", "cosign")
class TestCosign:
    def test_kubernetes(self, servers):
        keys = [
            key
            for key in servers.redirects
            if key.startswith(KUBERNETES) and "amd64" in key and not key.endswith(".sha256")
        ]
        for key in keys:
            servers.sign(key, STAGING, GOOGLE)
        assert examine("kubernetes", verify=True) == examine("kubernetes")
        for wrong in ((PROMOTER, GOOGLE, None), (STAGING, ACTIONS, None), (STAGING, GOOGLE, b"another file")):
            servers.sign(keys[1], *wrong[:2], content=wrong[2])
            with pytest.raises(ArtifactError, match=f"{keys[1]} has no valid signature"):
                examine("kubernetes", verify=True)

    def test_certificate_of_another_ca(self, servers):
        servers.sigstore.ca = sigstore.Key()
        servers.sign(f"{KUBERNETES}/v{VERSIONS['kubernetes']}/bin/linux/amd64/kube-apiserver", STAGING, GOOGLE)
        with pytest.raises(ArtifactError, match=r"kube-apiserver has no valid signature .*certificate"):
            examine("kubernetes", verify=True)

    def test_attestation_of_containerd(self, servers):
        version = VERSIONS["containerd"]
        directory, name = (
            f"{GITHUB}/containerd/containerd/releases/download/v{version}",
            f"containerd-{version}-linux-amd64.tar.gz",
        )

        static = servers.get(publish_archive(servers, "containerd"))

        def attest(content, tag):
            workflow = f"https://github.com/containerd/containerd/.github/workflows/release.yml@refs/tags/v{tag}"
            attestation = servers.sigstore.attest({"static.tar.gz": static, name: content}, workflow, ACTIONS)
            servers.put(f"{directory}/containerd-{version}-attestation.intoto.jsonl", attestation)
            return examine("containerd", verify=True)

        assert attest(servers.get(f"{directory}/{name}"), version) == examine("containerd")
        assert {key.rpartition("/")[2] for key in examine("containerd").files} > {"ctr", "ctr.static"}
        for wrong in ((b"another archive", version), (servers.get(f"{directory}/{name}"), "2.4.0")):
            with pytest.raises(ArtifactError, match="has no valid signature"):
                attest(*wrong)

    @pytest.mark.parametrize(
        ("package", "workflow"),
        [
            ("crio", "cri-o/packaging/.github/workflows/obs.yml@refs/heads/main"),
            (
                "otelcol_contrib",
                "open-telemetry/opentelemetry-collector-releases/.github/workflows/base-release.yaml@refs/tags/v0.999.0",
            ),
        ],
    )
    def test_bundle_in_both_formats(self, servers, package, workflow):
        key = publish_archive(servers, package)
        servers.sign(key, f"https://github.com/{workflow}", ACTIONS)
        assert examine(package, verify=True) == examine(package)
        servers.sign(key, f"https://github.com/fork-of-{workflow}", ACTIONS)
        with pytest.raises(ArtifactError, match="has no valid signature"):
            examine(package, verify=True)

    @pytest.mark.parametrize(
        "before", [b"", b"-----BEGIN CERTIFICATE----- damaged\n"], ids=["alone", "after a damaged certificate"]
    )
    def test_bundle_cannot_bring_its_own_key(self, servers, before):
        key, own = publish_archive(servers, "crio"), sigstore.Key()
        bundle = {"base64Signature": own.sign(servers.get(key)), "cert": before + own.pem}
        servers.put(
            f"{key}.bundle",
            json.dumps({name: base64.b64encode(value).decode() for name, value in bundle.items()}).encode(),
        )
        with pytest.raises(ArtifactError, match="not a Sigstore bundle with a certificate"):
            examine("crio", verify=True)

    @pytest.mark.parametrize(
        ("package", "name"),
        [("coredns", "coredns/coredns"), ("kube_network_policies", "networking/kube-network-policies")],
    )
    def test_image(self, servers, package, name):
        digest = servers.add_image(name, VERSIONS[package], {"bin/netpol": program(package, "netpol")})
        with pytest.raises(ArtifactError, match="has no valid signature"):
            examine(package, verify=True)
        servers.sigstore.sign_image(f"{IMAGES}/v2/{name}", digest, STAGING, GOOGLE)
        with pytest.raises(ArtifactError, match="has no valid signature"):
            examine(package, verify=True)
        servers.sigstore.sign_image(f"{IMAGES}/v2/{name}", digest, PROMOTER, GOOGLE)
        files = (
            {f"coredns/{VERSIONS[package]}/registry/manifest": digest}
            if package == "coredns"
            else expected(package, "netpol")
        )
        assert examine(package, verify=True).files == files


def test_make_digests_verifies_new_versions(servers, gpg, tmp_path, monkeypatch):
    monkeypatch.setattr(digests, "LIST", tmp_path / "digests.txt")
    monkeypatch.setattr(digests, "KEYS", gpg.keys)
    digests.LIST.write_text("# Sources\n")
    names = [f"{package}={VERSIONS[package]}" for package in ("flannel", "runc")]
    servers.sign_runc(gpg, "stranger")
    assert "has no valid signature" in digests.main(names)
    assert digests.LIST.read_text() == "# Sources\n"
    servers.sign_runc(gpg)
    assert digests.main(names) == ""
    wanted = {name: digest for name, digest in servers.digests.items() if name.startswith(("flannel/", "runc/"))}
    assert _pins.parse_official(digests.LIST.read_text()) == wanted


class Checkout:
    """The directory of a cluster."""

    def __init__(self, folder, keys):
        self.folder, self.file = folder, folder / "inventory/artifacts.lock.txt"
        (folder / "inventory/group_vars").mkdir(parents=True)
        (folder / "inventory/hosts.yml").write_text(HOSTS)
        self.keys = keys
        self.set()

    def set(self, **variables):
        (self.folder / "inventory/group_vars/all.json").write_text(
            json.dumps({"artifacts_cache": str(self.folder / "cache"), **variables})
        )

    def run(self, *arguments):
        command = [sys.executable, "-m", "ansible", "playbook", *arguments, "-e", f"__pin_keys={self.keys}"]
        environment = {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"}
        done = subprocess.run(
            command,
            cwd=self.folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode, " ".join((done.stdout + done.stderr).split())

    def pin(self, *arguments):
        return self.run("-i", "inventory/hosts.yml", "quorate.kubernetes.pin", *arguments)

    def pins(self):
        return _pins.parse_lock(self.file.read_text(), "")

    def fetch(self, *packages):
        """Download packages for an ARM host, as site does."""
        target = _plan.ArtifactTarget(
            kinds=None, versions=VERSIONS, architecture="arm64", destination="/opt", images=False
        )
        wanted = _plan.expand_catalogue(
            {name: _component_table.build_artifact_table()[name] for name in packages}, target
        )
        settings = {
            "source": "official",
            "directory": "",
            "mirror": "",
            "delivery": "push",
            "accept_unpinned": [],
            "digests": "",
        }
        settings.update(cache=str(self.folder / "cache"), lock_file=str(self.file))
        memory = RequestCache(str(self.folder / "run"), host="m1")
        resolver = ArtifactResolver(settings, check=False, progress=print, memory=memory)
        return resolver.resolve(wanted, everything=wanted, observed={})


@pytest.fixture
def checkout(tmp_path, gpg):
    return Checkout(tmp_path, gpg.keys)


def test_command_of_the_refusal_lets_the_run_go_on(servers, gpg, checkout, monkeypatch):
    servers.sign_runc(gpg)
    older = _revision.advance(f"# Ours\n{'a' * 64}  etcd/3.6.0/amd64/etcd\n")
    checkout.file.write_text(older)
    with pytest.raises(ArtifactError) as refusal:
        checkout.fetch("kubernetes", "runc", "flannel")
    [command] = [shlex.split(line) for line in str(refusal.value).splitlines() if "ansible-playbook" in line]

    # The refusal came from no run, so its command relies on the configured inventory.
    monkeypatch.setenv("ANSIBLE_INVENTORY", "inventory/hosts.yml")
    code, output = checkout.run(*command[1:])

    assert (code, "changed=1" in output) == (0, True), output
    assert f"runc {VERSIONS['runc']}: checksum from upstream; signature of a key in runc.asc verified." in output
    assert (
        f"kubernetes {VERSIONS['kubernetes']}: checksum from upstream; signature NOT verified, because cosign is not installed."
        in output
    )
    assert f"flannel {VERSIONS['flannel']}: no checksum is published" in output
    assert len(checkout.pins()) == 1 + 2 * (6 + 1 + 1)
    assert len(checkout.fetch("kubernetes", "runc", "flannel")) == 8
    (checkout.folder / "cache/unlisted").rename(checkout.folder / "artifacts")
    [check] = blocks("check-artifacts")
    done = subprocess.run(["sh", "-c", check.text], cwd=checkout.folder, capture_output=True, check=True)
    assert done.stdout.count(b": OK") == 8
    # This checkout was outdated. The next run keeps the lines of both.
    newer = _revision.advance(f"{older}{'b' * 64}  etcd/3.6.1/amd64/etcd\n")
    merged = _revision.update(_revision.PINS, ours=checkout.file.read_text(), theirs=newer)
    assert _pins.parse_lock(merged, "") == {**checkout.pins(), "etcd/3.6.1/amd64/etcd": "b" * 64}
    assert _revision.parse_revision(checkout.file.read_text()) == _revision.parse_revision(older)


@pytest.mark.long
def test_command_of_the_manual_pins_the_named_versions(servers, gpg, checkout):
    servers.sign_runc(gpg)
    playbook, option, example = read_playbook("pin")
    versions = re.sub(r"(\w+)=[\d.]+", lambda found: f"{found[1]}={VERSIONS[found[1]]}", example)
    code, output = checkout.run("-i", "inventory/hosts.yml", f"quorate.kubernetes.{playbook}", option, versions)
    assert code == 0, output
    assert {**expected("kubernetes", "kubelet"), **expected("runc", "runc")}.items() < checkout.pins().items()


@pytest.mark.long
def test_without_arguments_it_pins_what_the_inventory_lacks(servers, gpg, checkout):
    digest = servers.add_image("coredns/coredns", VERSIONS["coredns"], {})
    # Only the pool needs CRI-O, and nothing needs the log shipper. The cluster runs a flannel that upgrade would replace.
    publish_archive(servers, "crio")
    servers.publish(program, versions={**VERSIONS, "flannel": "0.28.0"}, architecture="amd64")
    servers.publish(program, versions={**VERSIONS, "flannel": DEFAULTS["flannel"]}, architecture="amd64")
    servers.sign_runc(gpg)
    (checkout.folder / "inventory/cluster_versions.txt").write_text("flannel 0.28.0\n")
    pools = {"web": {"network": "192.0.2.0/24", "maximum": 2, "settings": {"container_runtime_name": "crio"}}}
    versions = {name: VERSIONS[name] for name in ("runc", "coredns", "crio", "otelcol_contrib")}
    checkout.set(cluster_versions=versions, cluster_pools=pools, pin_architectures=["amd64"])
    known = _pins.parse_official(digests.LIST.read_text())
    unlisted = [] if _pins.get_official_key(release("flannel_cni").downloads[0][0]) in known else ["flannel"]
    wanted = {**expected("runc", "runc"), **expected("flannel_cni", *unlisted)}
    wanted.update(expected("crio", "crio", "conmon", "crun", "pinns", "crictl"))
    for version in ("0.28.0", DEFAULTS["flannel"]):
        if f"flannel/{version}/amd64/flannel-v{version}-linux-amd64.tar.gz" not in known:
            wanted[f"flannel/{version}/amd64/flanneld"] = sha256(program("flannel", "flanneld"))
    wanted[f"coredns/{VERSIONS['coredns']}/registry/manifest"] = digest

    code, output = checkout.pin("--check", "--diff")
    assert (code, "changed=1" in output, checkout.file.exists()) == (0, True, False), output
    assert all(f"+ {digest} {key}" in output for key, digest in wanted.items())

    code, output = checkout.pin()
    assert (code, checkout.pins()) == (0, wanted), output

    servers.requests.clear()
    shows = {
        "hosts": "m1",
        "gather_facts": False,
        "tasks": [{"debug": {"var": "cluster_topology.images.coredns.registry"}}],
    }
    (checkout.folder / "own.yml").write_text(json.dumps([{"import_playbook": "quorate.kubernetes.pin"}, shows]))
    code, output = checkout.run("-i", "inventory/hosts.yml", "own.yml")
    assert (code, "changed=1" in output, servers.requests) == (0, False, []), output
    assert f"{IMAGES}/coredns/coredns:v{VERSIONS['coredns']}@sha256:{digest}" in output


@pytest.mark.long
@pytest.mark.parametrize(
    ("arguments", "before", "message"),
    [
        pytest.param([], "", "has no valid signature", id="bad signature"),
        pytest.param(
            ["-e", "pin_signatures=required"],
            "",
            "pin_signatures is required, but no signature is known",
            id="required",
        ),
        pytest.param(
            ["-e", "pin_signatures=skip"],
            f"{'a' * 64}  runc/{VERSIONS['runc']}/arm64/runc\n",
            "but upstream has",
            id="conflict",
        ),
        pytest.param(["--limit", "web1"], "", "Nothing was changed, because --limit", id="limit"),
    ],
)
def test_failure_writes_nothing(servers, gpg, checkout, arguments, before, message):
    servers.sign_runc(gpg, "stranger")
    checkout.file.write_text(before)
    code, output = checkout.pin("-e", f"pin_versions=flannel={VERSIONS['flannel']},runc={VERSIONS['runc']}", *arguments)
    assert (code, message in output, checkout.file.read_text()) == (2, True, before), output


@pytest.mark.long
def test_needs_a_checksum_file(servers, checkout):
    checkout.set(artifacts_lock_file="none")
    code, output = checkout.pin()
    assert (code, "no checksum file to write" in output, servers.requests) == (2, True, []), output
