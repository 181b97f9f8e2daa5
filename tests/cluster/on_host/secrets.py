"""Print the secrets of the cluster on this host by path: private keys, encryption keys and service account tokens."""

from __future__ import annotations

import base64
import json
import os
import re
import sys

FOLDERS = ("/etc/etcd", "/etc/kubernetes", "/etc/cni", "/var/lib/kubelet")
PATTERNS = (
    re.compile(r"-----BEGIN (?:[A-Z]+ )?PRIVATE KEY-----.*?-----END (?:[A-Z]+ )?PRIVATE KEY-----", re.S),
    re.compile(r"^\s*(?:- )?secret: (\S+)$", re.M),
    re.compile(r"eyJ[\w-]+\.[\w-]+\.([\w-]+)"),
)
# PEM in base64, as in a kubeconfig.
BASE64_PEM = re.compile(r"LS0tLS1CRUdJTi[A-Za-z0-9+/=]+")


def read_file(path: str) -> str:
    try:
        with open(path, encoding="utf-8") as file:
            text = file.read()
    except (OSError, UnicodeDecodeError):
        return ""
    return "\n".join([text, *(base64.b64decode(match).decode() for match in BASE64_PEM.findall(text))])


paths = [os.path.join(folder, name) for top in FOLDERS for folder, _folders, names in os.walk(top) for name in names]
found = {
    path: [match for pattern in PATTERNS for match in pattern.findall(read_file(path))]
    for path in paths
    if os.path.isfile(path)
}
json.dump({path: secrets for path, secrets in found.items() if secrets}, sys.stdout)
