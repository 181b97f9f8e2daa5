# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of all modules of the collection."""

from __future__ import annotations

import atexit
import functools
import gc
import zipimport
from typing import Any, Optional

from ansible.module_utils.basic import AnsibleModule

# Ansible sends modules as zip archives. Python compiles each file in them twice: to find it, and to import it.
if hasattr(zipimport, "_compile_source"):
    zipimport._compile_source = functools.lru_cache(maxsize=None)(zipimport._compile_source)

# On a host, a module ends before it has much garbage. The search for it would take a tenth of the time of its imports.
if isinstance(globals().get("__loader__"), zipimport.zipimporter):
    gc.set_threshold(100_000)
    atexit.register(gc.freeze)

NO_ARGUMENTS: dict[str, Any] = {"module_args": {}}


class HostModule(AnsibleModule):
    """A module that writes its arguments neither to the journal of the host nor to its result.

    AnsibleModule writes them to both. It masks the values of options with C(no_log), but not a text of several lines inside a list or a dict.
    Private keys would get into the journal that way.
    """

    def log(self, msg: Any, log_args: Optional[dict[str, Any]] = None) -> None:
        """Write nothing. AnsibleModule logs everything through this method, also its arguments."""

    def exit_json(self, **kwargs: Any) -> None:
        super().exit_json(**{"invocation": NO_ARGUMENTS, **kwargs})

    def fail_json(self, msg: str, **kwargs: Any) -> None:
        super().fail_json(msg, **{"invocation": NO_ARGUMENTS, **kwargs})
