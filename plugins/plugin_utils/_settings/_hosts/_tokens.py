# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of the tokens of pools that were replaced or deleted.

A token follows from its version. So an older inventory would make it valid again, also where no master is left to say
so.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from .. import _record

FILE = "pool_tokens.txt"
HEADING = "# Earlier tokens of these pools were replaced or deleted. Runs refuse an inventory that would make one valid again.\n"
LINE = re.compile(r"(\S+)\s+needs token_version\s+(\d{1,18})")


def parse(text: str) -> dict[str, int]:
    """Return the lowest version of each pool that may be used."""
    rows = _record.parse(text, LINE, file=FILE, example="POOL needs token_version 2")
    versions: dict[str, int] = {}
    # A merge in version control may leave two lines of a pool. The lower one would make a replaced token valid.
    for pool, version in rows:
        versions[pool] = max(int(version), versions.get(pool, 0))
    return versions


def raise_versions(text: str, versions: Mapping[str, int]) -> str:
    """Return the record with at least these versions. Pools that have had only one token get no line."""
    recorded = parse(text)
    higher = {pool: version for pool, version in versions.items() if version > recorded.get(pool, 1)}
    if not higher:
        return text
    recorded.update(higher)
    lines = [f"{pool} needs token_version {version}\n" for pool, version in sorted(recorded.items())]
    return HEADING + "".join(lines)
