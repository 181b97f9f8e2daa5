"""The API server refuses exactly those audit policies and admission settings that the inventory check refuses."""

from __future__ import annotations

import dataclasses

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._merge import merge
from lab import paths, platform
from lab.versions import CURRENT
from tests.config_files import ACCEPTED, REFUSED
from tests.new_version import rendering
from tests.new_version.trial import Trial

pytestmark = pytest.mark.long

BINARIES = {
    name: paths.cache().artifact(package=name, version=CURRENT[name], architecture=platform.architecture())
    for name in ("kubernetes", "etcd")
}
SETTINGS = "/etc/kubernetes/kube-apiserver"


@pytest.fixture(scope="module")
def rendered(tmp_path_factory):
    return rendering.render(
        tmp_path_factory.mktemp("rendering"), kubernetes=CURRENT["kubernetes"], etcd=CURRENT["etcd"]
    )


def write(files, file, config):
    """Return the files of a master with this setting, as the role combines it with its own."""
    if file == "audit-policy":
        return {**files, f"{SETTINGS}/{file}.yaml": yaml.safe_dump(config)}
    path = f"{SETTINGS}/authentication.yaml" if file == "authentication" else f"{SETTINGS}/admission.yaml"
    content = yaml.safe_load(files[path])
    for plugin in content.get("plugins", ()):
        if plugin["name"] == file:
            plugin["configuration"] = merge(plugin["configuration"], config)
    return {**files, path: yaml.safe_dump(merge(content, config) if file == "authentication" else content)}


def find_refusals(rendered, settings, folder):
    """Return what an API server that does not start has logged."""
    files = rendered.master.files
    for file, config in settings:
        files = write(files, file, config)
    master = dataclasses.replace(rendered.master, files=files)
    trial = Trial(dataclasses.replace(rendered, master=master, objects=[]), binaries=BINARIES, folder=folder)
    return [one.text for one in trial.control_plane() if one.is_error and one.place == "kube-apiserver"]


@pytest.mark.parametrize(("file", "config"), REFUSED, ids=str)
def test_refused(rendered, tmp_path, file, config):
    assert find_refusals(rendered, [(file, config)], tmp_path)


def test_accepted(rendered, tmp_path):
    assert find_refusals(rendered, ACCEPTED, tmp_path) == []
