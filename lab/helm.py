# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs Helm for the control node of the lab. `python -m lab.helm` prints its path."""

from __future__ import annotations

from pathlib import Path

from . import paths, tools
from .process import print_built_path

PACKAGE = "kubernetes-helm>=4.2,<5"
MODULE = "helm.sh/helm/v4/cmd/helm@v4.3.2"


def install(cache: paths.Cache) -> Path:
    """Return the path of the binary."""
    return tools.install(cache, "helm", package=PACKAGE, module=MODULE)


if __name__ == "__main__":
    print_built_path(lambda: install(paths.cache()))
