"""An application that keeps lines of text in a volume of the add-on for storage."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from pathlib import Path

from lab import versions

from .api import Api
from .wait import wait_until

MANIFEST = Path(__file__).with_suffix(".yml")
IMAGE = f"docker.io/library/busybox:{versions.OVERRIDES['busybox']}"
POD = "notebook-0"


@dataclasses.dataclass(frozen=True)
class Notebook:
    """It stays in the cluster, so that later test files find its lines."""

    api: Api
    kubectl: Callable[..., str]

    def deploy(self) -> None:
        manifest = MANIFEST.read_text(encoding="utf-8").replace("IMAGE", IMAGE)
        self.kubectl("apply", "--validate=false", "--filename=-", stdin=manifest)

    def write(self, line: str) -> None:
        self._run(f"echo {line} >> /data/lines")

    def read(self) -> list[str]:
        return self._run("cat /data/lines").splitlines()

    def identify_container(self) -> tuple[str, str]:
        """Return the ID and the start time of its running container."""

        def read_status() -> tuple[str, str]:
            (container,) = self.api.get(f"/api/v1/namespaces/default/pods/{POD}")["status"]["containerStatuses"]
            return container["containerID"], container["state"]["running"]["startedAt"]

        return wait_until("the container of the notebook", read_status, within=120)

    def _run(self, script: str) -> str:
        shell = ("exec", "--namespace=default", POD, "--", "sh", "-c")
        # The status of a restored pod says that it runs before it does.
        wait_until("the pod of the notebook", lambda: self.kubectl(*shell, "echo ready"), within=240, every=2)
        return self.kubectl(*shell, script)
