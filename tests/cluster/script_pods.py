"""Pods that run a shell script with the binaries of their node, so that they need no image besides pause."""

from lab.versions import DEFAULT

# Pod Security allows hostPath volumes in this namespace.
PODS = "/api/v1/namespaces/kube-system/pods"
HOST_DIRECTORIES = ("usr", "lib", "lib64", "srv")


def create_script_pod(api, name, *, node, script, resources=None):
    """Create the pod. It shares /srv with its node."""
    container = {
        "name": "script",
        "image": f"registry.k8s.io/pause:{DEFAULT['pause']}",
        "imagePullPolicy": "Never",
        "command": ["/usr/bin/sh", "-c", script],
        "env": [{"name": "PATH", "value": "/usr/bin"}],
        "securityContext": {"runAsUser": 0},
        "resources": resources or {},
        "volumeMounts": [{"name": directory, "mountPath": f"/{directory}"} for directory in HOST_DIRECTORIES],
    }
    volumes = [{"name": directory, "hostPath": {"path": f"/{directory}"}} for directory in HOST_DIRECTORIES]
    spec = {"nodeName": node, "automountServiceAccountToken": False, "containers": [container], "volumes": volumes}
    response = api.request(PODS, method="POST", body={"metadata": {"name": name}, "spec": spec})
    assert response.status == 201, response.text


def delete_script_pod(api, name):
    response = api.request(f"{PODS}/{name}?gracePeriodSeconds=1", method="DELETE")
    assert response.status == 200, response.text
