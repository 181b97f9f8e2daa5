"""Progress messages before and after the restart of a component."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import Component, ReadinessChecks
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import ComponentStep
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _progress

RESTART = [ComponentStep("write", "/etc/web"), ComponentStep("restart", "web.service")]


@pytest.mark.parametrize(
    ("ready", "checks"),
    [
        pytest.param(
            ReadinessChecks(url="https://127.0.0.1/readyz", timeout=90),
            "https://127.0.0.1/readyz (90 s at most)",
            id="URL",
        ),
        pytest.param(
            ReadinessChecks(port=7443, paths=("/run/x",)), "port 7443, /run/x (60 s at most)", id="port and path"
        ),
        pytest.param(
            ReadinessChecks(url="http://127.0.0.1/healthz", object="https://127.0.0.1/nodes/w1"),
            "http://127.0.0.1/healthz, https://127.0.0.1/nodes/w1 (60 s at most)",
            id="object",
        ),
        pytest.param(ReadinessChecks(), "its process (60 s at most)", id="no readiness check"),
    ],
)
def test_message_before_a_restart(ready: ReadinessChecks, checks: str) -> None:
    web = Component(name="web", ready=ready)
    assert _progress.describe_interruptions("m2", [web], [RESTART]) == [
        f"m2: web is restarted, then waited for: {checks}"
    ]


@pytest.mark.parametrize(("timeout", "message"), [(0, "m2: web is stopped"), (10, "m2: web is stopped (10 s at most)")])
def test_message_before_a_stop(timeout: float, message: str) -> None:
    web = Component(name="web", state="absent", stop_timeout=timeout)
    assert _progress.describe_interruptions(
        "m2", [web], [[ComponentStep("stop", "web.service"), ComponentStep("remove", "/etc/web")]]
    ) == [message]


def test_no_message_without_a_restart() -> None:
    web = Component(name="web")
    assert _progress.describe_interruptions("m2", [web, web], [[], [ComponentStep("start", "web.service")]]) == []


def test_message_after_a_restart() -> None:
    restarts = {"etcd": {"at": 1.0, "seconds": 2.345}, "\x1b[2J": {"at": 1.0, "seconds": 1}}
    assert _progress.describe_recoveries("m2", restarts, [Component(name="etcd")]) == [
        "m2: etcd is ready again after 2.3 s"
    ]


@pytest.mark.parametrize(
    ("reasons", "lines"),
    [
        ({"etcd": "changed: flag --a"}, ["m2: etcd was restarted (changed: flag --a)"]),
        ({"etcd": "one\nm1: \x1b[2Jtwo"}, ["m2: etcd was restarted (one m1: [2Jtwo)"]),
        (["etcd"], []),
    ],
)
def test_reasons_of_a_host_stay_text(reasons, lines) -> None:
    assert _progress.describe_reasons("m2", _progress.parse_reasons(reasons, [Component(name="etcd")])) == lines


def test_host_cannot_fill_the_history() -> None:
    returned = {"kubelet": "x" * 100_000, **{f"other-{number}": "changed" for number in range(1000)}}
    kept = _progress.parse_reasons(returned, [Component(name="kubelet"), Component(name="containerd")])
    assert {name: len(reason) for name, reason in kept.items()} == {"kubelet": 300}
