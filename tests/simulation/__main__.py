"""Search for faults between the features: run seeded sequences of steps on played hosts, and check the invariants after each step."""

from __future__ import annotations

import shutil
import sys
import tempfile
from pathlib import Path

from tests.bench.played.cluster import ROOT
from tests.simulation import command
from tests.simulation.played import PlayedWorld

COMMAND = "python -m tests.simulation"


def main() -> int:
    parser = command.parser(COMMAND, __doc__)
    parser.add_argument("--collection", type=Path, default=ROOT, help="run the playbooks of this other checkout")
    parser.add_argument(
        "--shorten-minutes", type=float, help="time to shorten each failing sequence (default: 5, and 0 with --replay)"
    )
    parser.add_argument(
        "--keep",
        type=Path,
        metavar="FOLDER",
        help="keep the states there, and use those that it has; empty it after changes",
    )
    options = parser.parse_args()
    if not (options.collection / "collections/ansible_collections/quorate/kubernetes").exists():
        parser.error(f"{options.collection} is no checkout of the collection.")
    if not shutil.which("rclone"):
        parser.error("The remote needs rclone. Install it with 'make setup'.")
    other = f" --collection {options.collection}" if options.collection != ROOT else ""
    minutes = (0 if options.replay else 5) if options.shorten_minutes is None else options.shorten_minutes
    with tempfile.TemporaryDirectory(prefix="quorate-simulation-") as temporary:
        world = PlayedWorld((options.keep or Path(temporary)).resolve(), collection=options.collection.resolve())
        code = command.explore(
            world, options, command=f"PYTHONPATH=collections {COMMAND}{other}", shorten_minutes=minutes
        )
    print(f"{world.runs} runs of playbooks took {world.cpu:.0f} s of CPU time.")
    return code


if __name__ == "__main__":
    sys.exit(main())
