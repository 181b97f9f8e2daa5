# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what is known to be harmless in a copy. All else is off until the user names it.

Add an entry only if it cannot make a host, the control plane or a pod outside of the isolation act on another system.
"""

from __future__ import annotations

import re

_RESOURCES = """
    apiservices clusterrolebindings clusterroles clustertrustbundles compositepodgroups configmaps controllerrevisions
    cronjobs csidrivers customresourcedefinitions daemonsets deployments deviceclasses devicetaintrules endpoints
    endpointslices flowschemas horizontalpodautoscalers ingressclasses ingresses ipaddresses jobs limitranges
    mutatingadmissionpolicies mutatingadmissionpolicybindings mutatingwebhookconfigurations namespaces networkpolicies
    persistentvolumeclaims poddisruptionbudgets podgroups pods podtemplates priorityclasses
    prioritylevelconfigurations ranges replicasets replicationcontrollers resourceclaims resourceclaimtemplates
    resourcequotas rolebindings roles runtimeclasses secrets serviceaccounts servicecidrs services statefulsets
    storageclasses validatingadmissionpolicies validatingadmissionpolicybindings validatingwebhookconfigurations
    volumeattributesclasses workloads
"""
RESOURCES = frozenset(_RESOURCES.split())
"""The resources of Kubernetes that a copy gets. The plan checks some of them further."""

CUSTOM_RESOURCES = re.compile(
    r"cilium\.io/cilium((clusterwide)?networkpolicies|cidrgroups|identities)"
    r"|crd\.projectcalico\.org/((global)?network(policies|sets)|tiers|ippools|clusterinformations)"
    r"|crd\.projectcalico\.org/(felix|kubecontrollers)configurations"
    r"|operator\.tigera\.io/(installations|apiservers)"
    r"|(gateway|policy)\.networking\.k8s\.io/.*"
)
"""Those that even a pod outside of the isolation may read."""

FINALIZERS = frozenset(
    [
        "batch.kubernetes.io/job-tracking",
        "customresourcecleanup.apiextensions.k8s.io",
        "foregroundDeletion",
        "kubernetes.io/pvc-protection",
        "kubernetes.io/vac-protection",
        "networking.k8s.io/service-cidr-finalizer",
        "orphan",
        "resource.kubernetes.io/delete-protection",
    ]
)
"""Those of the control plane. With any other, a deletion waits for an operator, which then deletes something real."""

PROVISIONERS = ("kubernetes.io/no-provisioner", "rancher.io/local-path")
"""Their volumes are on the hosts of the copy."""

LOAD_BALANCER_ANNOTATIONS = re.compile(
    rb"[^/]*|(argocd\.argoproj\.io|kubectl\.kubernetes\.io|meta\.helm\.sh|prometheus\.io|quorate\.io)/.*"
    rb"|service\.kubernetes\.io/topology-mode|metallb\.(io|universe\.tf)/allow-shared-ip"
)
"""Those of a Service that ask for no address. A name without a prefix is private to its user."""

VOLUMES = {
    "configMap": 19,
    "downwardAPI": 16,
    "emptyDir": 2,
    "ephemeral": 29,
    "image": 30,
    "persistentVolumeClaim": 10,
    "projected": 26,
    "secret": 6,
}
"""The sources of a pod's volumes, each with the number of its field."""

_CAPABILITIES = """
    AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL MKNOD NET_ADMIN NET_BIND_SERVICE NET_RAW SETFCAP SETGID
    SETPCAP SETUID SYS_CHROOT SYS_NICE SYS_RESOURCE
"""
CAPABILITIES = tuple(_CAPABILITIES.split())
"""Those that give a container no way into the network of its node."""
