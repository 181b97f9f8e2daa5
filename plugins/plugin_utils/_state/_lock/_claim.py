# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the claim of a run on one host.

Together, the claims on the masters and members of etcd are the run lock of a cluster. The host runs a shell script
instead of a module, because a claim is also released after Ansible has ended and deleted what it builds modules with.
Runs of different versions read each other's claims, so their path and lines must not change.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import shlex
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from ....module_utils._host import _files, _history_files
from ....module_utils._problem import to_one_line

DIRECTORY = "/run/quorate-lock"
RECORDS = _files.STATE_DIRECTORY + "/records.json"

RENEWAL_SECONDS = 10
TRUSTED_SECONDS = 30
"""A run relies on a claim for this long. The rest of its life is for a restart that has just been allowed."""
LIFE_SECONDS = 60

SAVED = "saved"

Verb = Literal["read", "look", "take", "renew", "release"]
"""C(read) and C(take) return the document with the records of the cluster. C(read) and C(look) claim nothing.

C(read) also lists the unfinished runs. C(look) only says whether the claim would be granted.
"""

KEPT_HISTORY_RECORDS = 5000

# The lines of a claim: the uptime at its last renewal, its holder, and a digest of each of its workers or "*".
# Beside its record, a run has a file with its holder, until it or a later run of its playbook has finished.
_SCRIPT = """
save() {
    [ -n "$1" ] && [ -d "${history%/*}/components" ] && mkdir -p "${2%/*}" &&
        printf '%s\\n' "$1" >"$2.new" && sync "$2.new" && mv "$2.new" "$2"
}
show() {
    [ ! -e "$records" ] || printf 'records %s\\n' "$(head -c 9000000 "$records")"
}
list_unfinished() {
    for file in "$history"/*.unfinished; do
        name=${file##*/}
        renewed=$(head -n 1 "$claims/${name%%.*}" 2>/dev/null)
        [ -f "$file" ] && [ $((now - ${renewed:--$life})) -ge "$life" ] || continue
        printf 'unfinished %s\\n' "$(head -c 4000 "$file")"
    done
}
claim() {
    now=$(cut -d. -f1 /proc/uptime)
    if [ "$verb" = read ]; then
        list_unfinished
        show && echo claim granted
        return
    fi
    exec 9<"${claims%/*}" && flock -w 10 9 || exit 1
    [ "$verb" = take ] || save "$record" "$history/$run.json"
    if [ "$verb" = release ]; then
        [ -n "$record" ] || rm -f "$history/$run.json" "$history/$run.$playbook.unfinished"
        [ -z "$has_finished" ] || rm -f "$history"/*".$playbook.unfinished"
        ls -r "$history" 2>/dev/null | tail -n "+$((kept + 1))" | while read -r name; do rm -f "$history/$name"; done
        rm -f "$claims/$run"
        rmdir "$claims" 2>/dev/null
        echo claim released
        return
    fi
    now=$(cut -d. -f1 /proc/uptime)
    for other in "$claims"/*; do
        [ -f "$other" ] && [ "$other" != "$claims/$run" ] || continue
        renewed=$(head -n 1 "$other")
        if [ $((now - renewed)) -ge "$life" ]; then
            rm "$other"
            continue
        fi
        tail -n +3 "$other" | grep -qFx -e '*' -e "$hosts"
        if [ $? -ne 1 ] || [ "$hosts" = '*' ]; then
            printf 'claim held %s %s\\n' "$renewed" "$(sed -n 2p "$other")"
            return
        fi
    done
    if [ "$verb" = look ]; then
        echo claim granted
        return
    fi
    if [ "$verb" = take ]; then
        save "$record" "$history/$run.json" && save "$holder" "$history/$run.$playbook.unfinished"
        show
    fi
    if [ -n "$compares" ] && [ "$(cat "$records" 2>/dev/null)" != "$former" ]; then
        show
    else
        save "$document" "$records" && echo records saved
    fi
    mkdir -p "$claims" && printf '%s\\n' "$now" "$holder" "$hosts" >"$claims/.$run" &&
        mv "$claims/.$run" "$claims/$run" && echo claim granted
}
umask 077
claim </dev/null
"""


@dataclasses.dataclass(frozen=True)
class Claim:
    """The request of a run for the lock.

    Attributes:
        run: The ID of the run, which begins with its time.
        holder: Who runs what, from where and since when.
        workers: The only hosts that the run changes. Empty if it may change all.
    """

    run: str
    holder: Mapping[str, str]
    workers: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Answer:
    """The answer of a host to a claim.

    Attributes:
        error: Why the claim is not granted. Empty if it is.
        holder: A description of the other run, if one holds the lock.
        renewed: A value that changes whenever the other run renews its claim.
        records: The document that the host has, or SAVED if it has stored the one that was sent. Empty if it has none.
        unfinished: The holder of each run that has ended early, as JSON, the oldest first.
    """

    error: str = ""
    holder: str = ""
    renewed: str = ""
    records: str = ""
    unfinished: Sequence[str] = ()


def build_script(
    claim: Claim,
    verb: Verb = "take",
    *,
    record: Mapping[str, Any] | None = None,
    document: str = "",
    former: str | None = None,
    has_finished: bool = False,
) -> bytes:
    """Return the input for C(sh) on a host. Only a host that belongs to a cluster stores a record or a document.

    Args:
        claim: The claim of this run.
        verb: What to do with it.
        record: The history record of this run, to be stored. A release without one deletes it.
        document: The signed records of the cluster, to be stored.
        former: If given, the host stores the document only in place of this one. If it has another, it returns that.
        has_finished: Whether the run that releases its claim has come to its end.
    """
    variables = {
        "verb": verb,
        "claims": DIRECTORY,
        "history": _history_files.DIRECTORY,
        "kept": str(KEPT_HISTORY_RECORDS),
        "records": RECORDS,
        "document": document,
        "compares": "yes" if document and former is not None else "",
        "former": former if document and former else "",
        "life": str(LIFE_SECONDS),
        "run": claim.run,
        "holder": json.dumps(claim.holder),
        "playbook": hash_name(claim.holder.get("playbook", "").removesuffix(".yml")),
        "has_finished": "yes" if has_finished else "",
        "hosts": "\n".join(hash_name(worker) for worker in claim.workers) or "*",
        "record": json.dumps(record) if record else "",
    }
    assignments = "".join(f"{name}={shlex.quote(value)}\n" for name, value in variables.items())
    return (assignments + _SCRIPT).encode()


def hash_name(name: str) -> str:
    """Return a short ID of a host or a playbook that is safe in the name of a file and in the script."""
    return hashlib.sha256(name.encode()).hexdigest()[:12]


def parse_answer(stdout: str, stderr: str) -> Answer:
    """Parse what the script has printed. A login shell may have printed other lines before."""
    lines = stdout.splitlines()
    words = _find_value(reversed(lines), prefix="claim ").split(maxsplit=2)
    if words == ["granted"]:
        unfinished = tuple(line.removeprefix("unfinished ") for line in lines if line.startswith("unfinished "))
        return Answer(records=_find_value(lines, prefix="records "), unfinished=unfinished)
    if not words or words[0] != "held":
        return Answer(error=to_one_line(stderr) or "it gave no answer")
    renewed = words[1] if len(words) > 1 else ""
    holder_json = words[2] if len(words) > 2 else ""
    try:
        holder = _describe_holder(json.loads(holder_json))
    except (ValueError, RecursionError):
        holder = _describe_holder({})
    return Answer(error=f"it is held for {holder}", holder=holder, renewed=renewed)


def _find_value(lines: Iterable[str], *, prefix: str) -> str:
    """Return the rest of the first line with this prefix, or an empty text."""
    for line in lines:
        if line.startswith(prefix):
            return line.removeprefix(prefix)
    return ""


def _describe_holder(holder: Any) -> str:
    """Describe the holder of a claim for a message. A host may have returned anything."""
    if not isinstance(holder, Mapping):
        holder = {}
    text = {key: to_one_line(str(holder.get(key) or "unknown")) for key in ("playbook", "user", "machine", "since")}
    return f"{text['playbook']} of {text['user']} on {text['machine']}, since {text['since']}"
