"""The expressions and templates of a user give what they give in an ordinary task. Ansible is the judge."""

from __future__ import annotations

import base64
import json
import re

import pytest

from tests import expressions
from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

FLAGS = {
    "masters_api_server_flags": "kube-apiserver",
    "masters_controller_manager_flags": "kube-controller-manager",
    "masters_scheduler_flags": "kube-scheduler",
    "workers_kubelet_flags": "kubelet",
}
TEMPLATES = {
    "etcd_snapshot_timer_template": "/etc/systemd/system/etcd-snapshot.timer",
    "masters_pool_approver_unit_template": "/etc/systemd/system/pool-approver.service",
    "workers_system_slice_template": "/etc/systemd/system/system.slice.d/00-kubernetes.conf",
}
# No official program has the drawn flags.
OWN_BUILD = {"artifacts_extra": {"kubernetes": {"official": False}}}

SHOW_JUDGED = """
import json, pathlib
from ansible.plugins.action import ActionBase
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _reader


class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        variables = {host: _ansible.get_raw_variables(task_vars["hostvars"], host) for host in task_vars["groups"]["all"]}
        reader = _reader.InventoryReader(templar=self._templar, task_vars=task_vars, play_variable_names=())
        parsed = reader.read(task_vars["groups"], variables=variables, folder=task_vars["inventory_dir"])
        pathlib.Path(self._task.args["file"]).write_text(json.dumps(parsed.settings.values))
        return {}
"""


def get_role(variable):
    return variable.partition("_")[0]


def draw_cluster(folder, seed):
    """w0001 and w0002 are alike. The pool has the settings of w0003."""
    cluster = Cluster(folder / "cluster")
    cluster.add_workers(3)
    writer = expressions.Writer(seed, folder / "templates")
    cluster.variables |= expressions.USER_VARIABLES | OWN_BUILD
    cluster.variables["workers_kubelet_flags"] = writer.draw_flags("workers", ["user", "workers", "etcd", "cluster"])
    # The check replaces a variable that needs the defaults of its role. So most have none of them.
    sources = [["etcd"], ["addons", "user"], ["workers", "nowhere"], ["cluster"], ["masters"], ["masters", "etcd"]]
    sources = writer.shuffle([*sources, ["user"], ["etcd", "workers"], ["cluster", "masters"]])
    layouts = {
        "etcd_snapshot_timer_template": writer.shuffle(["header", "include", "plain"]),
        "masters_pool_approver_unit_template": writer.shuffle(["header", "include", "macro"]),
        "workers_system_slice_template": writer.shuffle(["header", "json", "lookup", "plain"]),
    }
    for host, source in zip(cluster.groups["masters"].values(), ("addons", "cluster", "etcd")):
        host |= {name: writer.draw_flags("masters", sources.pop()) for name in FLAGS if get_role(name) == "masters"}
        host |= {name: writer.draw_template(get_role(name), layouts[name].pop()) for name in TEMPLATES}
        host["workers_kubelet_flags"] = writer.draw_flags("workers", [source])
        host["etcd_data_directory"] = f"/data/of{writer.draw_expression('etcd', source)}/etcd"
    name = "workers_system_slice_template"
    settings = {name: writer.draw_template("workers", layouts[name].pop())}
    cluster.groups["workers"]["w0003"] |= settings
    add_pool(cluster, settings)
    return cluster


def add_pool(cluster, settings):
    cluster.variables |= {
        "artifacts_images": "registry",
        "artifacts_mirror": "https://mirror.example.com",
        "cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5, "settings": settings}},
    }


def ask_ansible(cluster, folder):
    """Return what tasks of the roles make of the variables and templates of each host, and what the check judges."""
    (folder / "action_plugins").mkdir(parents=True)
    (folder / "action_plugins/show_judged.py").write_text(SHOW_JUDGED)
    plays = [{"hosts": "m1", "gather_facts": False, "tasks": [{"show_judged": {"file": f"{folder}/judged"}}]}]
    for role, hosts in {"etcd": "masters", "masters": "masters", "workers": "all"}.items():
        names = [name for name in [*FLAGS, "etcd_data_directory"] if get_role(name) == role]
        values = "{" + ", ".join(f"'{name}': {name}" for name in names) + "}"
        (template,) = [name for name in TEMPLATES if get_role(name) == role]
        prefix = f"{folder}/{{{{ inventory_hostname }}}}"
        loads = {"name": f"quorate.kubernetes.{role}", "tasks_from": "plan" if role == "etcd" else "definition"}
        tasks = [
            {"import_role": loads, "when": False},
            {"debug": {"msg": f"VALUES {{{{ [inventory_hostname, {values}] | to_json | b64encode }}}}"}},
            {
                "template": {"src": f"{{{{ {template} }}}}", "dest": f"{prefix}.{template}"},
                "when": f"{template} is abs",
            },
        ]
        plays.append({"hosts": hosts, "gather_facts": False, "tasks": tasks})
    (folder / "judge.yml").write_text(json.dumps(plays))
    output = cluster.own_playbook(folder / "judge.yml", "--extra-vars=ansible_connection=local").ok().output
    expected = {}
    for encoded in re.findall(r"VALUES\s+([\w+/=]{20,})", output):
        host, values = json.loads(base64.b64decode(encoded))
        expected |= {(host, name): value for name, value in values.items()}
    rendered = {tuple(path.name.split(".")): path.read_text() for path in folder.glob("*_template")}
    return expected, rendered, json.loads((folder / "judged").read_text())


def read_value(files, variable):
    """Return the value of a variable as it is in the files of a host."""
    if variable in TEMPLATES:
        return files[TEMPLATES[variable]]
    if variable == "etcd_data_directory":
        return re.search(r"--data-dir=(\S+)", files["/etc/systemd/system/etcd.service"])[1]
    return dict(re.findall(r"--(drawn-\d+)=(\S+)", files[f"/etc/systemd/system/{FLAGS[variable]}.service"]))


def list_files(components):
    files = {f"/etc/systemd/system/{entry['name']}.service": entry.get("unit") for entry in components}
    return files | {file["path"]: file.get("content") for entry in components for file in entry.get("files") or ()}


def read_host(run, host):
    """Return the files that a run has sent to a host."""
    files = {}
    for name, module, arguments in run.calls:
        if name == host and module == "components":
            files |= list_files(arguments["components"])
        elif name == host and module == "timer":
            files[f"/etc/systemd/system/{arguments['name']}.timer"] = arguments.get("timer")
    return files


def read_pool(run):
    """Return the files of the definition that a run has published."""
    documents = [json.loads(given["documents"]) for _host, module, given in run.calls if module == "manifests"]
    secrets = [one for objects in documents for one in objects if one["kind"] == "Secret"]
    texts = [base64.b64decode(value) for secret in secrets for value in secret.get("data", {}).values()]
    return list_files(json.loads(next(text for text in texts if text.startswith(b"{")))["components"])


@pytest.mark.parametrize("seed", range(1, 4))
def test_hosts_get_what_an_ordinary_task_gives(tmp_path, seed):
    cluster = draw_cluster(tmp_path, seed)
    values, rendered, judged = ask_ansible(cluster, tmp_path / "judge")
    assert (len(values), len(rendered)) == (18, 10)

    run = cluster.playbook("site").ok()

    expected = values | rendered
    assert {(host, name): read_value(read_host(run, host), name) for host, name in expected} == expected
    assert {(host, name): judged[host][name] for host, name in values} == values
    of_pool = {name: value for (host, name), value in expected.items() if host == "w0003"}
    assert {name: read_value(read_pool(run), name) for name in of_pool} == of_pool
    # The stand-in comes to the same values, so the workers that are alike need no task of their own.
    again = cluster.playbook("site", "--limit=workers").ok()
    comparison = again.output.partition("TASK [Compare binaries, certificates and components]")[2].partition("TASK")[0]
    assert (re.findall(r"ok: \[(\w+)\]", comparison), again.changed) == (["w0003"], [])


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """Its etcd has the directory that an earlier release has made of the expressions in the tests."""
    cluster = Cluster(tmp_path_factory.mktemp("simulated"), masters=1)
    cluster.groups["workers"]["m1"] = {}
    cluster.variables["etcd_data_directory"] = "/var/lib/kubernetes/etcd"
    cluster.playbook("site").ok()
    return cluster


def test_template_may_name_the_variable_of_another_role_and_default_keeps_its_meaning(built, tmp_path):
    cluster = built.copy(tmp_path / "cluster")
    template = tmp_path / "scheduler.service.j2"
    lines = "# {{ etcd_snapshot_keep }} {{ container_runtime_socket }} {{ etcd_ready_timeout | default('unset') }}\n"
    template.write_text("{% include 'masters/templates/kube-scheduler.service.j2' %}" + lines)
    cluster.variables |= {
        **OWN_BUILD,
        "masters_scheduler_unit_template": str(template),
        "masters_scheduler_flags": {"drawn-1": "{{ etcd_snapshot_keep | default(3) }}"},
        # The check cannot compute it, so nothing replaces it.
        "masters_controller_manager_flags": {"drawn-1": "{{ cluster_topology.name }}-{{ pools_certificate_days }}"},
    }
    files = read_host(cluster.playbook("site").ok(), "m1")
    assert "# 7 /run/containerd/containerd.sock unset\n" in files["/etc/systemd/system/kube-scheduler.service"]
    assert read_value(files, "masters_scheduler_flags") == {"drawn-1": "3"}
    assert read_value(files, "masters_controller_manager_flags") == {"drawn-1": "kubernetes-7"}


@pytest.mark.parametrize("is_extra", [False, True], ids=["inventory", "extra variable"])
def test_directory_that_came_from_the_default_of_another_role_meets_its_guard(built, tmp_path, is_extra):
    cluster = built.copy(tmp_path / "cluster")
    moved = {"etcd_data_directory": "/var/lib/{{ cluster_name | default('own') }}/etcd"}
    cluster.variables |= {} if is_extra else moved
    run = cluster.playbook("site", *([f"--extra-vars={json.dumps(moved)}"] if is_extra else []))
    assert run.code != 0
    assert "has its data in /var/lib/kubernetes/etcd" in " ".join(run.output.split())
    assert read_host(run, "m1") == {}
