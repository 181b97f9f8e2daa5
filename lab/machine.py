# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the image of virtual machines. It contains QEMU, and in /machine the files of a Debian server with its own kernel."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from . import image, setup
from .inventory import ARM64_MACHINE, HARDENED_MACHINE, MACHINE, SELINUX_MACHINE, Host
from .paths import Cache
from .process import LabError

REPOSITORY = "localhost/quorate-machine"
# QEMU runs in a container, so that podman starts, stops and removes a machine in the same way as the other hosts.
QEMU_PACKAGES = ("e2fsprogs", "iproute2", "mount", "openssh-client", "util-linux")


@dataclass(frozen=True)
class Processor:
    """A processor that QEMU emulates."""

    architecture: str
    package: str  # of QEMU
    emulator: str
    options: tuple[str, ...]
    console: str

    @property
    def qemu_packages(self) -> tuple[str, ...]:
        """Packages of the container that runs the machine."""
        return (self.package, *QEMU_PACKAGES)


# Page tables with five levels would make the emulation slower. With erms, programs would copy memory byte by byte.
AMD64 = Processor(
    "amd64",
    "qemu-system-x86",
    "qemu-system-x86_64",
    ("-machine", "q35", "-cpu", "max,la57=off,erms=off"),
    console="ttyS0",
)
# Emulating the real algorithm that signs pointers would take most of the time.
ARM64 = Processor(
    "arm64",
    "qemu-system-arm",
    "qemu-system-aarch64",
    ("-machine", "virt,gic-version=3", "-cpu", "max,pauth-impdef=on"),
    console="ttyAMA0",
)


@dataclass(frozen=True)
class Model:
    """A kind of virtual machine.

    Attributes:
        kernel: the flavour of the kernel, if it is not named after the architecture.
        further: its packages besides the kernel and those of a small server.
        hooks: shell commands that mmdebstrap runs last.
    """

    processor: Processor
    suite: str = image.SUITE
    kernel: str = ""
    further: tuple[str, ...] = ("apparmor",)
    hooks: tuple[str, ...] = ()

    @property
    def packages(self) -> tuple[str, ...]:
        return (f"linux-image-{self.kernel or self.processor.architecture}", *self.further, *image.SERVER_PACKAGES)


IPTABLES_MODULES = r".*/(nft_compat|xt_.*|ip6?t_.*|ip6?_tables|ip6?table_.*|ip_set.*)\.ko.*"
# An emulated processor would need minutes to install the packages of a node.
NODE_PACKAGES = ("conntrack", "haproxy", "ipset", "iptables", "nftables")
# The scanner, and what its remediations would install.
HARDENING_PACKAGES = (
    "openscap-scanner", "aide", "apparmor", "apparmor-utils", "auditd", "audispd-plugins", "cron", "libpam-pwquality", "rsyslog",
    "systemd-journal-remote",
)  # fmt: skip

MODELS: Mapping[str, Model] = {
    MACHINE: Model(AMD64),
    ARM64_MACHINE: Model(ARM64),
    # The nearest to RHEL 10 that Debian offers: the kernel 6.12 without the modules of iptables, and a policy that confines haproxy.
    SELINUX_MACHINE: Model(
        AMD64,
        suite="trixie",
        further=("auditd", "policycoreutils", "selinux-policy-default", *NODE_PACKAGES),
        hooks=(
            'systemctl --root "$1" mask haproxy.service',
            'sed -i s/^SELINUX=.*/SELINUX=enforcing/ "$1/etc/selinux/config"',
            f'find "$1/usr/lib/modules" -regextype posix-extended -regex "{IPTABLES_MODULES}" -delete',
            'chroot "$1" depmod "$(ls "$1/usr/lib/modules")"',
        ),
    ),
    # Ubuntu 24.04 before hardening.py has hardened it.
    HARDENED_MACHINE: Model(
        AMD64,
        suite=image.UBUNTU,
        kernel="virtual",
        further=("initramfs-tools", "fapolicyd", *HARDENING_PACKAGES, *NODE_PACKAGES),
        hooks=(
            'systemctl --root "$1" mask haproxy.service motd-news.timer',
            'systemctl --root "$1" disable fapolicyd.service',
            'ln -sf boot/vmlinuz boot/initrd.img "$1/"',
        ),
    ),
}

# Shell commands that mmdebstrap runs before it installs the kernel. They select the modules that the kernel needs to mount the disk.
# With all modules, the initial RAM disk would take a quarter of an hour if QEMU emulates the processor.
FIRST_HOOKS = (
    'mkdir -p "$1/etc/initramfs-tools/conf.d" "$1/usr/share/initramfs-tools/modules.d"',
    'echo MODULES=list >"$1/etc/initramfs-tools/conf.d/lab"',
    'printf "%s\\n" virtio_pci virtio_blk crc32c_generic ext4 >"$1/usr/share/initramfs-tools/modules.d/lab"',
)

# Unlike in a container, sudo asks for a password. It is the value that the scenarios search for in all logs.
PASSWORD = "quorate-test-value-that-is-not-for-a-log"
SUDO = f"{image.ADMIN} ALL=(ALL) ALL\n"
FSTAB = "/dev/vda / ext4 errors=remount-ro 0 1\n/dev/vdb none swap sw 0 0\n"

# The main process of the container. It is not a part of the image, so a change needs no new image.
START = r"""# Start a virtual machine with the IP address and the MAC address of this container.
# usage: start-machine ADDRESS GATEWAY CONSOLE EMULATOR [OPTION ...]
set -eu
address=$1 gateway=$2 console=$3 name=$(uname -n)
shift 3
mac=$(cat /sys/class/net/eth0/address)

# The disks are in a volume, so they survive a power failure.
if [ ! -e /disks/root.img ]; then
    cd /machine/etc
    echo "$name" >hostname
    printf '127.0.0.1 localhost\n127.0.1.1 %s\n::1 localhost ip6-localhost\n' "$name" >hosts
    cat /etc/resolv.conf >resolv.conf
    printf '[Match]\nName=eth0\n[Network]\nAddress=%s/24\nGateway=%s\n' "$address" "$gateway" >systemd/network/eth0.network
    ssh-keygen -A -f /machine
    # The machine would need minutes to label its files itself.
    [ ! -e selinux/config ] || chroot /machine setfiles -F -m -T 0 /etc/selinux/default/contexts/files/file_contexts /
    truncate --size 512M /disks/swap.img
    mkswap --quiet /disks/swap.img
    truncate --size 12G /disks/incomplete.img
    mke2fs -q -t ext4 -d /machine /disks/incomplete.img
    mv /disks/incomplete.img /disks/root.img
fi

# A bridge connects the machine with the network of the container, which no longer uses the addresses itself.
ip address flush dev eth0
ip link set eth0 down
ip link set eth0 address "06${mac#02}"
ip link add machine type bridge
ip tuntap add tap0 mode tap
for port in eth0 tap0; do ip link set "$port" master machine up; done
ip link set machine up

# "podman stop" presses the power button.
rm -f /run/monitor.*
mkfifo /run/monitor.in
ln -s /dev/null /run/monitor.out
exec 3<>/run/monitor.in
trap 'echo system_powerdown >&3' TERM

# Without hardware support, a machine hangs with KVM even if /dev/kvm exists.
if [ "$1" = "qemu-system-$(uname -m)" ] && grep -qwE 'vmx|svm' /proc/cpuinfo; then set -- "$@" -accel kvm; fi
# An emulated clock chip and the defences against speculative execution would take much of the time of an emulated processor.
# So would precise timers, because programs in Go often sleep for microseconds.
# With random addresses, each start of a program takes twice as long under emulation.
kernel_options="root=/dev/vda ro console=$console net.ifnames=0 tsc=reliable highres=off mitigations=off norandmaps init_on_alloc=0"
[ ! -e /machine/etc/selinux/config ] || kernel_options="$kernel_options security=selinux"
"$@" -accel tcg,thread=multi -smp 2 -m 2048 \
    -kernel /machine/vmlinuz -initrd /machine/initrd.img -append "$kernel_options" \
    -drive file=/disks/root.img,format=raw,if=virtio,cache=unsafe \
    -drive file=/disks/swap.img,format=raw,if=virtio,cache=unsafe \
    -netdev tap,id=lan,ifname=tap0,script=no,downscript=no -device "virtio-net-pci,netdev=lan,mac=$mac,romfile=" \
    -device virtio-rng-pci -display none -serial stdio -chardev pipe,id=monitor,path=/run/monitor -mon chardev=monitor &
# The signal also ends the first wait.
wait $! || wait $!
"""


def command(host: Host) -> list[str]:
    """The command of the container."""
    processor = MODELS[host.kind].processor
    return [
        "sh",
        "-c",
        START,
        "start-machine",
        host.address,
        host.gateway,
        processor.console,
        processor.emulator,
        *processor.options,
    ]


def files(public_key: str) -> image.Files:
    """Files of the machine in addition to Debian's packages."""
    return {**image.login_files(public_key, sudo=SUDO), "etc/fstab": (0o644, FSTAB)}


def hooks(tree: Path, model: Model) -> list[str]:
    """Shell commands that mmdebstrap runs after the packages of the machine are installed."""
    return [
        *image.hooks(tree, masked=image.TIMERS, enabled="systemd-networkd.service"),
        f'echo "{image.ADMIN}:{PASSWORD}" | chroot "$1" chpasswd',
        *model.hooks,
    ]


def qemu_hooks(folder: Path) -> list[str]:
    """Shell commands that mmdebstrap runs after QEMU is installed."""
    return [
        f'mkdir "$1/machine" "$1/disks" && tar --extract --xattrs --xattrs-include="*" --file "{folder}/machine.tar" --directory "$1/machine"',
        'rm -rf "$1"/var/lib/apt/lists/* "$1"/usr/share/doc/* "$1"/usr/share/locale/*',
    ]


def tag(*, public_key: str, kind: str = MACHINE) -> str:
    """Name of the image of a kind of machines."""
    here, model = Path("folder"), MODELS[kind]
    parts = (model.suite, model.packages, FIRST_HOOKS, sorted(files(public_key).items()), hooks(here, model))
    recipe = (*parts, model.processor.qemu_packages, qemu_hooks(here))
    return image.compute_name(REPOSITORY if kind == MACHINE else f"{REPOSITORY}-{kind}", recipe)


def ensure(*, cache: Cache, architecture: str, kind: str = MACHINE) -> str:
    """Create the image of a kind of machines unless it exists. Return its name.

    Args:
        architecture: that of this machine.
    """
    if architecture != "amd64":
        raise LabError(
            f"virtual machines need an amd64 machine, and this one is {architecture}; remove lab_kind from the inventory"
        )
    public_key = image.ensure_key(cache)
    name = tag(public_key=public_key, kind=kind)

    def build(folder: Path) -> None:
        processor = MODELS[kind].processor
        if processor.architecture != architecture:
            setup.setup_emulation(cache, architecture=processor.architecture)
        _build(folder, name=name, public_key=public_key, model=MODELS[kind])

    return image.ensure_image(name, cache=cache, build=build)


def _build(folder: Path, *, name: str, public_key: str, model: Model) -> None:
    tree, processor = folder / "tree", model.processor
    image.write_tree(tree, files(public_key))
    image.bootstrap(
        folder / "machine.tar",
        packages=model.packages,
        first_hooks=FIRST_HOOKS,
        hooks=hooks(tree, model),
        program="usr/sbin/sshd",
        suite=model.suite,
        architecture=processor.architecture,
    )
    image.bootstrap(
        folder / "qemu.tar",
        packages=processor.qemu_packages,
        hooks=qemu_hooks(folder),
        program=f"usr/bin/{processor.emulator}",
    )
    image.import_image(folder / "qemu.tar", name=name, changes=["LABEL quorate.lab=host"])
