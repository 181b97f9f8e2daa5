"""Compare the output that a page shows with that of a real run, and cut real output down for a page."""

from __future__ import annotations

import itertools
import re

GAP = "..."
MOST_LINES = 20
# What Ansible prints around the messages of the collection.
OF_ANSIBLE = re.compile(
    r"(TASK|PLAY) \[|PLAY RECAP|NO MORE HOSTS LEFT|(ok|changed|skipping|fatal|failed): \[|included: |Origin: "
)
# What differs between two runs, in the order in which it is replaced.
VARYING = {
    r"\b(?=[0-9a-f]*\d)[0-9a-f]{6,}\b": "0",  # IDs and checksums
    r"(?<=-)[bcdfghjklmnpqrstvwxz0-9]{5,10}\b": "0",  # the random parts of names in Kubernetes
    r"\d+([.,:]\d+)*": "0",
    r"(0 ?(ms|s|min|m|h|d|seconds?|minutes?|hours?|days?|bytes|[kKMG]i?B)(?![a-zA-Z]) ?)+": "0 ",
    r"\b(leader|follower)\b": "member",
    r"\s+": " ",
}


def normalize(line: str) -> str:
    for pattern, replacement in VARYING.items():
        line = re.sub(pattern, replacement, line)
    return line.strip()


def first_difference(shown: str, real: str) -> str | None:
    """The first line of a page's block that the real output does not have in this place.

    The block may begin and end anywhere. A line with three dots stands for any number of lines. Blank lines do not count.
    """
    lines = [normalize(line) for line in real.splitlines() if line.strip()]
    places = set(range(len(lines)))
    wanted = [line for line in shown.splitlines() if line.strip()]
    for line in wanted:
        if line.strip() == GAP:
            places = set(range(min(places, default=len(lines)), len(lines)))
        elif not (places := {place + 1 for place in places if lines[place : place + 1] == [normalize(line)]}):
            return line
    return None if any(line.strip() != GAP for line in wanted) else "(the block is empty)"


def excerpt(real: str, first: str) -> str:
    """The message that begins with the last line that matches `first`. It ends where Ansible speaks again, and a long one loses its middle."""
    starts = [found.start() for found in re.finditer(f"^(?:{first})", real, re.M)]
    if not starts:
        raise LookupError(f"no line of the output matches {first!r}")
    head, *rest = (line.rstrip() for line in real[starts[-1] :].splitlines())
    message = (
        "\n".join([head, *itertools.takewhile(lambda line: not OF_ANSIBLE.match(line), rest)]).rstrip().splitlines()
    )
    if len(message) > MOST_LINES:
        message = [*message[: MOST_LINES - 7], GAP, *message[-6:]]
    return "\n".join(message)
