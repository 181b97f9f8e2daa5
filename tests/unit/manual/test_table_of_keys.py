"""The table of keys in docs/certificates.md is complete and true. Auditors and SECURITY.md rely on it."""

from __future__ import annotations

import re
from fnmatch import fnmatch
from pathlib import Path
from typing import NamedTuple

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _agent
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _credentials as _pool_credentials
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from tests.manual import pages

ROOT = pages.ROOT
HEADER = "| Key | Path | Owner | Copies | Rotation |"
EXAMPLES = re.compile(r'^EXAMPLES = r""".*?"""', re.MULTILINE | re.DOTALL)
VARIABLES = yaml.safe_load((ROOT / "roles/pki/vars/main/certificates.yml").read_text(encoding="utf-8"))


class Row(NamedTuple):
    key: str
    paths: list[str]
    owner: str
    copies: list[str]
    rotation: str


def paths_in(cell: str) -> list[str]:
    """A directory at the start of a cell holds the files that follow."""
    names = re.findall(r"`([^`]+)`", cell)
    return [names[0] + name for name in names[1:]] if names and names[0].endswith("/") else names


def read_table() -> list[Row]:
    lines = (
        (pages.DOCS / "certificates.md")
        .read_text(encoding="utf-8")
        .partition(HEADER)[2]
        .partition("\n\n")[0]
        .splitlines()[2:]
    )
    cells = [line.strip("| ").split(" | ") for line in lines]
    return [Row(key, paths_in(path), owner, paths_in(copies), rotation) for key, path, owner, copies, rotation in cells]


ROWS = read_table()
ON_HOSTS = {path for row in ROWS for path in row.paths + row.copies if path.startswith("/")}


def key_of(certificate: str) -> str:
    return certificate.removesuffix(".crt") + ".key"


def sources(*patterns: str) -> dict[str, str]:
    found = [path for pattern in patterns for path in ROOT.glob(pattern) if path.is_file()]
    return {str(path.relative_to(ROOT)): path.read_text(encoding="utf-8") for path in found}


def test_each_certificate_of_a_host_has_its_key_and_owner_in_the_table() -> None:
    table = VARIABLES["__pki_certificates"]
    certificates = [one for of_kind in _standalone.with_certificates(table, node="w1").values() for one in of_kind]
    wanted = {one.get("key") or key_of(one["path"]): one.get("owner", "root") for one in certificates}
    listed = {
        path: row.owner for row in ROWS for path in row.paths if path.startswith("/") and row.rotation == "`rotate_ca`"
    }
    assert listed == wanted


def test_each_key_that_reaches_the_pki_directory_is_in_the_table(tmp_path: Path) -> None:
    store = _authority.AuthorityStore(str(tmp_path / "pki"))
    settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(store, settings, pools=True, snapshot_keys=True).carry_out()

    def keys() -> dict[str, bytes]:
        files = {str(path.relative_to(tmp_path)): path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}
        return {
            name: content
            for name, content in files.items()
            if re.search(rb'PRIVATE KEY|"secret"|Z [0-9a-f]{64}', content)
        }

    first = keys()
    seen = set(first)
    for stage in _rotation.STAGES:
        _rotation.Rotation(store, settings).carry_out(_rotation.ALL_NAMES, stage)
        seen |= set(keys())

    assert seen == {f"pki/{name}" for name in _authority.SECRET_FILES}, "each has to get a new passphrase"
    listed = [path for row in ROWS for path in row.paths if path.startswith("pki/")]
    assert [name for name in seen if not any(fnmatch(name, path) for path in listed)] == []
    assert [path for path in listed if not any(fnmatch(name, path) for name in seen)] == []
    rotated = {path for row in ROWS for path in row.paths if path in listed and row.rotation.startswith("`rotate_")}
    assert rotated == {name for name, content in keys().items() if first.get(name, content) != content}


def test_each_secret_file_that_a_role_sends_is_in_the_table() -> None:
    secret_file = re.compile(r"- path: (\S+)\n(?: +#.*\n)* +secret:")
    sent = {path for text in sources("roles/*/vars/**/*.yml").values() for path in secret_file.findall(text)}
    from_the_inventory = {"/etc/kubernetes/log-shipper/secrets.yaml"}
    assert {path for row in ROWS for path in row.copies} == sent - from_the_inventory | {_agent.JOIN_PATH}
    # The pattern finds all of them.
    assert len(sent) == sum(
        len(re.findall(r"^ +secret:", text, re.MULTILINE)) for text in sources("roles/*/vars/**/*.yml").values()
    )


def test_each_key_file_that_the_code_names_is_in_the_table() -> None:
    texts = sources("roles/*/[tv]*/**/*", "plugins/*_utils/**/*.py").values()
    named = {path for text in texts for path in re.findall(r"/(?:etc|run|var)/[\w./-]+\.key\b", text)}
    obsolete = {key_of(path) for path in VARIABLES["__pki_former_paths"]}
    assert (named | {_pool_credentials.KEY}) - obsolete - ON_HOSTS == set()


def test_each_place_that_creates_keys_has_its_rows() -> None:
    """If a new file creates keys, add them to the table, and the file to this list."""
    rows = {
        "plugins/plugin_utils/_state/_expulsion/_expelled_nodes_action.py": "A task's API client",
        "plugins/plugin_utils/_state/_pki/_kubeconfig_action.py": "Administrator, break-glass and users",
        "plugins/plugin_utils/_operations/_objects/_snapshot_objects_step.py": "Temporary API server, which no cluster trusts",
        "plugins/module_utils/_pki/_apply.py": "Node components",
        "plugins/module_utils/_pools/_credentials.py": "Pool node",
        "plugins/plugin_utils/_action/_api.py": "A task's API client",
        "plugins/plugin_utils/_operations/_charts/_access.py": "A task's API client",
        "plugins/plugin_utils/_define/_definition_store.py": "Definitions of hosts, in the temporary files of a run",
        "plugins/plugin_utils/_state/_pki/_authority.py": "A task's API client",
        "plugins/plugin_utils/_state/_pki/_authority_apply.py": "Kubernetes, etcd and front proxy CAs",
        "plugins/plugin_utils/_state/_pki/_rotation.py": "Next and former keys",
        "plugins/plugin_utils/_common/_formats/_x509.py": "Kubernetes, etcd and front proxy CAs",
        "roles/monitoring/tasks/files.yml": "Prometheus",
        "roles/pki/tasks/kubeconfig.yml": "Administrator, break-glass and users",
        "roles/pki/tasks/user.yml": "Administrator, break-glass and users",
    }
    creates = re.compile(
        r"make_key\b|\.issue\(|generate_private_key|token_bytes|genpkey|genrsa|-newkey|^  quorate\.kubernetes\.kubeconfig:",
        re.M,
    )
    texts = sources("plugins/**/*.py", "roles/*/files/*.py", "roles/*/tasks/*.yml", "roles/*/templates/*")
    assert {name for name, text in texts.items() if creates.search(EXAMPLES.sub("", text))} == set(rows)
    assert set(rows.values()) <= {row.key for row in ROWS}
