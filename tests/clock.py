"""A clock for tests of code that waits."""

from __future__ import annotations


class Clock:
    """Replaces the module time. It advances only during a sleep, so a busy machine does not change the result."""

    def __init__(self) -> None:
        self._now = 0.0

    def monotonic(self) -> float:
        return self._now

    def time(self) -> float:
        return self._now

    def sleep(self, seconds: float) -> None:
        self._now += seconds
