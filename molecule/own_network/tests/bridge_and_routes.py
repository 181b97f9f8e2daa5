"""A small CNI: a bridge on each node, and routes to the others.

It also serves the Services of the API and of DNS, in place of kube-proxy.
"""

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
    chain services { ip daddr 10.96.0.1 tcp dport 443 dnat to 192.168.77.11:6443; }
    chain from_pods { type nat hook prerouting priority -100; jump services; }
    chain from_host { type nat hook output priority -100; jump services; }
    chain hairpin { type nat hook postrouting priority 100; ct status dnat ct original ip daddr 10.96.0.10 masquerade; }
}
"""
DNS_ENDPOINTS = "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=kube-dns"


def list_objects(path):
    request = urllib.request.Request(
        f"https://127.0.0.1:7443{path}", headers={"Authorization": f"Bearer {(ACCOUNT / 'token').read_text()}"}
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


def build_dns_rule():
    for endpoint_slice in list_objects(DNS_ENDPOINTS):
        for endpoint in endpoint_slice["endpoints"] or []:
            if endpoint["conditions"]["ready"]:
                return f"add rule ip routed services ip daddr 10.96.0.10 dnat to {endpoint['addresses'][0]}\n"
    return ""


if __name__ == "__main__":
    while True:
        try:
            subprocess.run(["nft", "-f", "-"], input=RULES + build_dns_rule(), text=True, check=True)
            for node in list_objects("/api/v1/nodes"):
                connect(node)
        except (KeyError, OSError) as error:
            print(repr(error), flush=True)
        time.sleep(1)
