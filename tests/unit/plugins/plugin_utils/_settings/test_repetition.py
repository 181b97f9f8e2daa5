"""The command that repeats a run has the options of the run, and none of its secrets."""

from __future__ import annotations

import shlex
import sys

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _repetition

OPTIONS = ["-i", "hosts.yml", "quorate.kubernetes.reboot", "--limit", "w2", "--ask-vault-pass"]


@pytest.mark.parametrize("form", ["-e\n{}", "--extra-vars\n{}", "--extra-vars={}", "-e{}"])
@pytest.mark.parametrize(
    ("text", "is_shown"),
    [
        ("all=true", True),
        ("all=true hosts=w1,w2", True),
        ("end=04:00", True),
        ("@vault.yml", True),
        ('{"hosts": ["w1", "w2"], "all": true}', True),
        ("password=secret", False),
        ("all=true password=secret", False),
        ("hosts=https://user:secret@example.com", False),
        ('{"hosts": {"password": "secret"}}', False),
        ("{password: secret}", False),
    ],
)
def test_only_plain_values_of_public_variables_are_shown(form: str, text: str, is_shown: bool) -> None:
    arguments = [*form.format(text).splitlines(), *OPTIONS]
    found = _repetition.remove_secrets(arguments, extra_vars=[text], public={"all", "hosts", "end"})
    assert found == ((arguments, False) if is_shown else (OPTIONS, True))


@pytest.mark.parametrize("given", [[], ["-e", "reset_confirmed=true"]])
def test_confirmation_ends_with_the_whole_command(given: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "argv", ["/bin/ansible-playbook", "--limit", "w*", "reset.yml", *given])
    question = _repetition.ask_to_confirm("reset_confirmed=true")
    words = shlex.split(question.splitlines()[-1])
    assert words == ["ansible-playbook", "--limit", "w*", "reset.yml", "-e", "reset_confirmed=true"]
    assert _repetition.is_waiting_for_confirmation(f"Nothing was changed.\n{question}\n")
    assert not _repetition.is_waiting_for_confirmation(_repetition.format_repetition("To continue"))
