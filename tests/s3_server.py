"""A real S3 server on this machine."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import os
import re
import subprocess

from lab import tools
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until

VERSIONING = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"


@contextlib.contextmanager
def s3_server(folder, *, address="127.0.0.1", port=0):
    """Yields the cluster_remote_settings of its administrator. It has the bucket C(backups), with versioning."""
    program = tools.find("minio", package="minio-server")
    port, keys = port or free_port(), {"MINIO_ROOT_USER": "team", "MINIO_ROOT_PASSWORD": "key-of-the-bucket"}
    (folder / "s3/backups").mkdir(parents=True, exist_ok=True)
    command = [program, "server", "--quiet", f"--address={address}:{port}", folder / "s3"]
    with subprocess.Popen(command, env={**os.environ, **keys, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}) as server:
        try:
            wait_until("the S3 server", lambda: is_listening(port, address), within=60)
            access = dict(zip(("access_key_id", "secret_access_key"), keys.values(), strict=True))
            settings = {"type": "s3", "provider": "Minio", "endpoint": f"http://{address}:{port}", **access}
            configure_bucket(settings, "versioning", VERSIONING)
            yield settings
        finally:
            server.kill()


def configure_bucket(settings, subject, document):
    """Set the versioning or the lifecycle of the bucket, from an XML document."""
    digest = base64.b64encode(hashlib.md5(document.encode(), usedforsecurity=False).digest()).decode()
    command = ["curl", "--silent", "--fail-with-body", "--retry", "5", "--noproxy", "*", "--request", "PUT"]
    command += ["--aws-sigv4", "aws:amz:us-east-1:s3", "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]
    command += ["--user", f"{settings['access_key_id']}:{settings['secret_access_key']}"]
    command += ["--header", f"Content-MD5: {digest}", "--data-binary", document]
    answer = subprocess.run(
        [*command, f"{settings['endpoint']}/backups?{subject}="], capture_output=True, text=True, check=False
    )
    assert answer.returncode == 0, answer.stdout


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
