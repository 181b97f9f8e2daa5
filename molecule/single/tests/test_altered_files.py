"""A run restores files that were altered or truncated, without restarting services."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.hosts import MANAGED_FOLDERS, created_files, missing_in_preview, run_command, run_script, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

CERTIFICATE_SUFFIXES = (".crt", ".key")


def digests(host: Host, paths: list[str]) -> dict[str, str]:
    # OpenSSL uses the SHA instructions of the processor, which sha256sum does not.
    lines = run_command(host, f"openssl sha256 -r {' '.join(paths)}").splitlines()
    return {line.split(maxsplit=1)[1]: line.split()[0] for line in lines}


def attributes(host: Host, paths: list[str]) -> dict[str, str]:
    return dict(
        line.split(maxsplit=1)[::-1]
        for line in run_command(host, f"stat --format='%a:%U:%G %n' {' '.join(paths)}").splitlines()
    )


def service_start_times(host: Host) -> dict[str, str]:
    """Start times of the services that must not restart. Importing images again interrupts nothing."""
    return {name: at for name, at in start_times(host).items() if name != "container-images"}


@pytest.fixture(scope="module")
def host(hosts: Mapping[str, Host]) -> Host:
    """The only host."""
    [only] = hosts.values()
    return only


@pytest.fixture(scope="module")
def managed_files(host: Host, fresh_state_file: Path) -> list[str]:
    """All files that the playbooks created."""
    [state_before] = json.loads(fresh_state_file.read_text(encoding="utf-8")).values()
    files = created_files(host, state_before)
    assert len(files) > 60, files
    return files


def test_check_mode_lists_all_files(managed_files: list[str], check_mode_output_file: Path) -> None:
    assert missing_in_preview(managed_files, check_mode_output_file.read_text(encoding="utf-8")) == []


def alter_files(host: Host, paths: list[str]) -> None:
    """Truncate half of the files and all programs, and append a line to the others.

    Each file is replaced by a new one, because a running program cannot be written to.
    """
    lines = []
    for number, path in enumerate(paths):
        change = f"head -c 9 {path}" if number % 2 or path.startswith("/opt") else f"(cat {path}; echo '# altered')"
        lines.append(
            f"{change} >{path}.new; chmod --reference={path} {path}.new; chown --reference={path} {path}.new; mv {path}.new {path}"
        )
    run_command(host, f"set -e; {'; '.join(lines)}")


def test_altered_files_are_restored_without_restarts(host: Host, managed_files: list[str], inventory: Path) -> None:
    paths = [path for path in managed_files if not path.endswith(CERTIFICATE_SUFFIXES)]
    before = (digests(host, paths), attributes(host, paths), service_start_times(host))
    sizes = run_script(host, "files", *MANAGED_FOLDERS)
    alter_files(host, paths)
    altered = run_script(host, "files", *MANAGED_FOLDERS)
    assert [path for path in paths if altered[path]["size"] == sizes[path]["size"]] == []
    run_command(host, f"chmod 0666 {paths[0]}")
    check_run = assert_ok(run_playbook("site", "--check", "--diff", inventory=inventory))
    assert [path for path in paths if path not in check_run.output] == []
    assert_ok(run_playbook("site", inventory=inventory))
    assert (digests(host, paths), attributes(host, paths), service_start_times(host)) == before


def test_damaged_certificates_and_keys_are_replaced(
    host: Host, managed_files: list[str], inventory: Path, kubectl: Callable[..., str], node_names: list[str]
) -> None:
    """A certificate or key that cannot be read is created again."""
    paths = [path for path in managed_files if path.endswith(CERTIFICATE_SUFFIXES)]
    assert len(paths) > 20
    before = attributes(host, paths)
    alter_files(host, paths)
    assert_ok(run_playbook("site", inventory=inventory))
    assert attributes(host, paths) == before
    for path in paths:
        run_command(host, f"openssl {'x509' if path.endswith('.crt') else 'pkey'} -noout -in {path}")
    kubectl("wait", "--for=condition=Ready", f"node/{node_names[0]}", "--timeout=60s")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
