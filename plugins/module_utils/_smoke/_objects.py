# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the objects that the smoke test creates.

The pods run CoreDNS, because every node has its image or can pull it: with each container runtime and architecture, and
without the Internet.
A server answers a DNS query with its own name. A client also forwards queries, and the name in a query selects the
target. So the answer to a query
that is sent to a client proves the path from this pod to the target, over the protocol of the query.
Only the pods with a volume need a shell. They run the image with which the add-on creates volumes.
"""

from __future__ import annotations

import dataclasses
import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._kubernetes._model import KubernetesObject

PREFIX = "quorate-smoke-test-"
LABEL = "quorate.io/smoke-test"
"""Label of the namespace and of the PriorityClass. On a pod, its value is the role of the pod in the test."""
ENDPOINT = "quorate.io/endpoint"
"""Label that makes a server an endpoint.

Servers on a broken node do not get it, or Services would fail from all nodes.
"""
HOSTNAME = "kubernetes.io/hostname"

COREDNS_BINARY = "/coredns"
ZONE = "smoke.test"
PORT = 1053
HEALTH_PORT = 8080
SERVICE_PORT = 53

SERVER = "server"
CLIENT = "client"
PLACEMENT = "placement"
ANY_NODE = "any-node"
SAME_NODE = "same-node"
ROLLING = "rolling"
"""Names of the Services. The Deployment is named like its Service."""
BALANCED = "balanced"
WEB = "web"
"""Names of the Service of type LoadBalancer, and of the one behind Traefik and its routes."""
WRITER = "writer"
READER = "reader"

STORAGE_CLASS = "local-path"
TRAEFIK = {"name": "traefik", "namespace": "kube-system"}
"""Its Service and its Gateway. The IngressClass has this name too."""

# Below -10, so that the cluster autoscaler adds no node for a pod that has to stay Pending.
PRIORITY = -1000
# For kube-proxy to stop using a pod of the Deployment, before this pod stops.
DRAIN_SECONDS = 5
TOLERATE_ALL = ({"operator": "Exists"},)


def build_pod_name(role: str, node: str) -> str:
    """Return the name of the server or client of a node. The name of a node may be too long for a label."""
    return f"{role}-{hashlib.sha256(node.encode()).hexdigest()[:10]}"


def is_own_claim(reference: Mapping[str, Any]) -> bool:
    """Return whether the claimRef of a volume is that of a smoke test, of this run or an earlier one."""
    if reference.get("name") != reference.get("namespace"):
        return False
    return bool(re.fullmatch(f"{PREFIX}[0-9a-f]+", reference.get("name", "")))


def build_query_name(target: str = "", *, large: bool = False) -> str:
    """Return the DNS name that a client forwards to a target. Without a target, the pod answers itself."""
    size = "large" if large else "small"
    return f"{size}.{target}.{ZONE}" if target else f"{size}.{ZONE}"


def build_server_corefile(answer: str) -> str:
    """Return the configuration of a pod that answers with this text."""
    padding = " ".join(["x" * 250] * 16)
    return f"""{ZONE}:{PORT} {{
    health :{HEALTH_PORT}
    template IN TXT {{
        match ^large[.]
        answer "{{{{ .Name }}}} 0 IN TXT {answer} {padding}"
        fallthrough
    }}
    template IN TXT {{
        answer "{{{{ .Name }}}} 0 IN TXT {answer}"
    }}
}}
"""


def build_client_corefile(answer: str, *, targets: Mapping[str, str], domain: str, namespace: str) -> str:
    """Return the configuration of a pod that also forwards to targets, given as ADDRESS:PORT, and to the DNS server
    that its kubelet has set.
    """
    upstreams = {f"{name}.{ZONE}": address for name, address in targets.items()}
    upstreams[domain] = "/etc/resolv.conf"
    # Each query gets a new connection, so that a Service chooses its endpoint again. There are no health checks.
    blocks = [
        f"{zone}:{PORT} {{\n    forward . {upstream} {{\n        expire 1ns\n        max_fails 0\n    }}\n}}\n"
        for zone, upstream in upstreams.items()
    ]
    # For this zone the pod tries each of its search domains, as the resolver of an application does.
    zone = build_search_zone(namespace=namespace, domain=domain)
    blocks.append(f"{zone}:{PORT} {{\n    autopath /etc/resolv.conf\n    forward . /etc/resolv.conf\n}}\n")
    return build_server_corefile(answer) + "".join(blocks)


def build_search_zone(*, namespace: str, domain: str) -> str:
    """Return the zone in which a client looks up NAME.invalid, which exists nowhere. It ends with the first search domain."""
    return f"invalid.{namespace}.svc.{domain}"


def build_node_affinity(names: Iterable[str]) -> KubernetesObject:
    """Return the affinity to any of these nodes. A term may name only one."""
    terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]} for name in names]
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}


def build_hostname_affinity(value: str) -> KubernetesObject:
    """Return the affinity to the node with this label."""
    terms = [{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [value]}]}]
    return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}}}


def build_server_affinity(node: str) -> KubernetesObject:
    """Return the value of podAffinity or podAntiAffinity for the server of a node.

    It applies only to the namespace of the test.
    """
    term = {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"name": build_pod_name(SERVER, node)}}}
    return {"requiredDuringSchedulingIgnoredDuringExecution": [term]}


@dataclasses.dataclass(frozen=True)
class SmokeTestObjects:
    """The objects of one run.

    Attributes:
        namespace: name of the namespace, and of the PriorityClass.
        image: an image of CoreDNS.
        lifetime: seconds after which pods without a controller end, in case the run is killed.
    """

    namespace: str
    image: str
    lifetime: int

    def build_prerequisites(self) -> list[KubernetesObject]:
        """Return what has to exist before the first pod."""
        labels = {LABEL: "true"}
        return [
            {
                "apiVersion": "v1",
                "kind": "Namespace",
                "metadata": {
                    "name": self.namespace,
                    "labels": {**labels, "pod-security.kubernetes.io/enforce": "restricted"},
                },
            },
            {
                "apiVersion": "scheduling.k8s.io/v1",
                "kind": "PriorityClass",
                "metadata": {"name": self.namespace, "labels": labels},
                "value": PRIORITY,
                "preemptionPolicy": "Never",
            },
            # The default one would need the controller manager, which a later check tests.
            {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": self._build_metadata("smoke-test")},
        ]

    def build_services(self) -> list[KubernetesObject]:
        return [
            self._build_service(ANY_NODE, selector={ENDPOINT: "true"}),
            self._build_service(SAME_NODE, selector={ENDPOINT: "true"}, internalTrafficPolicy="Local"),
            self._build_service(ROLLING, selector={LABEL: ROLLING}),
        ]

    def build_server(self, node: str) -> KubernetesObject:
        name = build_pod_name(SERVER, node)
        return self._build_pod(
            name, role=SERVER, corefile=build_server_corefile(name), spec={"nodeName": node}, requests={}
        )

    def build_client(self, node: str, *, targets: Mapping[str, str], domain: str) -> KubernetesObject:
        name = build_pod_name(CLIENT, node)
        corefile = build_client_corefile(name, targets=targets, domain=domain, namespace=self.namespace)
        return self._build_pod(name, role=CLIENT, corefile=corefile, spec={"nodeName": node}, requests={})

    def build_scheduler_pod(
        self, name: str, *, spec: Mapping[str, Any], requests: Mapping[str, str]
    ) -> KubernetesObject:
        """Return a pod for the scheduler."""
        return self._build_pod(name, role=PLACEMENT, corefile=build_server_corefile(name), spec=spec, requests=requests)

    def build_deployment(self, version: str, *, nodes: Sequence[str]) -> KubernetesObject:
        """Return a Deployment with two pods on these nodes that answer with their version."""
        spec = self._build_pod_spec(requests={}, lifecycle={"preStop": {"sleep": {"seconds": DRAIN_SECONDS}}})
        return {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": self._build_metadata(ROLLING),
            "spec": {
                "replicas": 2,
                "selector": {"matchLabels": {LABEL: ROLLING}},
                "strategy": {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 1, "maxUnavailable": 0}},
                "template": {
                    "metadata": {
                        "labels": {LABEL: ROLLING},
                        "annotations": {"corefile": build_server_corefile(version)},
                    },
                    "spec": {
                        **spec,
                        "affinity": build_node_affinity(nodes),
                        "terminationGracePeriodSeconds": DRAIN_SECONDS + 2,
                    },
                },
            },
        }

    def build_claim(self) -> KubernetesObject:
        """Return the PersistentVolumeClaim.

        It is named like its namespace. That identifies its volume after a killed run, because a volume gets no labels
        from its claim.
        """
        spec = {
            "storageClassName": STORAGE_CLASS,
            "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "1Mi"}},
        }
        return {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": self._build_metadata(self.namespace),
            "spec": spec,
        }

    def build_volume_pod(self, role: str, *, image: str, nodes: Sequence[str]) -> KubernetesObject:
        """Return the pod that writes to the volume, or the one that reads it.

        The scheduler has to place it, or the claim is not bound.
        """
        script = {WRITER: 'echo "$0" > proof', READER: 'read -r found < proof && test "$found" = "$0"'}[role]
        spec = self._build_pod_spec(
            requests={},
            name=role,
            image=image,
            command=["sh", "-c"],
            args=[script, self.namespace],
            workingDir="/data",
            volumeMounts=[{"name": "data", "mountPath": "/data"}],
            terminationMessagePolicy="FallbackToLogsOnError",
        )
        del spec["containers"][0]["readinessProbe"]
        spec["securityContext"]["fsGroup"] = spec["securityContext"]["runAsGroup"]
        spec |= {
            "affinity": build_node_affinity(nodes),
            "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": self.namespace}}],
        }
        return self._build_pod(role, role=role, corefile="", spec=spec, requests={})

    def build_load_balancer(self) -> KubernetesObject:
        return self._build_service(
            BALANCED, selector={ENDPOINT: "true"}, type="LoadBalancer", allocateLoadBalancerNodePorts=False
        )

    def build_web_service(self) -> KubernetesObject:
        return self._build_service(
            WEB, selector={ENDPOINT: "true"}, ports=[{"name": "http", "protocol": "TCP", "port": HEALTH_PORT}]
        )

    def build_host_name(self, kind: str) -> str:
        """Return the host name of a route. It is unique, so that the route takes no request from the user's."""
        return f"{kind.lower()}.{self.namespace}.{ZONE}"

    def build_routes(self) -> list[KubernetesObject]:
        path = {
            "path": "/",
            "pathType": "Prefix",
            "backend": {"service": {"name": WEB, "port": {"number": HEALTH_PORT}}},
        }
        ingress = {
            "ingressClassName": TRAEFIK["name"],
            "rules": [{"host": self.build_host_name("Ingress"), "http": {"paths": [path]}}],
        }
        rule = {"backendRefs": [{"name": WEB, "port": HEALTH_PORT}]}
        route = {"parentRefs": [TRAEFIK], "hostnames": [self.build_host_name("HTTPRoute")], "rules": [rule]}
        return [
            {
                "apiVersion": "networking.k8s.io/v1",
                "kind": "Ingress",
                "metadata": self._build_metadata(WEB),
                "spec": ingress,
            },
            {
                "apiVersion": "gateway.networking.k8s.io/v1",
                "kind": "HTTPRoute",
                "metadata": self._build_metadata(WEB),
                "spec": route,
            },
        ]

    def _build_metadata(self, name: str) -> KubernetesObject:
        return {"name": name, "namespace": self.namespace}

    def _build_service(self, name: str, *, selector: Mapping[str, str], **spec: Any) -> KubernetesObject:
        ports = [
            {"name": kind.lower(), "protocol": kind, "port": SERVICE_PORT, "targetPort": PORT}
            for kind in ("TCP", "UDP")
        ]
        return {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": self._build_metadata(name),
            "spec": {"selector": dict(selector), "ports": ports, **spec},
        }

    def _build_pod(
        self, name: str, *, role: str, corefile: str, spec: Mapping[str, Any], requests: Mapping[str, str]
    ) -> KubernetesObject:
        return {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {
                **self._build_metadata(name),
                "labels": {LABEL: role, "name": name},
                "annotations": {"corefile": corefile},
            },
            "spec": {
                **self._build_pod_spec(requests=requests),
                "restartPolicy": "Never",
                "activeDeadlineSeconds": self.lifetime,
                "terminationGracePeriodSeconds": 1,
                **spec,
            },
        }

    def _build_pod_spec(self, *, requests: Mapping[str, str], **container: Any) -> dict[str, Any]:
        corefile = {"path": "Corefile", "fieldRef": {"fieldPath": "metadata.annotations['corefile']"}}
        return {
            "priorityClassName": self.namespace,
            "serviceAccountName": "smoke-test",
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "tolerations": list(TOLERATE_ALL),
            "securityContext": {
                "runAsNonRoot": True,
                "runAsUser": 65532,
                "runAsGroup": 65532,
                "seccompProfile": {"type": "RuntimeDefault"},
            },
            "volumes": [{"name": "config", "downwardAPI": {"items": [corefile]}}],
            "containers": [
                {
                    "name": "coredns",
                    "image": self.image,
                    "imagePullPolicy": "IfNotPresent",
                    "args": ["-conf", "/etc/coredns/Corefile"],
                    # Nothing is reserved, so the pods fit on a full node, and take no room from others.
                    "resources": {"requests": {"memory": "0", **requests}, "limits": {"memory": "256Mi"}},
                    "readinessProbe": {
                        "tcpSocket": {"port": PORT},
                        "periodSeconds": 1,
                        "timeoutSeconds": 5,
                        "failureThreshold": 10,
                    },
                    "securityContext": {
                        "allowPrivilegeEscalation": False,
                        "readOnlyRootFilesystem": True,
                        # The binary has this file capability, and the kernel does not run it without.
                        "capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]},
                    },
                    "volumeMounts": [{"name": "config", "mountPath": "/etc/coredns", "readOnly": True}],
                    **container,
                }
            ],
        }
