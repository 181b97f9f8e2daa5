"""The cache on the control node does not grow with each version."""

from __future__ import annotations

import hashlib
import os
import time
from types import SimpleNamespace

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._cache import ArtifactCache


def set_age(path, days):
    os.utime(path, (time.time() - days * 24 * 3600,) * 2)


def test_download_deletes_old_versions_of_its_package(tmp_path):
    ages = {"wanted": 900, "oldest": 400, "old": 300, "third": 200, "second": 100, "last": 50}
    for package, factor in (("etcd", 1), ("runc", 1), ("helm", 0.05)):
        for version, days in ages.items():
            (directory := tmp_path / "official" / package / version).mkdir(parents=True)
            set_age(directory, days * factor)
    for package in ("etcd", "helm"):
        ArtifactCache(str(tmp_path)).delete_old_versions(SimpleNamespace(package=package, version="wanted"))
    kept = {package.name: set(os.listdir(package)) for package in (tmp_path / "official").iterdir()}
    assert kept == {"etcd": {"wanted", "third", "second", "last"}, "runc": set(ages), "helm": set(ages)}


def test_compressed_files_stay_while_they_are_used(tmp_path):
    cache, sources = ArtifactCache(str(tmp_path / "cache")), {}
    for name in ("used", "unused"):
        (tmp_path / name).write_text(name)
        sources[hashlib.sha256(name.encode()).hexdigest()] = str(tmp_path / name)
    cache.pack(sources)
    for path in (tmp_path / "cache/packed").iterdir():
        set_age(path, 31)
    used, _unused = sources
    cache.pack({used: sources[used]})
    assert os.listdir(tmp_path / "cache/packed") == [f"{used}.zlib"]
