"""The commands and files that a page shows are valid, and its output comes from a run."""

from __future__ import annotations

import re
import textwrap

import pytest

from tests.manual import examples, pages, shell

SITE = "ansible-playbook quorate.kubernetes.site"
ALL = "# inventory/group_vars/all.yml"
FOUR_MASTERS = "# inventory/hosts.yml\nmasters: {hosts: {'192.0.2.[1:4]': {}}}\nworkers: {hosts: {192.0.2.5: {}}}"


@pytest.fixture(scope="module")
def checker(tmp_path_factory):
    result = examples.Checker(tmp_path_factory.mktemp("examples"))
    yield result
    result.close()


def fenced(language, text):
    return f"```{language}\n{text}\n```\n"


@pytest.mark.parametrize("page", [*pages.for_users(), *pages.of_roles()], ids=pages.label)
def test_examples_are_valid(page, checker):
    problems = checker.problems(page)
    assert not problems, "\n".join(problems)


def test_output_is_filled_in():
    empty = [
        str(block)
        for page in pages.for_users()
        for block in pages.blocks(page)
        if block.output and not block.text.strip()
    ]
    assert empty == [], "the scenario manual fills these blocks"


@pytest.mark.parametrize(
    ("language", "text", "problem"),
    [
        ("sh", "for host in m1 m2; do echo $host", "syntax error"),
        ("sh", "$ kubectl get nodes", "a prompt"),
        ("sh", f"{SITE} --dry-run", "unrecognized arguments: --dry-run"),
        ("sh", "ansible-vault make secret.yml", "invalid choice"),
        ("sh", f"A=b {SITE}s | tee log", "no playbook quorate.kubernetes.sites"),
        ("sh", "ansible-playbook -i inventory/hosts.yml site.yml", "needs no -i"),
        ("sh", "ansible-playbook -i inventories/lab quorate.kubernetes.site", "-i inventories/lab is no file"),
        ("sh", f"{SITE} \\\n  -e dry_run=true", "no variable dry_run"),
        ("sh", f"{SITE} -e status_wait=soon", "status_wait"),
        ("sh", f"{SITE} -e @absent.yml", "absent.yml"),
        ("yaml", f"{ALL}\na: [", "expected"),
        ("yaml", f"{ALL}\ncluster_verison: 1.37.1", "cluster_verison"),
        ("yaml", f"{ALL}\ncluster_pod_network: 192.0.2.0/24", "cluster_pod_network"),
        ("yaml", f"{ALL}\naddons_files: [absent]", "absent"),
        ("yaml", "# inventory/group_vars/master.yml\netcd_quota_bytes: 4294967296", "master.yml"),
        # These two are valid alone, but not together with the tutorial.
        ("yaml", "# inventory/group_vars/all/addons.yml\naddons_storage: true", "group_vars/all.yml"),
        ("yaml", "# inventory/host_vars/w1.yml\nansible_host: 10.247.0.1", "cluster_pod_network"),
        ("yaml", FOUR_MASTERS, "cluster_allow_even_etcd"),
        ("yaml", "# inventory/manifests/a.yml\nkind: Namespace\nmetadata: {name: a}", "apiVersion"),
        ("yaml", "# hooks/a.yml\n- {ansible.builtin.debug: {msg: a}, wen: true}", "wen"),
        ("yaml", "# a.pools.yml\nplugin: quorate.kubernetes.pools\nconfig: a", "no option config"),
        ("yaml", "cluster_version: 1.37.1", "must be a comment with a path"),
        ("yaml", "# group_vars/all.yml\ncluster_version: 1.37.1", "must be a comment with a path"),
        ("ini", "# ansible.cfg\nforks = 50", "no section headers"),
        ("json", "{a: 1}", "double quotes"),
        ("text", "HEALTHY", "output needs"),
        ("", "kubectl get nodes", "no test reads"),
    ],
)
def test_wrong_example_is_found(language, text, problem, checker, page_with):
    (found,) = checker.problems(page_with(fenced(language, text)))
    assert problem in found


def test_inventory_is_checked_with_the_command_of_its_section(checker, page_with):
    inventory, command = fenced("yaml", FOUR_MASTERS), fenced("sh", f"{SITE} -e cluster_allow_even_etcd=true")
    assert checker.problems(page_with(inventory + command)) == []
    assert len(checker.problems(page_with(f"{inventory}## Other\n{command}"))) == 1


@pytest.mark.parametrize(
    ("script", "commands"),
    [
        ("a 'b | c' \\\n  d  # e\n# f\ng", [["a", "b | c", "d"], ["g"]]),
        ("a >b 2>&1 | X=1 sudo c && d", [["a"], ["c"], ["d"]]),
        ('a "$(b c)"', [["b", "c"], ["a", "value"]]),
        ("a - <<END\nb\nEND\nssh m1 'c; d'", [["a", "-"], ["c"], ["d"]]),
    ],
)
def test_commands_of_a_script(script, commands):
    assert list(shell.commands(script)) == commands


def test_inventory_in_the_comment_of_the_example_for_aws(checker, page_with):
    text = (pages.DOCS / "examples/aws-autoscaler.yml").read_text(encoding="utf-8")
    variables = textwrap.dedent("".join(re.findall(r"^#( {6,}(?!helm|--|>)\S.*\n)", text, re.MULTILINE)))
    master = re.search(r"such as (ip-\S+),", text)[1]
    hosts = f"# inventory/hosts.yml\nmasters: {{hosts: {{{master}: {{ansible_host: 10.0.1.11}}}}}}"
    assert "cluster_pools" in variables
    assert checker.problems(page_with(fenced("yaml", f"{ALL}\n{variables}") + fenced("yaml", hosts))) == []
