"""The automated checks of the CIS Kubernetes Benchmark 1.12, sections 1 to 4.

Each check compares values on a host with the requirement of the benchmark. Where the collection deviates, the check expects the value of
the deviation instead. So a check also fails when its deviation is no longer needed.
The deviations are the checks that kube-bench fails. molecule/single/tests/test_kube_bench.py compares the two.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

import yaml

PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler", "kubelet")
UNITS = "/etc/systemd/system"
FOLDERS = (UNITS, "/etc/kubernetes")
PKI = "/etc/kubernetes/pki"
# The paths at which kubeadm writes the kubeconfigs of administrators.
ADMIN_KUBECONFIGS = ("/etc/kubernetes/admin.conf", "/etc/kubernetes/super-admin.conf")

Value = str | None


@dataclass(frozen=True)
class Host:
    """The values of a host, as on_host/settings.py prints them.

    Attributes:
        flags: the flags of each running program.
        files: mode and owner of each file.
        texts: the configuration files that flags name.
    """

    flags: Mapping[str, Mapping[str, str]]
    files: Mapping[str, Mapping[str, str]]
    texts: Mapping[str, str]

    def flag(self, program: str, name: str) -> Value:
        return self.flags[program].get(name)

    def setting(self, program: str, path: str) -> Any:
        """A setting in the configuration file of a program."""
        value = yaml.safe_load(self.texts[self.flags[program]["config"]])
        for key in path.split("."):
            value = value.get(key) if isinstance(value, Mapping) else None
        return value


ReadValues = Callable[[Host], Sequence[Value]]
ListPaths = Callable[[Host], Sequence[Value]]
Requirement = Callable[[Value], bool]


@dataclass(frozen=True)
class Deviation:
    """A value that differs from the benchmark, and the reason."""

    value: Value
    reason: str


@dataclass(frozen=True)
class Check:
    """One check of the benchmark.

    Attributes:
        number: its number in the benchmark.
        group: the hosts that it applies to: masters, etcd or nodes.
        title: what it requires.
        read_values: reads the values from a host.
        requirement: whether a value meets the benchmark.
        deviation: the exception, if there is one.
    """

    number: str
    group: str
    title: str
    read_values: ReadValues
    requirement: Requirement
    deviation: Deviation | None = None

    def problem(self, host: Host) -> str:
        """Why a host fails the check. Empty if it passes."""
        values = self.read_values(host)
        wrong = [
            value
            for value in values
            if not (value == self.deviation.value if self.deviation else self.requirement(value))
        ]
        if values and not wrong:
            return ""
        return f"{self.number} ({self.title}): found {wrong}" + (
            f", not the exception {self.deviation.value}" if self.deviation else ""
        )


# --- values ------------------------------------------------------------------------------------------------------------


def flags(program: str, *names: str) -> ReadValues:
    return lambda host: [host.flag(program, name) for name in names]


def settings(program: str, *paths: str) -> ReadValues:
    """Settings of a configuration file, in the format of flags."""

    def as_flag(value: Any) -> Value:
        return value if value is None or isinstance(value, str) else json.dumps(value)

    return lambda host: [as_flag(host.setting(program, path)) for path in paths]


def kubelet_setting(flag: str, path: str) -> ReadValues:
    """A flag of kubelet, which overrides its configuration file, or else the setting in the file."""
    return lambda host: [host.flag("kubelet", flag)] if host.flag("kubelet", flag) else settings("kubelet", path)(host)


def scheduler_profiling(host: Host) -> Sequence[Value]:
    """Both the flag, which the benchmark reads, and the configuration file, which the scheduler uses."""
    return [*flags("kube-scheduler", "profiling")(host), *settings("kube-scheduler", "enableProfiling")(host)]


def fixed_paths(*paths: str) -> ListPaths:
    return lambda _host: paths


def unit_file(program: str) -> ListPaths:
    return fixed_paths(f"{UNITS}/{program}.service")


def files_below(folder: str) -> ListPaths:
    return lambda host: [path for path in host.files if path == folder or path.startswith(f"{folder}/")]


def file_attribute(paths: ListPaths, attribute: str) -> ReadValues:
    """The mode or owner of files. None for a file that does not exist."""
    return lambda host: [host.files.get(path or "", {}).get(attribute) for path in paths(host)]


# --- requirements ------------------------------------------------------------------------------------------------------


def is_set(value: Value) -> bool:
    return bool(value)


def is_not_set(value: Value) -> bool:
    return value is None


def is_one_of(*accepted: Value) -> Requirement:
    return lambda value: value in accepted


def is_at_least(least: int) -> Requirement:
    return lambda value: value is not None and int(value) >= least


def contains(item: str) -> Requirement:
    return lambda value: item in (value or "").split(",")


def does_not_contain(item: str) -> Requirement:
    return lambda value: item not in (value or "").split(",")


def is_mode_within(mode: int) -> Requirement:
    """Whether the mode of a file grants no permission beyond this one."""
    return lambda value: value is not None and int(value, 8) & ~mode == 0


def is_restricting_mode(value: Value) -> bool:
    return is_set(value) and does_not_contain("AlwaysAllow")(value)


def is_on_loopback(value: Value) -> bool:
    return value is not None and value.partition(":")[0] == "127.0.0.1"


# --- the checks --------------------------------------------------------------------------------------------------------


def mode_and_owner(
    numbers: tuple[str, str],
    group: str,
    title: str,
    paths: ListPaths,
    *,
    mode: Deviation | None = None,
    owner: Deviation | None = None,
) -> Iterator[Check]:
    """The two checks that the benchmark has for most files: mode and owner."""
    yield Check(
        numbers[0], group, f"{title}: mode 0600 or stricter", file_attribute(paths, "mode"), is_mode_within(0o600), mode
    )
    yield Check(
        numbers[1], group, f"{title}: owned by root", file_attribute(paths, "owner"), is_one_of("root:root"), owner
    )


NO_ADMIN_KUBECONFIG = Deviation(None, "no host has one")


def owned_by_user(name: str) -> Deviation:
    return Deviation(f"{name}:{name}", f"`{name}` owns it")


def authorization_mode(number: str, title: str, requirement: Requirement) -> Check:
    """A check of the flag, as in the benchmark. molecule/shared/tests/test_cis.py checks the file that replaces it."""
    deviation = Deviation(None, "a file replaces the flag")
    return Check(number, "masters", f"API server: {title}", flags(API, "authorization-mode"), requirement, deviation)


API, CONTROLLERS, SCHEDULER = "kube-apiserver", "kube-controller-manager", "kube-scheduler"

CHECKS: tuple[Check, ...] = (
    *mode_and_owner(("1.1.1", "1.1.2"), "masters", "Unit of the API server", unit_file(API)),
    *mode_and_owner(("1.1.3", "1.1.4"), "masters", "Unit of the controller manager", unit_file(CONTROLLERS)),
    *mode_and_owner(("1.1.5", "1.1.6"), "masters", "Unit of the scheduler", unit_file(SCHEDULER)),
    *mode_and_owner(("1.1.7", "1.1.8"), "etcd", "Unit of etcd", unit_file("etcd")),
    Check(
        "1.1.11",
        "etcd",
        "Data directory of etcd: mode 0700 or stricter",
        file_attribute(flags("etcd", "data-dir"), "mode"),
        is_mode_within(0o700),
    ),
    Check(
        "1.1.12",
        "etcd",
        "Data directory of etcd: owned by etcd",
        file_attribute(flags("etcd", "data-dir"), "owner"),
        is_one_of("etcd:etcd"),
    ),
    *mode_and_owner(
        ("1.1.13", "1.1.14"),
        "masters",
        "Kubeconfigs of administrators",
        fixed_paths(*ADMIN_KUBECONFIGS),
        mode=NO_ADMIN_KUBECONFIG,
        owner=NO_ADMIN_KUBECONFIG,
    ),
    *mode_and_owner(
        ("1.1.15", "1.1.16"),
        "masters",
        "Kubeconfig of the scheduler",
        settings(SCHEDULER, "clientConnection.kubeconfig"),
        owner=owned_by_user(SCHEDULER),
    ),
    *mode_and_owner(
        ("1.1.17", "1.1.18"),
        "masters",
        "Kubeconfig of the controller manager",
        flags(CONTROLLERS, "kubeconfig"),
        owner=owned_by_user(CONTROLLERS),
    ),
    Check(
        "1.1.19",
        "masters",
        f"Everything in `{PKI}`: owned by root",
        file_attribute(files_below(PKI), "owner"),
        is_one_of("root:root"),
    ),
    Check("1.2.2", "masters", "API server: no file of static tokens", flags(API, "token-auth-file"), is_not_set),
    Check(
        "1.2.4",
        "masters",
        "API server: a client certificate for kubelets",
        flags(API, "kubelet-client-certificate", "kubelet-client-key"),
        is_set,
    ),
    Check(
        "1.2.5",
        "masters",
        "API server: verifies the certificates of kubelets",
        flags(API, "kubelet-certificate-authority"),
        is_set,
    ),
    authorization_mode("1.2.6", "does not authorize everything", is_restricting_mode),
    authorization_mode("1.2.7", "authorizes kubelets for their own node (Node)", contains("Node")),
    authorization_mode("1.2.8", "authorizes by roles (RBAC)", contains("RBAC")),
    Check(
        "1.2.10",
        "masters",
        "API server: no plugin AlwaysAdmit",
        flags(API, "enable-admission-plugins"),
        does_not_contain("AlwaysAdmit"),
    ),
    Check(
        "1.2.12",
        "masters",
        "API server: plugin ServiceAccount",
        flags(API, "disable-admission-plugins"),
        does_not_contain("ServiceAccount"),
    ),
    Check(
        "1.2.13",
        "masters",
        "API server: plugin NamespaceLifecycle",
        flags(API, "disable-admission-plugins"),
        does_not_contain("NamespaceLifecycle"),
    ),
    Check(
        "1.2.14",
        "masters",
        "API server: plugin NodeRestriction",
        flags(API, "enable-admission-plugins"),
        contains("NodeRestriction"),
    ),
    Check("1.2.15", "masters", "API server: no profiling", flags(API, "profiling"), is_one_of("false")),
    Check("1.2.16", "masters", "API server: an audit log", flags(API, "audit-log-path"), is_set),
    Check(
        "1.2.17", "masters", "Audit log: kept for 30 days or longer", flags(API, "audit-log-maxage"), is_at_least(30)
    ),
    Check("1.2.18", "masters", "Audit log: 10 old files or more", flags(API, "audit-log-maxbackup"), is_at_least(10)),
    Check("1.2.19", "masters", "Audit log: files of 100 MB or more", flags(API, "audit-log-maxsize"), is_at_least(100)),
    Check(
        "1.2.21",
        "masters",
        "API server: refuses tokens of deleted accounts",
        flags(API, "service-account-lookup"),
        is_one_of(None, "true"),
    ),
    Check("1.2.22", "masters", "API server: a separate key for tokens", flags(API, "service-account-key-file"), is_set),
    Check(
        "1.2.23",
        "masters",
        "API server: a client certificate for etcd",
        flags(API, "etcd-certfile", "etcd-keyfile"),
        is_set,
    ),
    Check(
        "1.2.24",
        "masters",
        "API server: a serving certificate",
        flags(API, "tls-cert-file", "tls-private-key-file"),
        is_set,
    ),
    Check("1.2.25", "masters", "API server: authenticates client certificates", flags(API, "client-ca-file"), is_set),
    Check("1.2.26", "masters", "API server: verifies the certificates of etcd", flags(API, "etcd-cafile"), is_set),
    Check(
        "1.2.30",
        "masters",
        "API server: does not extend the lifetime of tokens",
        flags(API, "service-account-extend-token-expiration"),
        is_one_of("false"),
    ),
    Check("1.3.2", "masters", "Controller manager: no profiling", flags(CONTROLLERS, "profiling"), is_one_of("false")),
    Check(
        "1.3.3",
        "masters",
        "Controller manager: an account for each controller",
        flags(CONTROLLERS, "use-service-account-credentials"),
        is_one_of("true"),
    ),
    Check(
        "1.3.4",
        "masters",
        "Controller manager: a key that signs tokens",
        flags(CONTROLLERS, "service-account-private-key-file"),
        is_set,
    ),
    Check(
        "1.3.5",
        "masters",
        "Controller manager: gives pods the CA certificate of the API servers",
        flags(CONTROLLERS, "root-ca-file"),
        is_set,
    ),
    Check(
        "1.3.6",
        "masters",
        "Controller manager: serving certificates of kubelets can rotate",
        flags(CONTROLLERS, "feature-gates"),
        does_not_contain("RotateKubeletServerCertificate=false"),
    ),
    Check(
        "1.3.7",
        "masters",
        "Controller manager: listens on the loopback address",
        flags(CONTROLLERS, "bind-address"),
        is_on_loopback,
    ),
    Check("1.4.1", "masters", "Scheduler: no profiling", scheduler_profiling, is_one_of("false")),
    Check(
        "1.4.2",
        "masters",
        "Scheduler: listens on the loopback address",
        flags(SCHEDULER, "bind-address"),
        is_on_loopback,
    ),
    Check("2.1", "etcd", "etcd: a serving certificate", flags("etcd", "cert-file", "key-file"), is_set),
    Check("2.2", "etcd", "etcd: clients need a certificate", flags("etcd", "client-cert-auth"), is_one_of("true")),
    Check(
        "2.3",
        "etcd",
        "etcd: no self-signed certificate for clients",
        flags("etcd", "auto-tls"),
        is_one_of(None, "false"),
    ),
    Check("2.4", "etcd", "etcd: a certificate for peers", flags("etcd", "peer-cert-file", "peer-key-file"), is_set),
    Check("2.5", "etcd", "etcd: peers need a certificate", flags("etcd", "peer-client-cert-auth"), is_one_of("true")),
    Check(
        "2.6",
        "etcd",
        "etcd: no self-signed certificate for peers",
        flags("etcd", "peer-auto-tls"),
        is_one_of(None, "false"),
    ),
    *mode_and_owner(("4.1.1", "4.1.2"), "nodes", "Unit of kubelet", unit_file("kubelet")),
    *mode_and_owner(("4.1.5", "4.1.6"), "nodes", "Kubeconfig of kubelet", flags("kubelet", "kubeconfig")),
    *mode_and_owner(("4.1.9", "4.1.10"), "nodes", "Configuration of kubelet", flags("kubelet", "config")),
    Check(
        "4.2.1",
        "nodes",
        "kubelet: no anonymous requests",
        kubelet_setting("anonymous-auth", "authentication.anonymous.enabled"),
        is_one_of("false"),
    ),
    Check(
        "4.2.2",
        "nodes",
        "kubelet: does not authorize everything",
        kubelet_setting("authorization-mode", "authorization.mode"),
        is_one_of("Webhook"),
    ),
    Check(
        "4.2.3",
        "nodes",
        "kubelet: authenticates client certificates",
        kubelet_setting("client-ca-file", "authentication.x509.clientCAFile"),
        is_set,
    ),
    Check(
        "4.2.6",
        "nodes",
        "kubelet: manages its iptables chains",
        kubelet_setting("make-iptables-util-chains", "makeIPTablesUtilChains"),
        is_one_of(None, "true"),
    ),
    Check(
        "4.2.10",
        "nodes",
        "kubelet: certificate rotation is not disabled",
        kubelet_setting("rotate-certificates", "rotateCertificates"),
        is_one_of(None, "true"),
    ),
    Check(
        "4.3.1",
        "nodes",
        "kube-proxy: metrics on the loopback address",
        settings("kube-proxy", "metricsBindAddress"),
        is_on_loopback,
    ),
)
"""In the order of the benchmark, without its manual checks."""
