"""Try popular charts and official files against a real API server: preview, install, upgrade, status and removal."""

from __future__ import annotations

import argparse
import os
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

from lab import helm, paths
from tests.integration.api import harness

from . import cluster, entries, sources
from .trial import Trial

LOGS = harness.ROOT / "tests/output/catalog"


def try_group(names: list[str], *, previous: dict[str, Any], current: dict[str, Any]) -> bool:
    logs = LOGS / names[0]
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    print(f"{', '.join(names)} (logs: {logs})")
    binary = helm.install(paths.cache())
    with tempfile.TemporaryDirectory(prefix="catalog-") as folder:
        try:
            with cluster.start(Path(folder)) as running:
                Trial(running, previous=previous, current=current, helm=binary, logs=logs).run()
        except AssertionError as error:
            print(f"  FAILED: {error}")
            return False
        finally:
            for log in Path(folder).glob("*.log"):
                shutil.copy(log, logs)
    return True


def main() -> int:
    epilog = f"They come from upstream, or from the directory {sources.VARIABLE}. See tests/catalog/README.md."
    parser = argparse.ArgumentParser(prog="python -m tests.catalog", description=__doc__, epilog=epilog)
    parser.add_argument("names", nargs="*", metavar="NAME", help="entries of tests/catalog/catalog.yml (default: all)")
    names = parser.parse_args().names
    groups = entries.read_groups()
    try:
        groups = entries.select(groups, names) if names else groups
        before = [entries.build_variables(group, previous=True) for group in groups]
        after = [entries.build_variables(group, previous=False) for group in groups]
    except (ValueError, FileNotFoundError) as error:
        parser.error(str(error))
    if os.geteuid():
        parser.error("Run it as root. It needs a mount namespace, and port 443 of loopback addresses for webhooks.")
    # The API server would send its calls of webhooks to the proxy for downloads.
    no_proxy = os.environ.get("NO_PROXY") or os.environ.get("no_proxy", "")
    os.environ["NO_PROXY"] = f"{no_proxy},.svc"

    failed: list[str] = []
    for group, previous, current in zip(groups, before, after, strict=True):
        if not try_group(list(group), previous=previous, current=current):
            failed.extend(group)
    total = sum(len(group) for group in groups)
    print(f"{total - len(failed)} of {total} add-ons have passed.")
    if failed:
        print(f'To repeat the other groups: make catalog ARGS="{" ".join(failed)}"')
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
