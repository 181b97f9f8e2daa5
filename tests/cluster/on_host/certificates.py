"""Print all certificates on this host and the public keys of all private keys, by file. Files that embed them are included.

Private keys do not leave the host.
"""

from __future__ import annotations

import base64
import json
import os
import re
import subprocess
import sys

# Not searched: kernel interfaces, programs, images, the CAs that Debian trusts, and the SSH keys of the host.
EXCLUDED_FOLDERS = (
    "/proc",
    "/sys",
    "/dev",
    "/usr",
    "/opt",
    "/boot",
    "/var/lib/containerd",
    "/run/containerd",
    "/etc/ssl",
    "/etc/ssh",
)
# Volumes of pods contain tokens and CA certificates for the pod.
POD_VOLUMES = "/var/lib/kubelet/pods"
MAX_FILE_SIZE = 64 * 1024 * 1024

PEM = re.compile(rb"-----BEGIN ([A-Z ]+)-----\s.*?-----END \1-----\n?", re.S)
BASE64_PEM = re.compile(rb"LS0tLS1CRUdJTi[A-Za-z0-9+/=]+")


def read_file(path: str) -> bytes:
    try:
        if os.path.islink(path) or not os.path.isfile(path) or os.path.getsize(path) > MAX_FILE_SIZE:
            return b""
        with open(path, "rb") as file:
            return file.read()
    except OSError:
        return b""


def openssl(arguments: list[str], text: bytes) -> str:
    return subprocess.run(["openssl", *arguments], input=text, capture_output=True, check=True).stdout.decode()


def pem_blocks(text: bytes) -> list[tuple[str, bytes]]:
    if b"-----BEGIN " not in text and b"LS0tLS1CRUdJTi" not in text:
        return []
    decoded = b"\n".join(base64.b64decode(match) for match in BASE64_PEM.findall(text))
    return [(match.group(1).decode(), match.group(0)) for match in PEM.finditer(text + b"\n" + decoded)]


found: dict[str, dict[str, list[str]]] = {}
for folder, folders, names in os.walk("/"):
    folders[:] = [name for name in folders if os.path.join(folder, name) not in (*EXCLUDED_FOLDERS, POD_VOLUMES)]
    for name in names:
        path = os.path.join(folder, name)
        for label, block in pem_blocks(read_file(path)):
            entry = found.setdefault(path, {"certificates": [], "keys": []})
            if label == "CERTIFICATE":
                entry["certificates"].append(block.decode())
            elif "PRIVATE KEY" in label:
                entry["keys"].append(openssl(["pkey", "-pubout"], block))
json.dump(found, sys.stdout)
