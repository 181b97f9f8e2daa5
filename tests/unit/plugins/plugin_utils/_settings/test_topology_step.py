"""The step topology reports all problems of an inventory before any connection. The tests run ansible-playbook."""

from __future__ import annotations

import dataclasses
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology_step as action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _empty_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests import limits

ROOT = Path(action.__file__).parents[3]  # the collection, below ansible_collections/quorate/kubernetes
INVENTORIES = ROOT / "inventories"

CONNECTION = '''
from pathlib import Path
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.connection import ConnectionBase

DOCUMENTATION = """
name: forbidden
short_description: Records each attempt to connect, and fails
description: For tests.
options:
  pipelining:
    description: Same option as in the plugin ssh.
    type: bool
    default: false
"""


class Connection(ConnectionBase):
    transport = "forbidden"
    has_pipelining = True

    def _connect(self):
        Path(__file__).with_name("connected").touch()
        raise AnsibleConnectionFailure("connections are forbidden")

    exec_command = put_file = fetch_file = lambda self, *args, **kwargs: self._connect()

    def close(self):
        pass
'''

CHECK = """
- name: Check
  hosts: localhost:all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check the inventory and all variables
      ansible.builtin.import_role:
        name: quorate.kubernetes.cluster
        tasks_from: check

- name: Use
  hosts: masters:workers:etcd
  gather_facts: false
  tasks:
    - name: Show the topology
      ansible.builtin.debug:
        msg: "{{ {'host': inventory_hostname, 'topology': cluster_topology} }}"
"""


@dataclasses.dataclass(frozen=True)
class Run:
    """Result of a run of ansible-playbook."""

    code: int
    output: str
    connected: bool

    @property
    def results(self) -> list[dict[str, Any]]:
        starts = [
            match.end() for match in re.finditer(r"^(?:fatal|ok): \[.*?\].*? => (?=\{)", self.output, re.MULTILINE)
        ]
        return [json.JSONDecoder().raw_decode(self.output, start)[0] for start in starts]

    @property
    def problems(self) -> list[str]:
        found = [result["failure"]["problems"] for result in self.results if "failure" in result]
        assert len(found) == 1, self.output
        assert all(set(problem) == {"where", "what", "remedy"} and all(problem.values()) for problem in found[0])
        return [f"{problem['where']}: {problem['what']}" for problem in found[0]]

    @property
    def topologies(self) -> dict[str, dict[str, Any]]:
        messages = [result["msg"] for result in self.results if isinstance(result.get("msg"), dict)]
        return {message["host"]: message["topology"] for message in messages}


class Playbook:
    """Runs a playbook with a connection plugin that fails and records each attempt."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        (folder / "connection").mkdir()
        (folder / "connection/forbidden.py").write_text(CONNECTION, encoding="utf-8")
        (folder / "ansible.cfg").write_text(
            "[defaults]\n"
            f"collections_path = {ROOT.parents[2]}\n"
            f"connection_plugins = {folder}/connection\n"
            "host_pattern_mismatch = ignore\nstdout_callback = default\nnocows = true\n",
            encoding="utf-8",
        )

    def run(self, inventory: Any, *arguments: str, playbook: str = CHECK, prefix: Sequence[str] = ()) -> Run:
        (self._folder / "play.yml").write_text(playbook, encoding="utf-8")
        path = inventory if isinstance(inventory, Path) else self._folder / "hosts.yml"
        if path is not inventory:
            path.write_text(yaml.safe_dump(inventory), encoding="utf-8")
        command = [
            *prefix,
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-i",
            str(path),
            "-c",
            "forbidden",
            *arguments,
            str(self._folder / "play.yml"),
        ]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
        environment.update(
            ANSIBLE_CONFIG=str(self._folder / "ansible.cfg"), ANSIBLE_FORCE_COLOR="0", ANSIBLE_NOCOLOR="1"
        )
        completed = subprocess.run(
            command, env=environment, cwd=self._folder, capture_output=True, text=True, timeout=900, check=False
        )
        return Run(
            completed.returncode, completed.stdout + completed.stderr, (self._folder / "connection/connected").exists()
        )


@pytest.fixture
def playbook(tmp_path: Path) -> Playbook:
    return Playbook(tmp_path)


def hosts(*names: str, **variables: Any) -> dict[str, Any]:
    """A group of hosts with addresses."""
    addresses = {name: {"ansible_host": f"192.0.2.{sum(name.encode()) % 200 + 1}"} for name in names}
    return {"hosts": {name: {**address, **variables.get(name, {})} for name, address in addresses.items()}}


GOOD: dict[str, Any] = {"masters": hosts("m1", "m2", "m3"), "workers": hosts("w1")}


def assert_refused(run: Run, *patterns: str) -> None:
    assert run.code != 0, run.output
    assert not run.connected, run.output
    missing = [pattern for pattern in patterns if not any(re.match(pattern, problem) for problem in run.problems)]
    assert missing == [], run.problems
    assert len(run.problems) == len(patterns), run.problems


def test_fake_connection_records_an_attempt(playbook: Playbook) -> None:
    run = playbook.run(
        GOOD,
        playbook="- {name: Connect, hosts: m1, gather_facts: false, tasks: [{name: Connect, ansible.builtin.ping: }]}",
    )
    assert run.code != 0
    assert run.connected


def test_all_problems_are_reported(playbook: Playbook) -> None:
    wrong = {
        "all": {
            "vars": {
                "cluster_version": "1.99.0",
                "cluster_nmae": "prod",
                "cluster_api_port": ["6443"],
                "cluster_domain": "{{ company_domain }}",
                "node_exporter_port": 9100,
            }
        },
        "masters": {
            "hosts": {
                "m1": {"ansible_host": "192.0.2.1"},
                "M1": {"ansible_host": "192.0.2.2"},
                "m3;reboot": {"ansible_host": "192.0.2.3"},
                "../m4": {"ansible_host": "192.0.2.1"},
            }
        },
        "wrokers": {"hosts": {"w1": {"ansible_host": "192.0.2.9"}}},
        "etcd": {"hosts": {"m1": {}, "e\n2": {"ansible_host": "e2.example.com"}}},
    }
    assert_refused(
        playbook.run(wrong, playbook="- import_playbook: quorate.kubernetes.site"),
        r'all hosts: cluster_version "1.99.0": Kubernetes 1.99 is not known; known are 1.35',
        r"all hosts: cluster_nmae is not a variable of quorate.kubernetes",
        r'all hosts: cluster_api_port is \["6443"\], but a whole number is needed',
        r"all hosts: cluster_domain cannot be computed: .*'company_domain' is undefined",
        r"group etcd: 2 etcd members tolerate the loss of 0",
        r"group workers: there is no host in it",
        r"group wrokers: not a group of quorate.kubernetes, and w1 not in workers",
        r"hosts M1, m1: M1, m1 would be the same node m1",
        r'hosts "../m4", "e\\n2", "m3;reboot": the name is not a valid host name',
        r'hosts "../m4", m1: .* have the same address 192.0.2.1',
    )


def test_files_that_ansible_ignores_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    for name in (
        "group_vars/all/cluster.yml",
        "group_vars/all.yml",
        "group_vars/workers.yml",
        "host_vars/w1.yml",
        "host_vars/w1.json",
    ):
        path = tmp_path / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("{}\n", encoding="utf-8")
    assert_refused(
        playbook.run(GOOD),
        "group_vars/all.yml: Ansible ignores this file, because group_vars/all/ exists",
        "host_vars/w1.json: Ansible ignores this file, because host_vars/w1.yml exists",
    )


@pytest.mark.long
def test_empty_group_masters_is_refused(playbook: Playbook) -> None:
    assert_refused(playbook.run({**GOOD, "masters": {}}), "group masters: there is no host")


def test_all_hosts_are_checked_with_limit_and_in_check_mode(playbook: Playbook) -> None:
    wrong = {"masters": hosts("m1", m1={"cluster_api_port": "x"}), "workers": hosts("w1")}
    assert_refused(playbook.run(wrong, "--limit", "w1", "--check", "--diff"), 'host m1: cluster_api_port is "x"')


def test_variables_of_the_command_line_and_the_play_are_checked(playbook: Playbook) -> None:
    play = CHECK.replace("  any_errors_fatal: true\n", "  vars: {cluster_nmae: x, cluster_name: Prod}\n", 1)
    assert_refused(
        playbook.run(GOOD, "-e", "cluster_verison=1.37.1", "-e", "cluster_api_balanced=maybe", playbook=play),
        "all hosts: cluster_nmae is not a variable",
        'all hosts: cluster_name "Prod" is not a valid name',
        "all hosts: cluster_verison is not a variable",
        'all hosts: cluster_api_balanced is "maybe"',
    )


@pytest.mark.long
def test_settings_that_would_fail_later_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    wrong = {
        "etcd_data_directory": "srv/etcd",
        "masters_audit_directory": "/var/../srv/audit",
        "restore_path": "{{ 'restore' ~ '.db' }}",
        "etcd_unit_template": "missing.j2",
        "addons_corefile_template": "{{ inventory_dir }}/templates",
        "flannel_backend": {"VNI": 1},
        "artifacts_source": "mirror",
        "pki_authority_days": -1,
        "masters_shutdown_delay": "{{ 'soon' }}",
        "node_sysctls": {"vm.swappiness\nkernel.panic": 1},
        "cluster_hooks": {
            "before_run": "{{ inventory_dir }}/none.yml",
            "after_run": "{{ inventory_dir }}/play.txt",
            "before_drain": "hooks/drain.yml",
        },
    }
    (tmp_path / "templates").mkdir()
    (tmp_path / "play.txt").write_text("a text", encoding="utf-8")
    only_here = {"workers": hosts("w1", w1={"artifacts_source": "mirror", "artifacts_mirror": "mirror.example.com"})}
    assert_refused(
        playbook.run({**GOOD, **only_here, "all": {"vars": wrong}}),
        r'all hosts: etcd_data_directory is "srv/etcd", but an absolute path of plain names, such as /var/lib/etcd, is needed',
        r'all hosts: masters_audit_directory is "/var/../srv/audit", but an absolute path',
        r'all hosts: restore_path is "restore.db", but an absolute path',
        r'all hosts: etcd_unit_template is "missing.j2", but there is no such template on the control node',
        rf'all hosts: addons_corefile_template is "{tmp_path}/templates", but there is no such template',
        r"all hosts: with flannel_backend, the Type of flannel's Backend is null",
        r"hosts m1, m2, m3: artifacts_mirror \(not set\) is not a URL",
        r'host w1: artifacts_mirror "mirror.example.com" is not a URL',
        r"all hosts: pki_authority_days is -1, but a number of days from 2 to 36500 is needed",
        r'all hosts: masters_shutdown_delay is "soon", but a duration',
        rf'all hosts: cluster_hooks.before_run is "{tmp_path}/none.yml", but it cannot be read: .*(not find|Could not)',
        rf'all hosts: cluster_hooks.after_run is "{tmp_path}/play.txt", but the file has no list of tasks',
        r'all hosts: cluster_hooks.before_drain is "hooks/drain.yml", but this path is not absolute',
        r'all hosts: node_sysctls has \{"vm.swappiness\\nkernel.panic": 1\}, but a name of a kernel setting',
    )


@pytest.mark.long
def test_docker_is_refused_with_a_version_that_is_only_tried(playbook: Playbook) -> None:
    minor = _version.NEXT_MINOR["kubernetes"]
    pools = {"gpu": {"network": "192.0.2.0/24", "maximum": 2, "settings": {"container_runtime_name": "docker"}}}
    tried = f"--extra-vars=cluster_version={minor}.0-rc.0 cluster_accept_unsupported=kubernetes={minor}"
    run = playbook.run(GOOD, tried, f"--extra-vars={json.dumps({'cluster_pools': pools})}")
    assert_refused(run, rf"pool gpu: container_runtime_name is docker, but with Kubernetes {minor}")
    assert f"Kubernetes {minor}.0-rc.0 is not supported by this collection" in run.output


@pytest.mark.long
def test_unknown_hook_is_refused(playbook: Playbook) -> None:
    run = playbook.run({**GOOD, "all": {"vars": {"cluster_hooks": {"before_drian": "/x.yml"}}}})
    assert_refused(run, 'all hosts: cluster_hooks has an unknown key "before_drian"')
    assert "Did you mean before_drain?" in run.output


@pytest.mark.long
def test_wrong_passphrase_and_key_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    settings = _authority_apply.AuthoritySettings(passphrase="right-passphrase", days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(
        _authority.AuthorityStore(str(tmp_path / "pki"), "right-passphrase"), settings
    ).carry_out()
    assert playbook.run(GOOD, "--extra-vars=pki_passphrase=right-passphrase").code == 0
    (tmp_path / "pki/etcd/ca.key").write_bytes((tmp_path / "pki/kubernetes/ca.key").read_bytes())
    run = playbook.run(GOOD, "--extra-vars=pki_passphrase=right-passphrase")
    assert_refused(run, f"{tmp_path}/pki: ca.key in .*/etcd is not the key of the first certificate")
    wrong = playbook.run(GOOD, "--extra-vars=pki_passphrase=wrong-passphrase")
    assert_refused(wrong, *[".* the passphrase is wrong"] * 5)


def test_expressions_are_evaluated_before_the_check(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / "templates").mkdir()
    for name in ("next to the playbook.j2", "mine.j2"):
        (tmp_path / "templates" / name).touch()
    right = {
        "disk": "/srv",
        "etcd_data_directory": "{{ disk }}/etcd",
        "etcd_snapshot_directory": "{{ disk }}/{{ cluster_topology.name }}",
        "etcd_unit_template": "{{ inventory_dir }}/templates/mine.j2",
        "node_sysctl_template": "next to the playbook.j2",
        "masters_scheduler_unit_template": "kube-scheduler.service.j2",
        "workers_kubelet_unit_template": "{{ cluster_topology.name }}.j2",
        "flannel_network": {"SubnetMin": "{{ cluster_topology.networks.pods | split('/') | first }}"},
        "flannel_store": "etcd",
        "artifacts_source": "mirror",
        "artifacts_mirror": "https://{{ cluster_topology.domain }}",
    }
    run = playbook.run({**GOOD, "all": {"vars": right}})
    assert run.code == 0, run.output


@pytest.mark.long
@pytest.mark.parametrize(("name", "refused"), [("site", True), ("upgrade", True), ("backup", False)])
def test_artifacts_directory_is_needed_only_by_playbooks_that_install(
    playbook: Playbook, name: str, refused: bool
) -> None:
    play = f"- {{name: Do it, import_playbook: quorate.kubernetes.{name}}}"
    wrong = {"artifacts_source": "directory", "artifacts_directory": "/nonexistent"}
    run = playbook.run({**GOOD, "all": {"vars": wrong}}, playbook=play)
    if refused:
        assert_refused(run, 'all hosts: artifacts_directory "/nonexistent" is not a directory on the control node')
    else:
        assert run.connected, run.output


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "refused"), [("site", True), ("upgrade", True), ("backup", False), ("status", False), ("diagnose", False)]
)
def test_even_number_of_members_stops_only_playbooks_that_add_hosts(playbook, name, refused):
    """A cluster has two members after `remove` of a dead master, and needs its backups more than ever."""
    play = f"- {{name: Do it, import_playbook: quorate.kubernetes.{name}}}"
    run = playbook.run({**GOOD, "masters": hosts("m1", "m2")}, playbook=play)
    if refused:
        assert_refused(run, "group masters: 2 etcd members")
    else:
        assert run.connected, run.output


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "refused"),
    [
        ("site", ["hosts m1, m2, m3: masters_encrypted_resources has secret", "all hosts: workers_kubelet_config"]),
        ("restore", ["all hosts: workers_kubelet_config"]),
        ("backup", []),
        ("heal", []),
        ("renew_certificates", []),
        ("status", []),
    ],
)
def test_wrong_setting_stops_only_playbooks_that_would_apply_it(playbook, name, refused):
    settings = {"masters_encrypted_resources": ["secret"], "workers_kubelet_config": {"cpuManagerPolicy": "Static"}}
    play = f"- {{name: Do it, import_playbook: quorate.kubernetes.{name}}}"
    run = playbook.run({**GOOD, "all": {"vars": settings}}, playbook=play)
    if refused:
        assert_refused(run, *refused)
    else:
        assert run.connected, run.output
    assert "Write secrets" in " ".join(run.output.split())


def test_all_hosts_get_the_same_topology(playbook: Playbook) -> None:
    run = playbook.run(
        {
            **GOOD,
            "workers": hosts("w1", w1={"cluster_name": "{{ 'pr' ~ 'od' }}"}),
            "all": {"vars": {"cluster_name": "prod"}},
        }
    )
    assert run.code == 0, run.output
    assert not run.connected
    assert sorted(run.topologies) == ["m1", "m2", "m3", "w1"]
    assert all(topology == run.topologies["m1"] for topology in run.topologies.values())
    assert run.topologies["w1"]["name"] == "prod"
    assert run.topologies["w1"]["etcd"] == ["m1", "m2", "m3"]


@pytest.mark.long
def test_a_second_playbook_in_one_call_is_refused(playbook: Playbook) -> None:
    """The second playbook would use groups and results of the first one."""
    run = playbook.run(GOOD, playbook=CHECK + CHECK)
    assert run.code != 0
    assert sorted(run.topologies) == ["m1", "m2", "m3", "w1"], "the first playbook must have finished"
    assert "Call ansible-playbook once for each playbook" in " ".join(run.output.split())


@pytest.mark.long
def test_topology_is_complete_with_a_limit(playbook: Playbook) -> None:
    # A variable that depends on the topology cannot be checked yet, and is not an error.
    run = playbook.run(
        {**GOOD, "all": {"vars": {"node_packages": {"x": "{{ cluster_topology.domain }}"}}}}, "--limit", "w1"
    )
    assert run.code == 0, run.output
    assert list(run.topologies) == ["w1"]
    assert sorted(run.topologies["w1"]["hosts"]) == ["m1", "m2", "m3", "w1"]


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "layout", "counts"),
    [
        pytest.param("../examples/cluster/inventory", "stacked", (3, 3, 2), id="stacked"),
        pytest.param("external", "external", (3, 2, 1), id="external"),
        pytest.param("single", "stacked", (1, 1, 1), id="single"),
        pytest.param("one_master", "stacked", (1, 1, 3), id="one_master"),
    ],
)
def test_example_inventories(
    playbook: Playbook, tmp_path: Path, name: str, layout: str, counts: tuple[int, int, int]
) -> None:
    # Use a copy, because a run writes its lock into the directory of the inventory.
    run = playbook.run(Path(shutil.copytree(INVENTORIES / name, tmp_path / name)))
    assert run.code == 0, run.output
    topology = next(iter(run.topologies.values()))
    assert topology["layout"] == layout
    assert tuple(len(topology[group]) for group in ("etcd", "masters", "workers")) == counts


RECORD = "etcd_replaced.txt"
REPLACED = "m2 replaced by s1 at 2026-11-21T12:00:00Z\n"


def test_recorded_spare_is_an_etcd_member(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / RECORD).write_text(REPLACED, encoding="utf-8")
    run = playbook.run({**GOOD, "etcd_spares": hosts("s1")})
    assert run.code == 0, run.output
    topology = run.topologies["m1"]
    assert (topology["etcd"], topology["etcd_spares"], topology["etcd_replaced"]) == (
        ["m1", "m3", "s1"],
        [],
        {"m2": "s1"},
    )
    assert "m2" in topology["masters"]
    assert (tmp_path / RECORD).read_text(encoding="utf-8") == REPLACED


@pytest.mark.long
@pytest.mark.parametrize(
    ("arguments", "remains"),
    [pytest.param((), False, id="removed"), pytest.param(("--check",), True, id="not in check mode")],
)
def test_record_is_removed_once_the_inventory_is_changed(
    playbook: Playbook, tmp_path: Path, arguments: tuple[str, ...], remains: bool
) -> None:
    (tmp_path / RECORD).write_text(REPLACED, encoding="utf-8")
    run = playbook.run({**GOOD, "etcd": hosts("m1", "m3", "s1")}, *arguments)
    assert run.code == 0, run.output
    assert run.topologies["m1"]["etcd_replaced"] == {}
    assert (REPLACED in (tmp_path / RECORD).read_text(encoding="utf-8").splitlines(keepends=True)) is remains


@pytest.mark.long
def test_a_record_that_cannot_be_read_is_refused(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / RECORD).write_text("m2 is now s1\n", encoding="utf-8")
    assert_refused(playbook.run(GOOD), r"all hosts: Line 1 of etcd_replaced.txt cannot be read")


EXPELLED = "w9 expelled at 2026-11-21T12:00:00Z, its certificates end by 2999-11-21T12:00:00Z\n"
EXPIRED = "w8 expelled at 2016-11-21T12:00:00Z, its certificates end by 2017-11-21T12:00:00Z\n"


@pytest.mark.long
def test_expelled_hosts_are_recorded_until_their_certificates_expire(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / "expelled_hosts.txt").write_text(EXPIRED + EXPELLED, encoding="utf-8")
    run = playbook.run(GOOD)
    assert run.code == 0, run.output
    assert run.topologies["m1"]["expelled"] == {"w9": EXPELLED.strip()}
    assert (tmp_path / "expelled_hosts.txt").read_text(encoding="utf-8") == EXPELLED


def test_expelled_host_in_the_inventory_is_refused(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / "expelled_hosts.txt").write_text(EXPELLED.replace("w9", "w1"), encoding="utf-8")
    assert_refused(playbook.run(GOOD), r"host w1: it was expelled on 2026-11-21")


@pytest.mark.long
def test_damaged_record_of_expelled_hosts_is_refused(playbook: Playbook, tmp_path: Path) -> None:
    (tmp_path / "expelled_hosts.txt").write_text("w9\n", encoding="utf-8")
    assert_refused(playbook.run(GOOD), r"all hosts: Line 1 of expelled_hosts.txt cannot be read")


STAGES = f"""
{CHECK}
- name: Decide a further part
  hosts: m1
  gather_facts: false
  tasks:
    - name: Decide it
      quorate.kubernetes.step: {{run: _plan/_run/_run_plan_step.py, part: survey}}

    - name: Show the part
      ansible.builtin.debug:
        msg: "before: {{{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}}}"

    - name: Check the inventory
      ansible.builtin.import_role: {{name: quorate.kubernetes.cluster, tasks_from: check}}
      vars:
        __cluster_run: "{{{{ cluster_topology.run }}}}"

    - name: Show the parts
      ansible.builtin.debug:
        msg: "after: {{{{ lookup('quorate.kubernetes.plan', 'survey.etcd') }}}} {{{{ lookup('quorate.kubernetes.plan', 'cluster.nodes') }}}}"
"""


@pytest.mark.long
def test_next_stage_of_a_run_has_its_own_plan(playbook: Playbook) -> None:
    run = playbook.run({"masters": hosts("m1"), "workers": hosts("w1")}, playbook=STAGES)
    assert run.code == 0, run.output
    assert "before: ['m1']" in run.output
    assert "after: [] ['m1', 'w1']" in run.output


INI = "[masters]\nm1 ansible_ssh_host=192.0.2.11\n[workers]\nw1 ansible_host=192.0.2.21\n"


def write(folder: Path, files: dict[str, str]) -> Path:
    """Write files, and return the folder `inventory` among them."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    return folder / "inventory"


def showing(values: dict[str, str], *, roles: list[str]) -> str:
    """A playbook that checks the inventory, and then shows expressions on each host with the variables of these roles."""
    files = [str(path) for role in roles for path in sorted(ROOT.glob(f"roles/{role}/vars/**/*.yml"))]
    loads = [
        {"import_role": {"name": f"quorate.kubernetes.{role}", "tasks_from": "main"}, "when": False} for role in roles
    ]
    shown = (
        "{{ {'host': inventory_hostname, 'topology': {"
        + ", ".join(f"'{name}': {value}" for name, value in values.items())
        + "}} }}"
    )
    play = {
        "hosts": "masters:workers",
        "gather_facts": False,
        "vars_files": files,
        "tasks": [*loads, {"debug": {"msg": shown}, "vars": {"ansible_facts": {"host_observation": {}}}}],
    }
    return yaml.safe_dump([yaml.safe_load(CHECK)[0], play], width=10**6)


RENDERED = showing(
    {
        "unit": f"lookup('template', '{ROOT}/roles/masters/templates/kube-apiserver.service.j2')",
        "admission": "__masters_admission_config",
        "encrypted": "__masters_encrypted",
        "pki": "[pki_directory, masters_pki_directory]",
    },
    roles=["masters", "pki"],
)
AS_TEXT = {
    "masters_admission_plugins": "[AlwaysPullImages, PodNodeSelector]",
    "masters_api_server_flags": '{"profiling": true, "audit-log-maxage": null}',
    "masters_pod_security_exempt_namespaces": "kube-system,no",
    "masters_encryption": "false",
}


def assert_converted(shown: dict[str, Any]) -> None:
    assert (
        "--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs,EventRateLimit,AlwaysPullImages,PodNodeSelector "
        in shown["unit"]
    )
    assert ("--profiling=true" in shown["unit"], "audit-log-maxage" in shown["unit"]) == (True, False)
    assert '"namespaces": ["kube-system", "no"]' in json.dumps(shown["admission"])
    assert "secrets" not in shown["encrypted"]


@pytest.mark.long
def test_roles_get_the_text_of_an_ini_file_converted(playbook: Playbook, tmp_path: Path) -> None:
    variables = "".join(f"{name}={value}\n" for name, value in AS_TEXT.items())
    own = (
        "masters_api_server_flags: {v: '{{ nothing | default(omit) }}', event-ttl: '{{ masters_ready_timeout }}m',"
        " external-hostname: '{{ cluster_name }}'}"
    )
    # The master overrides the flags of all hosts.
    own_line = f"masters_api_server_flags='{AS_TEXT['masters_api_server_flags']}'"
    hosts = INI.replace("192.0.2.11", f"192.0.2.11 {own_line}")
    files = {"inventory/hosts": f"{hosts}[masters:vars]\n{variables}", "inventory/group_vars/all.yml": own}
    run = playbook.run(write(tmp_path, files), playbook=RENDERED)
    assert run.code == 0, run.output
    assert_converted(run.topologies["m1"])
    assert "--advertise-address=192.0.2.11 " in run.topologies["m1"]["unit"]
    other = run.topologies["w1"]["unit"]
    assert [
        text in other for text in ("--event-ttl=90m", "--external-hostname=kubernetes", "--v=", "AlwaysPullImages")
    ] == [
        True,
        True,
        False,
        False,
    ]


@pytest.mark.long
def test_roles_read_the_text_of_extra_variables(playbook: Playbook) -> None:
    run = playbook.run(GOOD, *(f"--extra-vars={name}='{value}'" for name, value in AS_TEXT.items()), playbook=RENDERED)
    assert run.code == 0, run.output
    assert_converted(run.topologies["m1"])


@pytest.mark.long
def test_roles_get_other_spellings_converted(playbook: Playbook, tmp_path: Path) -> None:
    written = "etcd_ready_timeout=2m\netcd_data_directory=/srv/etcd/\netcd_compact=Never\nheal_every=1m\n"
    files = {
        "inventory/hosts": f"{INI}[all:vars]\n{written}",
        "inventory/group_vars/all.yml": "masters_scheduler_flags: {v: 1}\npki_backup_unit: '{{ inventory_hostname }}'",
        "inventory/group_vars/masters.yml": "masters_scheduler_flags: {v: 2}",
    }
    shown = {
        "etcd": "[etcd_ready_timeout | int, etcd_data_directory, etcd_compact]",
        "timer": "hostvars.localhost.heal_every | int",
        "renew": "__pki_renew",
    }
    extra = ("-e", "pki_renew=[etcd,kubelet]", "-e", "diagnose_hosts=m1, w1")
    run = playbook.run(write(tmp_path, files), *extra, playbook=showing(shown, roles=["pki"]))
    assert run.code == 0, run.output
    assert run.topologies["m1"] == {"etcd": [120, "/srv/etcd", "never"], "timer": 60, "renew": ["etcd", "kubelet"]}
    assert set(re.findall(r"WARNING\]: ([a-z]+_\w+)", run.output)) == {"diagnose_hosts"}


@pytest.mark.long
def test_variable_for_hosts_that_do_not_read_it_is_refused(playbook: Playbook, tmp_path: Path) -> None:
    run = playbook.run(write(tmp_path, {"inventory/hosts": f"{INI}[workers:vars]\naddons_headlamp=true\n"}))
    assert_refused(run, "host w1: addons_headlamp has no effect there")


@pytest.mark.long
def test_extra_variable_that_roles_would_misread_is_refused_with_its_form(playbook: Playbook) -> None:
    run = playbook.run(GOOD, "-e", "etcd_ready_timeout=2m masters_ready_timeout=120 node_clock_skew=2")
    assert_refused(run, "all hosts: etcd_ready_timeout has to be converted")
    assert "Write it as 120" in run.output


@pytest.mark.long
def test_every_empty_variable_has_its_default_in_the_roles(playbook: Playbook) -> None:
    known = _expressions.load_declared_variables()
    set_by_playbooks = ("artifacts_state", "pki_renew_before_days")
    refused = [
        name for name, spec in known.specs.items() if _empty_values.check_value(name, None, spec=spec, is_literal=True)
    ]
    names = [
        name for name in known.specs if known.means_default(name, None) and name not in (*set_by_playbooks, *refused)
    ]
    from_topology = (
        "node_address",
        "node_name",
        "node_labels",
        "node_taints",
        "node_zone",
        "node_region",
        "node_metrics",
        "node_logs",
    )
    from_topology += ("node_address_ipv6", "node_ignores_network_policy")
    read = {name: name for name in names if not name.startswith("cluster_") and name not in from_topology}
    play = showing(read, roles=[role for role in known.roles if role != "cluster"])
    one = {"masters": hosts("m1"), "workers": hosts("m1")}
    empty, unset = (
        playbook.run({**one, "all": {"vars": given}}, playbook=play) for given in (dict.fromkeys(names), {})
    )
    assert (empty.code, unset.code) == (0, 0), empty.output + unset.output
    assert empty.topologies["m1"] == unset.topologies["m1"]


def test_converted_values_are_not_printed(playbook: Playbook) -> None:
    run = playbook.run({**GOOD, "all": {"vars": {"log_shipper_headers": "{token: s3cr3t}"}}}, "-vvv")
    assert (run.code, "s3cr3t" in run.output) == (0, False), run.output


@pytest.mark.long
def test_defaults_in_expressions_leave_the_filter_default_alone(playbook: Playbook) -> None:
    given = {
        "cluster_api_endpoint": "api.example.com:{{ cluster_api_port }}",
        "node_zone": "{{ node_region | default('a') }}",
    }
    topology = playbook.run({**GOOD, "all": {"vars": given}}).topologies["m1"]
    assert (topology["api"]["endpoint"], topology["hosts"]["w1"]["zone"]) == ("https://api.example.com:6443", "a")


@pytest.mark.long
def test_fallback_for_the_topology_is_not_judged_in_place_of_the_value(playbook: Playbook) -> None:
    settings = {
        "workers_kubelet_config": {"maxPods": "{{ cluster_topology.dns_port | default('unknown') }}"},
        "node_zone": "{{ cluster_topology.name | default('a') }}",
    }
    run = playbook.run({**GOOD, "all": {"vars": settings}})
    assert_refused(run, "all hosts: node_zone cannot be computed, because it is needed before cluster_topology")


@pytest.mark.long
def test_aliases_behind_an_expression_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    bomb: list[Any] = ["a"]
    for _level in range(9):
        bomb = [bomb] * 10
    settings = {"my_config": {"a": bomb}, "inner": "{{ my_config }}", "workers_kubelet_config": "{{ inner }}"}
    texts = f"my_text: &text {'a' * 100_000}\nmy_texts: {{a: [{'*text, ' * 100_000}]}}\n"
    settings["workers_kube_proxy_config"] = "{{ my_texts }}"
    # In the inventory file, Ansible itself would expand them.
    write(tmp_path, {"group_vars/all.yml": yaml.safe_dump(settings) + texts})
    assert_refused(
        playbook.run(GOOD, prefix=limits.CAPPED),
        "all hosts: workers_kube_proxy_config uses my_texts, which has more than 64,000,000 characters",
        "all hosts: workers_kubelet_config uses my_config, which has more than 1,000,000 items",
    )


@pytest.mark.long
def test_values_that_cannot_be_computed_or_converted_are_refused(playbook: Playbook) -> None:
    deep: Any = 1
    for _level in range(65):
        deep = {"a": deep}
    wrong = {
        "node_address": "{{ ansible_default_ipv4.address }}",
        "node_zone": "{{ cluster_topology.name }}",
        "flannel_network": deep,
    }
    assert_refused(
        playbook.run({**GOOD, "all": {"vars": wrong}}, "-e", "etcd_ready_timeout="),
        "all hosts: node_address cannot be computed, because it uses a fact, and the playbooks gather no facts",
        "all hosts: node_zone cannot be computed, because it is needed before cluster_topology",
        "all hosts: flannel_network is nested more than 64 levels deep",
        "all hosts: etcd_ready_timeout is empty, but cannot get its default",
    )


@pytest.mark.long
def test_foreign_variables_are_not_evaluated(playbook: Playbook) -> None:
    foreign = {
        "node_exporter_address": "{{ nothing }}",
        "monitoring_team": "{{ nothing }}",
        "cluster_id": 7,
        "kube_version": "1.30.0",
    }
    run = playbook.run({**GOOD, "all": {"vars": {**foreign, "cluster_foreign_variables": ["cluster_id", "kube_*"]}}})
    assert run.code == 0, run.output
    assert "quorate.kubernetes has no variable monitoring_team." in " ".join(run.output.split())


@pytest.mark.long
@pytest.mark.parametrize("keyword", ["vars: {cluster_name: kubernetes, site: b}", "vars_files: [more.yml]"])
def test_variables_of_the_play_win_also_if_they_are_the_default(
    playbook: Playbook, tmp_path: Path, keyword: str
) -> None:
    write(tmp_path, {"more.yml": "{cluster_name: kubernetes, site: b}"})
    play = CHECK.replace("  any_errors_fatal: true\n", f"  {keyword}\n", 1)
    given = {"vars": {"cluster_name": "prod", "site": "a", "node_zone": "{{ site }}"}}
    topology = playbook.run({name: {**group, **given} for name, group in GOOD.items()}, playbook=play).topologies["m1"]
    assert (topology["name"], topology["hosts"]["w1"]["zone"]) == ("kubernetes", "b")


@pytest.mark.long
def test_files_that_ansible_has_read_in_part_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    files = {
        "inventory/hosts": INI + "[etcd]\ne1 ansible_host = 192.0.2.31\n",
        "inventory/admin.kubeconfig": "kind: Config\n",
    }
    assert_refused(
        playbook.run(write(tmp_path, files)), ".*/inventory/hosts: Ansible has not read this file to its end"
    )


@pytest.mark.long
def test_variables_that_ansible_does_not_read_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    files = {
        "inventory/hosts": INI,
        "inventory/group_vars/all.YML": "cluster_name: a",
        "group_vars/workers.yml": "node_zone: a",
    }
    assert_refused(
        playbook.run(write(tmp_path, files), playbook="- import_playbook: quorate.kubernetes.backup"),
        ".*/all.YML: Ansible does not read this file, because its name does not end with .yml",
        ".*/workers.yml: Ansible does not read this file, because it reads group_vars only in .*/inventory/group_vars. So node_zone",
    )


@pytest.mark.long
def test_hosts_in_subfolders_share_one_folder(playbook: Playbook, tmp_path: Path) -> None:
    masters, _section, workers = INI.partition("[workers]")
    inventory = write(tmp_path, {"inventory/a/hosts": masters, "inventory/b/hosts": f"[workers]{workers}"})
    run = playbook.run(inventory, "--limit", "w1", playbook=RENDERED)
    assert run.topologies["w1"]["pki"] == [f"{inventory}/pki"] * 2, run.output


@pytest.mark.long
def test_hosts_without_a_file_need_a_place_for_the_cas(playbook: Playbook, tmp_path: Path) -> None:
    add = "- {hosts: localhost, gather_facts: false, tasks: [add_host: {name: m1, ansible_host: 192.0.2.11, groups: [masters, workers]}]}\n"
    play = add + showing({"places": "[pki_admin_kubeconfig, inventory_dir]"}, roles=["pki"])
    assert_refused(playbook.run({}, playbook=play), "all hosts: no host comes from an inventory file")
    run = playbook.run({}, "-e", f"pki_directory={tmp_path}/own/pki", playbook=play)
    assert run.topologies["m1"]["places"] == [f"{tmp_path}/own/admin.kubeconfig", f"{tmp_path}/own"], run.output


@pytest.mark.long
def test_expressions_in_settings_of_other_installers_are_evaluated(playbook: Playbook) -> None:
    given = {
        "ip": "{{ private | default(ansible_host) }}",
        "kube_version": "v{{ cluster_version }}",
        "dns_domain": "example.com",
    }
    run = playbook.run({**GOOD, "workers": hosts("w1", w1={"private": "198.51.100.1"}), "all": {"vars": given}})
    assert_refused(run, 'host w1: ip is "198.51.100.1" and would have no effect')


@pytest.mark.long
def test_empty_lists_and_mappings_in_extra_variables_are_the_default(playbook: Playbook) -> None:
    run = playbook.run(
        GOOD, "-e", '{"masters_api_server_flags": null, "masters_admission_plugins": null}', playbook=RENDERED
    )
    assert run.code == 0, run.output
    assert (
        "--enable-admission-plugins=NodeRestriction,DenyServiceExternalIPs,EventRateLimit "
        in run.topologies["m1"]["unit"]
    )


@pytest.mark.long
def test_folders_of_another_role_work_in_expressions(playbook: Playbook, tmp_path: Path) -> None:
    given = {"etcd_snapshot_destination": "{{ pki_archive_directory }}/etcd"}
    run = playbook.run(
        {**GOOD, "all": {"vars": given}}, playbook=showing({"to": "etcd_snapshot_destination"}, roles=["etcd"])
    )
    assert run.topologies["m1"]["to"] == f"{tmp_path}/snapshots/etcd", run.output


@pytest.mark.long
def test_a_refusal_of_found_addresses_does_not_deny_that_hosts_were_read(playbook: Playbook) -> None:
    again = """
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: quorate.kubernetes.cluster, tasks_from: check}
      vars: {__cluster_run: "{{ cluster_topology.run }}", __cluster_addresses: {m1: 192.0.2.1, w1: 192.0.2.1}}
"""
    run = playbook.run({"masters": {"hosts": {"m1": {}}}, "workers": {"hosts": {"w1": {}}}}, playbook=CHECK + again)
    assert_refused(run, "all hosts: m1, w1 have the same address")
    assert ("only been read" in run.output, "No host has been contacted" in run.output) == (True, False)


def test_empty_guards_and_misread_values_are_refused(playbook: Playbook, tmp_path: Path) -> None:
    unset = "{{ lookup('ansible.builtin.env', 'QUORATE_NOT_SET') }}"
    given = {
        **dict.fromkeys(("pki_passphrase", "etcd_snapshot_destination"), unset),
        "masters_api_server_flags": {"authorization-config": unset, "event-ttl": "{{ 60 * 60 }}"},
        "flannel_network": "{{ ('{\"a\": ' * 70 ~ 1 ~ '}' * 70) | from_json }}",
        "pki_archive_passphrase": "s3cr3t {{ nothing }}",
        "kube_vip_address": "192.0.2.100",
    }
    files = {
        "inventory/hosts": f"{INI}[all:vars]\ncluster_network=None\n",
        "inventory/group_vars/all.json": json.dumps(given),
    }
    run = playbook.run(write(tmp_path, files), "-e", "cluster_plan_approved=", "-e", "artifacts_lock_file=null")
    assert_refused(
        run,
        *(
            f"all hosts: {name} is empty"
            for name in ("pki_passphrase", "etcd_snapshot_destination", "cluster_plan_approved")
        ),
        "all hosts: authorization-config in masters_api_server_flags is empty",
        "all hosts: event-ttl in masters_api_server_flags is .?3600.?, but a duration",
        "all hosts: flannel_network is nested more than 64 levels",
        "all hosts: pki_archive_passphrase cannot be computed: 'nothing' is undefined",
        "all hosts: kube_vip_address is a setting of another installer",
        "all hosts: cluster_network is null",
        'all hosts: artifacts_lock_file is the text "null"',
    )


def test_backup_refuses_an_empty_passphrase(playbook: Playbook) -> None:
    run = playbook.run(GOOD, "-e", "pki_archive_passphrase=", playbook="- import_playbook: quorate.kubernetes.backup")
    assert_refused(run, "all hosts: pki_archive_passphrase is empty")


@pytest.mark.long
def test_empty_limit_is_refused(playbook: Playbook) -> None:
    assert_refused(playbook.run(GOOD, "--limit="), "--limit: it is empty")


def test_roles_get_what_is_meant(playbook: Playbook) -> None:
    given = {
        "artifacts_lock_file": "none",
        "pki_passphrase": "{{ omit }}",
        "pki_archive_passphrase": "",
        "etcd_quota_bytes": "{{ 2**33 / 2 }}",
        "node_sysctls": {"a.b": 2.0},
        "node_zone": "{{ ansible_facts.zone | default('a') }}",
        "worker_batch": 3,
    }
    values = {name: f"{name} | string" for name in ("artifacts_lock_file", "etcd_quota_bytes", "node_sysctls")}
    play = showing({**values, "approved": "cluster_topology.pipeline.approved"}, roles=[])
    run = playbook.run({**GOOD, "all": {"vars": given}}, "-e", "cluster_plan_approved=none", playbook=play)
    assert run.code == 0, run.output
    assert run.topologies["m1"] == {
        "approved": "",
        "artifacts_lock_file": "",
        "etcd_quota_bytes": str(2**32),
        "node_sysctls": "{'a.b': 2}",
    }
    output = " ".join(run.output.split())
    assert ("node_zone asks for ansible_facts.zone" in output, "worker_batch. It has workers_batch." in output) == (
        True,
        True,
    )


def test_manifests_are_read_before_any_connection(playbook: Playbook, tmp_path: Path) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData:\n  pin: 918273645\n"
    (tmp_path / "app").mkdir()
    (tmp_path / "app/broken.yaml").write_text("kind: A\n b: c\n")
    (tmp_path / "app/secret.yaml").write_bytes(_ansible.create_vault("password").encrypt(secret))
    (tmp_path / "password").write_text("password")
    variables = {
        "addons_files": ["app", "gone"],
        "addons_text": "../manifests",
        # A single object counts as a list of one.
        "addons_objects": yaml.safe_load(secret),
        "addons_cloud_objects": 918273645,
    }
    inventory = {**GOOD, "all": {"vars": variables}}
    run = playbook.run(
        inventory,
        "--limit=w1",
        "--vault-password-file=password",
        "-vvv",
        playbook="- import_playbook: quorate.kubernetes.site",
    )
    assert_refused(
        run,
        "addons_files: app/broken.yaml, line 2: this is not valid YAML",
        'addons_files: app/secret.yaml, line 5: Secret "login": a value of its stringData is not text',
        f"addons_files: gone: the control node has no {tmp_path}/gone",
        "inventory: addons_text: this looks like a path",
        r'inventory: addons_objects\[0\]: Secret "login": a value of its stringData is not text',
        r"all hosts: addons_cloud_objects is \(secret\), but a list is needed",
    )
    assert "918273645" not in run.output


@pytest.mark.long
def test_playbook_that_applies_no_manifests_does_not_need_them(playbook: Playbook) -> None:
    run = playbook.run(
        {**GOOD, "all": {"vars": {"addons_files": ["gone"]}}}, playbook="- import_playbook: quorate.kubernetes.status"
    )
    assert (run.connected, "addons_files" in run.output) == (True, False), run.output


@pytest.mark.long
def test_partial_answer_of_a_dynamic_inventory_is_named(playbook: Playbook) -> None:
    workers = {
        "null": {"ansible_host": "203.0.113.1", "node_address": "{{ private_ip }}", "private_ip": None},
        "literal": {"ansible_host": "203.0.113.2", "node_address": ""},
        "intended": {"ansible_host": "10.0.1.1", "node_address": "{{ private_ip | default('') }}"},
        "absent": {"ansible_host": "203.0.113.3"},
        "stopped": {"ansible_host": None, "node_address": "10.0.1.2", "node_zone": "{{ zone }}", "zone": ""},
    }
    masters = {
        f"m{number}": {"ansible_host": f"198.51.100.{number}", "node_address": f"10.0.0.{number}"}
        for number in (1, 2, 3)
    }
    run = playbook.run({"masters": {"hosts": masters}, "workers": {"hosts": workers}})
    assert re.findall(r"WARNING\]: (.*?): (\w+) is (empty|not set)", run.output) == [
        ("stopped", "ansible_host", "empty"),
        ("literal, null", "node_address", "empty"),
        ("stopped", "node_zone", "empty"),
        ("absent", "node_address", "not set"),
    ], run.output
    assert [name for name, host in run.topologies["m1"]["hosts"].items() if host["lacks_address"]] == [
        "literal",
        "null",
    ]
