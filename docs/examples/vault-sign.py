#!/usr/bin/env python3
"""An external signer for the PKI engine of Vault. Copy it to pki/CA/sign, and set the address below."""

import json
import sys
import urllib.error
import urllib.request
from pathlib import Path

# Timers do not get the variables of your shell. Keep the token outside of pki, because backups contain pki.
ADDRESS = "https://vault.example.com:8200"
TOKEN_FILE = "~/.vault-token"
MOUNT = "pki-{authority}"
ROLE = "cluster"

USAGES = {"server": "ServerAuth", "client": "ClientAuth"}


def call(path, body=None):
    token = Path(TOKEN_FILE).expanduser().read_text(encoding="utf-8").strip()
    data = json.dumps(body).encode() if body else None
    request = urllib.request.Request(f"{ADDRESS}/v1/{path}", data, {"X-Vault-Token": token})  # noqa: S310 - your URL
    try:
        with urllib.request.urlopen(request, timeout=20) as response:  # noqa: S310
            return json.load(response)["data"]
    except urllib.error.HTTPError as error:
        sys.exit(f"Vault answered {error.code} for {path}: {error.read().decode()}")


def find_issuer(mount, certificate):
    """During a rotation, the mount has the old and the new CA."""
    for issuer in call(f"{mount}/issuers?list=true")["keys"]:
        if call(f"{mount}/issuer/{issuer}/json")["certificate"].split() == certificate.split():
            return issuer
    sys.exit(f"{mount} in Vault does not have this CA. Import its certificate there.")


def main():
    wanted = json.load(sys.stdin)
    mount = MOUNT.format(authority=wanted["authority"])
    issuer = find_issuer(mount, wanted["issuer"])
    body = {
        # The control node has checked that it has exactly the wanted names, and no other extension.
        "csr": wanted["csr"],
        "key_usage": ["DigitalSignature"],
        "ext_key_usage": [USAGES[usage] for usage in wanted["usages"]],
        "not_after": wanted["not_after"],
    }
    sys.stdout.write(call(f"{mount}/issuer/{issuer}/sign-verbatim/{ROLE}", body)["certificate"] + "\n")


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        sys.exit(f"Vault at {ADDRESS} cannot be asked: {error}")
