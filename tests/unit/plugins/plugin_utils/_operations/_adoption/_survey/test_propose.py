"""What the survey carries over and refuses. Each case is one edit of the answers of a real cluster."""

import json
import subprocess

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _survey_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import (
    _answer,
    _comparison,
    _nodes,
    _report,
    _values,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey._model import (
    Difference,
    ManualSetting,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._templates import ROLES
from tests.kubeadm_answers import (
    API,
    BOX_KEYS,
    CONTROLLERS,
    ETCD,
    MASTERS,
    SCHEDULER,
    answers,
    certificate,
    change,
    containerd,
    encrypting,
    other_pod,
    static_pod,
    survey,
    worker,
)

PROXY, NET, COREFILE = "api proxy 0 files config.conf", "api flannel 0 files net-conf.json", "api dns 0 files Corefile"
OIDC = ("--oidc-issuer-url=https://id.example", "--oidc-client-id=k8s")
LOGIN = (
    "[plugins.'io.containerd.cri.v1.images'.registry.configs.'r.example'.auth]\nusername = 'me'\npassword = 'hunter2'"
)


def kubelet_flag(flag):
    return worker("kubelet arguments", lambda known: [*known, flag])


def accepted(*edits, **given):
    proposal = survey(*edits, **given)
    assert _report.format_notes(proposal, Problem) == []
    return proposal


def test_cluster_of_the_lab_gets_the_settings_of_the_lab_and_no_hardening():
    proposal, lab = accepted(), yaml.safe_load((ROLES.parent / "lab/group_vars/all.yml").read_text())
    found = proposal.variables["m1"]
    assert proposal.cluster.groups == {"masters": list(MASTERS), "workers": ["w1"]}
    for name in ("node_modules", "node_keep_swap", "container_runtime_config"):
        assert found[name] == lab[name]
    assert found["workers_kubelet_config"] == {
        **lab["workers_kubelet_config"],
        "podPidsLimit": -1,
        "seccompDefault": False,
    }
    assert found["workers_kube_proxy_config"] == {
        **lab["workers_kube_proxy_config"],
        "healthzBindAddress": "0.0.0.0:10256",
    }
    assert {name: value for name, value in found.items() if name.startswith("masters_")} == {
        "masters_api_server_flags": {
            "enable-admission-plugins": ["NodeRestriction"],
            "service-account-extend-token-expiration": True,
        },
        "masters_authentication_config": {"anonymous": {"conditions": None}},
        "masters_encryption": False,
        "masters_pod_security_level": "privileged",
    }
    assert found["addons_coredns"] is True
    assert _comparison.list_replaced_daemon_sets(proposal.cluster) == [
        "kube-system/kube-proxy",
        "kube-flannel/kube-flannel-ds",
    ]


POD_SECURITY = {"plugins": [{"name": "PodSecurity", "configuration": {"defaults": {"enforce": "restricted"}}}]}
POLICY = {"apiVersion": "audit.k8s.io/v1", "rules": [{"level": "Metadata", "resources": [{"resources": ["secrets"]}]}]}
CARRIED = {
    "flag": (static_pod(API, "--event-ttl=2h"), "m1 masters_api_server_flags event-ttl", "2h"),
    "repeated list": (
        static_pod(API, "--runtime-config=a/v1", "--runtime-config=b/v1"),
        "m1 masters_api_server_flags runtime-config",
        "a/v1,b/v1",
    ),
    "issuer": (
        static_pod(API, "--service-account-issuer=https://i", on=MASTERS),
        "m1 masters_api_server_flags api-audiences",
        "https://i",
    ),
    "audit": (
        static_pod(API, "--audit-log-path=/var/log/a", files={"audit-policy-file": POLICY}),
        "m1 masters_audit_policy",
        POLICY,
    ),
    "pod security": (
        static_pod(API, files={"admission-control-config-file": POD_SECURITY}),
        "m1 masters_pod_security_level",
        "restricted",
    ),
    "no anonymous": (static_pod(API, "--anonymous-auth=false"), "m1 masters_authentication_config", None),
    "secretbox": (encrypting(), "m1 masters_encrypted_resources", ["secrets", "configmaps"]),
    "metrics": (
        static_pod(CONTROLLERS, "--bind-address=::"),
        "m1 masters_controller_manager_flags",
        {"bind-address": "::"},
    ),
    "scheduler": (
        static_pod(SCHEDULER, "--kube-api-burst=7"),
        "m1 masters_scheduler_config",
        {"clientConnection": {"burst": 7}},
    ),
    "quota": (static_pod(ETCD, "--quota-backend-bytes=8589934592"), "m1 etcd_quota_bytes", 2**33),
    "KubeOne": (
        static_pod(ETCD, "--experimental-compact-hash-check-enabled=true", "--experimental-corrupt-check-time=240m"),
        "m1 etcd_flags",
        {"corrupt-check-time": "240m", "watch-progress-notify-interval": "5s"},
    ),
    "gates of etcd": (
        static_pod(ETCD, "--feature-gates=CompactHashCheck=false", "--experimental-stop-grpc-service-on-defrag"),
        "m1 etcd_flags feature-gates",
        {"CompactHashCheck": False, "StopGRPCServiceOnDefrag": True},
    ),
    "Flatcar": (
        static_pod(CONTROLLERS, "--flex-volume-plugin-dir=/opt/exec/"),
        "m1 masters_controller_manager_flags flex-volume-plugin-dir",
        "/opt/exec",
    ),
    "patches of containerd": (
        change("api nodes w1 runtime", "containerd://2.4.10"),
        "m1 cluster_versions containerd",
        "2.4.10",
    ),
    "names": (
        change("public apiserver.crt", certificate("api", "192.0.2.7", issuer="ca")),
        "m2 cluster_api_names",
        ["192.0.2.7"],
    ),
    "endpoint without port": (change("api endpoint", "api.example"), "w1 cluster_api_endpoint", "api.example:6443"),
    "kube-vip": (
        other_pod("kube-vip", "/etc/kubernetes/super-admin.conf"),
        "m1 workers_kubelet_config staticPodPath",
        _survey_model.MANIFESTS,
    ),
    "kubelet flag": (
        kubelet_flag("--volume-plugin-dir=/srv/v"),
        "w1 workers_kubelet_flags",
        {"volume-plugin-dir": "/srv/v"},
    ),
    "empty resolvConf": (worker("kubelet config", {"resolvConf": ""}), "w1 workers_kubelet_config resolvConf", ""),
    "node-local DNS": (
        worker("kubelet config", {"clusterDNS": ["169.254.20.10"]}),
        "w1 workers_kubelet_config clusterDNS",
        ["169.254.20.10"],
    ),
    "containerd root": (containerd("/var/lib/containerd", "/srv/c"), "w1 container_runtime_config root", "/srv/c"),
    "containerd proxy": (
        worker("containerd proxy", {"https_proxy": "http://p:3128"}),
        "w1 container_runtime_proxy https",
        "http://p:3128",
    ),
    "old glibc": (worker("system glibc", "2.34"), "w1 container_runtime_static", True),
    "ipvs": (change(PROXY, {"mode": "ipvs"}), "w1 workers_kube_proxy_config mode", "ipvs"),
    "nftables": (change(PROXY, {"mode": "nftables"}), "w1 workers_kube_proxy_mode", "nftables"),
    "host-gw": (change(NET, {"Backend": {"Type": "host-gw"}}), "w1 flannel_backend", {"Type": "host-gw"}),
    "calico": (change("api", {"flannel": [], "daemon_sets": ["calico-node"]}), "w1 cluster_network_policy", "external"),
    "canal": (change("system cni path", "/etc/cni/net.d/10-canal.conflist", on=MASTERS), "w1 cluster_network", "none"),
    "labels": (
        change("api nodes w1 labels", {"disk": "ssd", "nvidia.com/gpu": "1"}),
        "w1 node_labels",
        {"disk": "ssd"},
    ),
    "taint": (
        change("api nodes w1 taints", [{"key": "a", "value": "b", "effect": "NoExecute"}]),
        "w1 node_taints",
        ["a=b:NoExecute"],
    ),
    "cordon": (
        change("api nodes w1 taints", [{"key": "node.kubernetes.io/unschedulable", "effect": "NoSchedule"}]),
        "w1 node_taints",
        None,
    ),
    "DNS replicas": (change("api dns 0 wanted", 5), "m1 addons_coredns_replicas", 5),
    "DNS placement": (change("api dns 0 pod nodeSelector", {"pool": "dns"}), "m1 addons_coredns", False),
    "DNS template": (change(COREFILE, lambda text: text + "{{ .Name }}"), "m1 addons_coredns", False),
    "DNS by Flux": (change("api dns 0 file_marks", ["kustomize-controller"]), "m1 addons_coredns", False),
}


@pytest.mark.parametrize("case", CARRIED)
def test_carried_over(case):
    edit, place, value = CARRIED[case]
    assert _values.get_nested(accepted(edit).variables, *place.split()) == value


REFUSED = {
    "adopted already": lambda hosts: hosts.update(w1={"traces": ["collection"]}),
    "Kubespray": lambda hosts: hosts.update(w1={"traces": ["kubespray"]}),
    "Cluster API": change("api nodes w1 marks", ["cluster.x-k8s.io/machine"]),
    "w1: No host of this run has": lambda hosts: hosts.pop("w1"),
    "Several hosts claim": lambda hosts: hosts.update(w2=hosts["w1"]),
    "No host of this run is a master": dict.clear,
    "another CA": worker("public ca.crt", certificate("other")),
    "NotReady": change("api nodes w1", {"ready": False}),
    "not run Linux": change("api nodes w1 system", "windows"),
    "first InternalIP": change("api nodes w1 addresses", ["fd00::1"]),
    "several versions of kubernetes": change("api nodes w1 version", "v1.30.0"),
    "would refuse the inventory": change("etcd version", "3.5.21", on=MASTERS),
    "endpoint of the cluster is one master": change("api endpoint_addresses", ["192.168.77.11"]),
    "etcd is external": change("manifests", {"etcd.yaml": None}),
    "uses an external etcd": static_pod(API, "--etcd-servers=https://192.0.2.1:2379"),
    "etcd did not answer": change("etcd", {"error": "timed out"}),
    "learner": change("etcd members 0", {"learner": True}),
    "peer URLs": change("etcd members", lambda members: members[1:]),
    "NOSPACE": change("etcd alarms", ["NOSPACE"]),
    "authentication enabled": change("etcd", {"authenticates": True}),
    "another client": change("etcd other_keys", ["/calico/a"]),
    "Set --name=m1": static_pod(ETCD, "--name=etcd1"),
    "--force-new-cluster": static_pod(ETCD, "--force-new-cluster"),
    'volume "/var/lib/etcd"': change(
        "manifests etcd.yaml", lambda text: text.replace("path: /var/lib/etcd", "path: /srv/etcd")
    ),
    "does not run with the flags": change("processes etcd arguments", []),
    "external CA": change("missing_keys", ["ca.key"], on=MASTERS),
    "differ in /etc/kubernetes/pki/etcd/ca.crt": change("public etcd/ca.crt", certificate("other")),
    "intermediate": change("public etcd/ca.crt", certificate("other", issuer="ca"), on=MASTERS),
    'provider "aescbc"': encrypting("aescbc"),
    "differ in their EncryptionConfiguration": encrypting(on=["m2"]),
    "authorizers": static_pod(API, "--authorization-mode=Node,Webhook,RBAC"),
    "several times": static_pod(API, "--service-account-issuer=a", "--service-account-issuer=b"),
    "names a file": static_pod(API, "--token-auth-file=/etc/kubernetes/pki/tokens"),
    "--client-ca-file": static_pod(API, "--client-ca-file=/srv/ca.crt"),
    "further file": static_pod(API, files={"admission-control-config-file": {"plugins": [{"name": "A", "path": "a"}]}}),
    '"GOGC"': static_pod(API, container={"env": [{"name": "GOGC", "value": "50"}]}),
    'container "helper"': change("api proxy 0 pod containers", lambda known: [*known, {"name": "helper"}]),
    "bring its pods back": change("api flannel 0 marks", ["argocd.argoproj.io/tracking-id"]),
    "not run on all nodes": change("api proxy 0 wanted", 3),
    "networks of flannel": change(NET, {"Network": "10.9.0.0/16"}),
    "public address": change("api nodes w1 flannel_address", "192.0.2.1"),
    "would have a secret": change(NET, {"Backend": {"Type": "wireguard", "PSK": "hunter2"}}),
    "another manifest of etcd": other_pod("etcd", "/var/lib/etcd"),
    "deletes the keys": other_pod("backup", "/etc/kubernetes/pki/etcd/ca.key"),
    "directory of kubelet": kubelet_flag("--root-dir=/srv/k"),
    "--config-dir": kubelet_flag("--config-dir=/srv/k"),
    "serving certificate": worker("kubelet config", {"tlsCertFile": "/srv/k.crt"}),
    "cgroupfs": containerd("SystemdCgroup = true", "SystemdCgroup = false"),
    "CNI directories": containerd("/opt/cni/bin", "/usr/lib/cni"),
    "containerd 1.7.24 cannot": change("api nodes w1 runtime", "containerd://1.7.24~ds1"),
    "cri-o": change("api nodes w1 runtime", "cri-o://1.36.0"),
    "KillMode": worker("containerd kill_mode", "mixed"),
    "Restart containerd": worker("containerd", {"is_outdated": True}),
    '"TMPDIR"': worker("containerd lost_environment", ["TMPDIR"]),
    "(providerID) would have a text that Ansible evaluates": worker("kubelet config", {"providerID": "{{ 6 * 7 }}"}),
    "(featureGates) would have a text that Ansible evaluates": worker(
        "kubelet config", {"featureGates": {"{% if %}": True}}
    ),
    "several versions of containerd": change("api nodes w1 runtime", "containerd://2.3.0"),
    "machine-controller": change("api nodes w1 labels", {"machine-controller/owned-by": "1"}),
    "adopt_accept_downtime": change("api endpoint_addresses", ["127.0.1.1"]),
    "running cluster cannot change": static_pod(CONTROLLERS, "--cluster-cidr=192.168.0.0/16", on=MASTERS),
    "conf.d": worker("containerd", lambda unit: {**unit, "with_drop_ins": "oom_score = 5\n" + unit["config"]}),
    "does not understand": worker("system limits", 7),
}


@pytest.mark.parametrize("reason", REFUSED)
def test_refused(reason):
    assert reason in "\n".join(_report.format_notes(survey(REFUSED[reason]), Problem))


@pytest.mark.parametrize(
    ("flags", "username"),
    [
        ([], {"claim": "sub", "prefix": "https://id.example#"}),
        (["--oidc-username-claim=email"], {"claim": "email", "prefix": ""}),
        (["--oidc-username-prefix=-"], {"claim": "sub", "prefix": ""}),
        (["--oidc-username-prefix=id:"], {"claim": "sub", "prefix": "id:"}),
    ],
)
def test_users_of_oidc_keep_their_names(flags, username):
    edit = static_pod(
        API,
        *OIDC,
        *flags,
        "--oidc-groups-claim=g",
        "--oidc-required-claim=a=b",
        files={"oidc-ca-file": certificate("id")},
    )
    assert accepted(edit).variables["m1"]["masters_authentication_config"]["jwt"] == [
        {
            "issuer": {"url": "https://id.example", "audiences": ["k8s"], "certificateAuthority": certificate("id")},
            "claimMappings": {"username": username, "groups": {"claim": "g", "prefix": ""}},
            "claimValidationRules": [{"claim": "a", "requiredValue": "b"}],
        }
    ]


def test_cilium_without_kube_proxy_and_pod_subnet():
    found = accepted(
        change("api", {"flannel": [], "proxy": [], "daemon_sets": ["cilium"]}),
        static_pod(
            CONTROLLERS, without=["--cluster-cidr", "--allocate-node-cidrs", "--service-cluster-ip-range"], on=MASTERS
        ),
        cluster_pod_network="10.0.0.0/16",
    ).variables["m1"]
    assert (found["cluster_network"], found["cluster_kube_proxy"], found["cluster_pod_network"]) == (
        "none",
        False,
        "10.0.0.0/16",
    )
    assert found["masters_controller_manager_flags"] == {"allocate-node-cidrs": False, "cluster-cidr": None}


def test_default_network_of_cilium_may_contain_the_services():
    without_subnet = static_pod(CONTROLLERS, without=["--cluster-cidr", "--allocate-node-cidrs"], on=MASTERS)
    found = accepted(change("api flannel", []), without_subnet, cluster_pod_network="10.0.0.0/8").variables["m1"]
    assert found["cluster_pod_network"] == "10.0.0.0/10"
    assert found["masters_controller_manager_flags"]["cluster-cidr"] is None


def test_default_network_of_calico_may_contain_the_hosts():
    whole = "192.168.0.0/16"
    subnet = static_pod(CONTROLLERS, f"--cluster-cidr={whole}", on=MASTERS)
    found = accepted(change("api flannel", []), subnet, change(PROXY, {"clusterCIDR": whole})).variables["m1"]
    assert found["cluster_pod_network"] == "192.168.128.0/17"
    assert found["masters_controller_manager_flags"]["cluster-cidr"] == whole
    assert found["workers_kube_proxy_config"]["clusterCIDR"] == whole


def test_kubelet_on_the_public_interface_has_to_move_and_not_etcd():
    second_interface = change("system addresses", lambda known: [*known, "203.0.113.1"])
    [refusal] = _report.format_notes(
        survey(second_interface, change("api nodes m1 addresses", ["203.0.113.1"])), Problem
    )
    assert "--node-ip" in refusal


@pytest.mark.parametrize(
    "need", [static_pod(API, *OIDC), change("api", {"has_webhook_urls": True})], ids=["OIDC", "webhook"]
)
def test_api_server_loses_its_proxy_only_if_it_needs_none(need):
    proxy = static_pod(API, container={"env": [{"name": "HTTPS_PROXY", "value": "http://p"}]})
    assert not survey(proxy).is_refused
    assert survey(proxy, need).is_refused
    assert not survey(proxy, need, change("system", {"has_proxy_drop_in": True})).is_refused


def test_drop_in_of_containerd_is_not_copied():
    edit = worker("containerd", lambda unit: {**unit, "without_drop_ins": unit["default"]})
    assert "container_runtime_config" not in accepted(edit).variables["w1"]


@pytest.mark.filterwarnings("ignore:Parsed a")
def test_ca_with_the_serial_number_zero_is_to_be_rotated(tmp_path):
    command = "openssl req -x509 -newkey ed25519 -nodes -keyout key -subj /CN=old -set_serial 0"
    pem = subprocess.run(command.split(), cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    [note] = _report.format_notes(accepted(change("public etcd/ca.crt", pem, on=MASTERS)), Difference)[:1]
    assert "rotate_ca" in note


def test_serving_certificate_of_the_cluster_is_accepted():
    served = worker("kubelet serving", certificate("w1", "192.168.77.21", issuer="ca"))
    assert (
        "serverTLSBootstrap"
        not in accepted(served, worker("kubelet config", {"serverTLSBootstrap": True})).variables["w1"][
            "workers_kubelet_config"
        ]
    )


def test_consent_turns_the_outage_into_a_difference():
    assert "the API is down" in " ".join(
        _report.format_notes(accepted(change("api endpoint", ""), adopt_accept_downtime=True), Difference)
    )


def test_untainted_master_is_a_worker_and_a_load_balancer_is_left_out():
    proposal = accepted(change("api nodes m2 taints", []), lambda hosts: hosts.update(lb={"traces": []}))
    assert proposal.cluster.groups["workers"] == ["m2", "w1"]


def test_name_of_a_node_cannot_become_a_path():
    proposal = survey(
        change("api nodes", lambda nodes: {"../w1": nodes.pop("w1"), **nodes}), worker("system hostname", "../w1")
    )
    assert proposal.cluster is None
    assert "another name" in _report.format_notes(proposal, Problem)[0]


def test_secrets_are_in_no_answer_and_the_user_adds_them():
    proxy = worker("containerd proxy", {"http_proxy": "http://me:hunter2@proxy"})
    edits = (
        containerd("", LOGIN),
        proxy,
        encrypting(),
        change(COREFILE, lambda text: f"{text}\n  aws_access_key id hunter2"),
    )
    text = json.dumps(
        answers(*edits, static_pod(API, "--a-password=hunter2", container={"env": [{"name": "A", "value": "hunter2"}]}))
    )
    assert not [secret for secret in ("hunter2", *(one["secret"] for one in BOX_KEYS)) if secret in text]
    needs = {note.variable for note in accepted(*edits).notes if isinstance(note, ManualSetting)}
    assert needs == {"container_runtime_proxy", "container_runtime_registries"}


def test_error_of_a_damaged_file_does_not_quote_it():
    with pytest.raises(
        _answer.AnswerError, match=r"^the configuration of kubelet is too large, or is not a YAML mapping$"
    ):
        answers(worker("kubelet config", "a: [hunter2"))


def test_limits_are_those_of_the_role():
    assert (
        _nodes.SYSCTL_LIMITS.items()
        <= yaml.safe_load((ROLES / "node/vars/main.yml").read_text())["__node_sysctls"].items()
    )


def test_all_forms_of_flags():
    found = _survey_model.parse_flags(["--a=b=c", "--d", "e", "--f", "-v=2", "--a", "-", "stray"])
    assert found == {"a": ["b=c", "-"], "d": ["e"], "f": ["true"], "v": ["2"], "": ["stray"]}
