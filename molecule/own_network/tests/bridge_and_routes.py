"""A small CNI: a bridge on each node, and routes to the others. It also serves the Service of the API, in place of kube-proxy."""

from __future__ import annotations

import json
import os
import ssl
import subprocess
import time
import urllib.request
from pathlib import Path

ACCOUNT = Path("/var/run/secrets/kubernetes.io/serviceaccount")
RULES = """
table ip routed
flush table ip routed
table ip routed {
    chain services { type nat hook prerouting priority dstnat; ip daddr 10.96.0.1 tcp dport 443 dnat to 192.168.77.11:6443; }
}
"""


def nodes():
    request = urllib.request.Request(
        "https://127.0.0.1:7443/api/v1/nodes", headers={"Authorization": f"Bearer {(ACCOUNT / 'token').read_text()}"}
    )
    with urllib.request.urlopen(  # noqa: S310
        request, context=ssl.create_default_context(cafile=ACCOUNT / "ca.crt"), timeout=5
    ) as response:
        return json.load(response)["items"]


def connect(node):
    subnet = node["spec"]["podCIDR"]
    if node["metadata"]["name"] != os.environ["NODE"]:
        subprocess.run(["ip", "route", "replace", subnet, "via", node["status"]["addresses"][0]["address"]], check=True)
        return
    bridge = {
        "type": "bridge",
        "isDefaultGateway": True,
        "hairpinMode": True,
        "ipam": {"type": "host-local", "subnet": subnet},
    }
    text, path = (
        json.dumps({"name": "routed", "cniVersion": "1.0.0", "plugins": [bridge]}),
        Path("/etc/cni/net.d/05-routed.conflist"),
    )
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


if __name__ == "__main__":
    subprocess.run(["nft", "-f", "-"], input=RULES, text=True, check=True)
    while True:
        try:
            for one in nodes():
                connect(one)
        except (KeyError, OSError) as error:
            print(repr(error), flush=True)
        time.sleep(1)
