"""Fixtures: one host of the lab for all tests, with a separate component for each test."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from . import harness
from .harness import Host, Server


@pytest.fixture(scope="session")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Host]:
    """A new host. Set QUORATE_KEEP_HOSTS=1 to keep it for debugging."""
    harness.lab("hosts", "--inventory", str(harness.INVENTORY), "--fresh")
    new_host = Host(tmp_path_factory.mktemp("playbooks"))
    new_host.write(harness.SERVER, (harness.HERE / "server.py").read_text(encoding="utf-8"))
    yield new_host
    if not os.environ.get("QUORATE_KEEP_HOSTS"):
        harness.lab("destroy", "--inventory", str(harness.INVENTORY))


@pytest.fixture(scope="session")
def servers(host: Host, request: pytest.FixtureRequest) -> dict[str, Server]:
    """A component for each test, by test ID. One run starts those of all tests that use the fixture server."""
    tests = [
        item for item in request.session.items if {"server", "new_server"} & set(getattr(item, "fixturenames", ()))
    ]
    by_test = {item.nodeid: Server(host, f"it-{number}", 8000 + number) for number, item in enumerate(tests)}
    host.ssh(
        " && ".join(
            f"mkdir -p {component.path('real')} && echo old >{component.path('real/bundle')}"
            for component in by_test.values()
        )
    )
    host.ssh(" && ".join(f"ln -s real/bundle {component.path('bundle')}" for component in by_test.values()))
    running = [by_test[item.nodeid].definition() for item in tests if "server" in getattr(item, "fixturenames", ())]
    assert not running or host.apply(*running).changed
    return by_test


@pytest.fixture
def server(servers: dict[str, Server], request: pytest.FixtureRequest) -> Server:
    """A running component for one test."""
    return servers[request.node.nodeid]


@pytest.fixture
def new_server(servers: dict[str, Server], request: pytest.FixtureRequest) -> Server:
    """A component that is not installed yet. Only its watched file exists."""
    return servers[request.node.nodeid]
