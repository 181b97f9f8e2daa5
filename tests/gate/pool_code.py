"""The code that the nodes of pools run: python -m tests.gate.pool_code confirm | raise [PROGRAM ...].

pool_code.txt records that code as a developer has last judged it, and tests/unit/gate/test_pool_code.py fails if it
differs. Both commands write the record. "raise" also gives the changed programs, or the named ones, a new revision.
"""

from __future__ import annotations

import argparse
import hashlib
import json
import re
import sys
from collections.abc import Collection, Mapping
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools import _pool_revision, _program
from tests.gate import code_digest

ROOT = Path(__file__).resolve().parents[2]
RECORD = Path(__file__).with_suffix(".txt")
HEADING = "# Written by `make confirm-refactoring` and `make raise-revision`. Either one also resolves a conflict here."
# The loader has no revision, because it is a part of the user data.
SCRIPTS = (
    "roles/monitoring/files/host_metrics.py",
    "roles/node/files/pod_firewall.py",
    "roles/node/files/pod_source_check.py",
    "roles/pools/files/load_agent.py",
)

ADVICE = """\
Code that the nodes of pools run has changed:
{files}
If running nodes can do without this change, run:  make confirm-refactoring
If a run has to update all of them, run:           make raise-revision
Commit what the command writes. See "Code that pools run" in CONTRIBUTING.md."""


def compute_digests() -> dict[str, str]:
    """Return a digest of the code that nodes use in each file, by path."""
    digests = {}
    for module, digest in code_digest.compute_digests(_program.read_modules("agent")).items():
        if module != "__main__":
            path = module.removeprefix(_program.PACKAGE).replace(".", "/")
            digests[f"plugins{path}.py"] = digest
    for path in SCRIPTS:
        source = (ROOT / path).read_text(encoding="utf-8")
        digests[path] = code_digest.compute_digests({"__main__": source})["__main__"]
    return digests


def format_record(digests: Mapping[str, str]) -> str:
    """Empty lines keep the entries apart, because git cannot merge changes of adjacent lines."""
    entries = [f"{path} {digests[path]}" for path in sorted(digests)]
    return "\n\n".join([HEADING, *entries]) + "\n"


def list_changed_files(digests: Mapping[str, str]) -> list[str]:
    """List the files that differ from the record. A conflict in the record counts as a difference."""
    recorded = re.findall(r"^(\S+\.py) (\w+)$", RECORD.read_text(encoding="utf-8"), re.MULTILINE)
    return sorted({path for path, _digest in digests.items() ^ set(recorded)})


def describe_changes() -> str:
    """Say what a developer has yet to judge, and how. The text is empty if the record is up to date."""
    changed = list_changed_files(compute_digests())
    return ADVICE.format(files="\n".join(f"  {path}" for path in changed)) if changed else ""


def get_program(path: str) -> str:
    return Path(path).name if path in SCRIPTS else "agent"


def raise_revisions(programs: Collection[str]) -> None:
    """Give programs a new entry in code_revisions.json. The agent has one for each kind of pool."""
    revisions = json.loads(_pool_revision.CODE_REVISIONS.read_text(encoding="utf-8"))
    names = [name for name in revisions if name.split()[0] in programs]
    if not names:
        known = sorted({name.split()[0] for name in revisions})
        sys.exit(f"No program with a revision has changed. To raise one anyway, name it: ARGS={' or '.join(known)}")
    code = format_record(compute_digests())
    for name in names:
        revisions[name] = hashlib.sha256((revisions[name] + code).encode()).hexdigest()
    _pool_revision.CODE_REVISIONS.write_text(json.dumps(revisions, indent=2) + "\n", encoding="utf-8")
    print(f"Raised the revision of: {', '.join(names)}. Tell users that their next run updates the nodes of pools.")


def main(command_line: list[str]) -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", choices=["confirm", "raise"])
    parser.add_argument("programs", nargs="*", metavar="PROGRAM")
    arguments = parser.parse_args(command_line)
    digests = compute_digests()
    changed = list_changed_files(digests)
    if arguments.command == "raise":
        raise_revisions(arguments.programs or {get_program(path) for path in changed})
    RECORD.write_text(format_record(digests), encoding="utf-8")
    print("\n".join(f"Recorded {path}" for path in changed) or "The record was up to date.")


if __name__ == "__main__":
    main(sys.argv[1:])
