"""A real S3 server on this machine."""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess

from lab import tools
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until


@contextlib.contextmanager
def s3_server(folder, *, address="127.0.0.1", port=0):
    """Yields the cluster_remote_settings of its administrator. It has the bucket C(backups)."""
    program = tools.find("minio", package="minio-server")
    port, keys = port or free_port(), {"MINIO_ROOT_USER": "team", "MINIO_ROOT_PASSWORD": "key-of-the-bucket"}
    (folder / "s3/backups").mkdir(parents=True, exist_ok=True)
    command = [program, "server", "--quiet", f"--address={address}:{port}", folder / "s3"]
    with subprocess.Popen(command, env={**os.environ, **keys, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}) as server:
        try:
            wait_until("the S3 server", lambda: is_listening(port, address), within=60)
            access = dict(zip(("access_key_id", "secret_access_key"), keys.values(), strict=True))
            yield {"type": "s3", "provider": "Minio", "endpoint": f"http://{address}:{port}", **access}
        finally:
            server.kill()


def create_key(settings, policy):
    """Return the settings of a temporary key that has only the rights of a policy."""
    fields = {
        "Action": "AssumeRole",
        "Version": "2011-06-15",
        "Policy": json.dumps(policy),
    }
    command = ["curl", "--silent", "--fail", "--retry", "5", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:sts"]
    command += ["--user", f"{settings['access_key_id']}:{settings['secret_access_key']}", f"{settings['endpoint']}/"]
    command += [word for name, value in fields.items() for word in ("--data-urlencode", f"{name}={value}")]
    answer = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    tags = {"access_key_id": "AccessKeyId", "secret_access_key": "SecretAccessKey", "session_token": "SessionToken"}
    return {name: re.search(f"<{tag}>([^<]+)", answer)[1] for name, tag in tags.items()}
