"""Settings for the files of the API server. A unit test gives them to the inventory check, and another test to the binary."""

from __future__ import annotations

POLICY = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}


def _audit(**rule):
    return "audit-policy", {**POLICY, "rules": [{"level": "None", **rule}]}


def _oidc(*, issuer=None, **mappings):
    authenticator = {
        "issuer": {"url": "https://127.0.0.1:9", "audiences": ["kubectl"], **(issuer or {})},
        "claimMappings": {"username": {"claim": "sub", "prefix": ""}, **mappings},
    }
    return "authentication", {"jwt": [authenticator]}


REFUSED = [
    ("audit-policy", {**POLICY, "apiVersion": "audit.k8s.io/v1beta1"}),
    ("audit-policy", {"rules": POLICY["rules"]}),
    ("audit-policy", {**POLICY, "rules": []}),
    ("audit-policy", {**POLICY, "omitStages": ["Received"]}),
    _audit(level="metadata"),
    _audit(level=None),
    _audit(users="anna"),
    _audit(nonResourceURLs=["healthz"]),
    _audit(nonResourceURLs=["/healthz"], namespaces=["shop"]),
    _audit(resources=[{"group": "apps/v1"}]),
    _audit(resources=[{"resourceNames": ["web"]}]),
    ("authentication", {"apiVersion": "apiserver.k8s.io/v1"}),
    ("authentication", {"jwt": _oidc()[1]["jwt"] * 2}),
    _oidc(issuer={"url": "http://127.0.0.1:9"}),
    _oidc(issuer={"discoveryURL": "https://127.0.0.1:9/"}),
    _oidc(issuer={"certificateAuthority": "/etc/ssl/login.crt"}),
    _oidc(issuer={"audiences": []}),
    _oidc(issuer={"audiences": ["kubectl", "dashboard"]}),
    _oidc(issuer={"audienceMatchPolicy": "Any"}),
    _oidc(username={}),
    _oidc(groups={"claim": "groups"}),
    _oidc(groups={"expression": "claims.roles", "prefix": "a:"}),
    _oidc(uid={"claim": "sub", "expression": "claims.sub"}),
    ("PodSecurity", {"defaults": {"enforce": "Restricted"}}),
    ("PodSecurity", {"defaults": {"enforce-version": "1.36"}}),
    ("EventRateLimit", {"limits": []}),
    ("EventRateLimit", {"limits": [{"type": "User", "qps": 5}]}),
    ("EventRateLimit", {"limits": [{"type": "Pod", "qps": 5, "burst": 5}]}),
]
ACCEPTED = [
    (
        "audit-policy",
        {"apiVersion": POLICY["apiVersion"], "rules": [{"level": "None", "nonResourceURLs": ["*", "/a*"]}]},
    ),
    ("authentication", {"apiVersion": "apiserver.config.k8s.io/v1beta1"}),
    _oidc(
        issuer={"audiences": ["kubectl", "dashboard"], "audienceMatchPolicy": "MatchAny"},
        groups={"expression": "claims.roles"},
        uid={"claim": "sub"},
    ),
    (
        "PodSecurity",
        {"apiVersion": "pod-security.admission.config.k8s.io/v1beta1", "defaults": {"warn-version": "v1.30"}},
    ),
    ("EventRateLimit", {"limits": [{"type": "Namespace", "qps": 50, "burst": 100, "cacheSize": 2000}]}),
]


# kubelet finds these only after it has validated its file. So the scenario default gives them to the kubelet of a node.
REFUSED_ON_A_NODE = [
    {"authorization": {"mode": "Unknown"}},
    {"configMapAndSecretChangeDetectionStrategy": "Unknown"},
    {"cpuManagerPolicy": "Unknown"},
    {"cpuManagerPolicy": "static"},
    {"evictionSoft": {"memory.available": "1Gi"}},
    {"memoryManagerPolicy": "Unknown"},
    {"memoryManagerPolicy": "Static"},
    {"tlsMinVersion": "Unknown"},
]
