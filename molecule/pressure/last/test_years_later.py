"""Four years pass without a run. The cluster still serves, also after a power cut.

This must be the last file of the scenario, because it leaves times of the future in the cluster.
"""

import ssl
import time
import uuid

import pytest

from tests.cluster.api import connect
from tests.cluster.hosts import run_command
from tests.cluster.machines import assert_system_is_configured, cut_power
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.script_pods import PODS, create_script_pod, delete_script_pod
from tests.cluster.wait import wait_until

YEAR = 365 * 86400
# QEMU emulates the processor.
PATIENCE = {"within": 1500, "every": 10}
# At each boot, systemd advances the clock to the time of this file.
CLOCK_EPOCH = "/usr/lib/clock-epoch"
UNITS = "etcd kube-apiserver kube-controller-manager kube-scheduler api-load-balancer kubelet kube-proxy flanneld"
LOOPBACK_END = (
    "openssl s_client -connect 127.0.0.1:6443 -servername apiserver-loopback-client </dev/null 2>/dev/null"
    " | openssl x509 -noout -enddate"
)


@pytest.fixture(scope="module")
def lasting_api(inventory):
    """A client whose certificate is still valid then. That of admin.kubeconfig lasts a year."""
    variables = "--extra-vars=pki_user=later pki_user_groups=quorate:admins pki_user_days=3000"
    assert_ok(run_playbook("kubeconfig", variables, inventory=inventory))
    return connect(inventory / "later.kubeconfig")


@pytest.fixture(scope="module")
def host(hosts, lasting_api):
    """The master, with its clock four years ahead."""
    master = hosts["m1"]
    master.run("timedatectl set-ntp false")
    run_command(master, f"date --set=@{time.time() + 4 * YEAR:.0f} && touch {CLOCK_EPOCH} && sync")
    yield master
    # The search for secrets follows, and runs a playbook.
    run_command(master, f"rm {CLOCK_EPOCH} && date --set=@{time.time():.0f} && systemctl restart kube-apiserver")
    wait_until("the API", lambda: lasting_api.request("/readyz").status == 200, **PATIENCE)


def read_clock(host):
    return int(run_command(host, "date +%s"))


def read_loopback_end(host):
    return ssl.cert_time_to_seconds(run_command(host, LOOPBACK_END).strip().removeprefix("notAfter="))


def assert_serves(api, host):
    assert read_clock(host) > time.time() + 3.9 * YEAR
    wait_until("a valid loopback certificate", lambda: read_loopback_end(host) > read_clock(host), **PATIENCE)
    for path in ("/livez", "/readyz", "/api/v1/nodes/m1/proxy/healthz"):
        wait_until(path, lambda path=path: api.request(path).status == 200, **PATIENCE)
    wait_until(
        "all units", lambda: set(run_command(host, f"systemctl is-active {UNITS}").split()) == {"active"}, **PATIENCE
    )

    name = f"later-{uuid.uuid4().hex[:8]}"
    create_script_pod(api, name, node="m1", script=f"echo {name}; sleep 3000")
    wait_until(
        "the log of a new pod",
        lambda: name in api.request(f"{PODS}/{name}/log?tailLines=1").text.split("\n"),
        **PATIENCE,
    )
    delete_script_pod(api, name)

    # This needs the controller manager, the scheduler, the pod network, kube-proxy, and a token that is valid now.
    dns_pods = f"{PODS}?labelSelector=k8s-app%3Dkube-dns"
    former = {pod["metadata"]["uid"] for pod in api.get(dns_pods)["items"]}
    assert former
    assert api.request(dns_pods, method="DELETE").status == 200

    def has_new_ready_pod():
        new = [pod for pod in api.get(dns_pods)["items"] if pod["metadata"]["uid"] not in former]
        return any(status["ready"] for pod in new for status in pod["status"].get("containerStatuses", []))

    wait_until("a new pod of CoreDNS", has_new_ready_pod, **PATIENCE)


def test_cluster_serves_four_years_later(lasting_api, host):
    assert_serves(lasting_api, host)


def test_cluster_serves_after_a_power_cut(lasting_api, host):
    cut_power(host, "m1")
    assert_serves(lasting_api, host)
    assert_system_is_configured(host)
    assert run_command(host, "systemctl is-active loopback-certificate.timer").strip() == "active"
