"""The reader of manifests finds the same objects as the real kubectl. That needs no API server.

QUORATE_TEST_SEEDS=200 tries more than the usual files.
"""

from __future__ import annotations

import json
import os
import re
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._manifests import _reader
from tests.integration.api import harness

from .samples import Samples

FILES = 500
# kubectl accepts these only because it drops them without a word: the rest of a document, or a value whose key comes again.
STRICTER = re.compile("more follows after the end of the document|JSON cannot express|a key is null")
# kubectl apply refuses these too, but it needs a server.
ONLY_APPLY = re.compile("has no .*metadata.name|its files have no object")


def kubectl(folder, *paths):
    """The objects that kubectl reads, and its errors. It goes on after a broken file."""
    command = [
        harness.program("kubernetes", "kubectl"),
        "annotate",
        "--local",
        "--recursive=false",
        "--output=json",
        *(f"--filename={one}" for one in paths),
        "no-",
    ]
    environment = {"KUBECONFIG": os.devnull, "HOME": str(folder)}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, check=False, timeout=300)
    # Go writes a float without a point if it is whole.
    decoder = json.JSONDecoder(
        parse_int=lambda digits: int(digits) if -(2**63) <= int(digits) < 2**63 else float(digits)
    )
    objects, text, end = [], done.stdout.decode(), 0
    while (start := text.find("{", end)) >= 0:
        thing, end = decoder.raw_decode(text, start)
        objects.append(thing)
        assert not thing.get("metadata", {}).pop("annotations", None)
    return objects, done.stderr.decode(errors="replace")


def exactly(objects):
    """Python takes 1, 1.0 and True for the same."""
    return json.dumps(objects, sort_keys=True)


@pytest.mark.parametrize("seed", range(int(os.environ.get("QUORATE_TEST_SEEDS", "2"))))
def test_files_have_the_objects_that_kubectl_reads(seed, tmp_path):
    samples = Samples(seed)
    contents = {f"f{number}": samples.file(f"f{number}") for number in range(FILES)}
    for name, content in contents.items():
        (tmp_path / f"{name}.yaml").write_bytes(content)
    objects, errors = kubectl(tmp_path, ".")
    refused = set(re.findall(r"\b(f\d+)\.yaml", errors))
    assert FILES * 0.05 < len(refused) < FILES * 0.5, "The samples need both kinds of files."
    differences, stricter = [], 0
    for name, content in contents.items():
        ours = _reader.read(_reader.ManifestInput(files=[f"{name}.yaml"], directory=str(tmp_path)))
        theirs = [thing for thing in objects if thing.get("metadata", {}).get("name", "").startswith(f"{name}-")]
        if name in refused:
            is_right = bool(ours.problems)
        elif ours.problems:
            stricter += 1
            is_right = all(
                STRICTER.search(problem.what) or ONLY_APPLY.search(problem.what) for problem in ours.problems
            )
        else:
            is_right = exactly(ours.objects) == exactly(theirs)
        if not is_right:
            said = [line for line in errors.splitlines() if f"{name}.yaml" in line]
            differences.append(
                f"{content!r}\n  ours: {ours.problems or exactly(ours.objects)}\n  kubectl: {said or exactly(theirs)}"
            )
    assert not differences, "\n".join(sorted(differences, key=len)[:5])
    assert stricter < FILES * 0.05


@pytest.mark.parametrize(
    "paths",
    [["app"], ["app/", "app/sub"], ["app/*.y*ml"], ["app/[^b]*"], ["app/notes.txt", "app/b.yml"], ["a*/s*"]],
    ids=str,
)
def test_paths_name_the_files_that_kubectl_reads_in_its_order(paths, tmp_path):
    names = [
        "b.yml",
        "a.yaml",
        "B.json",
        "10.yaml",
        "9.yaml",
        ".hidden.yaml",
        "ä.yaml",
        "a-b.yaml",
        "c.YAML",
        "notes.txt",
        "a.yaml~",
        "sub/d.yaml",
    ]
    for number, name in enumerate([*names, "folder.yaml/e.yaml", "../outside"]):
        (path := tmp_path / "app" / name).parent.mkdir(exist_ok=True)
        path.write_text(f"{{apiVersion: v1, kind: Namespace, metadata: {{name: n{number}}}}}")
    (tmp_path / "app/link.yaml").symlink_to("../outside")
    objects, errors = kubectl(tmp_path, *paths)
    ours = _reader.read(_reader.ManifestInput(files=paths, directory=str(tmp_path)))
    assert (ours.problems, errors) == ([], "")
    assert [one["metadata"]["name"] for one in ours.objects] == [one["metadata"]["name"] for one in objects]
