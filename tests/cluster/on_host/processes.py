"""Print the processes of this host with program, arguments, user and privileges."""

from __future__ import annotations

import json
import os
import pwd
import sys


def describe(pid: str) -> dict[str, object]:
    with open(f"/proc/{pid}/status", encoding="utf-8") as file:
        status = dict(line.rstrip("\n").split(":\t", 1) for line in file if ":\t" in line)
    with open(f"/proc/{pid}/cmdline", encoding="utf-8") as file:
        words = file.read().rstrip("\0").split("\0")
    return {
        # The kernel appends " (deleted)" if the program file was replaced after the start.
        "program": os.path.basename(os.readlink(f"/proc/{pid}/exe")).removesuffix(" (deleted)"),
        "arguments": words[1:],
        "user": pwd.getpwuid(int(status["Uid"].split()[1])).pw_name,
        "groups": status["Groups"].split(),
        "no_new_privileges": status["NoNewPrivs"].strip() == "1",
        "capabilities": int(status["CapBnd"], 16),
        "umask": status["Umask"].strip(),
    }


def describe_all(pids: list[str]) -> list[dict[str, object]]:
    found = []
    for pid in pids:
        try:
            found.append(describe(pid))
        except (
            OSError,
            KeyError,
            ValueError,
        ):  # the process has ended, is a kernel thread, or its user exists only in a container
            continue
    return found


json.dump(describe_all([name for name in os.listdir("/proc") if name.isdigit()]), sys.stdout)
