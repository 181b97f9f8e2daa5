"""What the hosts of a kubeadm cluster answer to the survey, and edits of it.

The fixture has the answers of a master and a worker of the lab, which the real kubeadm had built. The keys are made here.
"""

import base64
import functools
import json
from pathlib import Path

import yaml
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import PrivateFormat

from ansible_collections.quorate.kubernetes.plugins.module_utils import _merge, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _file_uses
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import _answer, _propose
from tests import certificates

FIXTURE = Path(__file__).parent / "unit/plugins/plugin_utils/_operations/_adoption/_survey/fixtures/answers.json"
MASTERS = ("m1", "m2", "m3")
API, CONTROLLERS, SCHEDULER, ETCD = "kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"
ENCRYPTION = "encryption-provider-config"
BOX_KEYS = [
    {"name": name, "secret": base64.b64encode(name.encode().ljust(32, b"!")).decode()} for name in ("new", "old")
]


@functools.cache
def key(name):
    return rsa.generate_private_key(65537, 2048) if name in ("ca", "sa") else certificates.make_key()


@functools.cache
def certificate(name, *addresses, issuer=""):
    made = certificates.build_certificate(
        certificates.distinguished_name(name),
        key(name).public_key(),
        issuer=certificates.distinguished_name(issuer or name),
        signing_key=key(issuer or name),
        validity=certificates.around_now(minutes_before=5, hours_after=10_000),
        critical=[certificates.alternative_names(*addresses)]
        if addresses
        else [x509.BasicConstraints(True, None), certificates.CA_KEY_USAGE],
    )
    return certificates.certificate_pem(made).decode()


def private_files(hosts):
    names = ("ca", "etcd/ca", "front-proxy-ca", "sa")
    files = {
        f"{name}.key": certificates.key_pem(key(name), PrivateFormat.TraditionalOpenSSL).decode() for name in names
    }
    return {**files, ENCRYPTION: hosts["m1"]["processes"][API]["files"].get(ENCRYPTION, "")}


def raw(*edits):
    text = FIXTURE.read_text(encoding="utf-8").replace("KUBERNETES_VERSION", _version.DEFAULT.kubernetes)
    hosts = json.loads(text.replace("ETCD_VERSION", _version.DEFAULT.etcd))
    shared = json.dumps({part: hosts["m1"].pop(part) for part in ("api", "etcd")})
    own = json.dumps(hosts.pop("m1"))
    public = {f"{name}.crt": certificate(name) for name in ("ca", "etcd/ca", "front-proxy-ca")}
    for number, name in enumerate(MASTERS, start=11):
        address = f"192.168.77.{number}"
        hosts[name] = json.loads(own.replace("192.168.77.11", address).replace("m1", name)) | json.loads(shared)
        serving = certificate("api", address, "10.96.0.1", "192.168.77.10", issuer="ca")
        hosts[name]["public"] = {
            **public,
            "apiserver.crt": serving,
            "sa.pub": _x509.dump_public_key(key("sa").public_key()),
        }
    hosts["w1"]["public"] = {"ca.crt": public["ca.crt"]}
    for edit in edits:
        edit(hosts)
    return dict(sorted(hosts.items()))


@functools.cache
def _parsed(text):
    return json.dumps(_answer.parse_answer(json.loads(text)))


def answers(*edits):
    return {name: json.loads(_parsed(json.dumps(one))) for name, one in raw(*edits).items()}


def survey(*edits, **given):
    return _propose.propose(answers(*edits), given)


def change(path, how, on=("m1",)):
    """An edit of the value at a path, whose parts spaces separate. A mapping is merged, also into a text of YAML. A function returns the new value."""

    def edit(hosts):
        *parents, last = (int(part) if part.isdigit() else part for part in path.split())
        for name in on:
            place = functools.reduce(lambda value, part: value[part], parents, hosts[name])
            if not isinstance(how, dict):
                place[last] = how(place[last]) if callable(how) else how
            elif isinstance(place[last], str):
                place[last] = json.dumps(_merge.merge(yaml.safe_load(place[last]), how))
            else:
                place[last] = _merge.merge(place[last], how)

    return edit


def worker(path, how):
    return change(path, how, on=["w1"])


def static_pod(name, *flags, without=(), files=None, container=None, on=("m1",)):
    """An edit of a manifest and its process. Each of the files gets a flag and a volume."""

    def edit(hosts):
        for host in map(hosts.get, on):
            pod = yaml.safe_load(host["manifests"][f"{name}.yaml"])
            first, process = pod["spec"]["containers"][0], host["processes"][name]
            replaced = {*without, *(flag.partition("=")[0] for flag in flags)}
            first["command"] = [one for one in first["command"] if one.partition("=")[0] not in replaced] + list(flags)
            for flag, content in (files or {}).items():
                first["command"].append(f"--{flag}=/etc/{flag}/file")
                first["volumeMounts"].append({"name": flag, "mountPath": f"/etc/{flag}"})
                pod["spec"]["volumes"].append({"name": flag, "hostPath": {"path": f"/srv/{flag}"}})
                process["files"][flag] = content if isinstance(content, str) else json.dumps(content)
            first.update(container or {})
            host["manifests"][f"{name}.yaml"], process["arguments"] = json.dumps(pod), first["command"][1:]

    return edit


def encrypting(provider="secretbox", on=MASTERS):
    entry = {"resources": ["secrets", "configmaps"], "providers": [{provider: {"keys": BOX_KEYS}}, {"identity": {}}]}
    return static_pod(API, files={ENCRYPTION: {"resources": [entry]}}, on=on)


def containerd(old, new):
    """Without an old text, the new one is appended."""
    return worker("containerd config", lambda text: text.replace(old, new) if old else f"{text}\n{new}\n")


def other_pod(name, path):
    pod = {"metadata": {"name": name}, "spec": {"volumes": [{"hostPath": {"path": path}}]}}

    def edit(hosts):
        hosts["m1"]["manifests"]["other.yaml"] = json.dumps(pod)
        hosts["m1"]["system"]["file_uses"] = _file_uses.find_in_text(
            "file /etc/kubernetes/manifests/other.yaml", json.dumps(pod)
        )

    return edit
