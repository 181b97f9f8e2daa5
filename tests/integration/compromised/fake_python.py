"""Fake Python interpreter of a compromised host. It stores the modules that Ansible sends, and returns false results.

The file false_results.json in the same directory has the result for each module, the facts to add to every result, and the content
of the snapshot that etcd_snapshot should save.
"""

from __future__ import annotations

import json
import re
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
MODULE = re.compile(
    r"ansible_collections\.quorate\.kubernetes\.plugins\.modules\.(\w+)|ansible\.(?:modules|legacy)\.(\w+)"
)


def main() -> None:
    module = sys.stdin.read() if sys.argv[-1] in ("-", __file__) else Path(sys.argv[-1]).read_text()
    name = next((collection or builtin for collection, builtin in MODULE.findall(module)), "unknown")
    with (HERE / "sent").open("a") as file:
        file.write(f"{name}\n{module}\n")
    with (HERE / "modules").open("a") as file:
        file.write(f"{name}\n")
    false_results = json.loads((HERE / "false_results.json").read_text())
    path = re.search(r"[\w/.-]+/\d{8}T\d{6}Z\.db", module)
    if name == "etcd_snapshot" and path:
        Path(path.group()).parent.mkdir(parents=True, exist_ok=True)
        Path(path.group()).write_text(false_results["snapshot"])
    found = false_results.get(name, {"changed": True, "plan": [], "actions": {}})
    result = json.dumps(
        {**found, "ansible_facts": {**false_results.get("facts", {}), **found.get("ansible_facts", {})}}
    )
    print(result.replace('"NOW"', str(time.time())))


main()
