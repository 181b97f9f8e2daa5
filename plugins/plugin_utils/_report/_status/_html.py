# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds HTML and SVG.

Every text is escaped, because it may come from a compromised host.
"""

from __future__ import annotations

from markupsafe import Markup


def tag(name: str, *children: str, **attributes: object) -> Markup:
    """Build an element. Children are escaped, unless they are Markup.

    In the names of attributes, write class_ for class and font_size for font-size.
    """
    start_tag = join(name)
    for key, value in attributes.items():
        start_tag += Markup(' {}="{}"').format(key.rstrip("_").replace("_", "-"), value)
    return Markup("<{}>{}</{}>").format(start_tag, join(*children), name)


def join(*children: str) -> Markup:
    """Concatenate elements and texts. The texts are escaped."""
    return Markup().join(children)
