"""Waiting for a restarted component, and the diff of its plan. Tests on real hosts cover the rest."""

from __future__ import annotations

import itertools
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _apply, _model, _observe, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _units
from tests.clock import Clock


def restarted_component(
    monkeypatch: pytest.MonkeyPatch, *, problems: list[str], states: list[tuple[str, bool]]
) -> _apply.ComponentOnHost:
    """A component after its restart command.

    Args:
        problems: results of its readiness check, in this order. The last one repeats.
        states: states that systemd reports, in this order. The last one repeats.
    """

    def repeat_last(values: list[Any]) -> Any:
        results = itertools.chain(values, itertools.repeat(values[-1]))
        return lambda *_arguments, **_options: next(results)

    component: Any = _apply.ComponentOnHost.__new__(_apply.ComponentOnHost)
    component._component = SimpleNamespace(name="web", ready=SimpleNamespace(timeout=0.5), service="web.service")
    component._why_not_running = repeat_last(states)
    component.started_at, component.facts, component.restarted = (
        0.0,
        SimpleNamespace(unit=SimpleNamespace(process=0)),
        {},
    )
    monkeypatch.setattr(_host, "time", clock := Clock())
    monkeypatch.setattr(_apply, "time", clock)
    monkeypatch.setattr(_apply, "READINESS_POLL_SECONDS", 0.01)
    monkeypatch.setattr(_observe, "check_readiness", repeat_last(problems))
    monkeypatch.setattr(_units, "explain_failure", lambda _unit, **_options: "")
    return component


def test_response_of_the_old_process_does_not_count_as_ready(monkeypatch: pytest.MonkeyPatch) -> None:
    component = restarted_component(
        monkeypatch,
        problems=["", "connection refused"],
        states=[("", False), ("the state of its unit is failed", True)],
    )
    with pytest.raises(_apply.NotReadyError, match=r"connection refused|the state of its unit is failed"):
        component._wait_ready()


def test_response_of_the_new_process_counts_as_ready(monkeypatch: pytest.MonkeyPatch) -> None:
    restarted_component(
        monkeypatch, problems=["connection refused", ""], states=[("its old process still runs", False), ("", False)]
    )._wait_ready()


@pytest.mark.parametrize(
    ("present", "content", "secret", "expected"),
    [
        pytest.param(None, "a\n", False, {"before": "", "after": "a\n"}, id="new file"),
        pytest.param("a\n", "b\n", False, {"before": "a\n", "after": "b\n"}, id="changed content"),
        pytest.param(None, "hush\n", True, {"before": "", "after": "(secret)\n"}, id="secret"),
        pytest.param(None, "", False, {"prepared": "write PATH (absent)\n"}, id="new empty file"),
    ],
)
def test_diff_names_each_file(
    tmp_path: Path, present: str | None, content: str, secret: bool, expected: dict[str, str]
) -> None:
    path = tmp_path / "file"
    if present is not None:
        path.write_text(present, encoding="utf-8")
    component: Any = _apply.ComponentOnHost.__new__(_apply.ComponentOnHost)
    component._component = SimpleNamespace(list_written_files=lambda: (_model.File(str(path), content, secret=secret),))
    component.steps = [_plan.ComponentStep("write", str(path), "absent")]
    [diff] = component.build_diffs()
    assert {name: text.replace(str(path), "PATH") for name, text in diff.items() if name in expected} == expected
    assert str(path) in (diff.get("prepared") or diff["after_header"])
