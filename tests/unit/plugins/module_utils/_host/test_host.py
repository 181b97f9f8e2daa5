"""Running programs on a host, and waiting."""

from __future__ import annotations

import itertools
import signal
import sys

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError
from tests.clock import Clock


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    monkeypatch.setattr(_host, "time", fake := Clock())
    return fake


def python(code: str) -> list[str]:
    return [sys.executable, "-c", code]


def test_run_returns_exit_code_output_and_error_output() -> None:
    code = "import sys; print(sys.stdin.read(), end=''); print('oops', file=sys.stderr); sys.exit(3)"
    assert _host.run(python(code), stdin=b"a\xff", check=False) == _host.CommandResult(3, "a\ufffd", "oops\n")


def test_run_uses_no_shell() -> None:
    assert _host.run(["echo", "$HOME; `id`"]).out == "$HOME; `id`\n"


def test_run_sets_the_locale_and_adds_sbin_to_the_path(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LC_ALL", "de_DE.UTF-8")
    monkeypatch.setenv("PATH", "/nonexistent")
    result = _host.run(["env"], environment={"MORE": "yes"})
    variables = dict(line.split("=", 1) for line in result.out.splitlines() if "=" in line)
    assert (variables["LC_ALL"], variables["MORE"]) == ("C.UTF-8", "yes")
    assert "/usr/sbin" in variables["PATH"].split(":")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        pytest.param(["no-such-program"], "There is no program no-such-program on this host", id="no program"),
        pytest.param(
            python("import sys; sys.exit('the cause')"), "failed with exit code 1: the cause", id="error output"
        ),
        pytest.param(
            python("import sys; print('the cause'); sys.exit(1)"), "failed with exit code 1: the cause", id="output"
        ),
        pytest.param(["/"], "cannot be run: Permission denied", id="not executable"),
    ],
)
def test_run_reports_the_cause_of_a_failure(arguments: list[str], message: str) -> None:
    with pytest.raises(HostError, match=message):
        _host.run(arguments)


def test_run_has_a_timeout() -> None:
    with pytest.raises(HostError, match=r"'sleep 60' did not finish within 0.1 s"):
        _host.run(["sleep", "60"], timeout=0.1)


def test_long_error_output_is_truncated_at_its_start() -> None:
    with pytest.raises(HostError) as caught:
        _host.run(python("import sys; sys.exit('x' * 5000 + 'the end')"))
    assert str(caught.value).endswith("the end")
    assert len(str(caught.value)) < 2200


@pytest.mark.parametrize(
    ("results", "timeout", "expected", "calls"),
    [
        pytest.param([True], 5, True, 1, id="first call"),
        pytest.param([False, False, True], 5, True, 3, id="third call"),
        pytest.param([False], 0, False, 1, id="one call without a timeout"),
        pytest.param([True], 0, True, 1, id="success without a timeout"),
    ],
)
@pytest.mark.usefixtures("clock")
def test_wait_until(results: list[bool], timeout: float, expected: bool, calls: int) -> None:
    remaining = list(results)
    assert _host.wait_until(lambda: remaining.pop(0), timeout=timeout, poll=0.001) is expected
    assert len(results) - len(remaining) == calls


@pytest.mark.parametrize(
    ("results", "lasting", "expected", "seconds"),
    [
        pytest.param([True], 0, True, 0, id="no sleep after a success"),
        pytest.param([False], 0, False, 10, id="timeout"),
        pytest.param([True], 3, True, 3, id="lasts"),
        pytest.param([True, False, True], 3, True, 5, id="lasts after a break"),
        pytest.param([True], 11, False, 10, id="does not last before the timeout"),
    ],
)
def test_end_of_a_wait(clock: Clock, results: list[bool], lasting: float, expected: bool, seconds: float) -> None:
    answers = itertools.chain(results, itertools.repeat(results[-1]))
    assert _host.wait_until(lambda: next(answers), timeout=10, poll=1, lasting=lasting) is expected
    assert clock.monotonic() == seconds


def test_wait_until_can_be_interrupted() -> None:
    def interrupt() -> bool:
        signal.raise_signal(signal.SIGINT)
        return False

    # Processes in the background ignore this signal.
    former = signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            _host.wait_until(interrupt, timeout=5)
    finally:
        signal.signal(signal.SIGINT, former)
