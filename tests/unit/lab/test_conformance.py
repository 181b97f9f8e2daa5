# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of 'make conformance' that need no cluster and no build."""

from __future__ import annotations

import hashlib
import http.client
import json
import re
import tarfile
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.lab import layers
from ansible_collections.quorate.kubernetes.lab.conformance import command, focus, hosts, registry, results, suite
from ansible_collections.quorate.kubernetes.lab.hosts import Container
from ansible_collections.quorate.kubernetes.lab.inventory import Host
from ansible_collections.quorate.kubernetes.lab.process import LabError

NAMES = (
    "[sig-apps] Job works (twice) [Conformance]",
    "[sig-node] Pods work [NodeConformance]",
    "[sig-network] Netpol denies [Feature:NetworkPolicy]",
    "[sig-network] [Feature:IPv6DualStack] has two addresses",
)


def save(folder: Path, *attempts: tuple[str, str]) -> None:
    for number, (name, state) in enumerate(attempts):
        result = {"name": name, "state": state, "seconds": 1, "message": "the\nreason"}
        (folder / f"{number}.json").write_text(json.dumps(result), encoding="utf-8")


@pytest.mark.parametrize(
    ("text", "index"), [("conformance", 0), ("Pods w.rk", 1), ("network-policy", 2), ("dual-stack", 3)]
)
def test_a_focus_selects_its_tests(text: str, index: int) -> None:
    assert focus.select(NAMES, focus.parse(text)) == [NAMES[index]]


@pytest.mark.parametrize(("text", "message"), [("(", "nor a regular expression"), ("dualstack", "no test matches")])
def test_a_wrong_focus_is_refused(text: str, message: str) -> None:
    with pytest.raises(LabError, match=message):
        focus.select(NAMES, focus.parse(text))


def test_a_network_focus_needs_few_images() -> None:
    assert focus.parse("dual-stack").needs("agnhost:2.55")
    assert not focus.parse("dual-stack").needs("nginx:1")
    assert focus.parse("Job").needs("nginx:1")


def test_ginkgo_gets_exactly_the_chosen_tests() -> None:
    names = [f"{NAMES[0]} {number}" for number in range(500)]
    pattern = re.compile("|".join(flag.removeprefix("--focus=") for flag in suite.focus_flags(names[:450])))
    assert [name for name in names if pattern.search(f"{suite.DESCRIPTION} {name}")] == names[:450]


@pytest.mark.parametrize(
    ("repeat", "expected"), [((), ["d"]), (("failed",), ["b", "d"]), (("passed", "skipped"), ["a", "c", "d"])]
)
def test_a_run_resumes(tmp_path: Path, repeat: tuple[str, ...], expected: list[str]) -> None:
    save(tmp_path, ("a", "passed"), ("b", "passed"), ("b", "timedout"), ("c", "skipped"), ("other", "failed"))
    assert results.remaining(results.read(tmp_path, ["a", "b", "c", "d"]), repeat=repeat) == expected


def test_the_summary_shows_reasons_and_earlier_failures(tmp_path: Path) -> None:
    save(tmp_path, ("a", "failed"), ("a", "passed"), ("b", "panicked"), ("c", "skipped"))
    assert results.summary(results.read(tmp_path, ["a", "b", "c", "d"])).splitlines() == [
        "skipped: c",
        "    the reason",
        "passed in attempt 2: a",
        "failed: b",
        "    the reason",
        f"    log: {tmp_path}/2.log",
        "1 passed, 1 failed, 1 skipped, 1 not run",
    ]


@pytest.mark.parametrize(
    ("states", "expected"),
    [
        (["passed", "skipped"], True),
        (["skipped"], False),
        (["passed", "failed"], False),
        (["passed", "not run"], False),
    ],
)
def test_success(states: list[str], expected: bool) -> None:
    assert results.is_success({state: results.Result(state) for state in states}) is expected


def test_a_damaged_result_is_named(tmp_path: Path) -> None:
    (tmp_path / "1.json").touch()
    with pytest.raises(LabError, match=r"1\.json.*delete the file"):
        results.read(tmp_path, ["a"])


@pytest.mark.parametrize("chain", ["output", "forward"])
def test_the_firewall_rejects_other_networks(chain: str) -> None:
    rules = re.findall(
        rf"add rule {hosts.TABLE} {chain} (.*)", hosts.firewall_rules(["192.168.77.11/24", "fd00:1::/64"])
    )
    assert {"ip daddr 192.168.77.0/24 accept", "ip6 daddr fd00:1::/64 accept"} < set(rules)
    assert rules[-1] == "reject"


def test_busybox_hides_no_program_of_a_package() -> None:
    links = layers.applet_links(["ip", "nc", "sh"], existing=["./sbin/ip", "usr/bin/nc", "./usr/share/sh"])
    assert set(links) == {"bin/sh", "usr/bin/sh"}


def test_only_programs_are_executable(tmp_path: Path) -> None:
    layers.write_files(tmp_path / "layer", {"program": "\x7fELF", "text": "a"})
    with tarfile.open(tmp_path / "layer") as layer:
        assert {member.name: member.mode for member in layer} == {"program": 0o755, "text": 0o644}


def test_the_registry_serves_a_whole_image(tmp_path: Path) -> None:
    (tmp_path / "layer").write_bytes(b"content")
    with registry.serving(
        registry.catalog({"a:1": registry.Image((tmp_path / "layer",))}, architecture="amd64")
    ) as port:

        def get(path: str) -> tuple[int, bytes]:
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
            connection.request("GET", f"/v2/a/{path}")
            with connection.getresponse() as response:
                return response.status, response.read()

        manifest = json.loads(get("manifests/1")[1])
        for part in (manifest["config"], *manifest["layers"]):
            content = get(f"blobs/{part['digest']}")[1]
            assert (f"sha256:{hashlib.sha256(content).hexdigest()}", len(content)) == (part["digest"], part["size"])
        assert get("manifests/2")[0] == 404


def test_only_running_containers_of_the_inventory_count_as_its_hosts(monkeypatch):
    wanted = [Host(f"m{number}", f"192.168.77.1{number}") for number in (1, 2, 3)]
    containers = [
        Container("m1", running=True, inventory="/ours", address="192.168.77.11"),
        Container("m2", running=False, inventory="/ours", address="192.168.77.12"),
        Container("m3", running=True, inventory="/other", address="192.168.77.13"),
    ]
    monkeypatch.setattr(command.inventory, "read", lambda _path: wanted)
    monkeypatch.setattr(command.podman, "existing", lambda: containers)
    assert command._running_hosts(Path("/ours")) == wanted[:1]
    with pytest.raises(LabError, match="the lab does not run m1, m2, m3"):
        command._running_hosts(Path("/servers"))
