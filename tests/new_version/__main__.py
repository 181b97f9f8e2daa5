"""Prepare a version of Kubernetes: make new-version KUBERNETES=1.38.0. docs/new-version.md has all steps."""

from __future__ import annotations

import argparse
import sys
import tempfile
import textwrap
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _web
from lab import golang, official, paths, platform
from lab.binaries import Builder
from lab.process import LabError
from lab.versions import LOCKS
from tests.gate import digests
from tests.new_version import rendering, schemas, table
from tests.new_version.trial import Finding, Trial


def parser() -> argparse.ArgumentParser:
    found = argparse.ArgumentParser(
        prog="make new-version", description="Prepare a version of Kubernetes for the collection."
    )
    found.add_argument("kubernetes", help="the version, such as 1.38.0 or 1.38.0-rc.0")
    found.add_argument("--etcd", help="a version of etcd, instead of the one that Kubernetes tests with")
    found.add_argument(
        "--build", action="store_true", help="use only the Go module proxy: add no checksums, and build the binaries"
    )
    return found


def add_checksums(versions: Mapping[str, str], *, build: bool) -> list[str]:
    """Add the checksums of the official files. Returns what is left to do."""
    names = [f"{package}={version}" for package, version in versions.items()]
    first = next(digests.official_files([("kubernetes", versions["kubernetes"])]))
    if build or not _web.is_available(first.url, timeout=official.TIMEOUT):
        print(f"  none added, because {'of --build' if build else f'{first.url} cannot be read'}")
        return [f'with Internet access, run: make digests ARGS="{" ".join(names)}"']
    if error := digests.main(names):
        raise LabError(error)
    return []


def try_binaries(versions: Mapping[str, str], cache: paths.Cache) -> list[Finding]:
    binaries = {
        name: cache.artifact(package=name, version=version, architecture=platform.architecture())
        for name, version in versions.items()
    }
    with tempfile.TemporaryDirectory(prefix="new-version-") as folder:
        rendered = rendering.render(Path(folder, "rendering"), kubernetes=versions["kubernetes"], etcd=versions["etcd"])
        print(
            f"  nodes with {', '.join(rendered.workers)}; {len(rendered.objects)} objects; {len(rendered.api_versions)} API versions"
        )
        findings = Trial(rendered, binaries=binaries, folder=Path(folder, "trial")).findings()
    differences = schemas.compare_with_help(versions["kubernetes"], binaries["kubernetes"])
    return findings + [Finding("schema", f"{text}; adapt {schemas.READER}") for text in differences]


def prepare(options: argparse.Namespace) -> str:
    """Returns an error message, or an empty string."""
    cache, kubernetes = paths.cache(), _version.parse(options.kubernetes)
    ours = _version.get_default_versions(kubernetes).packages
    print(f"[1/5] Read the dependencies of Kubernetes {kubernetes}")
    sources = golang.sources_of(cache, "k8s.io/kubernetes", str(kubernetes))
    upstream = table.of_upstream((sources / "build/dependencies.yaml").read_text(encoding="utf-8"))
    versions = table.chosen(str(kubernetes), upstream) | (
        {"etcd": str(_version.parse(options.etcd))} if options.etcd else {}
    )
    for package, version in upstream.items():
        print(f"  {package}: upstream has {version}, and the collection gets {versions.get(package, ours[package])}")
    print("[2/5] Add the checksums of the official files")
    left = add_checksums(versions, build=options.build)
    print("[3/5] Lock the Go modules, and download or build the binaries")
    builder = Builder(cache, find_downloads=lambda _missing: {}) if options.build else Builder(cache)
    builder.write_locks(
        [(package, version) for package, version in versions.items() if not (LOCKS / package / version).is_dir()]
    )
    builder.ensure(list(versions.items()), architectures=[platform.architecture()])
    print("[4/5] Generate the schemas of flags and configuration files")
    for package in ("kubernetes", "etcd"):
        print(f"  {schemas.generate(package, versions[package], cache).name}")
    print("[5/5] Try the flags, configuration files and objects of the collection with these binaries")
    findings = try_binaries(versions, cache)
    for one in findings:
        print(textwrap.indent(f"{'ERROR' if one.is_error else 'deprecated'}: {one.place}: {one.text}", "  "))
    if any(one.is_error for one in findings):
        return f"Kubernetes {kubernetes} does not work with the collection. Correct the errors above, and run this command again."
    print(f"\nKubernetes {kubernetes} and etcd {versions['etcd']} accept the settings of the collection.")
    if kubernetes.pre:
        print("A pre-release cannot be a default, so the table stays as it is. Next: make molecule SCENARIO=versions")
    else:
        steps = [
            *table.edits(versions),
            *left,
            "run: make docs",
            "run: make test test-lab && make molecule SCENARIO=versions",
        ]
        print("Next:", *(f"  - {step}" for step in steps), sep="\n")
    return ""


def main() -> str:
    try:
        return prepare(parser().parse_args())
    except (LabError, _version.VersionError) as error:
        return f"new-version: {error}"


if __name__ == "__main__":
    sys.exit(main() or 0)
