"""Runs on a host of the lab, and prints what the invariants need of it. Its arguments are the files whose text they need."""

import hashlib
import json
import ssl
import sys
import urllib.request
from pathlib import Path

MANAGED = ("/etc/etcd", "/etc/kubernetes", "/etc/systemd/system")


def is_ready():
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    try:
        with opener.open("https://127.0.0.1:6443/readyz", timeout=5):
            return True
    except OSError:
        return False


def main():
    files = {path: Path(path).read_text() for path in sys.argv[1:] if Path(path).exists()}
    state = hashlib.sha256(json.dumps(files).encode())
    for path in sorted(path for folder in MANAGED for path in Path(folder).rglob("*") if path.is_file()):
        state.update(bytes(path) + path.read_bytes())
    print(json.dumps({"files": files, "state": state.hexdigest(), "is_ready": is_ready()}))


if __name__ == "__main__":
    main()
