"""Print the flags and configuration files of running programs, and the mode and owner of their files.

Arguments: names of programs, `--`, and folders whose files are listed.
"""

from __future__ import annotations

import grp
import json
import os
import pwd
import sys
from collections.abc import Callable
from typing import Any

# Flags that name a file with settings. The files of other flags hold keys, which must not leave the host.
CONFIGURATION = ("config",)


def read_flags(pid: str) -> dict[str, str]:
    with open(f"/proc/{pid}/cmdline", encoding="utf-8") as file:
        arguments = file.read().rstrip("\0").split("\0")[1:]
    return {name: value for name, _equals, value in (word.lstrip("-").partition("=") for word in arguments)}


def running_programs(programs: list[str]) -> dict[str, dict[str, str]]:
    found = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            program = os.path.basename(os.readlink(f"/proc/{pid}/exe")).removesuffix(" (deleted)")
            if program in programs:
                found[program] = read_flags(pid)
        except OSError:  # the process has ended, or is a kernel thread
            continue
    return found


def name_of(find: Callable[[int], Any], number: int) -> str:
    """The name of a user or group, or its ID if it exists only in a container."""
    try:
        return str(find(number)[0])
    except KeyError:
        return str(number)


def describe(path: str) -> dict[str, str]:
    status = os.stat(path)
    owner, group = name_of(pwd.getpwuid, status.st_uid), name_of(grp.getgrgid, status.st_gid)
    return {"mode": f"{status.st_mode & 0o7777:04o}", "owner": f"{owner}:{group}"}


def read_file(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


separator = sys.argv.index("--")
programs = running_programs(sys.argv[1:separator])
paths = {value for flags in programs.values() for value in flags.values() if value.startswith("/")}
paths |= {
    os.path.join(top, name)
    for folder in sys.argv[separator + 1 :]
    for top, _folders, names in os.walk(folder)
    for name in ["", *names]
}
json.dump(
    {
        "flags": programs,
        "files": {path.rstrip("/"): describe(path) for path in sorted(paths) if os.path.exists(path)},
        "texts": {
            flags[name]: read_file(flags[name])
            for flags in programs.values()
            for name in CONFIGURATION
            if name in flags
        },
    },
    sys.stdout,
)
