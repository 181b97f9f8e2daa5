"""The real kubectl and etcdctl know the commands and flags that the pages show. They are only asked for help, and contact nothing."""

from __future__ import annotations

import itertools
import subprocess

import pytest

from tests.integration.api.harness import program
from tests.manual import pages, shell

PACKAGES = {"kubectl": "kubernetes", "etcdctl": "etcd", "etcdutl": "etcd"}
KUBECTL_PLUGINS = {"krew", "oidc-login"}


def problem(words):
    """With --help, these programs still parse all flags."""
    # First, because a flag at the end without a value would take it as its value, and the command would run.
    command = [program(PACKAGES[words[0]], words[0]), "--help=true", *words[1:]]
    done = subprocess.run(command, env={}, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    # Running text may name a flag without its value.
    if done.returncode and "flag needs an argument" not in done.stderr:
        return done.stderr.strip().splitlines()[0]
    # For an unknown subcommand they print the help of its group, which lacks that word.
    names = list(itertools.takewhile(lambda word: not word.startswith("-"), words[1:]))
    if len(names) > 1 and "available commands:" in done.stdout.lower() and f" {names[-1]} " not in done.stdout:
        return f"unknown command {names[-1]}"
    return ""


@pytest.mark.parametrize("page", pages.everything(), ids=pages.label)
def test_commands_are_known(page):
    commands = [
        words for words in shell.of_page(page) if words[0] in PACKAGES and words[1:] and words[1] not in KUBECTL_PLUGINS
    ]
    assert {" ".join(words): found for words in commands if (found := problem(words))} == {}


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("kubectl get nodes --all-nodes", "unknown flag"),
        ("kubectl show nodes", "plugin name"),
        ("kubectl rollout redo", "unknown command"),
        ("etcdctl alarm list --format=table", "unknown flag"),
        ("etcdctl alarm silence", "unknown command"),
    ],
)
def test_wrong_command_is_found(command, expected):
    assert expected in problem(command.split())
