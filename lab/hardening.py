# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the image of hardened virtual machines: Ubuntu 24.04 after OpenSCAP's remediations for CIS level 2.

The remediations run only in a virtual machine, which has no network. In a container or a chroot they would change the kernel of this machine.
"""

from __future__ import annotations

import re
import shutil
from pathlib import Path

from . import image, machine
from .engine import ULIMITS, build_podman_command, podman
from .inventory import HARDENED_MACHINE, Host
from .paths import Cache
from .process import as_root, print_status, run, run_long

REPOSITORY = f"{machine.REPOSITORY}-cis"
# The release of Debian whose package has the profile. Ubuntu 24.04's own package is older than the benchmark.
CONTENT_SUITE = "trixie"
CONTENT_PACKAGE = "ssg-debderived"
CONTENT = "/usr/share/xml/scap/ssg/content/ssg-ubuntu2404-ds.xml"
PROFILE = "xccdf_org.ssgproject.content_profile_cis_level2_server"
RULE_PREFIX = "xccdf_org.ssgproject.content_rule_"

# Remediations that the lab leaves out.
LEFT_OUT = (
    # These would make the machine contact servers for time and logs.
    ".*timesyncd.*",
    ".*journal.upload.*",
    # AIDE would hash the whole disk on an emulated processor.
    "aide_.*",
    # These start aa-enforce once for each of a hundred profiles. ENFORCE_APPARMOR does the same in one call.
    "all_apparmor_profiles_.*",
    # Each of these starts a thousand processes to add one system call to a line. AUDIT_SYSTEM_CALLS writes the lines.
    "audit_rules_(dac_modification|file_deletion_events|unsuccessful_file_modification)_.*",
)
ENFORCE_APPARMOR = "find /etc/apparmor.d -maxdepth 1 ! -type d -exec aa-enforce --no-reload {} +\n"
AUDIT_SYSTEM_CALLS = """for arch in b32 b64; do
    audit() { echo "-a always,exit -F arch=$arch -S $2 -F auid>=1000 -F auid!=unset -F key=$1"; }
    audit perm_mod chmod,fchmod,fchmodat,chown,fchown,fchownat,lchown
    audit perm_mod setxattr,fsetxattr,lsetxattr,removexattr,fremovexattr,lremovexattr
    audit delete rename,renameat,unlink,unlinkat
    audit access "creat,open,openat,truncate,ftruncate -F exit=-EACCES"
    audit access "creat,open,openat,truncate,ftruncate -F exit=-EPERM"
done | install --mode=0600 /dev/stdin /etc/audit/rules.d/files.rules
"""

# The profile sets its mount options only on folders that are mount points, and cannot make them.
MOUNTS = "tmpfs /tmp tmpfs defaults 0 0\ntmpfs /dev/shm tmpfs defaults 0 0\n" + "".join(
    f"{folder} {folder} none bind 0 0\n" for folder in ("/home", "/var", "/var/tmp", "/var/log", "/var/log/audit")
)

HARDEN_UNIT = """[Unit]
After=multi-user.target
SuccessAction=poweroff
FailureAction=poweroff

[Service]
Type=exec
ExecStart=setarch --addr-no-randomize bash /root/harden.sh
StandardOutput=tty
TTYPath=/dev/console
"""
# The lab and the tests log in as root, which the profile forbids. So they get an SSH server of their own, and the hardened one moves.
SSH_PORT = 2222
LAB_SSH_UNIT = """[Service]
ExecStartPre=mkdir -p /run/sshd
ExecStart=/usr/sbin/sshd -D -f /dev/null -o PasswordAuthentication=no -o KbdInteractiveAuthentication=no -o MaxSessions=100
"""
FILES = {
    "etc/fstab": machine.FSTAB + MOUNTS,
    "etc/ssh/sshd_config.d/port.conf": f"Port {SSH_PORT}\n",
    "etc/systemd/system/harden.service": HARDEN_UNIT,
    "etc/systemd/system/lab-ssh.service": LAB_SSH_UNIT,
}

# The main process of the container. Its arguments are the command that starts a machine.
BUILD = """set -eu
cp -r /input/. /machine/
wants=/machine/etc/systemd/system/multi-user.target.wants
ln -s ../harden.service ../lab-ssh.service "$wants/"
ip link add eth0 address 02:00:00:00:00:01 type veth peer name nowhere
"$@"

# The files of the disk replace those from which new machines are made.
mount -o loop,ro /disks/root.img /mnt
[ -e /mnt/root/hardened ] || { echo "The machine has stopped before the last remediation."; exit 1; }
rm -r /machine
cp -a /mnt /machine
umount /mnt
rm /disks/*
cd /machine
rm -r lost+found root/harden.sh root/hardened etc/ssh/ssh_host_* "$wants/harden.service" etc/systemd/system/harden.service
rm -rf var/log/journal/*
: >etc/machine-id
"""


def split_remediations(script: str) -> dict[str, str]:
    """The commands for each rule in the output of `oscap xccdf generate fix`, in its order."""
    pattern = rf"^# BEGIN fix \(\d+ / \d+\) for '{re.escape(RULE_PREFIX)}([^']+)'\n.*?# END fix for [^\n]*\n"
    return {found[1]: found[0] for found in re.finditer(pattern, script, re.MULTILINE | re.DOTALL)}


def build_script(generated: str) -> str:
    """The script that hardens the machine, from the output of `oscap xccdf generate fix`."""
    left_out = re.compile("|".join(LEFT_OUT))
    kept = [commands for rule, commands in split_remediations(generated).items() if not left_out.fullmatch(rule)]
    return "".join([*kept, ENFORCE_APPARMOR, AUDIT_SYSTEM_CALLS, "touch /root/hardened\n"])


def ensure(*, cache: Cache, architecture: str) -> str:
    """Create the image unless it exists. Return its name."""
    base = machine.ensure(cache=cache, architecture=architecture, kind=HARDENED_MACHINE)
    recipe = (base, CONTENT_SUITE, PROFILE, LEFT_OUT, ENFORCE_APPARMOR, AUDIT_SYSTEM_CALLS, FILES, BUILD)
    name = image.compute_name(REPOSITORY, recipe)
    return image.ensure_image(name, cache=cache, build=lambda folder: _build(folder, base=base, name=name))


def _build(folder: Path, *, base: str, name: str) -> None:
    files = folder / "input"
    _download_content(folder, target=files / CONTENT.lstrip("/"))
    generated = _generate_remediations(files, base=base)
    for path, text in {**FILES, "root/harden.sh": build_script(generated)}.items():
        (files / path).parent.mkdir(parents=True, exist_ok=True)
        (files / path).write_text(text, encoding="utf-8")

    container = f"quorate-hardening-{folder.name}"
    start = machine.command(Host(name="hardened", address="192.168.77.2", kind=HARDENED_MACHINE))
    flags = ["--name", container, "--privileged", "--network=none", f"--volume={files}:/input:ro"]
    command = build_podman_command("run", *flags, *ULIMITS, base, "sh", "-c", BUILD, "harden", *start)
    try:
        run_long(command, label="hardening", log=folder.parent / "hardening.log")
        podman("commit", "--quiet", container, name, timeout=None)
    finally:
        podman("rm", "--force", "--time", "0", container, check=False)
    print_status(f"{name}: created")


def _download_content(folder: Path, *, target: Path) -> None:
    root = folder / "content"
    extract = ["mmdebstrap", "--variant=extract", f"--include={CONTENT_PACKAGE}", CONTENT_SUITE, str(root)]
    try:
        run(as_root(extract), timeout=600)
        target.parent.mkdir(parents=True)
        shutil.copyfile(root / CONTENT.lstrip("/"), target)
    finally:
        run(as_root(["rm", "-rf", "--one-file-system", str(root)]))


def _generate_remediations(files: Path, *, base: str) -> str:
    """Let the machine's oscap print the remediations. It only reads the profile, so it needs no emulated processor."""
    volume = f"--volume={files}:/machine/mnt:ro"
    generate = ["oscap", "xccdf", "generate", "fix", "--fix-type=bash", f"--profile={PROFILE}", f"/mnt{CONTENT}"]
    flags = ["--rm", "--network=none", volume, *ULIMITS]
    return podman("run", *flags, base, "chroot", "/machine", *generate, timeout=900)
