"""A suggested command has what the run needed to reach its cluster, and nothing else."""

from __future__ import annotations

import shlex

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible, _command

SITE = "- import_playbook: quorate.kubernetes.site\n"


@pytest.fixture
def start_run(tmp_path, monkeypatch):
    """A function that takes the parsed command of a run, whose ansible.cfg names hosts.yml and a vault password."""
    monkeypatch.chdir(tmp_path)
    settings = {"DEFAULT_HOST_LIST": [str(tmp_path / "hosts.yml")], "DEFAULT_ASK_VAULT_PASS": True}
    monkeypatch.setattr(_ansible, "get_setting", settings.get)

    def start(**options):
        command_line = {"inventory": settings["DEFAULT_HOST_LIST"], "ask_vault_pass": True, **options}
        monkeypatch.setattr(_ansible, "get_command_line", lambda: command_line)

    return start


@pytest.mark.parametrize(
    ("given", "options"),
    [
        pytest.param({}, [], id="all in ansible.cfg"),
        pytest.param({"inventory": ["/my cluster/hosts.yml"]}, ["-i", "/my cluster/hosts.yml"], id="other inventory"),
        pytest.param({"become": True, "remote_user": "anna"}, ["--user=anna", "--become"], id="login"),
        pytest.param({"vault_ids": ("a@prompt", "b@/b")}, ["--vault-id=a@prompt", "--vault-id=b@/b"], id="vault"),
        pytest.param({"extra_vars": ["@more.yml", "password=secret"]}, ["-e", "@more.yml"], id="only files"),
        pytest.param({"subset": "w1", "check": True}, [], id="for this run only"),
    ],
)
def test_options_of_the_run(given, options, start_run):
    start_run(**given)
    assert shlex.split(_command.format_playbook("status")) == [
        "ansible-playbook",
        *options,
        "quorate.kubernetes.status",
    ]
    on_host = shlex.split(_command.read().format_on_host("w1", "a && b"))
    assert on_host == ["ansible", *options, "w1", "-m", "shell", "-a", "a && b"]


@pytest.mark.parametrize(
    ("content", "playbook"),
    [
        pytest.param(None, "quorate.kubernetes.site", id="no file"),
        pytest.param(SITE, "site.yml", id="only the import"),
        pytest.param(f"{SITE}- hosts: web\n", "quorate.kubernetes.site", id="further plays"),
        pytest.param("- [", "quorate.kubernetes.site", id="no YAML"),
        pytest.param("", "quorate.kubernetes.site", id="empty"),
    ],
)
def test_site_file_is_named_if_it_does_nothing_else(content, playbook, start_run, tmp_path):
    start_run()
    if content is not None:
        (tmp_path / "site.yml").write_text(content)
    assert _command.format_playbook("site", "--check") == f"ansible-playbook {playbook} --check"
