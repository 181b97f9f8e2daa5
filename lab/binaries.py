# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Downloads or builds missing programs in the layout that the role artifacts expects: <package>/<version>/<architecture>/."""

from __future__ import annotations

import dataclasses
import importlib.util
import os
import re
import shutil
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from . import golang, layers, platform, setup
from .archive import docker_archive
from .paths import Cache
from .process import LabError, as_root, locked, print_status, run, run_long
from .programs import (
    COREDNS,
    GO_PACKAGES,
    IMAGES,
    Download,
    Item,
    Recipe,
    coredns_main,
    files,
    go_mod,
    imports_of_types,
    lock,
    recipe,
    staging_modules,
)
from .versions import LOCKS, OVERRIDES

PAUSE = Path(__file__).parent / "pause.c"
# The compiler of another architecture, and its packages.
COMPILERS = {
    "amd64": ("x86_64-linux-gnu-gcc", ("gcc-x86-64-linux-gnu", "libc6-dev-amd64-cross")),
    "arm64": ("aarch64-linux-gnu-gcc", ("gcc-aarch64-linux-gnu", "libc6-dev-arm64-cross")),
}


def official_downloads(missing: Sequence[Item]) -> Mapping[Item, Download]:
    """How to download the missing packages that have official releases, if these can be reached."""
    if not missing:
        return {}
    if importlib.util.find_spec("ansible") is None:
        print_status(
            "official releases: not used, because this Python has no Ansible: building from Go modules, about 15 minutes"
        )
        return {}
    from .official import downloads  # only now, because it needs Ansible

    return downloads(missing)


class Builder:
    """Puts programs into a cache. It builds those that it does not download."""

    def __init__(
        self, cache: Cache, *, find_downloads: Callable[[Sequence[Item]], Mapping[Item, Download]] = official_downloads
    ) -> None:
        self.cache = cache
        self._find_downloads = find_downloads

    def ensure(self, packages: Sequence[tuple[str, str]], *, architectures: Sequence[str]) -> None:
        """Download or build missing programs."""
        started = time.monotonic()
        wanted = [(package, version, arch) for arch in architectures for package, version in packages]
        missing = [item for item in wanted if not self._is_complete(*item)]
        downloads = self._find_downloads(missing)
        added = 0
        for number, item in enumerate(missing, start=1):
            package, version, architecture = item
            # One lock for each package, so that another process waits only for the packages that it needs.
            with locked(
                self.cache.build / f"{package}-{version}-{architecture}.lock", purpose=f"adding {package} {version}"
            ):
                if not self._is_complete(*item):
                    print_status(f"[{number}/{len(missing)}] {package} {version} ({architecture})")
                    self._add(*item, download=downloads.get(item))
                    added += 1
        seconds = time.monotonic() - started
        print_status(
            f"Programs: {added} of {len(wanted)} packages added in {seconds:.0f} s; all are in {self.cache.artifacts}"
        )

    def write_locks(self, packages: Sequence[tuple[str, str]]) -> None:
        """Resolve the Go modules of the programs, and store go.mod and go.sum in the repository."""
        for package, version in packages:
            if package in GO_PACKAGES and lock(build := recipe(package, version)) == (package, version):
                with tempfile.TemporaryDirectory() as folder:
                    self._resolve(build, Path(folder))
                    for own in _own_sources(build):
                        Path(folder, own.name).unlink()
                    target = LOCKS / package / version
                    shutil.copytree(folder, target, dirs_exist_ok=True)
                print_status(f"{target}: written")

    def _is_complete(self, package: str, version: str, architecture: str) -> bool:
        folder = self.cache.artifact(package=package, version=version, architecture=architecture)
        return all((folder / name).is_file() for name in files(package, version))

    def _add(self, package: str, version: str, architecture: str, *, download: Download | None) -> None:
        self.cache.build.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=self.cache.build, prefix=f"{package}-") as name:
            folder = Path(name)
            programs = (
                download(folder) if download else self._build(package, version, folder, architecture=architecture)
            )
            if package in IMAGES:
                programs = [self._create_image(package, version, folder, architecture=architecture, programs=programs)]
            target = self.cache.artifact(package=package, version=version, architecture=architecture)
            target.mkdir(parents=True, exist_ok=True)
            for program in programs:
                program.chmod(0o644 if program.suffix in (".tar", ".yaml") else 0o755)
                os.replace(program, target / program.name)

    def _build(self, package: str, version: str, folder: Path, *, architecture: str) -> list[Path]:
        if package in IMAGES and IMAGES[package].has_shell and architecture != platform.architecture():
            raise LabError(f"cannot create the image of {package} for {architecture}: run the lab on such a machine")
        if package == "busybox":
            if version != OVERRIDES[package]:
                raise LabError(
                    f"cannot create the image of busybox {version}: the lab takes it from Debian, which has {OVERRIDES[package]}"
                )
            return []
        if package == "pause":
            return [self._build_pause(folder, architecture=architecture)]
        if package == "traefik":
            return [self._fetch_traefik(version, folder, architecture=architecture)]
        if (build := recipe(package, version)).types:
            return [self._generate(build, folder)]
        return self._build_with_go(build, folder, architecture=architecture)

    def _create_image(
        self, package: str, version: str, folder: Path, *, architecture: str, programs: Sequence[Path]
    ) -> Path:
        image = dataclasses.replace(
            IMAGES[package], name=IMAGES[package].name.format(version=version), architecture=architecture
        )
        base = []
        if image.has_shell:
            layers.write_debian(
                folder / "shell.tar", packages=(), links={}, log=self.cache.build / f"{package}-{version}-shell.log"
            )
            base.append((folder / "shell.tar").read_bytes())
        archive = folder / f"{package}.tar"
        archive.write_bytes(docker_archive(image, programs[0].read_bytes() if programs else b"", base=base))
        return archive

    def _fetch_traefik(self, version: str, folder: Path, *, architecture: str) -> Path:
        """Module proxies lack a module that its build needs."""
        if not shutil.which("micromamba"):
            from .official import download_traefik  # only now, because it needs Ansible

            return download_traefik(version, folder, architecture=architecture)
        command = [
            "micromamba",
            "create",
            "--yes",
            "--no-deps",
            f"--prefix={folder / 'conda'}",
            "--override-channels",
            "--channel=conda-forge",
        ]
        run_long(
            [*command, f"traefik=={version}"],
            label=f"traefik {version}",
            log=self.cache.build / f"traefik-{version}.log",
        )
        return folder / "conda/bin/traefik"

    def _generate(self, build: Recipe, folder: Path) -> Path:
        """Generate CustomResourceDefinitions from Go types."""
        from .definitions import as_released  # only now, because it needs PyYAML

        (generator,) = self._build_with_go(build, folder, architecture=platform.architecture())
        env = dict(golang.environment(architecture=platform.architecture(), cgo=False))
        # The generator runs the go command.
        env["PATH"] = f"{Path(golang.toolchain(self.cache)).parent}:{env['PATH']}"
        generated = run(
            [str(generator), "crd", *(f"paths={path}" for path in build.types), "output:stdout"],
            env=env,
            cwd=folder,
            timeout=900,
        )
        target = folder / files(build.package, build.version)[0]
        target.write_text(as_released(generated.stdout, version=build.version), encoding="utf-8")
        return target

    def _build_with_go(self, build: Recipe, folder: Path, *, architecture: str) -> list[Path]:
        package, version = lock(build)
        pinned = LOCKS / package / version
        if pinned.is_dir():
            shutil.copytree(pinned, folder, dirs_exist_ok=True)
            for own in _own_sources(build):
                shutil.copy(own, folder)
        else:
            self._resolve(recipe(package, version), folder)
        out = folder / "bin"
        cgo = architecture in build.cgo
        linker = build.linker + (" -linkmode external -extldflags -static" if cgo else "")
        command = [
            golang.toolchain(self.cache),
            "build",
            "-mod=readonly",
            "-buildvcs=false",
            "-trimpath",
            "-ldflags",
            linker,
        ]
        # The linker drops debug information anyway. Without it, the compiler has a quarter less work.
        command += ["-gcflags", "all=-dwarf=false"]
        command += ["-tags", ",".join([*build.tags, "netgo", "osusergo"] if cgo else build.tags)]
        env = dict(golang.environment(architecture=architecture, cgo=cgo))
        if cgo:
            env |= {
                "CC": self._compiler(architecture),
                **self._libraries(build.libraries, folder, architecture=architecture),
            }
        run_long(
            [*command, "-o", f"{out}/", *build.tools.values()],
            label=f"{build.package} {build.version}",
            log=self.cache.build / f"{build.package}-{build.version}-{architecture}.log",
            env=env,
            cwd=folder,
        )
        return [_rename(out, package=tool, name=name) for name, tool in build.tools.items()]

    def _resolve(self, build: Recipe, folder: Path) -> None:
        """Write a go.mod and let Go resolve all dependencies. The checksum database verifies them."""
        go = golang.toolchain(self.cache)
        env = golang.environment(architecture=platform.architecture(), cgo=False)
        staging: tuple[str, ...] = ()
        if "k8s.io/kubernetes" in build.modules:
            version = build.modules["k8s.io/kubernetes"].removeprefix("v")
            upstream = golang.go_mod_of(self.cache, "k8s.io/kubernetes", version)
            staging = staging_modules(upstream.read_text(encoding="utf-8"))
        if build.types:
            (folder / "types.go").write_text(imports_of_types(build), encoding="utf-8")
        if COREDNS in build.modules:
            plugins = golang.sources_of(self.cache, COREDNS, build.version) / "core/plugin/zplugin.go"
            (folder / "main.go").write_text(coredns_main(plugins.read_text(encoding="utf-8")), encoding="utf-8")
        for own in _own_sources(build):
            shutil.copy(own, folder)
        (folder / "go.mod").write_text(go_mod(build, staging=staging), encoding="utf-8")
        label = f"modules of {build.package} {build.version}"
        run_long(
            [go, "mod", "tidy"],
            label=label,
            log=self.cache.build / f"{build.package}-{build.version}-modules.log",
            env=env,
            cwd=folder,
        )

    def _build_pause(self, folder: Path, *, architecture: str) -> Path:
        program = folder / "pause"
        run(
            [self._compiler(architecture), "-Os", "-Wall", "-Werror", "-static", "-s", "-o", str(program), str(PAUSE)],
            timeout=120,
        )
        return program

    def _compiler(self, architecture: str) -> str:
        """The C compiler for an architecture. Install it if it is missing."""
        if architecture == platform.architecture():
            return "gcc"
        compiler, packages = COMPILERS[architecture]
        setup.install_missing(packages, cache=self.cache)
        return compiler

    def _libraries(self, packages: Sequence[str], folder: Path, *, architecture: str) -> dict[str, str]:
        """Provide C libraries. Returns the environment variables with which pkg-config finds them."""
        if not packages:
            return {}
        if architecture == platform.architecture():
            setup.install_missing(("pkgconf", *packages), cache=self.cache)
            return {}
        setup.install_missing(("pkgconf",), cache=self.cache)
        # They are only unpacked, so that the machine needs no packages of another architecture.
        root = folder / "root"
        options = ["--variant=extract", f"--architectures={architecture}", f"--include={','.join(packages)}"]
        run(as_root(["mmdebstrap", *options, "bookworm", str(root)]), timeout=900)
        run(as_root(["chown", "--recursive", str(os.getuid()), str(root)]))
        return {
            "PKG_CONFIG_SYSROOT_DIR": str(root),
            "PKG_CONFIG_LIBDIR": ":".join(map(str, root.glob("usr/lib/*/pkgconfig"))),
        }


def _own_sources(build: Recipe) -> list[Path]:
    """The Go files of a program of the lab itself. They are the same for all its versions."""
    return sorted((LOCKS / build.package).glob("*.go"))


def _rename(folder: Path, *, package: str, name: str) -> Path:
    """Rename a program. Go names it after the last part of its package path, which is server for etcd."""
    program = folder / re.sub(r"/v\d+$", "", package).rsplit("/", 1)[1]
    return program if program.name == name else program.rename(folder / name)
