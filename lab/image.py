# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the image of the containers: a small Debian with systemd and an SSH server. machine.py uses parts of it for virtual machines."""

from __future__ import annotations

import hashlib
import shutil
import tarfile
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from . import apt
from .engine import podman
from .paths import Cache
from .process import LabError, as_root, print_status, run, run_long

REPOSITORY = "localhost/quorate-host"
SUITE = "bookworm"
UBUNTU = "noble"
UBUNTU_KEYS = Path("/usr/share/keyrings/ubuntu-archive-keyring.gpg")  # where mmdebstrap looks for them
PACKAGES = (
    # boot and access by Ansible
    "systemd", "systemd-sysv", "dbus", "udev", "openssh-server", "python3", "python3-apt", "sudo",
    # dependencies of Kubernetes nodes
    "iproute2", "iptables", "nftables", "conntrack", "ipset", "ebtables", "ethtool", "socat", "kmod", "procps", "haproxy",
    "libseccomp2",
    "libglib2.0-0",  # conmon, which CRI-O runs
    # used by the roles and their tests
    "openssl", "ca-certificates", "curl", "tar", "gzip", "xz-utils", "zstd", "iputils-ping", "util-linux",
)  # fmt: skip
# A small server. The roles install the other packages that a node needs.
SERVER_PACKAGES = (
    "apt", "systemd", "systemd-sysv", "dbus", "udev", "openssh-server", "sudo", "python3", "iproute2", "procps", "ca-certificates",
    # used by the tests
    "curl", "iputils-ping",
)  # fmt: skip
# These would run unexpectedly during a test.
TIMERS = ("apt-daily.timer", "apt-daily-upgrade.timer", "e2scrub_all.timer", "e2scrub_reap.service")
MASKED = (
    "getty@tty1.service", "console-getty.service", "haproxy.service",
    # these change the kernel and devices of the machine
    "systemd-udev-trigger.service", "systemd-binfmt.service",
    *TIMERS,
)  # fmt: skip

# podman mounts these files, and renaming a file onto a mount point fails. Real servers have plain files, so this script unmounts them.
# The unmounted file survives a restart of the container, with everything that was written to it.
FIRST_STEPS = """#!/bin/sh
for file in /etc/hostname /etc/resolv.conf; do
    mountpoint -q "$file" || continue
    content=$(cat "$file")
    umount "$file"
    [ -s "$file" ] || printf '%s\\n' "$content" > "$file"
done
[ -s /etc/hosts ] || printf '127.0.0.1 localhost\\n127.0.1.1 %s\\n::1 localhost ip6-localhost\\n' "$(cat /etc/hostname)" > /etc/hosts
[ -s /etc/ssh/ssh_host_ed25519_key ] || ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
"""
FIRST_STEPS_UNIT = """[Unit]
Description=Make a container look like a server
DefaultDependencies=no
Before=sysinit.target ssh.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/local/sbin/lab-first-steps

[Install]
WantedBy=sysinit.target
"""
# All containers share the kernel log of the machine. Without this, each host would store all of it.
JOURNALD = "[Journal]\nReadKMsg=no\n"
# On most servers, users log in without root and use sudo. Tests can log in as this user with the same key.
ADMIN = "admin"
SUDO = f"{ADMIN} ALL=(ALL) NOPASSWD: ALL\n"
SSHD = "PermitRootLogin prohibit-password\nPasswordAuthentication no\nUseDNS no\nMaxStartups 100\nMaxSessions 100\n"


Files = Mapping[str, tuple[int, str]]


def login_files(public_key: str, *, sudo: str = SUDO) -> Files:
    """Files that let root and the user `admin` log in, as path -> (mode, content)."""
    return {
        "root/.ssh/authorized_keys": (0o600, public_key),
        f"home/{ADMIN}/.ssh/authorized_keys": (0o600, public_key),
        f"etc/sudoers.d/{ADMIN}": (0o440, sudo),
        "etc/ssh/sshd_config.d/lab.conf": (0o644, SSHD),
    }


def files(public_key: str) -> Files:
    """Files of the image in addition to Debian's packages."""
    return {
        **login_files(public_key),
        "etc/systemd/journald.conf.d/lab.conf": (0o644, JOURNALD),
        "etc/systemd/system/lab-first-steps.service": (0o644, FIRST_STEPS_UNIT),
        "usr/local/sbin/lab-first-steps": (0o755, FIRST_STEPS),
    }


def empty_files() -> tuple[str, ...]:
    """Files that are empty in the image. The first start of a container fills them, so that no two hosts share a machine ID."""
    return ("etc/hosts", "etc/hostname", "etc/resolv.conf", "etc/machine-id")


def hooks(tree: Path, *, masked: Sequence[str] = MASKED, enabled: str = "lab-first-steps.service") -> list[str]:
    """Shell commands that mmdebstrap runs after the packages are installed. "$1" is the root directory of the image."""
    emptied = " ".join(f'"$1/{name}"' for name in empty_files())
    return [
        f'chroot "$1" useradd --create-home --shell /bin/bash {ADMIN}',
        f'cp -r --no-preserve=ownership "{tree}/." "$1/"',
        f'chroot "$1" chown -R {ADMIN}: /home/{ADMIN}',
        f'for file in {emptied}; do rm -f "$file"; : > "$file"; done',
        'rm -f "$1"/etc/ssh/ssh_host_*',
        f'systemctl --root "$1" mask {" ".join(masked)}',
        f'systemctl --root "$1" enable {enabled}',
        'rm -rf "$1"/var/lib/apt/lists/* "$1"/usr/share/doc/* "$1"/usr/share/locale/*',
    ]


def packages(suite: str) -> tuple[str, ...]:
    """Packages of the image. A container of another distribution starts as a small server, so that the tests install the packages of the roles there."""
    return PACKAGES if suite == SUITE else SERVER_PACKAGES


def tag(*, public_key: str, architecture: str, suite: str = SUITE) -> str:
    """Name of the image of a suite."""
    recipe = (suite, packages(suite), sorted(files(public_key).items()), hooks(Path("tree")), architecture)
    return compute_name(REPOSITORY if suite == SUITE else f"{REPOSITORY}-{suite}", recipe)


def compute_name(repository: str, recipe: tuple[object, ...]) -> str:
    """Name an image by a digest of everything that it is built from."""
    return f"{repository}:{hashlib.sha256(repr(recipe).encode()).hexdigest()[:16]}"


def ensure_key(cache: Cache) -> str:
    """Public key for SSH to the hosts. The key pair is created on the first call."""
    if not cache.key.exists():
        cache.lab.mkdir(parents=True, exist_ok=True, mode=0o700)
        run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "quorate-lab", "-f", str(cache.key)])
    return cache.key.with_suffix(".pub").read_text(encoding="utf-8")


def ensure(*, cache: Cache, architecture: str, suite: str = SUITE) -> str:
    """Create the image unless it exists. Return its name.

    Args:
        suite: the release of Debian or Ubuntu.
    """
    public_key = ensure_key(cache)
    name = tag(public_key=public_key, architecture=architecture, suite=suite)
    content, installed = files(public_key), packages(suite)
    return ensure_image(
        name,
        cache=cache,
        build=lambda folder: build(folder, name=name, content=content, installed=installed, suite=suite),
    )


def ensure_variant(
    repository: str,
    *,
    cache: Cache,
    architecture: str,
    content: Files,
    installed: Sequence[str],
    prepare: Callable[[Path], Sequence[str]] = lambda _folder: (),
) -> str:
    """Create an image with other files and packages unless it exists. Return its name.

    Args:
        prepare: fills the folder of the build, and returns the hooks that run last.
    """
    name = compute_name(repository, (installed, sorted(content.items()), hooks(Path("tree")), architecture))

    def build_variant(folder: Path) -> None:
        build(folder, name=name, content=content, installed=installed, last_hooks=prepare(folder))

    return ensure_image(name, cache=cache, build=build_variant)


def ensure_image(name: str, *, cache: Cache, build: Callable[[Path], None]) -> str:
    """Call `build` with a temporary directory unless the image exists. Remove images with older tags. Return the name."""
    if name in images(name):
        return name
    cache.build.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache.build, prefix="image-") as folder:
        build(Path(folder))
    for old in images(name.split(":", maxsplit=1)[0]):
        if old != name:
            # Podman refuses to remove an image that is in use. A later call removes it.
            podman("image", "rm", old, check=False)
    return name


def images(repository: str) -> list[str]:
    """The images of a repository in podman's storage."""
    return podman("images", "--filter", f"reference={repository}", "--format", "{{.Repository}}:{{.Tag}}").split()


def build(
    folder: Path,
    *,
    name: str,
    content: Files,
    installed: Sequence[str],
    suite: str = SUITE,
    last_hooks: Sequence[str] = (),
) -> None:
    """Make the image of a container with these files and packages. `last_hooks` run after those of every image."""
    tree = folder / "tree"
    write_tree(tree, content)
    archive = folder / "host.tar"
    bootstrap(archive, packages=installed, hooks=[*hooks(tree), *last_hooks], program="usr/sbin/sshd", suite=suite)
    import_image(archive, name=name, changes=['CMD ["/sbin/init"]', "STOPSIGNAL SIGRTMIN+3", "LABEL quorate.lab=host"])


def write_tree(tree: Path, content: Files) -> None:
    """Write the additional files of an image into a directory."""
    for path, (mode, text) in content.items():
        target = tree / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text, encoding="utf-8")
        target.chmod(mode)
    for home in ("root", f"home/{ADMIN}"):
        (tree / home).chmod(0o700)
        (tree / home / ".ssh").chmod(0o700)


def bootstrap(
    archive: Path,
    *,
    packages: Sequence[str],
    hooks: Sequence[str],
    program: str,
    first_hooks: Sequence[str] = (),
    suite: str = SUITE,
    architecture: str | None = None,
) -> None:
    """Install Debian or Ubuntu with these packages into a tar archive. Fail if it does not contain the program afterwards.

    Args:
        hooks: shell commands to run after the packages are installed.
        first_hooks: shell commands to run before.
        architecture: by default that of this machine.
    """
    if shutil.which("mmdebstrap") is None:
        raise LabError(
            "cannot create an image for hosts: mmdebstrap is not installed; run 'python3 -m lab setup' first"
        )
    log = archive.parents[1] / f"{archive.stem}-image.log"
    command = [
        "mmdebstrap",
        "--variant=minbase",
        f"--include={','.join(packages)}",
        '--aptopt=Acquire::Languages "none"',
    ]
    command += [f"--aptopt={line}" for line in apt.list_proxies()]
    command += [
        "--dpkgopt=force-unsafe-io",
        "--dpkgopt=path-exclude=/usr/share/man/*",
        *([f"--architectures={architecture}"] if architecture else []),
        *(f"--essential-hook={hook}" for hook in first_hooks),
        *(f"--customize-hook={hook}" for hook in hooks),
    ]
    if suite == UBUNTU:
        _install_ubuntu_keys(archive.parent)
        command.append("--components=main,universe")
    command += [suite, str(archive), *apt.list_sources(suite)]
    run_long(as_root(command), label=f"{archive.stem} image", log=log)
    with tarfile.open(archive) as root:
        if f"./{program}" not in root.getnames():
            raise LabError(f"mmdebstrap created an image without {program}; see {log}")


def _install_ubuntu_keys(folder: Path) -> None:
    """Install the keys of Ubuntu from Debian 13, because Debian 12 has no package with them. apt trusts no key only because it is in this folder."""
    if not UBUNTU_KEYS.exists():
        print_status(f"Adding {UBUNTU_KEYS} to this machine, to verify the packages of Ubuntu")
        root = folder / "keyring"
        run(
            as_root(["mmdebstrap", "--variant=extract", "--include=ubuntu-archive-keyring", "trixie", str(root)]),
            timeout=600,
        )
        run(as_root(["install", "-D", "--mode=0644", str(root / UBUNTU_KEYS.relative_to("/")), str(UBUNTU_KEYS)]))


def import_image(archive: Path, *, name: str, changes: Sequence[str]) -> None:
    """Make an image of podman from a tar archive."""
    podman("import", *(f"--change={change}" for change in changes), str(archive), name, timeout=None)
    print_status(f"{name}: created")
