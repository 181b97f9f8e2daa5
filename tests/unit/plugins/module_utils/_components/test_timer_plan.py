"""Steps that install, update or remove a systemd timer, and validation of its schedule."""

from __future__ import annotations

from typing import Optional

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _timer_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._timer_plan import TimerFile

SCRIPT, SERVICE, TIMER = "/x/save.py", "/etc/systemd/system/x.service", "/etc/systemd/system/x.timer"
WANTED = {SCRIPT: TimerFile("a", "0700"), SERVICE: TimerFile("b", "0644"), TIMER: TimerFile("c", "0644")}
NONE: dict[str, Optional[TimerFile]] = dict.fromkeys(WANTED)


@pytest.mark.parametrize(
    ("present", "runs", "enabled", "state", "expected"),
    [
        pytest.param(
            NONE,
            False,
            False,
            "started",
            [f"write {SCRIPT}", f"write {SERVICE}", f"write {TIMER}", "reload ", "start x.timer"],
            id="new",
        ),
        pytest.param(WANTED, True, True, "started", [], id="up to date"),
        pytest.param(
            {**WANTED, SCRIPT: TimerFile("old", "0700")},
            True,
            True,
            "started",
            [f"write {SCRIPT}"],
            id="changed script",
        ),
        pytest.param(
            {**WANTED, SCRIPT: TimerFile("a", "0755")},
            True,
            True,
            "started",
            [f"write {SCRIPT}"],
            id="wrong mode of the script",
        ),
        pytest.param(
            {**WANTED, SERVICE: None}, True, True, "started", [f"write {SERVICE}", "reload "], id="service file deleted"
        ),
        pytest.param(
            {**WANTED, TIMER: TimerFile("old", "0644")},
            True,
            True,
            "started",
            [f"write {TIMER}", "reload ", "restart x.timer"],
            id="changed schedule",
        ),
        pytest.param(WANTED, False, True, "started", ["start x.timer"], id="stopped manually"),
        pytest.param(WANTED, True, False, "started", ["start x.timer"], id="not enabled"),
        pytest.param(NONE, False, False, "absent", [], id="already absent"),
        pytest.param(
            WANTED,
            True,
            True,
            "absent",
            ["stop x.timer", f"remove {SCRIPT}", f"remove {SERVICE}", f"remove {TIMER}", "reload "],
            id="remove",
        ),
        pytest.param(
            {**NONE, TIMER: TimerFile("c", "0644")},
            False,
            False,
            "absent",
            [f"remove {TIMER}", "reload "],
            id="partly removed",
        ),
    ],
)
def test_plan(
    present: dict[str, Optional[TimerFile]], runs: bool, enabled: bool, state: str, expected: list[str]
) -> None:
    steps = _timer_plan.plan(
        WANTED, present=present, timer="x.timer", runs=runs, enabled=enabled, recorded=True, state=state
    )
    assert [f"{step.verb} {step.target}" for step in steps] == expected


@pytest.mark.parametrize(
    ("state", "expected"),
    [
        pytest.param(
            "started", ["record", "write", "write", "write", "reload", "start"], id="written before the files it lists"
        ),
        pytest.param("absent", ["record"], id="updated after all files are removed"),
    ],
)
def test_order_of_the_record_step(state: str, expected: list[str]) -> None:
    steps = _timer_plan.plan(
        WANTED, present=NONE, timer="x.timer", runs=False, enabled=False, recorded=False, state=state
    )
    assert [step.verb for step in steps] == expected


def test_links_of_an_enabled_timer() -> None:
    text = "[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=etcd.service\n"
    assert _timer_plan.list_links("x.timer", text) == ["/etc/systemd/system/etcd.service.wants/x.timer"]


@pytest.mark.parametrize(
    "text",
    [
        "daily",
        "DAILY",
        "semi-annually",
        "daily UTC",
        "02:00",
        "*-*-* 02:00",
        "*-*-* 00/6:00",
        "*-01-01 00:00",
        "Sun",
        "Mon..Fri 22:30",
        "Mon,Fri *-01/2-01,03 *:30:45",
        "Wed..Sat,Tue 12-10-15 1:2:3",
        "Mon, 12:00",
        "10-15",
        "*-02~01",
        "*:0/10",
        "*:*:0/30.5",
        "2026-01-01 02:00:00 Europe/Berlin",
    ],
)
def test_valid_calendar_events(text: str) -> None:
    assert _timer_plan.is_calendar(text)


@pytest.mark.parametrize(
    "text",
    [
        "",
        " ",
        "nightly",
        "every day",
        "2:00am",
        "02.00",
        "10",
        "0 2 * * *",
        "*/2:00",
        "1d",
        "UTC",
        "Mond",
        "Mon Tue",
        "02:00 Mon",
        "02:00 04:00",
        "daily UTC UTC",
        "daily\nOnBootSec=1",
        "*-*-* 02:00\n",
    ],
)
def test_invalid_calendar_events(text: str) -> None:
    assert not _timer_plan.is_calendar(text)
