# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files that containerd imports."""

from __future__ import annotations

CONFIG = "/etc/containerd/config.toml"
DROP_INS = "/etc/containerd/conf.d/*.toml"
BINARIES = "/etc/containerd/binaries.toml"
"""Repeats the paths of runc and the CNI plugins after the drop-ins.

NVIDIA's toolkit copies them into its drop-in, which would keep the node on these versions.
"""
