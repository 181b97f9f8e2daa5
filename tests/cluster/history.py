"""What clients have seen of one object, and the rules that it has to obey. history_probe.py records it."""

from __future__ import annotations

import collections
import dataclasses
import itertools
import json
import subprocess
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Literal

from lab import paths, platform, versions


@dataclass(frozen=True)
class State:
    """The object, as a response or an event shows it. No value is written twice.

    Attributes:
        value: empty if the object does not exist.
        previous: the value that the writer has replaced.
        version: the resourceVersion.
    """

    value: str = ""
    previous: str = ""
    version: int = 0


@dataclass(frozen=True)
class Operation:
    """A request and its result, or a restore. lab/go/porcupine/main.go says what each kind may do.

    Attributes:
        kind: a compare-and-swap is a `swap` if it succeeded, a `conflict` if it was refused, and `unknown` after any other result.
        call: when it began, in nanoseconds of the monotonic clock.
        end: when the client had the result.
        expected: the value that a compare-and-swap would replace.
        value: what was read, or would be written.
        version: the resourceVersion of the response, if it has the object.
    """

    kind: Literal["read", "swap", "conflict", "unknown", "restore"]
    client: str
    call: int
    end: int
    expected: str = ""
    value: str = ""
    version: int = 0


@dataclass
class Watch:
    """A list and the events after it. It is resumed on any API server, until one tells the client to list again.

    Attributes:
        listed_at: when the client had the list.
        states: that of the list, and that of each event.
    """

    client: str
    listed_at: int
    states: list[State]


@dataclass
class History:
    """The operations and watches of all clients."""

    operations: list[Operation] = field(default_factory=list)
    watches: list[Watch] = field(default_factory=list)

    def select(self, *kinds: str) -> list[Operation]:
        return [operation for operation in self.operations if operation.kind in kinds]

    def count_contended_writes(self) -> int:
        """Count the writes with a known result that have tried to replace the same value as another one."""
        attempts = collections.Counter(write.expected for write in self.select("swap", "conflict"))
        return sum(number for number in attempts.values() if number > 1)

    def summarize(self) -> str:
        kinds = collections.Counter(operation.kind for operation in self.operations)
        events = sum(len(watch.states) - 1 for watch in self.watches)
        repeated_lists = len(self.watches) - len({watch.client for watch in self.watches})
        return (
            f"{self.count_contended_writes()} contended writes; {kinds['swap']} writes succeeded, {kinds['conflict']} conflicted, "
            f"{kinds['unknown']} have no known result; {kinds['read']} reads, {events} events, {repeated_lists} repeated lists"
        )


def find_violations(history: History) -> list[str]:
    return [
        *check_linearizability(history.operations),
        *check_states(history),
        *check_order_of_events(history),
        *check_watches_end_at_restores(history),
    ]


def check_linearizability(operations: Sequence[Operation], *, timeout: str = "5m") -> Iterator[str]:
    """Porcupine finds an order of all operations that agrees with their results and their times."""
    folder = paths.cache().artifact(
        package="porcupine", version=versions.DEFAULT["porcupine"], architecture=platform.architecture()
    )
    program = folder / "check-history"
    assert program.exists(), f"{program} does not exist: run python3 -m lab binaries --only porcupine"
    text = json.dumps([dataclasses.asdict(operation) for operation in operations])
    done = subprocess.run([program, f"-timeout={timeout}"], input=text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    verdict = json.loads(done.stdout)
    if verdict["result"] == "Illegal":
        yield f"not linearizable: no order of the operations explains {operations[verdict['unexplained']]}"
    elif verdict["result"] != "Ok":
        yield f"Porcupine has not decided within {timeout} whether the history is linearizable"


def check_states(history: History) -> Iterator[str]:
    """Each value that a client has seen is from a write that was not refused. It has one version, above that of the value before it."""
    writes = {write.value: write for write in history.select("swap", "unknown")}
    versions_seen = collections.defaultdict(set)
    for seen in (*history.select("read", "swap"), *(state for watch in history.watches for state in watch.states)):
        if seen.value:
            versions_seen[seen.value].add(seen.version)
    for value, numbers in versions_seen.items():
        if value not in writes:
            yield f"a client has seen {value}, whose write was refused or never sent"
        elif len(numbers) > 1:
            yield f"{value} has several versions: {sorted(numbers)}"
        elif min(numbers) <= max(versions_seen.get(writes[value].expected, {0})):
            yield f"the version of {value} is not above that of {writes[value].expected}, which it has replaced"


def check_order_of_events(history: History) -> Iterator[str]:
    """A watch gets each change once and in order."""
    for watch in history.watches:
        for before, after in itertools.pairwise(watch.states):
            if after.previous != before.value:
                yield f"{watch.client} has missed or repeated a change: it got {after} after {before}"


def check_watches_end_at_restores(history: History) -> Iterator[str]:
    """A watch from before a restore gets no change from after it, even if the restore has lost nothing."""
    for restore in history.select("restore"):
        later_values = {write.value for write in history.select("swap") if write.call > restore.end}
        for watch in history.watches:
            if watch.listed_at < restore.call and any(state.value in later_values for state in watch.states):
                yield f"{watch.client} has gone on after a restore, and was not told to list again"
