"""A real S3 server on loopback."""

from __future__ import annotations

import contextlib
import os
import subprocess

from lab import tools
from tests.cluster.ssh import free_port, is_listening
from tests.cluster.wait import wait_until


@contextlib.contextmanager
def s3_server(folder):
    """Yields the cluster_remote_settings of its administrator. It has the bucket C(backups)."""
    program = tools.find("minio", package="minio-server")
    port, keys = free_port(), {"MINIO_ROOT_USER": "team", "MINIO_ROOT_PASSWORD": "key-of-the-bucket"}
    (folder / "s3/backups").mkdir(parents=True)
    command = [program, "server", "--quiet", f"--address=127.0.0.1:{port}", folder / "s3"]
    with subprocess.Popen(command, env={**os.environ, **keys, "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"}) as server:
        try:
            wait_until("the S3 server", lambda: is_listening(port), within=60)
            access = dict(zip(("access_key_id", "secret_access_key"), keys.values(), strict=True))
            yield {"type": "s3", "provider": "Minio", "endpoint": f"http://127.0.0.1:{port}", **access}
        finally:
            server.kill()
