"""Install the tools that the manual uses beside the collection: python -m tests.manual.tools."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

from lab import golang, helm, paths, platform, setup
from lab.process import LabError, as_root, run_long

# The package kubelogin of conda-forge is another project, for Azure.
KUBELOGIN = "github.com/int128/kubelogin@v1.36.4"
# The cluster begins with this runc, so that a page can patch it.
OLD_RUNC = "1.5.1"
# Without the second package, Debian would install a database for Glewlwyd.
ISSUER_PACKAGES = ("glewlwyd", "dbconfig-no-thanks")
COMMANDS = ("curl", "jq", "openssl")


def directory() -> Path:
    """The directory with helm and kubelogin."""
    return paths.cache().lab / "manual/bin"


def install_issuer() -> None:
    if not shutil.which("glewlwyd"):
        # By default its package sets up a server, and fails without PostgreSQL.
        subprocess.run(
            as_root(["debconf-set-selections"]),
            input=b"glewlwyd glewlwyd/config_type select No configuration\n",
            check=True,
        )
    setup.install_missing(ISSUER_PACKAGES, cache=paths.cache())


def install() -> None:
    cache = paths.cache()
    subprocess.run([sys.executable, "-m", "lab", "binaries", "--only", "runc", "--runc", OLD_RUNC], check=True)
    install_issuer()
    setup.install_missing(COMMANDS, cache=cache)
    directory().mkdir(parents=True, exist_ok=True)
    (directory() / "helm").unlink(missing_ok=True)
    (directory() / "helm").symlink_to(helm.install(cache))
    # kubectl finds its plugin oidc-login by this name.
    plugin = directory() / "kubectl-oidc_login"
    if not plugin.exists():
        environment = {
            **golang.environment(architecture=platform.architecture(), cgo=False),
            "GOBIN": str(directory()),
        }
        command = [
            golang.toolchain(cache),
            "install",
            "-trimpath",
            "-gcflags",
            "all=-dwarf=false",
            "-ldflags",
            "-s -w",
            KUBELOGIN,
        ]
        run_long(command, label="kubelogin", log=cache.build / "kubelogin.log", env=environment)
        plugin.symlink_to("kubelogin")


if __name__ == "__main__":
    try:
        install()
    except LabError as error:
        sys.exit(f"lab: {error}")
