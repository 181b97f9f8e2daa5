# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: starts an etcd that works on a copy, beside the real member of the host."""

from __future__ import annotations

import ctypes
import os
import shutil
import signal
import subprocess
from collections.abc import Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _drill_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host

PR_SET_PDEATHSIG = 1


def find_etcd(etcdutl: str) -> str | None:
    """Return the path of the etcd beside etcdutl, which has the same version."""
    path = shutil.which(etcdutl, path=f"{os.environ.get('PATH', '')}:{_host.SEARCH_PATH}")
    if not path:
        return None
    etcd = os.path.join(os.path.dirname(os.path.realpath(path)), "etcd")
    return etcd if os.path.exists(etcd) else None


def start(command: Sequence[str], **variables: str) -> subprocess.Popen[bytes]:
    """Start etcd in the working directory, which gets its log. It ends with this process."""
    with open(_drill_plan.LOG_FILE, "wb") as log:
        # Modules have no threads here, which would make preexec_fn unsafe.
        return subprocess.Popen(  # pylint: disable=ansible-bad-function
            command,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env={**_drill_plan.build_environment(os.environ), **variables},
            preexec_fn=_end_with_parent,
        )


def _end_with_parent() -> None:
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, int(signal.SIGKILL))
