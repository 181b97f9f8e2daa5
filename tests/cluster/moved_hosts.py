"""Leave a cluster at its new addresses at the end of a scenario. A move back would need a second restore."""

from __future__ import annotations

import shutil
from collections.abc import Mapping
from pathlib import Path

from .inventory import link_inventory
from .move import run_at_console


def save_inventory(inventory: Path, folder: Path) -> None:
    """Keep the inventory with the new addresses in this folder, because MovingCluster reverts its own."""
    shutil.rmtree(folder, ignore_errors=True)
    link_inventory(inventory, folder, exclude=["host_vars"])
    shutil.copytree(inventory / "host_vars", folder / "host_vars")


def add_former_addresses(addresses: Mapping[str, str]) -> None:
    """Let these hosts answer at the addresses of the lab too. The search for secrets connects to those."""
    for name, address in addresses.items():
        run_at_console(name, 'ip address replace "$1/24" dev eth0', address)
