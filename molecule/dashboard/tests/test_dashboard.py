"""People use Headlamp in a real browser. Each test continues from the state that the previous one left."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import re
import time
from pathlib import Path

import pytest

from lab import inventory as lab_inventory
from lab import paths, setup
from tests.cluster import browser
from tests.cluster.dashboard import IMAGE, Dashboard, pack_image
from tests.cluster.hosts import run_command
from tests.cluster.openssl import openssl
from tests.cluster.playbook import assert_unchanged
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.servers import run_server
from tests.cluster.ssh import free_port, pipe_file
from tests.cluster.wait import wait_until
from tests.cluster.workload import IMAGE_COMMANDS
from tests.manual import issuer, tools
from tests.manual.reader import PLAYBOOK, RECORD, VARIABLES, Reader, blocks
from tests.self_signed import write_certificate

SCENARIO = Path(__file__).resolve().parents[1]
SCREENSHOT = SCENARIO.parents[1] / "docs/images/dashboard.png"
HEADLAMP = "QUORATE_TEST_HEADLAMP"
# This machine in the network of the lab, and the node with Traefik and Headlamp.
MACHINE, NODE = "192.168.77.1", "192.168.77.21"
NAME = "dashboard.example.com"
ISSUER_PORT = 4593
SITE = f"{PLAYBOOK}site"
# The emulated worker makes a run slow. Only runs that give it images need it.
ONLY_MASTER = "--limit=m1"
PODS = "/api/v1/namespaces/kube-system/pods"
SECRETS = "/api/v1/namespaces/kube-system/secrets"


@pytest.fixture(scope="module")
def reader(inventory, find_program):
    """A reader of the manual with a running cluster, and none of the variables of the page."""
    shell = {
        "PATH": f"{find_program('kubernetes', 'kubectl').parent}{os.pathsep}{os.environ['PATH']}",
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    reader = Reader(inventory.parent, {"https://login.example.com": issuer.url(MACHINE, ISSUER_PORT)}, shell)
    reader.write("inventory/hosts.yml", (SCENARIO / "inventory/hosts.yml").read_text(encoding="utf-8"))
    reader.write(VARIABLES, lab_inventory.SETTINGS.read_text(encoding="utf-8"))
    if not (inventory / "admin.kubeconfig").exists():
        reader.type(SITE)
    leftovers = "namespace/shop clusterrolebinding/viewers secret/example-tls networkpolicy/headlamp"
    reader.type(f"kubectl delete --namespace=kube-system --ignore-not-found {leftovers}")
    return reader


@pytest.fixture(scope="module", autouse=True)
def image(reader, tmp_path_factory):
    if not os.environ.get(HEADLAMP):
        pytest.skip(f"set {HEADLAMP} to a directory with headlamp-server and frontend, as /headlamp of its image")
    archive = tmp_path_factory.mktemp("image") / "headlamp.tar"
    archive.write_bytes(pack_image(Path(os.environ[HEADLAMP])))
    pipe_file(NODE, file=archive, command=IMAGE_COMMANDS["containerd"][1])
    reader.set(addons_headlamp_image=IMAGE)


@pytest.fixture(scope="module")
def provider(tmp_path_factory):
    """Runs Glewlwyd, and returns its certificate."""
    tools.install_issuer()
    directory = tmp_path_factory.mktemp("provider")
    certificate, key = write_certificate(directory, MACHINE)
    with issuer.run_issuer(
        directory,
        address=MACHINE,
        port=ISSUER_PORT,
        certificate=certificate,
        key=key,
        users={"anna": ["developers"], "ben": ["sales"]},
        redirects=[f"https://{NAME}/oidc-callback"],
        client_secrets={"dashboard": TEST_SECRET},
    ):
        yield Path(certificate)


@pytest.fixture(scope="module")
def visit(reader, provider, tmp_path_factory):
    """A function that opens a new browser for Headlamp."""
    setup.install_missing(browser.PACKAGES, cache=paths.cache())
    certificate, key = reader.directory / "example.crt", reader.directory / "example.key"
    request = f"req -x509 -newkey rsa:2048 -nodes -subj /CN=example.com -addext subjectAltName=DNS:{NAME}"
    openssl(*request.split(), "-keyout", str(key), "-out", str(certificate)).check_returncode()
    hosts = {NAME: NODE, MACHINE: MACHINE, "localhost": "127.0.0.1"}

    @contextlib.contextmanager
    def open_browser(url=f"https://{NAME}"):
        directory = tmp_path_factory.mktemp("browser")
        with browser.run_browser(directory, hosts=hosts, certificates=[certificate, provider]) as chromium:
            yield Dashboard(chromium, url)

    return open_browser


@pytest.fixture(scope="module")
def token(reader):
    """Installs the dashboard, and returns the token of the viewer."""
    return reader.follow("dashboard").output.split()[-1]


def request_by_http(address, port, path):
    with contextlib.closing(http.client.HTTPConnection(address, port, timeout=10)) as connection:
        connection.request("GET", path, headers={"Host": NAME})
        response = connection.getresponse()
        return response.status, response.getheader("Location")


def wait_for_one_pod(api):
    """Traefik sends requests to a former pod of Headlamp until that has stopped."""
    wait_until("one pod", lambda: len(api.get(f"{PODS}?labelSelector=k8s-app=headlamp")["items"]) == 1, within=90)


def assert_sees_nothing(dashboard):
    page = dashboard.show("pods", "Authentication")
    assert "coredns" not in page
    paths_of_api = (PODS, SECRETS, "/api/v1/nodes", "/apis", "/version")
    assert {dashboard.ask_api(path)[0] for path in paths_of_api} == {401}


def show_usage(dashboard):
    def has_usage():
        return re.search(r"Memory Usage\s+(?!0\.00 )\d+\.\d+ / ", dashboard.browser.read_text())

    dashboard.show("", "Memory Usage")
    wait_until("the overview shows the memory that is used", has_usage, within=120, every=2)


def assert_is_viewer(dashboard):
    dashboard.show("deployments", "coredns", "headlamp", "metrics-server")
    dashboard.show("nodes", "m1", "w1")
    show_usage(dashboard)
    assert dashboard.ask_api("/apis/metrics.k8s.io/v1beta1/pods")[0] == 200
    dashboard.show("secrets", "permissions")
    assert dashboard.ask_api(SECRETS)[0] == 403


def read_user(dashboard):
    path = "/clusters/kubernetes/apis/authentication.k8s.io/v1/selfsubjectreviews"
    _status, text = dashboard.browser.fetch(path, {"kind": "SelfSubjectReview"}, "POST")
    return json.loads(text)["status"]["userInfo"]["username"]


def test_one_variable_gives_a_viewer_workloads_nodes_and_metrics(reader, token, visit, tmp_path):
    port = free_port()
    [forward] = blocks("dashboard-forward")
    shell = " ".join(f"{name}='{value}'" for name, value in reader.environment.items())
    command = reader.replacing({"8080": str(port)}).text(forward)
    with run_server(f"env {shell} {command}", directory=tmp_path), visit(f"http://localhost:{port}") as dashboard:
        wait_until("the forwarded port", lambda: request_by_http("127.0.0.1", port, "/"), within=30)
        assert_sees_nothing(dashboard)
        dashboard.log_in_with_token(token)
        assert_is_viewer(dashboard)
        if os.environ.get(RECORD):
            show_usage(dashboard)
            time.sleep(3)  # the charts are animated
            dashboard.browser.save_screenshot(SCREENSHOT)


def test_viewer_only_reads(kubectl):
    def list_rules(account):
        review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectRulesReview"}
        review["spec"] = {"namespace": "kube-system"}
        options = (f"--as=system:serviceaccount:kube-system:{account}", "--validate=false", "--output=json")
        answer = kubectl("create", "--filename=-", *options, stdin=json.dumps(review))
        return json.loads(answer)["status"]["resourceRules"]

    # An account without a role has the rules that Kubernetes gives to everybody.
    common = list_rules("nobody")
    assert [rule for rule in list_rules("headlamp") if rule not in common] == []
    own = [rule for rule in list_rules("headlamp-viewer") if rule not in common]
    assert {verb for rule in own for verb in rule["verbs"]} == {"get", "list", "watch"}
    resources = {resource for rule in own for resource in rule["resources"]}
    assert resources.isdisjoint({"*", "secrets", "nodes/proxy", "pods/exec", "pods/proxy", "services/proxy"})


def test_host_name_is_served_only_by_https(reader, token, visit):
    reader.follow("dashboard-https")
    redirect = (301, f"https://{NAME}/config")
    wait_until("the redirect", lambda: request_by_http(NODE, 80, "/config") == redirect, within=60)
    with visit() as dashboard:
        assert_sees_nothing(dashboard)
        dashboard.log_in_with_token(token)
        dashboard.show("daemonsets", "traefik")
        assert {(cookie["secure"], cookie["httpOnly"]) for cookie in dashboard.browser.list_cookies()} == {(True, True)}


def test_requests_without_a_login_do_not_break_each_other(visit):
    path = "/clusters/kubernetes/apis/authentication.k8s.io/v1/selfsubjectreviews"
    with visit() as dashboard:
        assert_sees_nothing(dashboard)
        assert dashboard.browser.post_at_once(path, {"kind": "SelfSubjectReview"}, count=50) == [401] * 50


def test_headlamp_cannot_find_services_for_a_viewer(hosts, api):
    cluster_dns = api.get("/api/v1/namespaces/kube-system/services/kube-dns")["spec"]["clusterIP"]
    process = "$(grep -slx headlamp-server /proc/[0-9]*/comm | xargs dirname)"
    assert cluster_dns not in run_command(hosts["w1"], f"cat {process}/root/etc/resolv.conf").split()


def test_deleted_account_revokes_the_token(token, visit, kubectl):
    with visit() as dashboard:
        dashboard.log_in_with_token(token)
        kubectl("delete", "serviceaccount/headlamp-viewer", "--namespace=kube-system")
        wait_until("the token is refused", lambda: dashboard.ask_api(PODS)[0] == 401, within=60)


def test_people_log_in_as_themselves(reader, provider, visit, api, kubectl):
    kubectl("create", "namespace", "shop")
    variables, commands = blocks("oidc")
    reader.do(variables)
    # The provider has a private CA. The page says where to add it.
    settings = reader.variables()["masters_authentication_config"]
    settings["jwt"][0]["issuer"]["certificateAuthority"] = provider.read_text(encoding="ascii")
    reader.set(masters_authentication_config=settings)
    reader.replacing({"site.yml": f"site.yml {ONLY_MASTER}"}).do(commands)
    reader.follow("dashboard-viewers")
    wait_for_one_pod(api)
    with visit() as anna:
        assert_sees_nothing(anna)
        anna.log_in_at_provider("anna")
        assert read_user(anna) == "oidc:anna@example.com"
        assert_is_viewer(anna)
    with visit() as ben:
        ben.log_in_at_provider("ben")
        assert read_user(ben) == "oidc:ben@example.com"
        assert "coredns" not in ben.show("deployments", "permissions")


def test_client_with_a_secret(reader, visit, api):
    settings = reader.variables()["masters_authentication_config"]
    settings["jwt"][0]["issuer"] |= {"audiences": ["kubernetes", "dashboard"], "audienceMatchPolicy": "MatchAny"}
    reader.set(masters_authentication_config=settings, vault_dashboard_secret=TEST_SECRET)
    reader.follow("dashboard-client")
    assert TEST_SECRET not in reader.type(f"{SITE} {ONLY_MASTER} --diff").output
    wait_for_one_pod(api)
    with visit() as anna:
        anna.log_in_at_provider("anna")
        assert read_user(anna) == "oidc:anna@example.com"
        assert TEST_SECRET not in anna.ask_api(PODS)[1] + anna.browser.fetch("/config")[1]
    assert_unchanged(reader.type(f"{SITE} {ONLY_MASTER}"))


def test_pod_passes_the_strictest_level_of_pod_security(api, kubectl):
    """kube-system is exempt, so the API server judges the pod in another namespace."""
    kubectl("label", "namespace", "shop", "pod-security.kubernetes.io/enforce=restricted")
    spec = api.get("/apis/apps/v1/namespaces/kube-system/deployments/headlamp")["spec"]["template"]["spec"]
    pod = {"metadata": {"name": "headlamp"}, "spec": spec | {"serviceAccountName": "default"}}
    response = api.request("/api/v1/namespaces/shop/pods?dryRun=All", method="POST", body=pod)
    assert response.status == 201, response.text


def test_login_works_under_the_network_policy(reader, visit, hosts, api, kubectl):
    [pod] = api.get(f"{PODS}?labelSelector=k8s-app=headlamp")["items"]

    def is_open_to_others():
        return hosts["m1"].run("timeout 5 bash -c %s", f"</dev/tcp/{pod['status']['podIP']}/4466").succeeded

    assert is_open_to_others()
    [policy] = blocks("dashboard-policy")
    text = reader.replacing({"port: 443": f"port: {ISSUER_PORT}"}).text(policy)
    kubectl("apply", "--filename=-", stdin=text)
    wait_until("the policy is enforced", lambda: not is_open_to_others(), within=60)
    with visit() as anna:
        anna.log_in_at_provider("anna")
        anna.show("nodes", "m1", "w1")
    kubectl("delete", "--filename=-", stdin=text)


def test_dashboard_goes_with_its_routes_and_its_viewer(reader, kubectl):
    reader.set(addons_headlamp=False)
    reader.type(f"{SITE} {ONLY_MASTER}")
    kinds = "deployments,services,secrets,serviceaccounts,httproutes,clusterroles,clusterrolebindings"
    names = kubectl("get", kinds, "--namespace=kube-system", "--output=name").split()
    assert [name for name in names if re.search("headlamp|metrics-server|quorate:.*viewer", name)] == []
