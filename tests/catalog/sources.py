"""Says where tests get the charts of other projects: from upstream, or from the directory QUORATE_TEST_CHARTS."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

VARIABLE = "QUORATE_TEST_CHARTS"


def find_local(name: str) -> Path | None:
    """Return the path of a chart or a file in that directory. None means that tests use upstream."""
    directory = os.environ.get(VARIABLE)
    if not directory:
        return None
    path = Path(directory, name)
    if not path.is_absolute():
        raise ValueError(f"{VARIABLE} must be an absolute path, not {directory}.")
    if not path.exists():
        raise FileNotFoundError(f"{path} does not exist. Put it there, or unset {VARIABLE} to download from upstream.")
    return path


def locate_chart(entry: Mapping[str, Any], *, subdirectory: str = "") -> dict[str, Any]:
    """Return an entry of addons_extra with DIRECTORY/CHART in place of its upstream, if there is such a directory."""
    name = entry["chart"].rpartition("/")[2]
    path = find_local(os.path.join(subdirectory, name))
    if path is None:
        return dict(entry)
    settings = {key: value for key, value in entry.items() if key not in ("repository", "version")}
    return {**settings, "chart": str(path)}
