# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Command line of the lab: python3 -m lab --help."""

from __future__ import annotations

import argparse
import contextlib
import sys
import time
from pathlib import Path

from . import image, inventory, paths, platform, requirements, runtimes, setup
from .binaries import Builder
from .conformance import command as conformance
from .podman import Lab, parallel
from .process import LabError, locked, print_status
from .versions import ADDONS, CURRENT, ON_REQUEST, ONLY_FOR_TESTS, PACKAGES, PREVIOUS, packages_to_build


def parser() -> argparse.ArgumentParser:
    top = argparse.ArgumentParser(
        prog="python3 -m lab", description="Create hosts and build programs to test a cluster on one machine."
    )
    commands = top.add_subparsers(dest="command", required=True)
    check = commands.add_parser("check", help="say whether this machine can run a cluster, and what the lab changes")
    install = commands.add_parser(
        "setup", help="install the Debian packages that the lab needs, and load kernel modules"
    )
    for command in (check, install):
        command.add_argument("--tests", action="store_true", help="also the packages that only tests need")
    for verb, text in {
        "binaries": "download or build missing programs",
        "lock": "pin the Go modules of the versions in lab/go",
    }.items():
        build = commands.add_parser(verb, help=text)
        for package in PACKAGES:
            build.add_argument(
                f"--{package.replace('_', '-')}",
                nargs="+",
                action="extend",
                metavar="VERSION",
                help="versions of this package",
            )
        build.add_argument(
            "--only", nargs="+", action="extend", metavar="PACKAGE", choices=PACKAGES, help="only these packages"
        )
        build.add_argument(
            "--architecture", nargs="+", action="extend", choices=sorted(platform.ARCHITECTURES.values())
        )
    commands.choices["binaries"].add_argument(
        "--build", action="store_true", help="build from Go modules, even if there are official releases"
    )
    commands.choices["binaries"].add_argument(
        "--tests", action="store_true", help="also the packages that only tests need"
    )
    commands.choices["binaries"].add_argument(
        "--addons", action="store_true", help="also the images and definitions of the optional add-ons"
    )
    commands.add_parser("runtimes", help="build CRI-O and Docker, which only the scenario runtimes needs")
    commands.add_parser("image", help="create the image of the containers, if it is missing")
    hosts = commands.add_parser("hosts", help="create the hosts of an inventory")
    hosts.add_argument("--inventory", type=Path, required=True, help="inventory file or directory")
    hosts.add_argument("--fresh", action="store_true", help="replace existing hosts")
    destroy = commands.add_parser("destroy", help="remove the hosts with their networks and volumes")
    destroy.add_argument("--inventory", type=Path, help="only the hosts of this inventory")
    destroy.add_argument("--cache", action="store_true", help="also remove the images, the keys and the programs")
    conformance.add_arguments(
        commands.add_parser("conformance", help="run Kubernetes' end-to-end tests on a cluster of the lab")
    )
    kubeadm = commands.add_parser("kubeadm", help="build a cluster with kubeadm on empty hosts of the lab")
    kubeadm.add_argument(
        "--inventory", type=Path, required=True, help="inventory with the groups masters, workers and balancer"
    )
    kubeadm.add_argument("--upgrade", action="store_true", help="upgrade that cluster to the newest version")
    verbs = {
        "restart": "reboot a host",
        "kill": "power a host off without a shutdown",
        "start": "power a host on",
        "replace": "replace a host with an empty one that has the same name and address",
    }
    for verb, text in verbs.items():
        commands.add_parser(verb, help=text).add_argument("names", nargs="+", metavar="NAME")
    return top


def hosts_lock(cache: paths.Cache) -> contextlib.AbstractContextManager[None]:
    """Prevent two processes from changing the containers at the same time."""
    return locked(cache.lab / "hosts.lock", purpose="changing the lab's hosts")


def run_builder(options: argparse.Namespace, cache: paths.Cache) -> None:
    requested = {package: getattr(options, package) for package in PACKAGES}
    packages = [item for item in packages_to_build(requested) if not options.only or item[0] in options.only]
    if options.command == "lock":
        Builder(cache).write_locks(packages)
    else:
        if not options.only:
            unwanted = {*ON_REQUEST, *(() if options.tests else ONLY_FOR_TESTS)}
            unwanted -= {*ADDONS, "metrics_server"} if options.addons else set()
            packages = [item for item in packages if item[0] not in unwanted or requested[item[0]]]
        builder = Builder(cache, find_downloads=lambda _missing: {}) if options.build else Builder(cache)
        builder.ensure(packages, architectures=options.architecture or [platform.architecture()])


def run_kubeadm(path: Path, cache: paths.Cache, *, upgrade: bool) -> None:
    from .kubeadm import cluster, software  # only now, because they need PyYAML

    target = cluster.of_inventory(path, cache)
    version = (CURRENT if upgrade else PREVIOUS)["kubernetes"]
    (target.upgrade if upgrade else target.build)(software.ensure(cache, version))
    kubeconfig = (path if path.is_dir() else path.parent) / "kubeadm.kubeconfig"
    target.write_kubeconfig(kubeconfig)
    print_status(f"Kubernetes {version} is ready; its kubeconfig is {kubeconfig}")


def run_command(options: argparse.Namespace) -> None:
    cache = paths.cache()
    lab = Lab(cache=cache, architecture=platform.architecture())
    started = time.monotonic()
    if options.command == "check":
        requirements.check(cache, tests=options.tests)
    elif options.command == "setup":
        setup.setup(cache, tests=options.tests)
    elif options.command in ("binaries", "lock"):
        run_builder(options, cache)
    elif options.command == "runtimes":
        builder = Builder(cache, find_downloads=lambda missing: runtimes.builds(cache, missing))
        builder.ensure([*runtimes.VERSIONS.items()], architectures=[platform.architecture()])
    elif options.command == "image":
        with hosts_lock(cache):
            print_status(f"Image of the containers: {image.ensure(cache=cache, architecture=platform.architecture())}")
    elif options.command == "hosts":
        hosts = inventory.read(options.inventory)
        with hosts_lock(cache):
            lab.make(hosts, inventory=options.inventory.resolve(), fresh=options.fresh)
        print_status(f"{len(hosts)} hosts are reachable after {time.monotonic() - started:.1f} s")
    elif options.command == "conformance":
        conformance.run(options, cache)
    elif options.command == "kubeadm":
        run_kubeadm(options.inventory, cache, upgrade=options.upgrade)
    elif options.command == "destroy":
        lab.destroy(inventory=options.inventory and options.inventory.resolve(), delete_cache=options.cache)
    else:
        parallel(getattr(lab, options.command), options.names)


def main() -> int:
    # The plugins of the collection import each other as ansible_collections.quorate.kubernetes.
    sys.path.append(str(Path(__file__).resolve().parents[1] / "collections"))
    try:
        run_command(parser().parse_args())
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("lab: stopped", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    sys.exit(main())
