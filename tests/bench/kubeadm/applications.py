"""The applications that run during the upgrades, and their clients. Their traffic does not take the slow line."""

from __future__ import annotations

import contextlib
import string
from collections.abc import Iterator, Sequence
from pathlib import Path

import yaml

from lab import podman
from lab.inventory import Host
from lab.process import run
from tests.cluster.api import Api
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.traffic import Results, service_traffic
from tests.cluster.wait import wait_until
from tests.cluster.workload import image_name

MANIFEST = Path(__file__).with_name("applications.yml")
NAMES = ("web", "store", "single")


def deploy(api: Api, *, workers: Sequence[Host], archive: Path) -> None:
    """Start the applications with the image in an archive, and wait until they are ready."""
    command = "ctr --namespace=k8s.io images import --local -"
    podman.parallel(lambda host: pipe_file(host.address, file=archive, command=command), workers)
    template = string.Template(MANIFEST.read_text(encoding="utf-8"))
    for item in yaml.safe_load(template.substitute(image=image_name(archive), workers=len(workers)))["items"]:
        group = "api" if item["apiVersion"] == "v1" else "apis"
        path = f"/{group}/{item['apiVersion']}/namespaces/default/{item['kind'].lower()}s"
        response = api.request(path, method="POST", body=item)
        assert response.status == 201, response.text
    wait_until("the applications", lambda: are_ready(api), within=300, every=1)


def are_ready(api: Api) -> bool:
    return all(
        application["status"].get("readyReplicas") == application["spec"]["replicas"]
        for kind in ("deployments", "statefulsets")
        for application in api.get(f"/apis/apps/v1/namespaces/default/{kind}")["items"]
    )


def list_containers(api: Api) -> set[str]:
    """The ID of the container of each pod of the applications and of CoreDNS. The other pods exist only with kubeadm."""
    pods = [pod for pod in api.get("/api/v1/pods")["items"] if not pod["spec"].get("hostNetwork")]
    running = [
        pod for pod in pods if pod["status"]["phase"] == "Running" and "deletionTimestamp" not in pod["metadata"]
    ]
    return {pod["status"]["containerStatuses"][0]["containerID"] for pod in running}


@contextlib.contextmanager
def clients(api: Api, *, source: Host) -> Iterator[dict[str, Results]]:
    """Send requests from a node throughout the block. Afterwards the result has those of each application."""
    # kube-proxy learns of a ready pod a moment after the API.
    for name in NAMES:
        address = api.get(f"/api/v1/namespaces/default/services/{name}")["spec"]["clusterIP"]
        run([*ssh_command(source.address), f"curl --fail --max-time 5 --retry 6 --retry-all-errors http://{address}/"])
    with contextlib.ExitStack() as stack:
        yield {name: stack.enter_context(service_traffic(api, service=name, source=source.address)) for name in NAMES}
