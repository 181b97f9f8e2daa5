# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of all modules of the collection."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Mapping
from typing import Any, Optional

from ansible.module_utils.basic import AnsibleModule

NO_ARGUMENTS: dict[str, Any] = {"module_args": {}}


class HostModule(AnsibleModule):
    """A module that writes its arguments neither to the journal of the host nor to its result.

    AnsibleModule writes them to both. It masks the values of options with C(no_log), but not a text of several lines
    inside a list or a dict.
    Private keys would get into the journal that way.
    """

    def log(self, msg: Any, log_args: Optional[dict[str, Any]] = None) -> None:
        """Write nothing. AnsibleModule logs everything through this method, also its arguments."""

    @contextlib.contextmanager
    def failing_on(
        self, *errors: type[Exception], prefix: str = "", result: Optional[Mapping[str, Any]] = None
    ) -> Iterator[None]:
        """Fail the module if the block raises one of these errors.

        Args:
            errors: the expected exception classes. Any other exception is a bug and keeps its traceback.
            prefix: what failed. The message is C(prefix: error), or only the error.
            result: a partial result to return with the failure. The block may still add to it.
        """
        try:
            yield
        except errors as error:
            self.fail_json(msg=f"{prefix}: {error}" if prefix else str(error), **(result or {}))

    def exit_json(self, **kwargs: Any) -> None:
        """End the module. A result with C(failed) and C(msg) fails it."""
        if kwargs.pop("failed", False):
            self.fail_json(**kwargs)
        super().exit_json(**{"invocation": NO_ARGUMENTS, **kwargs})

    def fail_json(self, msg: str, **kwargs: Any) -> None:
        super().fail_json(msg, **{"invocation": NO_ARGUMENTS, **kwargs})
