"""The security baseline on running hosts: listeners, processes, file permissions and access control."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from testinfra.host import Host

from plugins.module_utils import _component_table
from tests.cluster import openssl, tls
from tests.cluster.api import Api, decode_field, load_kubeconfig
from tests.cluster.hosts import run_command, run_parallel, run_script
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import forward_port
from tests.cluster.wait import wait_until

LOOPBACK = ("127.0.0.1", "[::1]")
# Listeners that may serve plain HTTP on the loopback address: health checks, metrics, and the streaming server of containerd, which kubelet
# proxies.
PLAIN_HTTP_LISTENERS = {
    ("kubelet", 10248),
    ("kube-proxy", 10256),
    ("flanneld", 8471),
    ("containerd", None),
    *(
        (component.file, urlsplit(component.metrics).port)
        for component in _component_table.iter_components()
        if component.metrics.startswith("http://")
    ),
}
# Processes are told apart by their program, and Ansible runs Python too.
SERVICE_USERS = {one.file: one.user for one in _component_table.iter_components() if one.user and one.file != "python3"}
# On nodes, the log shipper reads the logs of pods, which belong to root.
LOG_SHIPPER, CAP_DAC_READ_SEARCH = "otelcol-contrib", 1 << 2


# --- listeners -----------------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def listeners(hosts: Mapping[str, Host]) -> Mapping[str, list[Mapping[str, Any]]]:
    """The TCP listeners of each host, and how they respond to a client without a certificate."""
    return run_parallel(lambda name: run_script(hosts[name], "listeners", "/metrics"), hosts)


def unexpected_listeners(
    listeners: Mapping[str, list[Mapping[str, Any]]], is_allowed: Callable[[Mapping[str, Any]], bool]
) -> list[tuple[Any, ...]]:
    """The listeners that are not allowed, as readable tuples."""
    return [
        (name, *listener.values())
        for name, found in listeners.items()
        for listener in found
        if not is_allowed(listener)
    ]


def test_plain_http_is_only_on_loopback(listeners: Mapping[str, list[Mapping[str, Any]]]) -> None:
    def is_allowed(listener: Mapping[str, Any]) -> bool:
        known = (listener["process"], listener["port"]) in PLAIN_HTTP_LISTENERS or (
            listener["process"],
            None,
        ) in PLAIN_HTTP_LISTENERS
        return listener["plain"] != "http" or (listener["address"] in LOOPBACK and known)

    assert unexpected_listeners(listeners, is_allowed) == []


def test_metrics_require_a_client_certificate(listeners: Mapping[str, list[Mapping[str, Any]]]) -> None:
    assert unexpected_listeners(listeners, lambda listener: listener["tls"] != "200") == []


def test_etcd_requires_client_certificates(
    listeners: Mapping[str, list[Mapping[str, Any]]],
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
) -> None:
    found = {
        name: {(listener["address"], listener["port"]) for listener in entries if listener["process"] == "etcd"}
        for name, entries in listeners.items()
    }
    expected = {
        name: {("127.0.0.1", 2379), ("127.0.0.1", 2381), (addresses[name], 2379), (addresses[name], 2380)}
        for name in group_hosts("etcd")
    }
    assert {name: ports for name, ports in found.items() if ports} == expected

    def is_allowed(listener: Mapping[str, Any]) -> bool:
        # With node_metrics, the metrics are plain HTTP on the loopback address. The test above allows no other plain HTTP.
        metrics = (listener["port"], listener["plain"]) == (2381, "http")
        return listener["process"] != "etcd" or metrics or "CERTIFICATE" in listener["tls"]

    assert unexpected_listeners(listeners, is_allowed) == []


@pytest.mark.parametrize(
    ("certificate", "status"),
    [
        pytest.param("/etc/etcd/pki/peer", "200", id="a member"),
        pytest.param("/etc/etcd/pki/operator", "000", id="the operator"),
        pytest.param("/etc/kubernetes/kube-apiserver/etcd-client", "000", id="an API server"),
        pytest.param("/etc/kubernetes/flanneld/pki/etcd-client", "000", id="flannel"),
    ],
)
def test_peer_port_of_etcd_accepts_only_members(
    hosts: Mapping[str, Host],
    group_hosts: Callable[[str], list[str]],
    addresses: Mapping[str, str],
    certificate: str,
    status: str,
) -> None:
    """Raft messages bypass the users and roles of etcd.

    etcd accepts a peer certificate only from an address that it names, so the request has to come from that host.
    """
    host = next((name for name in sorted(hosts, reverse=True) if hosts[name].file(f"{certificate}.key").exists), "")
    if not host:
        pytest.skip("no host of this scenario has such a certificate")
    options = "--silent --http1.1 --insecure --max-time 30 --output /dev/null --write-out '%{http_code}'"
    command = f"curl {options} --cert {certificate}.crt --key {certificate}.key"
    found = {
        name: hosts[host].run(f"{command} https://{addresses[name]}:2380/version").stdout
        for name in group_hosts("etcd")
    }
    assert found == dict.fromkeys(group_hosts("etcd"), status)


def test_old_tls_versions_are_disabled(listeners: Mapping[str, list[Mapping[str, Any]]]) -> None:
    assert (
        unexpected_listeners(
            listeners, lambda listener: listener["old tls"] == "no tls" or "PROTOCOL_VERSION" in listener["old tls"]
        )
        == []
    )


def test_controllers_listen_on_loopback_only(listeners: Mapping[str, list[Mapping[str, Any]]]) -> None:
    local = ("kube-scheduler", "kube-controller", "flanneld", "haproxy", "containerd")

    def is_allowed(listener: Mapping[str, Any]) -> bool:
        # With node_metrics, a proxy listens too. It requires a certificate, or forwards TLS to the controllers, which require one.
        proxy = listener["process"] == "haproxy" and (
            "CERTIFICATE" in listener["tls"] or listener["port"] in (10257, 10259)
        )
        return listener["process"] not in local or listener["address"] in LOOPBACK or proxy

    assert unexpected_listeners(listeners, is_allowed) == []


@pytest.mark.parametrize("path", ["/pods", "/metrics", "/configz", "/logs/", "/run/kube-system/x/y", "/healthz"])
def test_kubelets_reject_anonymous_requests(addresses: Mapping[str, str], node_names: list[str], path: str) -> None:
    assert {name: tls.http_status(addresses[name], port=10250, path=path) for name in node_names} == dict.fromkeys(
        node_names, "401"
    )


@pytest.mark.parametrize(
    ("path", "status"),
    [
        pytest.param("/livez", "200", id="livez"),
        pytest.param("/readyz", "200", id="readyz"),
        pytest.param("/healthz", "200", id="healthz"),
        pytest.param("/readyz/etcd", "401", id="details of health"),
        pytest.param("/version", "401", id="version"),
        pytest.param("/api", "401", id="api"),
        pytest.param("/api/v1/namespaces/kube-public/configmaps", "401", id="public objects"),
        pytest.param("/metrics", "401", id="metrics"),
        pytest.param("/openid/v1/jwks", "401", id="keys of tokens"),
    ],
)
def test_api_servers_allow_only_health_checks_without_authentication(
    addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], api: Api, path: str, status: str
) -> None:
    found = {name: tls.http_status(addresses[name], port=api.port, path=path) for name in group_hosts("masters")}
    assert found == dict.fromkeys(group_hosts("masters"), status)


# --- processes and services ----------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def processes(hosts: Mapping[str, Host]) -> Mapping[str, list[Mapping[str, Any]]]:
    """The processes of each host."""
    return run_parallel(lambda name: run_script(hosts[name], "processes"), hosts)


def test_services_run_without_privileges(
    processes: Mapping[str, list[Mapping[str, Any]]], group_hosts: Callable[[str], list[str]], node_names: list[str]
) -> None:
    wrong = []
    running: dict[str, set[str]] = {name: set() for name in processes}
    for name, found in processes.items():
        for process in found:
            if process["program"] not in SERVICE_USERS:
                continue
            running[name].add(process["program"])
            if (process["user"], process["no_new_privileges"], process["capabilities"], process["umask"]) != (
                SERVICE_USERS[process["program"]],
                True,
                CAP_DAC_READ_SEARCH if process["program"] == LOG_SHIPPER and name in node_names else 0,
                "0077",
            ):
                wrong.append((name, process))
    assert wrong == []
    control_plane = {"kube-apiserver", "kube-controller-manager", "kube-scheduler"}
    missing = {name: control_plane - running[name] for name in group_hosts("masters")} | {
        name: {"etcd"} - running[name] for name in group_hosts("etcd")
    }
    assert {name: programs for name, programs in missing.items() if programs} == {}


CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
NODE_SERVICES = ("api-load-balancer", "containerd", "flanneld", "kube-proxy", "kubelet")


def unit_properties(host: Host, unit: str, names: Iterable[str]) -> dict[str, str]:
    """Properties of a systemd unit."""
    text = run_command(host, f"systemctl show --property={','.join(names)} {unit}.service")
    return dict(line.split("=", 1) for line in text.splitlines())


@pytest.mark.parametrize("unit", [*CONTROL_PLANE, "api-load-balancer"])
def test_units_are_sandboxed(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], node_names: list[str], unit: str
) -> None:
    names = {"etcd": group_hosts("etcd"), "api-load-balancer": node_names}.get(unit, group_hosts("masters"))
    expected = {
        "NoNewPrivileges": "yes",
        "ProtectSystem": "strict",
        "ProtectHome": "yes",
        "PrivateTmp": "yes",
        "PrivateDevices": "yes",
        "ProtectKernelTunables": "yes",
        "ProtectKernelModules": "yes",
        "ProtectControlGroups": "yes",
        "RestrictSUIDSGID": "yes",
        "CapabilityBoundingSet": "",
        "UMask": "0077",
    }
    found = run_parallel(lambda name: unit_properties(hosts[name], unit, expected), names)
    assert found == dict.fromkeys(names, expected)


@pytest.mark.parametrize(
    ("unit", "limit"),
    [*((unit, 2.0) for unit in (*CONTROL_PLANE, "api-load-balancer")), ("flanneld", 5.0), ("kube-proxy", 5.0)],
)
def test_systemd_finds_little_exposure(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], node_names: list[str], unit: str, limit: float
) -> None:
    """With a threshold, the command fails if the exposure is higher."""
    names = group_hosts("etcd") if unit == "etcd" else node_names if unit in NODE_SERVICES else group_hosts("masters")
    command = f"systemd-analyze security --threshold={limit * 10:.0f} {unit}.service"
    run_parallel(lambda name: run_command(hosts[name], command), names)


@pytest.mark.parametrize("unit", [*CONTROL_PLANE, *NODE_SERVICES])
def test_units_never_give_up_and_come_before_pods(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], node_names: list[str], unit: str
) -> None:
    names = group_hosts("etcd") if unit == "etcd" else node_names if unit in NODE_SERVICES else group_hosts("masters")
    expected = {"Restart": "always", "StartLimitIntervalUSec": "0", "OOMScoreAdjust": "-999"}
    found = run_parallel(lambda name: unit_properties(hosts[name], unit, expected), names)
    assert found == dict.fromkeys(names, expected)


REQUIRED_FLAGS = {
    "kube-apiserver": {
        "authorization-config": "/etc/kubernetes/kube-apiserver/authorization.yaml",
        "enable-admission-plugins": "NodeRestriction,DenyServiceExternalIPs,EventRateLimit",
        "profiling": "false",
        "service-account-lookup": "true",
        "service-account-extend-token-expiration": "false",
        "audit-log-maxage": "30",
        "audit-log-maxbackup": "10",
        "audit-log-maxsize": "100",
        "tls-min-version": "VersionTLS12",
        "kubelet-certificate-authority": "/etc/kubernetes/pki/ca.crt",
        "etcd-cafile": "/etc/kubernetes/pki/etcd-ca.crt",
    },
    "kube-controller-manager": {
        "profiling": "false",
        "bind-address": "127.0.0.1",
        "use-service-account-credentials": "true",
    },
    # The configuration file overrides this flag, but the CIS benchmark checks the flag.
    "kube-scheduler": {"profiling": "false", "bind-address": "127.0.0.1"},
    "etcd": {
        "client-cert-auth": "true",
        "peer-client-cert-auth": "true",
        "peer-cert-allowed-cn": "etcd-peer",
        "tls-min-version": "TLS1.2",
    },
}
# All cipher suites of TLS 1.2 with forward secrecy and authenticated encryption.
STRONG_CIPHER_SUITES = {
    f"TLS_ECDHE_{key}_WITH_{cipher}"
    for key in ("ECDSA", "RSA")
    for cipher in ("AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256")
}
FORBIDDEN_FLAGS = {
    "token-auth-file",
    "basic-auth-file",
    "insecure-port",
    "insecure-bind-address",
    "auto-tls",
    "peer-auto-tls",
    "kubelet-https",
}


@pytest.mark.parametrize("program", sorted(REQUIRED_FLAGS))
def test_services_have_the_required_flags(processes: Mapping[str, list[Mapping[str, Any]]], program: str) -> None:
    running = [
        (name, process["arguments"])
        for name, found in processes.items()
        for process in found
        if process["program"] == program
    ]
    assert running
    for name, arguments in running:
        flags = dict(word.removeprefix("--").partition("=")[::2] for word in arguments)
        assert {flag: flags.get(flag) for flag in REQUIRED_FLAGS[program]} == REQUIRED_FLAGS[program], name
        assert FORBIDDEN_FLAGS & set(flags) == set()
        suites = flags.get("cipher-suites" if program == "etcd" else "tls-cipher-suites", "")
        assert set(suites.split(",")) <= STRONG_CIPHER_SUITES, f"{program} of {name}: {suites}"
        assert "AlwaysAdmit" not in flags.get("enable-admission-plugins", "")


def test_kubelets_have_the_required_settings(api: Api, node_names: list[str]) -> None:
    def settings(name: str) -> dict[str, Any]:
        config = api.get(f"/api/v1/nodes/{name}/proxy/configz")["kubeletconfig"]
        return {
            "anonymous": config["authentication"]["anonymous"]["enabled"],
            "webhook": config["authentication"]["webhook"]["enabled"],
            "authorization": config["authorization"]["mode"],
            "read-only port": config.get("readOnlyPort", 0),
            "iptables": config["makeIPTablesUtilChains"],
            "seccomp": config["seccompDefault"],
            "limits processes": 0 < config["podPidsLimit"] <= 32768,
            "tls": config["tlsMinVersion"],
            "ciphers": bool(config.get("tlsCipherSuites")) and set(config["tlsCipherSuites"]) <= STRONG_CIPHER_SUITES,
        }

    expected = {
        "anonymous": False,
        "webhook": True,
        "authorization": "Webhook",
        "read-only port": 0,
        "iptables": True,
        "seccomp": True,
        "limits processes": True,
        "tls": "VersionTLS12",
        "ciphers": True,
    }
    assert run_parallel(settings, node_names) == dict.fromkeys(node_names, expected)


def test_profiling_of_api_servers_is_disabled(
    api: Api, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]]
) -> None:
    servers = [api.at_server(f"https://{addresses[name]}:{api.port}") for name in group_hosts("masters")]
    assert {server.host: server.request("/debug/pprof/").status for server in servers} == {
        server.host: 404 for server in servers
    }


@pytest.mark.parametrize("port", [pytest.param(10257, id="controller manager"), pytest.param(10259, id="scheduler")])
def test_profiling_of_controllers_is_disabled(
    api: Api, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], port: int
) -> None:
    def statuses(name: str) -> tuple[int, int]:
        with forward_port(addresses[name], port=port) as local:
            controller = api.at_server(f"https://127.0.0.1:{local}")
            return controller.request("/metrics").status, controller.request("/debug/pprof/").status

    # The metrics return 200, so the client is authorized and would see profiles too.
    assert run_parallel(statuses, group_hosts("masters")) == dict.fromkeys(group_hosts("masters"), (200, 404))


# --- file permissions ----------------------------------------------------------------------------------------------------


def insecure_modes(files: Mapping[str, Mapping[str, Any]], *, public: Iterable[str]) -> dict[str, str]:
    """Files that users other than the owner can read, unless they are public, and files that they can change."""
    wrong = {}
    for path, file in files.items():
        mode = int(file["mode"], 8)
        if file["kind"] == "file" and mode & 0o077 and not (path.endswith(tuple(public)) and not mode & 0o022):
            wrong[path] = file["mode"]
        if file["kind"] == "folder" and mode & 0o022:
            wrong[path] = file["mode"]
    return wrong


CONFIGURATION_FOLDERS = ("/etc/etcd", "/etc/kubernetes", "/etc/cni", "/etc/containerd", "/var/lib/quorate")
# The owner of each folder. All other folders belong to root.
FOLDER_OWNERS = {
    "/etc/etcd": "etcd",
    "/etc/kubernetes/kube-apiserver": "kube-apiserver",
    "/etc/kubernetes/kube-controller-manager": "kube-controller-manager",
    "/etc/kubernetes/kube-scheduler": "kube-scheduler",
    "/etc/kubernetes/etcd-load-balancer": "haproxy",
    "/etc/kubernetes/load-balancer": "haproxy",
    "/etc/kubernetes/metrics-proxy": "haproxy",
    "/etc/kubernetes/metrics-server": "65532",
    "/etc/kubernetes/log-shipper": "log-shipper",
    "/var/lib/quorate/logs": "log-shipper",
}


def test_only_the_owner_can_read_the_configuration(hosts: Mapping[str, Host]) -> None:
    found = run_parallel(
        lambda name: insecure_modes(
            run_script(hosts[name], "files", *CONFIGURATION_FOLDERS), public=(".crt", ".pub", ".prom")
        ),
        hosts,
    )
    assert found == {name: {} for name in hosts}


def test_configuration_belongs_to_root_or_its_service(hosts: Mapping[str, Host]) -> None:
    """This includes kubeconfigs, keys, and the configuration of kubelet, kube-proxy and CNI."""

    def wrong(name: str) -> dict[str, str]:
        found = {
            path: f"{file['owner']}:{file['group']}"
            for path, file in run_script(hosts[name], "files", *CONFIGURATION_FOLDERS).items()
        }
        assert [path for path in found if path.endswith((".key", "/kubeconfig"))], name
        users = {
            path: next((user for folder, user in FOLDER_OWNERS.items() if path.startswith(folder)), "root")
            for path in found
        }
        return {
            path: owner for path, owner in found.items() if owner not in ("root:root", f"{users[path]}:{users[path]}")
        }

    assert run_parallel(wrong, hosts) == {name: {} for name in hosts}


def test_unit_files_belong_to_root(hosts: Mapping[str, Host]) -> None:
    prefixes = (
        "etcd",
        "kube",
        "container-images.",
        *(f"{component.name}." for component in _component_table.iter_components()),
    )

    def wrong(name: str) -> dict[str, Mapping[str, Any]]:
        files = run_script(hosts[name], "files", "/etc/systemd/system")
        unit_files = {
            path: file
            for path, file in files.items()
            if path.split("/")[4:5] and path.split("/")[4].startswith(prefixes)
        }
        assert [path for path in unit_files if path.endswith(".service")], name
        return {
            path: file
            for path, file in unit_files.items()
            if file["kind"] == "file" and (file["mode"], file["owner"], file["group"]) != ("0600", "root", "root")
        }

    assert run_parallel(wrong, hosts) == {name: {} for name in hosts}


def test_programs_belong_to_root(hosts: Mapping[str, Host]) -> None:
    """Anyone who can replace a program that root runs can become root."""

    def wrong(name: str) -> list[str]:
        files = run_script(hosts[name], "files", "/opt/quorate")
        assert len(files) > 3, name
        return [path for path, file in files.items() if file["owner"] != "root" or int(file["mode"], 8) & 0o022]

    assert run_parallel(wrong, hosts) == {name: [] for name in hosts}


def test_only_the_owner_can_read_data_and_logs(
    hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    def mode_and_owner(name: str, path: str) -> tuple[str, str]:
        folder = hosts[name].file(path)
        return f"{folder.mode:04o}", str(folder.user)

    assert {name: mode_and_owner(name, "/var/lib/etcd") for name in group_hosts("etcd")} == dict.fromkeys(
        group_hosts("etcd"), ("0700", "etcd")
    )
    logs = "/var/log/kubernetes/kube-apiserver"
    assert {name: mode_and_owner(name, logs) for name in group_hosts("masters")} == dict.fromkeys(
        group_hosts("masters"), ("0700", "kube-apiserver")
    )


# --- access control ------------------------------------------------------------------------------------------------------


def test_requests_are_in_the_audit_log(
    kubectl: Callable[..., str], api: Api, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    name = "quorate-test-audited"
    kubectl("delete", "secret", name, "--ignore-not-found")
    kubectl("create", "secret", "generic", name, f"--from-literal=word={TEST_SECRET}")
    kubectl("delete", "secret", name)

    def entries() -> list[dict[str, Any]]:
        outputs = run_parallel(
            lambda master: run_command(
                hosts[master], f"grep -h -F '{name}' /var/log/kubernetes/kube-apiserver/audit.log; true"
            ),
            masters,
        )
        return [json.loads(line) for text in outputs.values() for line in text.splitlines()]

    def entries_of_both_requests() -> list[dict[str, Any]]:
        found = entries()
        return found if {entry["verb"] for entry in found} >= {"create", "delete"} else []

    masters = group_hosts("masters")
    logged = wait_until("creation and deletion in an audit log", entries_of_both_requests, within=60)
    created = next(entry for entry in logged if entry["verb"] == "create")
    assert (created["user"]["username"], created["user"]["groups"][0]) == ("admin", "quorate:admins")
    assert TEST_SECRET not in json.dumps(logged)
    assert {entry["level"] for entry in logged} == {"Metadata"}
    assert api.request("/api/v1/namespaces/default/secrets/" + name).status == 404


def test_admin_kubeconfig_uses_a_revocable_group(inventory: Path, kubectl: Callable[..., str], api: Api) -> None:
    kubeconfig = inventory / "admin.kubeconfig"
    certificate = openssl.read_certificate(decode_field(load_kubeconfig(kubeconfig)["user"], "client-certificate-data"))
    assert certificate.subject == "CN=admin,O=quorate:admins"
    assert oct(os.stat(kubeconfig).st_mode & 0o777) == "0o600"
    user = json.loads(kubectl("auth", "whoami", "--output=json"))["status"]["userInfo"]
    assert sorted(user["groups"]) == ["quorate:admins", "system:authenticated"]
    bound = [
        binding["metadata"]["name"]
        for binding in api.get("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings")["items"]
        for subject in binding.get("subjects") or []
        if (subject["kind"], subject["name"]) == ("Group", "quorate:admins")
    ]
    assert bound == ["quorate:admins"]


@pytest.mark.parametrize(
    ("user", "path", "status"),
    [
        pytest.param("kubelet", "/api/v1/nodes/{name}", "200", id="kubelet, its node"),
        pytest.param("kubelet", "/api/v1/secrets", "403", id="kubelet, all secrets"),
        pytest.param(
            "kubelet",
            "/api/v1/namespaces/kube-system/secrets/x",
            "403",
            id="kubelet, a Secret that none of its pods uses",
        ),
        pytest.param("kube-proxy/pki", "/api/v1/services", "200", id="kube-proxy, services"),
        pytest.param("kube-proxy/pki", "/api/v1/secrets", "403", id="kube-proxy, secrets"),
        pytest.param("flanneld", "/api/v1/nodes", "200", id="flannel, nodes"),
        pytest.param("flanneld", "/api/v1/pods", "403", id="flannel, pods"),
        pytest.param("flanneld", "/api/v1/secrets", "403", id="flannel, secrets"),
    ],
)
def test_node_components_have_minimal_permissions(
    hosts: Mapping[str, Host],
    node_names: list[str],
    variables: Mapping[str, Mapping[str, Any]],
    user: str,
    path: str,
    status: str,
) -> None:
    names = [
        name
        for name in node_names
        if user != "flanneld" or variables[name].get("flannel_store", "kubernetes") == "kubernetes"
    ]

    def request_status(name: str) -> str:
        folder = f"/etc/kubernetes/{user}"
        arguments = f"--cacert /etc/kubernetes/pki/ca.crt --cert {folder}/client.crt --key {folder}/client.key --output /dev/null"
        return run_command(
            hosts[name],
            f"curl --silent --show-error --max-time 30 --write-out '%%{{http_code}}' {arguments} %s",
            url(name),
        )

    def url(name: str) -> str:
        # Use the load balancer of the host, as these components do.
        return f"https://127.0.0.1:7443{path.format(name=name)}"

    assert run_parallel(request_status, names) == dict.fromkeys(names, status)


def patch_node(host: Host, program: str, path: str, body: Mapping[str, Any]) -> str:
    """Send a dry-run PATCH for a node with the client certificate of a component, and return the HTTP status."""
    folder = f"/etc/kubernetes/{program}"
    arguments = f"--cacert /etc/kubernetes/pki/ca.crt --cert {folder}/client.crt --key {folder}/client.key --output /dev/null --request PATCH"
    command = f"curl --silent --max-time 30 --write-out '%%{{http_code}}' {arguments} --header %s --data %s %s"
    url = f"https://127.0.0.1:7443/api/v1/nodes/{path}?dryRun=All"
    return run_command(host, command, "Content-Type: application/strategic-merge-patch+json", json.dumps(body), url)


def test_kubelet_can_change_only_its_own_node(hosts: Mapping[str, Host], node_names: list[str]) -> None:
    """The admission plugin NodeRestriction also protects the role labels of the node."""

    def set_label(node: str, name: str) -> str:
        return patch_node(hosts[node_names[-1]], "kubelet", node, {"metadata": {"labels": {name: "x"}}})

    assert set_label(node_names[-1], "quorate.test/own") == "200"
    assert set_label(node_names[-1], "node-restriction.kubernetes.io/own") == "403"
    for other in node_names[:-1]:
        assert set_label(other, "quorate.test/foreign") == "403"


def test_flannel_can_change_only_its_own_subnet(
    api: Api, hosts: Mapping[str, Host], node_names: list[str], variables: Mapping[str, Mapping[str, Any]]
) -> None:
    name = node_names[-1]
    if variables[name].get("flannel_store", "kubernetes") == "etcd":
        # With this store, flannel has only an etcd certificate, and no role binding in Kubernetes.
        assert api.request("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/quorate:flannel").status == 404
        return

    def patch_status(node: str, body: Mapping[str, Any]) -> str:
        return patch_node(hosts[name], "flanneld", f"{node}/status", body)

    address = {"metadata": {"annotations": {"flannel.alpha.coreos.com/public-ip": "192.0.2.1"}}}
    assert patch_status(name, address) == "200"
    assert patch_status(name, {"metadata": {"annotations": {"quorate.test/foreign": "x"}}}) == "403"
    assert patch_status(name, {"metadata": {"labels": {"quorate.test/foreign": "x"}}}) == "403"
    assert patch_status(name, {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}) == "403"
    for other in node_names[:-1]:
        assert patch_status(other, address) == "403"


@pytest.mark.parametrize(("namespace", "status"), [("default", 403), ("kube-system", 201)])
def test_privileged_pods_are_allowed_only_in_kube_system(api: Api, namespace: str, status: int) -> None:
    spec = {
        "hostNetwork": True,
        "containers": [{"name": "agent", "image": "agent", "securityContext": {"privileged": True}}],
    }
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "quorate-test-agent"}, "spec": spec}
    response = api.request(f"/api/v1/namespaces/{namespace}/pods", method="POST", query={"dryRun": "All"}, body=pod)
    assert response.status == status, response.text


def test_services_cannot_use_external_ips(api: Api) -> None:
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "quorate-test-claim"},
        "spec": {"ports": [{"port": 80}], "externalIPs": ["192.0.2.1"]},
    }
    response = api.request("/api/v1/namespaces/default/services", method="POST", query={"dryRun": "All"}, body=service)
    assert response.status == 403, response.text
