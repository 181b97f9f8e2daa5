"""Entries of addons_extra through the role addons, in a cluster that enforces Pod Security as the role masters does."""

from __future__ import annotations

import json
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _addons, _reader
from tests.integration.api import harness
from tests.integration.api.test_addons import TOPOLOGY

from . import shop
from .conftest import ControlNode

pytestmark = pytest.mark.long

ENFORCE = "pod-security.kubernetes.io/enforce"
CONTAINERS = [{"name": "main", "image": "registry.invalid/main"}]
# Without the playbook site, no plan says that this run manages the add-ons.
PLAN_ACTION = """
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _run_plan

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        plan = _run_plan.load_data()
        plan["cluster"]["playbook"]["manages_addons"] = True
        _run_folder.write(_run_plan.FILE, plan)
        return {}
"""
# What a plan file signs.
DIGESTS_ACTION = """
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        return {"digests": [change.content for change in _journal.read_changes(phase=_journal.PREVIEW)]}
"""


class Site(ControlNode):
    """A control node that runs the role addons."""

    def apply(self, entries, *flags, fails=False):
        """Return the result of the task, with its output."""
        server = self.cluster.server
        topology = TOPOLOGY | {
            "api": {"endpoint": server, "servers": {}, "port": int(server.rpartition(":")[2])},
            "masters": ["master"],
            "hosts": {"master": {"outside": "", "kinds": ["master"]}},
            "versions": dict(harness.VERSIONS),
            "addons": list(entries),
            "pipeline": {"approved": ""},
        }
        variables = self.variables | {
            "ansible_python_interpreter": sys.executable,
            "cluster_topology": topology,
            "addons_coredns": False,
            "addons_helm": "./helm",
            "addons_pki_directory": str(self.cluster.folder / "pki"),
            "addons_extra": {name: {"namespace": self.namespace, **entry} for name, entry in entries.items()},
        }
        role = {"ansible.builtin.import_role": {"name": "quorate.kubernetes.addons", "tasks_from": "apply"}}
        self.write("group_vars/all/main.yml", yaml.safe_dump(variables, sort_keys=False))
        self.write("action_plugins/plan.py", PLAN_ACTION)
        self.write("play.yml", json.dumps([{"hosts": "master", "gather_facts": False, "tasks": [{"plan": {}}, role]}]))
        (self.folder / "state").mkdir(exist_ok=True)
        isolated = ["unshare", "--mount", "sh", "-c", 'mount --bind state /var/lib && exec "$@"', "sh"]
        environment = self.environment | {
            "ANSIBLE_CONFIG": harness.ROOT / "ansible.cfg",
            "ANSIBLE_CALLBACK_PLUGINS": harness.ROOT / "tests/callbacks",
            "RECORD_RESULTS": self.folder / "result",
        }
        command = ["ansible-playbook", "-i", "hosts", "--vault-password-file=vault-password", "--diff", "play.yml"]
        done = subprocess.run(
            [*isolated, *command, *flags],
            cwd=self.folder,
            env=environment,
            input="",
            capture_output=True,
            text=True,
            check=False,
            timeout=400,
        )
        output = done.stdout + done.stderr
        print(output)
        assert done.returncode == (2 if fails else 0)
        return json.loads((self.folder / "result").read_text().splitlines()[-1]) | {"output": " ".join(output.split())}

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def definition(self, *fields):
        definition = shop.definition(f"{self.namespace}.example.com")
        spec = {"type": "object", "properties": {field: {"type": "string"} for field in fields}}
        definition["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"] = {"spec": spec}
        return definition

    def cart(self, **spec):
        return shop.thing("Cart", "one", apiVersion=f"{self.namespace}.example.com/v1", spec=spec)

    def read_cart(self):
        return self.cluster.api.get(f"/apis/{self.namespace}.example.com/v1/namespaces/{self.namespace}/carts/one")[
            "spec"
        ]

    def read_labels(self):
        return self.cluster.api.get(f"/api/v1/namespaces/{self.namespace}")["metadata"]["labels"]

    def apply_with_pod(self, phase, entries, **options):
        """Apply, and let the next pod end in this phase."""
        query = "?fieldSelector=status.phase%3DPending"
        with ThreadPoolExecutor(1) as pool:
            run = pool.submit(self.apply, entries, **options)
            harness.wait_for(lambda: run.done() or self.objects("pods", query), description="a pod", timeout=300)
            (name,) = self.objects("pods", query)
            self.cluster.patch(f"/api/v1/namespaces/{self.namespace}/pods/{name}/status", {"status": {"phase": phase}})
            return run.result()


@pytest.fixture(scope="module")
def strict_cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("entries")
    levels = {
        "apiVersion": "pod-security.admission.config.k8s.io/v1",
        "kind": "PodSecurityConfiguration",
        "defaults": {"enforce": "baseline", "warn": "restricted"},
    }
    plugins = [{"name": "PodSecurity", "configuration": levels}]
    admission = folder / "admission.json"
    admission.write_text(
        json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": plugins})
    )
    controllers = f"{harness.CONTROLLERS},job-controller,ttl-after-finished-controller,garbage-collector-controller"
    with harness.start_cluster(
        folder,
        api_flags=[f"--admission-control-config-file={admission}"],
        controller_flags=[f"--controllers={controllers}"],
    ) as running:
        running.create_node("node")
        yield running


@pytest.fixture
def site(tmp_path, strict_cluster):
    strict_cluster.kubectl("delete", "configmaps", "--namespace=kube-system", "--selector=quorate.io/addon")
    return Site(tmp_path, strict_cluster)


def chart(*objects, **keys):
    return {"chart": "shop", "values": {"objects": list(objects)}, **keys}


def agent(name):
    pod = {
        "metadata": {"labels": {"app": name}},
        "spec": {"hostPID": True, "priorityClassName": "system-node-critical", "containers": CONTAINERS},
    }
    return shop.thing(
        "DaemonSet", name, apiVersion="apps/v1", spec={"selector": {"matchLabels": {"app": name}}, "template": pod}
    )


def job(*, hook="", **spec):
    pod = {"spec": {"restartPolicy": "Never", "containers": CONTAINERS}}
    return shop.thing(
        "Job", "once", hook=hook, apiVersion="batch/v1", spec={"backoffLimit": 0, "template": pod, **spec}
    )


def note(name, **keys):
    return {"objects": [shop.thing("ConfigMap", name)], **keys}


def test_refused_pods_stop_only_their_add_on_until_it_has_a_level(site):
    entries = {
        "plain": {"objects": [agent("plain")], "wait": False},
        "shop": chart(agent("charted"), wait=False),
        "dependent": note("dependent", needs=["shop"]),
        "free": note("free"),
    }
    for flags in (["--check"], []):
        message = site.apply(entries, *flags, fails=True)["msg"]
        assert message.count("pod_security: privileged") == message.count("hostPID") == 2
    assert set(site.objects("configmaps")) == {"free"}
    entries["shop"]["pod_security"] = "privileged"
    site.apply(entries, "--check")
    assert ENFORCE not in site.read_labels()
    site.apply(entries)
    harness.wait_for(lambda: len(site.objects("pods")) == 2, description="the pods of both agents")
    assert not site.apply(entries)["changed"]
    del entries["shop"]["pod_security"]
    site.apply(entries)
    assert ENFORCE not in site.read_labels()


def test_preview_counts_only_a_level_that_stays(site):
    site.apply({"plain": note("plain", pod_security="privileged")})
    entries = {"plain": {"objects": [agent("plain")]}, "shop": chart(agent("charted"))}
    assert site.apply(entries, "--check", fails=True)["msg"].count("hostPID") == 2
    namespace = shop.thing("Namespace", site.namespace)
    namespace["metadata"]["labels"] = {ENFORCE: "privileged"}
    site.cluster.kubectl("apply", "--server-side", "--validate=false", "-f", "-", stdin=json.dumps(namespace))
    site.apply(entries, "--check")


def test_preview_of_a_new_cluster_names_the_level(new):
    assert "pod_security: privileged" in " ".join(new.run({"objects": [agent("agent")]}, check=True)["output"].split())


def test_pods_that_an_operator_creates_later(site):
    rule = {"apiGroups": ["apps"], "resources": ["daemonsets"], "verbs": ["create"]}
    role = shop.thing("Role", "operator", apiVersion="rbac.authorization.k8s.io/v1", rules=[rule])
    entry = chart(role, job(), wait=False)
    output = site.apply({"shop": entry})["output"]
    assert "pod_security: privileged" in output
    assert 'would violate PodSecurity "restricted' in output
    site.cluster.kubectl("create", "-n", site.namespace, "-f", "-", stdin=json.dumps(agent("late")))
    health = [{"apiVersion": "apps/v1", "kind": "DaemonSet", "namespace": site.namespace, "name": "late"}]
    message = site.apply({"shop": entry | {"wait": True, "timeout": 2, "health": health}}, fails=True)["msg"]
    reader = _reader.ApiReader(
        {"master": site.cluster.server}, context=_client.build_module_context(site.cluster.access())
    )
    (symptom,) = _addons.probe_addons(_reader.ProbeContext(reader, now=time.time(), domain="", nodes=()))
    for text in (message, symptom.cause):
        assert "hostPID" in text
        assert "pod_security: privileged" in text


def test_manifests_get_the_namespace_before_the_chart_that_owns_it(site):
    definition = site.definition("size")
    definition["spec"]["scope"] = "Cluster"
    definition["spec"]["versions"].append(
        definition["spec"]["versions"][0] | {"name": "v0", "served": False, "storage": False}
    )
    entries = {
        "login": {"objects": [shop.thing("Secret", "login"), definition, site.cart(size="a")]},
        "shop": chart(shop.thing("Namespace", site.namespace), needs=["login"]),
    }
    assert "openAPIV3Schema" not in site.apply(entries, "--check")["output"]
    site.apply(entries)
    assert "login" in site.objects("secrets")
    assert not site.apply(entries)["changed"]
    site.apply({})
    assert site.objects("secrets") == {}
    assert site.cluster.get(definition["metadata"]["name"], "one") is None


def test_directory_crds_is_upgraded_and_loses_nothing_unasked(site):
    site.write(
        "shop/Chart.yaml",
        (site.folder / "shop/Chart.yaml").read_text()
        + "dependencies: [{name: unused, version: 1.0.0, condition: unused.enabled}]",
    )
    site.write("shop/values.yaml", shop.VALUES + "unused: {enabled: false}")
    for name in ("used", "unused"):
        site.write(f"shop/charts/{name}/Chart.yaml", f"{{apiVersion: v2, name: {name}, version: 1.0.0}}")
    site.write("shop/charts/unused/crds/all.yaml", yaml.safe_dump(shop.definition("unused.example.com")))

    def deploy(fields, cart, *flags, **options):
        site.write("shop/charts/used/crds/all.yaml", "---\n" + yaml.safe_dump(site.definition(*fields)))
        site.apply({"shop": chart(site.cart(**cart))}, *flags, **options)
        return site.read_cart()

    both = {"size": "a", "colour": "b"}
    deploy(["size"], {"size": "a"})
    assert site.cluster.get("crd", "carts.unused.example.com") is None
    assert deploy(["size", "colour"], both) == both
    assert deploy(["size"], both) == both
    assert deploy(["size", "color"], {"color": "b"}, fails=True) == both
    confirmation = f"--extra-vars=addons_remove=carts.{site.namespace}.example.com"
    assert deploy(["size", "color"], {"color": "b"}, confirmation) == {"color": "b"}


def test_older_definition_in_a_new_chart_or_in_manifests(site):
    site.cluster.create(site.definition("size", "colour"))
    site.write("shop/crds/all.yaml", yaml.safe_dump(site.definition("size")))
    entries = {"shop": chart(site.cart(colour="a"))}
    site.apply(entries)
    entries |= {"old": {"objects": [site.definition("size")]}, "free": note("free")}
    assert "spec.colour" in site.apply(entries, fails=True)["msg"]
    assert site.read_cart() == {"colour": "a"}
    assert "free" in site.objects("configmaps")


def test_definition_in_templates_keeps_its_fields_in_a_rollback_and_a_downgrade(site):
    old = chart(site.definition("size"))
    site.apply({"shop": old})
    site.apply({"shop": chart(site.definition("size", "colour"), job(hook="post-upgrade"), timeout=5)}, fails=True)
    assert site.statuses() == ["superseded", "failed", "deployed"]
    site.cluster.kubectl("create", "-n", site.namespace, "-f", "-", stdin=json.dumps(site.cart(colour="a")))
    assert not site.apply({"shop": old})["changed"]
    old["values"]["greeting"] = "welcome"
    assert "spec.colour" in site.apply({"shop": old}, fails=True)["msg"]
    assert site.read_cart() == {"colour": "a"}


def test_slow_hook_gets_its_time_and_no_rollback(site):
    entry = chart(job(hook="post-install,post-upgrade", activeDeadlineSeconds=900), rollback=False, wait=False)
    site.apply_with_pod("Succeeded", {"shop": entry})
    assert "--timeout=900s" in site.calls()[-1]
    entry["values"]["greeting"] = "welcome"
    assert "raise timeout" in site.apply({"shop": entry | {"timeout": 3}}, fails=True)["msg"]
    assert site.statuses() == ["deployed", "failed"]
    assert site.settings()["greeting"] == "welcome"


def test_refused_uninstall_keeps_the_release_and_what_it_needs(site):
    entries = {"login": note("login"), "shop": chart(job(hook="pre-delete"), site.definition(), needs=["login"])}
    site.apply(entries)
    manifest = site.helm("get", "manifest", "shop")
    site.apply_with_pod("Failed", {"free": note("free")}, fails=True)
    assert set(site.objects("configmaps")) == {"login", "shop", "free"}
    assert site.helm("get", "manifest", "shop") == manifest
    assert not site.apply(entries | {"free": note("free")})["changed"]


def test_job_with_a_ttl_runs_until_it_has_succeeded(site):
    entries = {"once": {"objects": [job(ttlSecondsAfterFinished=0)]}}
    for phase in ("Failed", "Succeeded"):
        output = site.apply_with_pod(phase, entries, fails=phase == "Failed")["output"]
        assert 'would violate PodSecurity "restricted' in output
        harness.wait_for(
            lambda: not site.cluster.get("-n", site.namespace, "job/once"), description="the end of the TTL"
        )
    assert not site.apply(entries)["changed"]
    assert site.apply({"once": {"objects": [job(ttlSecondsAfterFinished=0, backoffLimit=1)]}}, "--check")["changed"]
    site.apply({})
    assert site.objects("configmaps") == {}


def test_job_that_no_run_waits_for_counts_only_once_it_has_succeeded(site):
    objects = [job(ttlSecondsAfterFinished=0)]

    def apply(*, fails=False):
        for manifest in objects:
            manifest["metadata"]["namespace"] = site.namespace
        result = site.cluster.run_module("manifests", objects=objects, jobs_once=True, wait=False)
        assert bool(result.get("failed")) == fails, result
        return result.get("changed")

    site.cluster.create(shop.thing("Namespace", site.namespace))
    query = "?fieldSelector=status.phase%3DPending"
    for phase, condition in (("Failed", "Failed"), ("Succeeded", "Complete")):
        assert apply()
        assert not apply()
        harness.wait_for(lambda: site.objects("pods", query), description="a pod")
        (name,) = site.objects("pods", query)
        site.cluster.patch(f"/api/v1/namespaces/{site.namespace}/pods/{name}/status", {"status": {"phase": phase}})
        site.cluster.kubectl("wait", "-n", site.namespace, f"--for=condition={condition}", "job/once")
        assert apply() == (phase == "Failed")
        site.cluster.kubectl("wait", "-n", site.namespace, "--for=delete", "job/once")
    assert not apply()
    # Each Service passes the dry run. The second one then stops the run, after a new object and before the Job.
    spec = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30080}]}
    objects += [shop.thing("Service", name, spec=spec) for name in ("first", "second")]
    apply(fails=True)
    assert set(site.objects("services")) == {"first"}
    assert not site.cluster.get("-n", site.namespace, "job/once")
    objects.pop()
    assert apply()
    assert site.cluster.get("-n", site.namespace, "job/once")


def test_old_objects_stay_until_their_successor_is_applied(site):
    site.apply({"shop": note("old")})
    sandboxed = agent("new")
    sandboxed["spec"]["template"]["spec"]["runtimeClassName"] = "not-yet-there"
    entries = {"shop": note("rest"), "successor": {"objects": [sandboxed], "wait": False}}
    assert "hostPID" in site.apply(entries, fails=True)["msg"]
    assert set(site.objects("configmaps")) == {"old", "rest"}
    site.apply(entries | {"successor": note("new")})
    assert set(site.objects("configmaps")) == {"new", "rest"}


@pytest.mark.parametrize("fields", [("size", "colour", "weight"), ("size",)], ids=["skip_crds", "taken for older"])
def test_skipped_definition_is_applied_to_the_unchanged_release(site, fields):
    name = f"carts.{site.namespace}.example.com"
    is_newer = len(fields) > 2

    def read_fields():
        (version,) = site.cluster.get("crd", name)["spec"]["versions"]
        return set(version["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"])

    site.cluster.create(site.definition("size", "colour"))
    site.write("shop/crds/all.yaml", yaml.safe_dump(site.definition(*fields)))
    site.run(row={"skip_crds": is_newer})
    assert read_fields() == {"size", "colour"}
    assert site.run(reducible=[] if is_newer else [name])["changed"]
    assert read_fields() == set(fields)
    assert site.statuses() == ["deployed"]


def test_plan_differs_if_a_confirmation_adds_a_definition(site):
    site.cluster.create(site.definition("size", "colour"))
    site.write("shop/crds/all.yaml", yaml.safe_dump(site.definition("size")))
    site.write("action_plugins/digests.py", DIGESTS_ACTION)
    site.variables["__cluster_phase"] = "preview"

    def preview(*reducible):
        site.run(reducible=list(reducible), then=[{"digests": {}}])
        return json.loads((site.folder / "result").read_text().splitlines()[-1])["digests"]

    assert preview() == preview("others.example.com") != preview(f"carts.{site.namespace}.example.com")


def test_chart_that_only_the_server_can_render_is_checked_too(site):
    site.cluster.create(shop.thing("Namespace", site.namespace))
    site.write("shop/crds/all.yaml", yaml.safe_dump(site.definition("size")))
    site.write("shop/templates/lookup.yaml", '# {{ (lookup "v1" "Namespace" "" "default").metadata.name }}')
    objects = [shop.thing("Namespace", site.namespace), site.cart(size="a")]
    assert "hostPID" in site.refusal({"objects": [*objects, agent("agent")]})
    assert site.statuses() == []
    site.run({"objects": objects})
    assert site.read_cart() == {"size": "a"}


def test_namespace_of_others_is_not_taken_over(site):
    theirs = shop.thing("Namespace", f"{site.namespace}-theirs")
    site.cluster.create(theirs)
    assert f"{site.namespace}-theirs" in site.refusal({"objects": [theirs]})
    assert "annotations" not in site.cluster.get("namespace", f"{site.namespace}-theirs")["metadata"]
