# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates a pki_directory for a running cluster, whole or not at all.

The next run would create whatever a partial directory lacks. So it is filled under another name, and then renamed.
"""

from __future__ import annotations

import contextlib
import os
import shutil
from collections.abc import Iterator

from ....module_utils._host import _files
from ..._common import _git, _local
from . import _authority

SUFFIX = ".importing"


@contextlib.contextmanager
def create_store(directory: str, passphrase: str) -> Iterator[_authority.AuthorityStore]:
    """Yield an empty store. It becomes the directory at the end of the block, unless that raises an exception."""
    target = os.path.realpath(directory)
    staging = _authority.AuthorityStore(target + SUFFIX, passphrase)
    # A killed run may have left the directory. The masters still have all its keys.
    shutil.rmtree(staging.directory, ignore_errors=True)
    try:
        _local.make_private_directory(staging.directory)
        _git.ignore_file(staging.directory)
        yield staging
        if problem := next(staging.problems(), ""):
            raise _authority.AuthorityError(problem)
        _authority.keep_out_of_git(target)
        os.rename(staging.directory, target)
        _files.sync_directory(os.path.dirname(target))
    except OSError as error:
        raise _local.LocalError(
            f"Importing the keys into {target} failed: {error.strerror}. It must not be a mount point."
        ) from error
    finally:
        shutil.rmtree(staging.directory, ignore_errors=True)
