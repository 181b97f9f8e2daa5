# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the claim of a run on one host. The claims on the masters and members of etcd are the lock of a cluster.

The host runs a shell script instead of a module, because a claim is also given back after Ansible has ended and deleted what it builds modules with.
Runs of different versions read each other's claims, so their path and lines must not change.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import shlex
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _history_files
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

DIRECTORY = "/run/quorate-lock"
RECORDS = _files.STATE_DIRECTORY + "/records.json"

RENEWAL_SECONDS = 10
TRUSTED_SECONDS = 30
"""A run relies on a claim for this long. The rest of its life is for a restart that has just been allowed."""
LIFE_SECONDS = 60

SAVED = "saved"

Verb = Literal["read", "take", "renew", "release"]
"""The first two return the document with the records. C(read) claims nothing."""

# The lines of a claim: the uptime at its last renewal, its holder, and a digest of each of its workers or "*".
_SCRIPT = """
save() {
    [ -n "$1" ] && [ -d "${history%/*}/components" ] && mkdir -p "${2%/*}" &&
        printf '%s\\n' "$1" >"$2.new" && sync "$2.new" && mv "$2.new" "$2"
}
show() {
    [ ! -e "$records" ] || printf 'records %s\\n' "$(head -c 9000000 "$records")"
}
claim() {
    if [ "$verb" = read ]; then
        show && echo claim granted
        return
    fi
    exec 9<"${claims%/*}" && flock -w 10 9 || exit 1
    save "$record" "$history/$run.json"
    if [ "$verb" = release ]; then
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
    [ "$verb" = renew ] || show
    if [ -n "$compares" ] && [ "$(cat "$records" 2>/dev/null)" != "$former" ]; then
        show
    else
        save "$document" "$records" && echo records saved
    fi
    mkdir -p "$claims" && printf '%s\\n' "$now" "$holder" "$hosts" >"$claims/.$run" && mv "$claims/.$run" "$claims/$run" && echo claim granted
}
umask 077
claim </dev/null
"""


@dataclasses.dataclass(frozen=True)
class Claim:
    """What a run asks for.

    Attributes:
        run: ID of the run, which begins with its time.
        holder: who runs what, from where and since when.
        workers: the only hosts that the run changes; empty if it may change all.
    """

    run: str
    holder: Mapping[str, str]
    workers: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Answer:
    """What a host says to a claim.

    Attributes:
        cause: why the claim is not granted; empty if it is.
        holder: the other run, if that is the cause.
        renewed: changes whenever the other run renews its claim.
        records: the document that the host has, or SAVED; empty if it has none.
    """

    cause: str = ""
    holder: str = ""
    renewed: str = ""
    records: str = ""


def script(
    claim: Claim, verb: Verb = "take", *, record: Mapping[str, Any] | None = None, document: str = "", former: str | None = None
) -> bytes:
    """The input for C(sh). It also stores the record of the run and the document with the records of the cluster, if the host belongs to one.

    With C(former), the host stores the document only in place of this one. Otherwise it returns the one that it has.
    """
    values = {
        "verb": verb,
        "claims": DIRECTORY,
        "history": _history_files.DIRECTORY,
        "records": RECORDS,
        "document": document,
        "compares": "yes" if document and former is not None else "",
        "former": former if document and former else "",
        "life": str(LIFE_SECONDS),
        "run": claim.run,
        "holder": json.dumps(claim.holder),
        "hosts": "\n".join(map(digest, claim.workers)) or "*",
        "record": json.dumps(record) if record else "",
    }
    return ("".join(f"{name}={shlex.quote(value)}\n" for name, value in values.items()) + _SCRIPT).encode()


def digest(host: str) -> str:
    """A short word for any name of a host."""
    return hashlib.sha256(host.encode()).hexdigest()[:12]


def answer(output: str, errors: str) -> Answer:
    """Parse what the script has printed. A login shell may have printed other lines before."""
    words = next((line for line in reversed(output.splitlines()) if line.startswith("claim ")), "").split(maxsplit=3)[1:]
    if words == ["granted"]:
        return Answer(records=next((line[len("records ") :] for line in output.splitlines() if line.startswith("records ")), ""))
    if words[:1] != ["held"]:
        return Answer(cause=one_line(errors) or "it gave no answer")
    _held, renewed, text, *_padding = [*words, "", ""]
    try:
        holder = describe(json.loads(text))
    except (ValueError, RecursionError):
        holder = describe({})
    return Answer(cause=f"it is held for {holder}", holder=holder, renewed=renewed)


def describe(holder: Any) -> str:
    """The holder of a claim in words. A host may have returned anything."""
    known = holder if isinstance(holder, Mapping) else {}
    playbook, user, machine, since = (one_line(str(known.get(key) or "unknown")) for key in ("playbook", "user", "machine", "since"))
    return f"{playbook} of {user} on {machine}, since {since}"
