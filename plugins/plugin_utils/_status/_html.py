# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds HTML and SVG.

Every text is escaped, because it may come from a compromised host.
"""

from __future__ import annotations

import html


class Html(str):
    """A text that is HTML already. Only this module creates it."""

    __slots__ = ()


def tag(name: str, *children: str, **attributes: object) -> Html:
    """Build an element. Children are escaped, unless they are Html.

    In the names of attributes, write class_ for class and font_size for font-size.
    """
    start_tag = name
    for key, value in attributes.items():
        attribute = key.rstrip("_").replace("_", "-")
        start_tag += f' {attribute}="{html.escape(str(value))}"'
    return Html(f"<{start_tag}>{join(*children)}</{name}>")


def join(*children: str) -> Html:
    """Concatenate elements and texts. The texts are escaped."""
    return Html("".join(child if isinstance(child, Html) else html.escape(child) for child in children))
