"""This checkout takes over the played cluster and the remote of a release. The scenario takeover has real hosts, and all releases.

It needs the history of the repository. Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import importlib.util
import json
import operator
import re
import runpy
import sys

import pytest
from cryptography import x509

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _host_observation, _problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _pool_revision
from tests.bench.played.cluster import ROOT, Cluster
from tests.cluster import releases
from tests.company_root import make_ca

pytestmark = pytest.mark.long

# The minor version of Kubernetes that each release builds.
RELEASES = {
    "04619ce2": "1.36",
    "4416c80f": "1.37",
    "2195d259": "1.37",
    "ec3db900": "1.37",
    "4b74339d": "1.37",
    "341e413b": "1.37",
}


def read_default_versions(release, minor):
    return runpy.run_path(str(release / "plugins/module_utils/_component_table.py"))["versions"](minor)


def use_default_versions(cluster, minor):
    """Give a cluster the default versions of the release that builds it."""
    versions = read_default_versions(cluster.collection, minor)
    cluster.variables["cluster_version"] = versions["kubernetes"]
    for package, version in versions.items():
        (programs := cluster.folder / "programs" / package / version / "amd64").mkdir(parents=True, exist_ok=True)
        for name in _component_table.build_artifact_table()[package]["files"]:
            (programs / name).write_text(str(programs / name))


def files(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def import_observation_types(release, patch):
    """Put the types of a release in the place of today's, which have more fields."""
    for path in release.glob("plugins/module_utils/_host_observation.py"):
        spec = importlib.util.spec_from_file_location(_host_observation.__name__, path)
        module = importlib.util.module_from_spec(spec)
        patch.setitem(sys.modules, spec.name, module)
        spec.loader.exec_module(module)


def answers_for(release):
    """Played hosts answer as the modules of today do. This takes out of each observation what a release would refuse as unknown."""
    with pytest.MonkeyPatch.context() as patch:
        # The file of the release imports from this checkout, where the function has another name.
        patch.setattr(_problem, "one_line", _problem.to_one_line, raising=False)
        import_observation_types(release, patch)
        shape = runpy.run_path(str(next(release.glob("plugins/**/_observation_shape.py"))))
    problem = shape.get("find_problem") or shape["problem"]

    def watch(_name, _module, _arguments, answer):
        answer.update(json.loads(json.dumps(answer)))  # it shares parts with the state of the host
        observation = answer.get("ansible_facts", {}).get("host_observation") or answer.get("observation") or {}
        while (found := problem(observation, whole=False)).endswith(" is unknown"):
            *parents, key = (field or name for field, name in re.findall(r"\.(\w+)|\['(.*?)'\]", found))
            del functools.reduce(operator.getitem, parents, observation)[key]

    return watch


@pytest.fixture(scope="module", params=RELEASES)
def cluster(request, tmp_path_factory):
    """The release has made a backup, and then replaced the key of its Secrets."""
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.groups["workers"]["m1"] = {}
    found.collection = releases.check_out(request.param, found.folder / "release")
    found.watch = answers_for(found.collection)
    # The defaults of the release, which this checkout has to keep without being told.
    use_default_versions(found, RELEASES[request.param])
    (remote := found.folder / "remote").mkdir()
    del found.variables["etcd_snapshot_destination"]
    found.variables |= {"cluster_remote": str(remote), "pki_passphrase": "passphrase of the team"}
    found.playbook("site").ok()
    found.playbook("backup").ok()
    found.playbook("rotate_keys", "--extra-vars=rotate_only=encryption").ok()
    found.collection, found.watch = ROOT, None
    del found.variables["cluster_version"]
    return found


def test_run_keeps_the_versions_the_keys_the_remote_and_the_history(cluster):
    keys, sent = files(cluster.inventory / "pki"), files(cluster.folder / "remote")
    assert {path.parent.name for path in sent} == {"snapshots", "state"}
    versions = cluster.host("m1").versions()
    cluster.playbook("site").ok()
    assert cluster.host("m1").versions() == versions
    assert files(cluster.inventory / "pki").items() >= keys.items()
    assert files(cluster.folder / "remote").items() >= sent.items()
    assert re.findall(r"(\w+), by ", cluster.playbook("history").ok().output).count("rotate_keys") == 1


def test_new_control_node_restores_the_backup_on_an_empty_master(cluster, tmp_path):
    versions = cluster.host("m1").versions()
    cluster.host("m1").empty()
    cluster.inventory = tmp_path
    cluster.playbook("restore", "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes").ok()
    assert (cluster.host("m1").api_problem(), cluster.host("m1").versions()) == ("", versions)
    assert cluster.playbook("site").ok().changed == []


def test_plain_snapshot_needs_its_checksum_after_the_first_backup(cluster, tmp_path):
    cluster.inventory = tmp_path
    plain = min(cluster.folder.glob("remote/snapshots/*.db"))
    cluster.playbook("backup").ok()
    assert len(list(cluster.folder.glob("remote/snapshots/*.bin"))) == 1
    options = f"--extra-vars=restore_snapshot=snapshots/{plain.name} restore_confirmed=kubernetes"
    checksum = f"restore_sha256={hashlib.sha256(plain.read_bytes()).hexdigest()}"
    refused = cluster.playbook("restore", options)
    assert (refused.code, checksum in refused.output, refused.changed) == (2, True, [])
    cluster.playbook("restore", f"{options} {checksum}").ok()


def find_published_definitions(run):
    documents = [json.loads(given["documents"]) for _host, module, given in run.calls if module == "manifests"]
    secrets = [one for objects in documents for one in objects if one["kind"] == "Secret"]
    return {
        secret["metadata"]["name"]: json.loads(base64.b64decode(secret["data"]["definition.json"]))
        for secret in secrets
        if "definition.json" in secret.get("data", {})
    }


def get_revisions(definitions):
    return {name: definition["revision"] for name, definition in definitions.items()}


def list_scripts(definitions):
    components = [component for definition in definitions.values() for component in definition["components"]]
    paths = {file["path"] for component in components for file in component.get("files") or ()}
    return {path.removeprefix(_pool_revision.SCRIPT_DIRECTORY) for path in paths if path.endswith(".py")}


def read_components(cluster):
    """Return the unit of each component on each host, except the approver, which restarts for any edit of its sources."""
    return {
        (name, component): state["unit"]
        for name in {**cluster.groups["masters"], **cluster.groups["workers"]}
        for component, state in cluster.host(name).state["components"].items()
        if component != "pool-approver"
    }


POOL = {"network": "10.0.1.0/24", "maximum": 5}
TRUSTING_POOL = {**POOL, "settings": {"node_trusted_cas": make_ca("Example Proxy")}}


@pytest.mark.parametrize(
    ("release", "pools", "restarted"),
    [
        # The metrics proxy of these two has another script.
        ("2195d259", {"web": POOL}, {"metrics-proxy"}),
        ("ec3db900", {"web": POOL, "private": TRUSTING_POOL}, {"metrics-proxy"}),
        ("4b74339d", {"web": POOL, "private": TRUSTING_POOL}, set()),
    ],
)
def test_run_restarts_only_changed_scripts_and_adds_the_pod_firewall_in_a_cluster_with_all_options(
    tmp_path, release, pools, restarted
):
    cluster = Cluster(tmp_path)
    for name, runtime in zip(cluster.add_workers(2), ("crio", "docker")):
        cluster.groups["workers"][name]["container_runtime_name"] = runtime
    cluster.variables |= {
        "artifacts_images": "registry",
        "artifacts_mirror": "https://mirror.example.com",
        "cluster_events_store": "separate",
        "cluster_pools": pools,
        "container_runtime_registries": {"docker.io": {"mirrors": ["https://mirror.example.com"]}},
        "log_shipper_endpoint": "https://logs.example.com",
        "node_logs": True,
        "node_metrics": True,
        "pki_passphrase": "passphrase of the team",
    }
    cluster.collection = releases.check_out(release, tmp_path / "release")
    cluster.watch = answers_for(cluster.collection)
    use_default_versions(cluster, "1.36")
    revisions = get_revisions(find_published_definitions(cluster.playbook("site").ok()))
    components = read_components(cluster)
    cluster.collection, cluster.watch = ROOT, None
    if "strict_sandbox" not in (cluster.inventory / "pki/scale.json").read_text():
        cluster.variables["cluster_unit_sandbox"] = "basic"
    run = cluster.playbook("site").ok()
    assert "artifacts" not in {module for _host, module, _arguments in run.calls}
    # The script that saves snapshots has changed.
    assert {host for host, module, _arguments in run.calls if module == "timer"} <= set(cluster.groups["masters"])
    assert [given for _host, module, given in run.calls if module == "node" and given.get("state") == "drained"] == []
    after = read_components(cluster)
    changed = {key for key, unit in components.items() if after[key] != unit}
    # Their taint moves from a flag into the file.
    with_taints = {(name, "kubelet") for name in cluster.groups["masters"]}
    assert with_taints <= changed
    assert {component for _name, component in changed - with_taints} == restarted
    nodes = {**cluster.groups["masters"], **cluster.groups["workers"]}
    assert after.keys() - components.keys() == {
        (name, unit) for name in nodes for unit in ("pod-firewall", "pod-source-check")
    }
    for name in cluster.groups["workers"]:
        pems = [entry["pem"].encode() for entry in cluster.host(name).state["certificates"].values()]
        lifetimes = [
            one.not_valid_after_utc - one.not_valid_before_utc for one in map(x509.load_pem_x509_certificate, pems)
        ]
        assert min(lifetimes).days > 3600
    definitions = find_published_definitions(run)
    assert len(revisions) == len(pools)
    for name, definition in definitions.items():
        [firewall] = [one for one in definition["components"] if one["name"] == "pod-firewall"]
        assert "ip daddr 169.254.169.254 tcp dport != 53" in firewall["files"][0]["content"]
        assert definition["revision"] != revisions[name]
    assert list_scripts(definitions) <= json.loads(_pool_revision.CODE_REVISIONS.read_text()).keys()
