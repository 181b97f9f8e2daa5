"""Generate the schemas of upstream's programs from the Go modules that the lab builds: python -m tests.new_version.schemas."""

from __future__ import annotations

import argparse
import json
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import _schema
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions._versions import parse_minor
from lab import golang, paths, programs
from lab.process import LabError, run
from lab.versions import LOCKS, minor
from tests.new_version import apis

READER = Path(__file__).parent / "schema_reader"
GATE_HISTORY = "test/compatibility_lifecycle/reference/versioned_feature_list.yaml"
TIMEOUT = 1800
PACKAGES = sorted({program.package for program in _schema.PROGRAMS})
# Libraries add these to kube-proxy, where they configure nothing.
NO_SETTINGS = ("boot-id-file", "help", "machine-id-file", "version")
CONFIGS = {
    "kubelet": ("k8s.io/kubelet/config/v1beta1", "KubeletConfiguration"),
    "kube-proxy": ("k8s.io/kube-proxy/config/v1alpha1", "KubeProxyConfiguration"),
    "kube-scheduler": ("k8s.io/kube-scheduler/config/v1", "KubeSchedulerConfiguration"),
    "audit-policy": ("k8s.io/apiserver/pkg/apis/audit/v1", "Policy"),
    "authentication": ("k8s.io/apiserver/pkg/apis/apiserver/v1", "AuthenticationConfiguration"),
    "PodSecurity": ("k8s.io/pod-security-admission/admission/api/v1", "PodSecurityConfiguration"),
    "EventRateLimit": (
        "k8s.io/kubernetes/plugin/pkg/admission/eventratelimit/apis/eventratelimit/v1alpha1",
        "Configuration",
    ),
}


def list_defaults() -> list[tuple[str, str]]:
    """Each package that has a schema, with each of its default versions."""
    releases = [
        _version.get_default_versions(_version.parse(f"{version}.0")) for version in _component_table.KUBERNETES
    ]
    return sorted({(package, release.packages[package]) for release in releases for package in PACKAGES})


def generate(package: str, version: str, cache: paths.Cache) -> Path:
    """Write the schema of a release that has a lock in lab/go. Kubernetes also gets its table of APIs."""
    lock = LOCKS / package / version
    if not lock.is_dir():
        raise LabError(f"{package} {version} has no lock in {LOCKS}; run 'python3 -m lab lock --only {package}'")
    tools = programs.recipe(package, version).tools
    mains = {program.name: tools[program.name] for program in _schema.PROGRAMS if program.package == package}
    configs = CONFIGS if package == "kubernetes" else {}
    go = golang.toolchain(cache)
    # flanneld needs cgo on amd64, and the reader does not know C.
    target = golang.environment(architecture="arm64", cgo=False)
    native = {**target, "GOARCH": ""}
    fields = "-json=ImportPath,Name,Dir,GoFiles,Imports,ImportMap,Standard"
    listed = run([go, "list", "-mod=readonly", "-deps", fields, *mains.values()], env=target, cwd=lock, timeout=TIMEOUT)
    with tempfile.TemporaryDirectory() as directory:
        request = Path(directory, "request.json")
        header = json.dumps({"Minor": minor(version), "Programs": mains, "Configs": configs})
        request.write_text(header + listed.stdout, encoding="utf-8")
        sources = [str(path) for path in sorted(READER.glob("*.go"))]
        # With the options of the lab's builds, Go reuses their standard library.
        command = [go, "run", "-trimpath", "-gcflags=all=-dwarf=false", *sources, str(request)]
        schema = json.loads(run(command, env=native, timeout=TIMEOUT).stdout)
    if package == "kubernetes":
        apis.generate(version, golang.sources_of(cache, "k8s.io/kubernetes", version))
        for name, flags in schema["flags"].items():
            schema["flags"][name] = {flag.replace("_", "-"): kind for flag, kind in flags.items()}
        module = run([go, "list", "-m", "-f={{.Dir}}", "k8s.io/kubernetes"], env=target, cwd=lock, timeout=TIMEOUT)
        schema["former_alpha_gates"] = list_former_alpha_gates(Path(module.stdout.strip()), version)
    path = _schema.get_path(package, version)
    path.write_text(json.dumps({**schema, "version": version}, indent=1, sort_keys=True) + "\n", encoding="utf-8")
    _schema.load.cache_clear()
    return path


def list_former_alpha_gates(source: Path, version: str) -> list[str]:
    """The feature gates of a release of Kubernetes that were alpha in the minor version before."""
    names = []
    for gate in yaml.safe_load((source / GATE_HISTORY).read_text(encoding="utf-8")):
        earlier = [spec for spec in gate["versionedSpecs"] if parse_minor(spec["version"]) < parse_minor(version)]
        if earlier and earlier[-1]["preRelease"] == "Alpha":
            names.append(gate["name"])
    return sorted(names)


def compare_with_help(version: str, binaries: Path) -> Iterator[str]:
    """What the binaries of Kubernetes document, and their schema lacks."""
    schema = _schema.load("kubernetes", version)
    for program, flags in schema.flags.items():
        text = run([str(binaries / program), "--help"], timeout=TIMEOUT).stdout
        documented = {name.replace("_", "-") for name in re.findall(r"(?m)^ {2,6}(?:-\w, )?--([\w-]+)", text)}
        gates = set(re.findall(r"(\w+)=true\|false \(", text))
        if not documented or not gates:
            yield f"the help of {program} has an unknown format"
        for name in sorted(documented.difference(flags, NO_SETTINGS)):
            yield f"the flag {name} of {program} is missing"
        for name in re.findall(r"(?m)^ +--([\w-]+) (?:\w+Array|namedCertKey) ", text):
            if flags.get(name) != "repeated":
                yield f"the flag {name} of {program} is not marked as repeated"
        for name in sorted(gates.difference(schema.gates)):
            yield f"the feature gate {name} of {program} is missing"


def main() -> str:
    parser = argparse.ArgumentParser(description="Generate the schemas of the default versions.")
    parser.add_argument("--only", choices=PACKAGES, help="one package")
    only = parser.parse_args().only
    try:
        for package, version in list_defaults():
            if only in (None, package):
                print(generate(package, version, paths.cache()))
    except LabError as error:
        return f"schemas: {error}"
    return ""


if __name__ == "__main__":
    sys.exit(main() or 0)
