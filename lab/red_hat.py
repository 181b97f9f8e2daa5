# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image of hosts that stand in for RHEL 9: Debian 12 with dnf, rpm, firewalld and Python 3.9, and without apt.

The programs that a node needs are moved from the image into signed RPMs, which have the names of RHEL's packages.
"""

from __future__ import annotations

import dataclasses
import shutil
from pathlib import Path

from . import image
from .paths import Cache
from .process import LabError, run_long

REPOSITORY = f"{image.REPOSITORY}-red-hat"
PACKAGES = (
    *image.SERVER_PACKAGES,
    "dnf", "dnf-plugins-core", "rpm", "firewalld", "kmod", "libseccomp2",
    # these make the repositories
    "createrepo-c", "gpg", "gpg-agent",
    # their programs go into the RPMs
    "conntrack", "haproxy", "ipset", "iptables", "keepalived", "nftables", "openssl",
)  # fmt: skip

PYTHON = "3.9"
PYTHON_PREFIX = f"/opt/python{PYTHON}"
PLATFORM_PYTHON = "/usr/libexec/platform-python"
"""Debian's Python, which has the libraries of dnf and firewalld. Ansible looks for it at this path."""

REPOSITORIES = "/srv/repositories"
KEY = "/etc/pki/rpm-gpg/RPM-GPG-KEY-lab"
WORK = "/var/tmp/lab"


@dataclasses.dataclass(frozen=True)
class Rpm:
    """A package of the repositories.

    Attributes:
        files: patterns of the files that it takes out of the image.
        header: further lines of its spec file.
        before: what it runs before its files are installed.
        installed: whether a new host has it.
        repository: C(updates) is disabled on a new host.
    """

    name: str
    files: str = ""
    header: tuple[str, ...] = ()
    before: str = ""
    installed: bool = False
    version: str = "1"
    repository: str = "base"

    @property
    def spec_path(self) -> str:
        return f"{WORK}/{self.name}-{self.version}.spec"

    def spec(self) -> str:
        lines = [
            f"Name: {self.name}",
            f"Version: {self.version}",
            "Release: 1.el9",
            "Summary: A package of the lab",
            "License: various",
        ]
        lines += [
            "AutoReqProv: no",
            *self.header,
            "%description",
            "It has files of Debian.",
            "%install",
            "mkdir -p %{buildroot}",
        ]
        if self.files:
            lines.append(f"tar --create {self.files} | tar --extract --directory=%{{buildroot}} && rm {self.files}")
        if self.before:
            lines += ["%pre", self.before]
        return "\n".join([*lines, "%files", *self.files.split(), ""])


RPMS = (
    Rpm(
        "redhat-release",
        header=("Provides: system-release, system-release(releasever) = 9",),
        installed=True,
        version="9.0",
    ),
    Rpm("bash", header=("Provides: /bin/sh",), installed=True),
    Rpm("iproute", installed=True),
    Rpm("util-linux", installed=True),
    # After an update of this package, dnf needs-restarting asks for a reboot.
    Rpm("linux-firmware", installed=True),
    Rpm("linux-firmware", version="2", repository="updates"),
    Rpm("conntrack-tools", "/usr/sbin/conntrack", ("Requires: libnetfilter_conntrack",)),
    Rpm("libnetfilter_conntrack", "/usr/lib/*/libnetfilter_conntrack.so.*"),
    Rpm(
        "haproxy",
        "/usr/sbin/haproxy",
        before="getent passwd haproxy || useradd --system --user-group --shell /sbin/nologin haproxy",
    ),
    Rpm("ipset", "/usr/sbin/ipset", ("Requires: ipset-libs",)),
    Rpm("ipset-libs", "/usr/lib/*/libipset.so.*"),
    Rpm("iptables-nft", "/usr/sbin/ip*tables* /usr/sbin/xtables-nft-multi", ("Requires: libnetfilter_conntrack",)),
    Rpm("keepalived", "/usr/sbin/keepalived"),
    Rpm("nftables", "/usr/sbin/nft"),
    Rpm("openssl", "/usr/bin/openssl"),
)

OS_RELEASE = """NAME="Red Hat Enterprise Linux"
ID="rhel"
ID_LIKE="fedora"
VERSION_ID="9.0"
PLATFORM_ID="platform:el9"
PRETTY_NAME="Debian 12 in place of RHEL 9"
"""
# Debian keeps the database in the home directory. The other macros keep rpmbuild from changing the programs.
MACROS = "%_buildhost lab\n%_dbpath /var/lib/rpm\n%__os_install_post %{nil}\n%_build_id_links none\n%_binary_payload w1.gzdio\n"


def _repository(name: str, *, enabled: bool) -> str:
    return f"[{name}]\nname={name}\nbaseurl=file://{REPOSITORIES}/{name}\nenabled={int(enabled)}\ngpgcheck=1\ngpgkey=file://{KEY}\n"


def script() -> str:
    """What turns Debian into this kind of host. It runs in the image."""
    built = [
        f"rpmbuild --quiet -bb --define '_topdir {WORK}' --define '_rpmdir {REPOSITORIES}/{one.repository}' {one.spec_path}"
        for one in RPMS
    ]
    return f"""set -eu
export GNUPGHOME={WORK}/gnupg
mkdir -p -m 700 $GNUPGHOME
mkdir -p {Path(KEY).parent} {REPOSITORIES}/base {REPOSITORIES}/updates
trap 'gpgconf --kill all; rm -r {WORK}' EXIT
gpg --batch --passphrase '' --quick-generate-key lab rsa2048 sign never
gpg --armor --export lab > {KEY}

ln -s "$(readlink -f /usr/bin/python3)" {PLATFORM_PYTHON}
grep -lI '^#! */usr/bin/python3' /usr/bin/dnf* /usr/bin/firewall-* /usr/sbin/firewalld | xargs sed -i --follow-symlinks '1s,/usr/bin/python3,{PLATFORM_PYTHON},'
ln -sf {PYTHON_PREFIX}/bin/python{PYTHON} /usr/bin/python3
ln -sf /etc/ssl/certs/ca-certificates.crt {PYTHON_PREFIX}/ssl/cert.pem
systemctl disable firewalld keepalived
userdel haproxy
# RHEL has this plugin in a package of its own. It would add a repository.
rm /usr/lib/python3/dist-packages/dnf-plugins/local.py

{chr(10).join(built)}
rpmsign --addsign --define '_gpg_name lab' --define '__gpg /usr/bin/gpg' {REPOSITORIES}/*/*/*.rpm
createrepo_c {REPOSITORIES}/base
createrepo_c {REPOSITORIES}/updates
dnf --assumeyes --releasever=9 install {" ".join(one.name for one in RPMS if one.installed)}
dnf clean all
rm /usr/bin/apt /usr/bin/apt-* /etc/debian_version
"""


def files(public_key: str) -> image.Files:
    texts = {
        "/usr/lib/os-release": OS_RELEASE,
        "/etc/redhat-release": "Red Hat Enterprise Linux release 9.0 (lab)\n",
        "/etc/rpm/macros": MACROS,
        "/etc/yum.repos.d/lab.repo": _repository("base", enabled=True) + _repository("updates", enabled=False),
        f"{WORK}/convert.sh": script(),
        **{one.spec_path: one.spec() for one in RPMS},
    }
    return {**image.files(public_key), **{path.removeprefix("/"): (0o644, text) for path, text in texts.items()}}


def _install_python(prefix: Path, *, cache: Cache) -> None:
    if not shutil.which("micromamba"):
        raise LabError(
            f"cannot create the image for lab_kind red_hat: install micromamba, which gets Python {PYTHON} from conda-forge"
        )
    command = [
        "micromamba",
        "create",
        "--yes",
        "--always-copy",
        f"--prefix={prefix}",
        f"--relocate-prefix={PYTHON_PREFIX}",
    ]
    command += ["--override-channels", "--channel=conda-forge", f"python={PYTHON}"]
    run_long(command, label=f"Python {PYTHON}", log=cache.build / "red-hat-python.log")


def ensure(*, cache: Cache, architecture: str) -> str:
    """Create the image unless it exists. Return its name."""

    def prepare(folder: Path) -> list[str]:
        _install_python(folder / "python", cache=cache)
        return [f'cp -a "{folder}/python" "$1{PYTHON_PREFIX}"', f'chroot "$1" sh {WORK}/convert.sh']

    content = files(image.ensure_key(cache))
    return image.ensure_variant(
        REPOSITORY, cache=cache, architecture=architecture, content=content, installed=PACKAGES, prepare=prepare
    )
