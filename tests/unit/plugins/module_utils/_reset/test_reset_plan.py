"""Plan of a reset: the steps that remove the collection's changes from a host."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset._reset_plan import (
    ComponentUnit,
    PodRemains,
    ResetObservation,
)

UNIT = "/etc/systemd/system/kubelet.service"


def sentences(observed: ResetObservation, *, delete_data: bool = False) -> list[str]:
    return [str(step) for step in _reset_plan.plan(observed, delete_data=delete_data)]


@pytest.mark.parametrize(
    ("observed", "wanted"),
    [
        pytest.param(ResetObservation(), [], id="clean host"),
        pytest.param(ResetObservation(units=(ComponentUnit("kubelet"),)), [], id="deleted unit"),
        pytest.param(
            ResetObservation(units=(ComponentUnit("kubelet", running=True, enabled=True),)),
            ["stop kubelet.service", "disable kubelet.service", "reload systemd"],
            id="running unit",
        ),
        pytest.param(
            ResetObservation(units=(ComponentUnit("kubelet", stale=True),)),
            ["reload systemd"],
            id="deleted unit that systemd still has loaded",
        ),
        pytest.param(
            ResetObservation(
                units=(ComponentUnit("systemd-sysctl", own=False, running=True, enabled=True, stale=True),)
            ),
            [],
            id="unit of the operating system keeps running",
        ),
        pytest.param(
            ResetObservation(
                units=(ComponentUnit("systemd-sysctl", own=False, running=True),),
                files=("/etc/systemd/system/systemd-sysctl.service.d/50-inputs.conf",),
            ),
            ["remove /etc/systemd/system/systemd-sysctl.service.d/50-inputs.conf", "reload systemd"],
            id="drop-in for a unit of the operating system",
        ),
        pytest.param(
            ResetObservation(files=("/opt/quorate/x",)),
            ["remove /opt/quorate/x"],
            id="files that systemd does not read",
        ),
        pytest.param(ResetObservation(records=True), ["remove records in /var/lib/quorate"], id="records"),
        pytest.param(
            ResetObservation(records=True, kept=("snapshots", "restore.db")),
            ["remove records in /var/lib/quorate", "back up /var/lib/quorate (snapshots, restore.db)"],
            id="records and snapshots",
        ),
        pytest.param(
            ResetObservation(kept=("snapshots",)),
            ["back up /var/lib/quorate (snapshots)"],
            id="records already removed, snapshots not backed up yet",
        ),
        pytest.param(ResetObservation(users=("etcd",)), ["remove user etcd"], id="user"),
        pytest.param(
            ResetObservation(entries={"/var/lib/etcd": ("member",)}, data=("/var/lib/etcd",)),
            ["back up /var/lib/etcd"],
            id="data",
        ),
        pytest.param(
            ResetObservation(entries={"/var/lib/etcd": ()}),
            ["remove directory /var/lib/etcd"],
            id="empty data directory",
        ),
    ],
)
def test_plan(observed: ResetObservation, wanted: list[str]) -> None:
    assert sentences(observed) == wanted


@pytest.mark.parametrize(
    ("delete_data", "wanted"),
    [
        pytest.param(
            False, ["back up /var/log/kubernetes/api", "back up /var/lib/quorate (snapshots)"], id="backed up"
        ),
        pytest.param(
            True,
            [
                "delete /var/log/kubernetes/api",
                "remove directory /var/log/kubernetes",
                "delete /var/lib/quorate (snapshots)",
            ],
            id="deleted",
        ),
    ],
)
def test_data_is_backed_up_or_deleted(delete_data: bool, wanted: list[str]) -> None:
    observed = ResetObservation(
        entries={"/var/log/kubernetes/api": ("audit.log",), "/var/log/kubernetes": ("api",)},
        data=("/var/log/kubernetes/api",),
        kept=("snapshots",),
    )
    assert sentences(observed, delete_data=delete_data) == wanted


def test_units_are_stopped_before_their_dependencies() -> None:
    names = [
        "containerd",
        "etcd",
        "flanneld",
        "container-images",
        "kube-apiserver",
        "api-load-balancer",
        "kubelet",
        "kube-proxy",
    ]
    steps = _reset_plan.plan(
        ResetObservation(units=tuple(ComponentUnit(name, running=True) for name in names)), delete_data=False
    )
    assert [step.target.removesuffix(".service") for step in steps[:-1]] == [
        "kubelet",
        "flanneld",
        "kube-proxy",
        "kube-apiserver",
        "api-load-balancer",
        "etcd",
        "container-images",
        "containerd",
    ]


def test_pods_end_before_their_runtime_stops() -> None:
    """So an interrupted run finds the runtime running, and repeats all steps. Volumes, images and files stay."""
    names = ["containerd", "etcd", "container-images", "flanneld", "kube-proxy", "kubelet", "docker", "cri-dockerd"]
    observed = ResetObservation(
        units=(*(ComponentUnit(name, running=True, enabled=True) for name in names), ComponentUnit("crio")),
        files=(UNIT,),
        runtime=PodRemains(
            processes=2,
            mounts=("/run/containerd/x", "/var/lib/kubelet/pods/x"),
            links=("cni0",),
            directories=("/var/lib/kubelet", "/var/lib/containerd", "/var/lib/cni"),
        ),
        records=True,
    )
    assert [str(step) for step in _reset_plan.plan_pods(observed)] == [
        "stop kubelet.service",
        "stop flanneld.service",
        "stop kube-proxy.service",
        "end the processes of pods (2)",
        "unmount /run/containerd/x",
        "remove interface cni0",
        "clear /var/lib/cni",
        "stop cri-dockerd.service",
        "stop docker.service",
        "stop containerd.service",
    ]


def test_order_of_all_steps() -> None:
    observed = ResetObservation(
        units=(ComponentUnit("kubelet", running=True),),
        files=(UNIT, "/opt/quorate/a/1/kubelet"),
        entries={
            "/opt/quorate": ("a",),
            "/opt/quorate/a": ("1",),
            "/opt/quorate/a/1": ("kubelet",),
            "/run/netns": ("cni-1",),
        },
        data=("/var/lib/etcd",),
        users=("etcd",),
        runtime=PodRemains(
            processes=2,
            slice=True,
            cgroups=("/sys/fs/cgroup/pids/kubepods.slice",),
            mounts=("/var/lib/kubelet/pods/x",),
            links=("cni0",),
            routes=("10.244.1.0/24 via 192.0.2.2 dev eth0",),
            namespaces=("/run/netns/cni-1",),
            chains={"iptables": 3, "ip6tables": 0},
            tables=("ip kube-proxy",),
            directories=("/var/lib/kubelet",),
        ),
        records=True,
    )
    assert sentences(observed) == [
        "stop kubelet.service",
        "end the processes of pods (2)",
        "stop kubepods.slice",
        "remove cgroup /sys/fs/cgroup/pids/kubepods.slice",
        "unmount /var/lib/kubelet/pods/x",
        "remove route 10.244.1.0/24 via 192.0.2.2 dev eth0",
        "remove interface cni0",
        "remove network namespace /run/netns/cni-1",
        "remove rules iptables (3 chains)",
        "remove table ip kube-proxy",
        f"remove {UNIT}",
        "remove /opt/quorate/a/1/kubelet",
        "reload systemd",
        "clear /var/lib/kubelet",
        "back up /var/lib/etcd",
        "remove directory /opt/quorate/a/1",
        "remove directory /opt/quorate/a",
        "remove directory /opt/quorate",
        "remove directory /run/netns",
        "remove user etcd",
        "remove records in /var/lib/quorate",
    ]


# --- directories -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("files", "directories", "expected"),
    [
        pytest.param(["/etc/etcd/pki/ca.crt"], [], ["/etc/etcd/pki", "/etc/etcd"], id="parents of a file"),
        pytest.param([], ["/var/lib/etcd"], ["/var/lib/etcd"], id="directory"),
        pytest.param(
            ["/usr/local/bin/kubectl", "/etc/sysctl.d/90-kubernetes.conf", UNIT],
            [],
            [],
            id="directories of the operating system",
        ),
        pytest.param(
            ["/etc/systemd/system/a.service.d/50.conf"],
            [],
            ["/etc/systemd/system/a.service.d"],
            id="directory of drop-ins",
        ),
        pytest.param([], ["/data"], [], id="directory in the root directory"),
        pytest.param(["/a/b/c", "/a/b/d"], ["/a/b"], ["/a/b"], id="no duplicates"),
    ],
)
def test_own_directories(files: list[str], directories: list[str], expected: list[str]) -> None:
    assert _reset_plan.list_own_directories(files, directories) == expected


@pytest.mark.parametrize(
    ("entries", "removed", "expected"),
    [
        pytest.param({"/a/b": ("c",)}, ["/a/b/c"], ["/a/b"], id="all entries removed"),
        pytest.param({"/a/b": ("c", "d")}, ["/a/b/c"], [], id="another entry remains"),
        pytest.param({"/a/b": ("c",), "/a/b/c": ("d",)}, ["/a/b/c/d"], ["/a/b/c", "/a/b"], id="inner directory first"),
        pytest.param(
            {"/a/b": ("c",), "/a/b/c": ("d", "mine")},
            ["/a/b/c/d"],
            [],
            id="another entry remains in the inner directory",
        ),
        pytest.param({"/a/b": ()}, ["/a/b"], [], id="directory itself removed"),
    ],
)
def test_directories_that_become_empty(
    entries: dict[str, tuple[str, ...]], removed: list[str], expected: list[str]
) -> None:
    assert _reset_plan.find_emptied_directories(entries, removed) == expected


def test_temporary_files_of_an_interrupted_run_are_removed() -> None:
    observed = ResetObservation(
        files=("/etc/etcd/pki/a.key",), entries={"/etc/etcd/pki": (".x1y2.new", "a.key", "my.new")}
    )
    assert sentences(observed) == ["remove /etc/etcd/pki/a.key", "remove /etc/etcd/pki/.x1y2.new"]
    assert _reset_plan.find_foreign_files(observed) == {"/etc/etcd/pki": ["my.new"]}


@pytest.mark.parametrize(
    ("observed", "expected"),
    [
        pytest.param(
            ResetObservation(entries={"/etc/etcd": ("pki", "mine"), "/etc/etcd/pki": ()}),
            {"/etc/etcd": ["mine"]},
            id="file of a user",
        ),
        pytest.param(ResetObservation(entries={"/etc/cni/net.d": ("other.conf",)}), {}, id="shared directory"),
        pytest.param(
            ResetObservation(entries={"/var/log/kubernetes": ("api.backup-20261121T120000Z",)}),
            {},
            id="backed up earlier",
        ),
        pytest.param(ResetObservation(entries={"/var/lib/etcd": ("member",)}, data=("/var/lib/etcd",)), {}, id="data"),
    ],
)
def test_foreign_files_are_reported(observed: ResetObservation, expected: dict[str, list[str]]) -> None:
    assert _reset_plan.find_foreign_files(observed) == expected


@pytest.mark.parametrize(
    ("path", "data"),
    [
        ("/var/lib/etcd", True),
        ("/var/log/kubernetes/kube-apiserver", True),
        ("/srv/etcd", True),
        ("/etc/kubernetes/kubelet", False),
        ("/run/flannel", False),
        ("/var/lib/kubelet", False),
    ],
)
def test_is_data(path: str, data: bool) -> None:
    assert _reset_plan.is_data(path, runtime=_reset_plan.RUNTIME_DIRECTORIES) is data


def test_outermost() -> None:
    assert _reset_plan.select_outermost(["/a/b/c", "/a/b", "/a/bc", "/a/b"]) == ["/a/b", "/a/bc"]


@pytest.mark.parametrize(
    "path",
    ["/", "/var", "/var/lib", "/etc", "var/lib/x", "/var/lib/../../etc/x", "/var/lib/", "/usr/local", "", "/data"],
)
def test_directories_of_the_operating_system_are_refused(path: str) -> None:
    with pytest.raises(_reset_plan.ResetError, match="Nothing was changed"):
        _reset_plan.check_directories(["/var/lib/kubelet", path])


def test_runtime_directories_are_accepted() -> None:
    _reset_plan.check_directories([*_reset_plan.RUNTIME_DIRECTORIES, "/data/containerd"])
