"""The action plugin and the module certificates together. The module runs in the test process, with the real openssl."""

from __future__ import annotations

import getpass
import grp
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, Optional
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.action import certificates as action
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _apply, _observe
from ansible_collections.quorate.kubernetes.plugins.modules import certificates as module
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply, _plan
from tests.signing_program import write_program

OWNER, GROUP = getpass.getuser(), grp.getgrgid(os.getgid()).gr_name


class Host:
    """A host, and the control node that has observed it."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.executions: list[str] = []
        self.certificates: list[dict[str, Any]] = [
            self._certificate("server", dns=["m1"], addresses=["192.0.2.1"], usages=["server", "client"]),
            self._certificate("client", usages=["client"], organizations=["g"]),
        ]
        self.trust: list[dict[str, Any]] = [
            {"path": str(root / "etc/ca.crt"), "authorities": ["etcd"], "owner": OWNER, "group": GROUP}
        ]
        self.authorities(root / "pki")

    def path(self, name: str) -> Path:
        return self.root / "etc" / name

    def authorities(self, directory: Path) -> None:
        store = _authority.AuthorityStore(str(directory))
        settings = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
        _authority_apply.AuthorityMaker(store, settings).carry_out()

    def run(self, *, check: bool = False, observed: bool = True, skew: float = 0, **arguments: Any) -> dict[str, Any]:
        task = mock.MagicMock(check_mode=check, async_val=0, diff=False)
        task.args = {
            "certificates": self.certificates,
            "trust": self.trust,
            "pki_directory": str(self.root / "pki"),
            **arguments,
        }
        plugin = action.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None)
        plugin._execute_module = self._execute  # type: ignore[method-assign]
        self.executions = []
        task_vars: dict[str, Any] = {
            "inventory_hostname": "m1",
            "cluster_topology": {"run": "x", "masters": [], "hosts": {"m1": {"requirements": {"clock_skew": 5}}}},
            "hostvars": {},
        }
        if observed:
            task_vars["ansible_facts"] = {"host_observation": {"run": "x", "clock_skew": skew, **_observe.observe()}}
        return plugin.run(None, task_vars)

    def _certificate(self, name: str, **fields: Any) -> dict[str, Any]:
        return {
            "path": str(self.path(f"{name}.crt")),
            "authority": "etcd",
            "common_name": name,
            "owner": OWNER,
            "group": GROUP,
            **fields,
        }

    def _execute(self, _name: str, module_args: dict[str, Any], task_vars: Any) -> dict[str, Any]:
        assert task_vars
        self.executions.append(module_args["state"])
        params = {"certificates": [], "trust": [], **module_args}
        defaults = {"rekey": False, "content": None, "public_key": None}
        params["certificates"] = [{**defaults, **entry} for entry in params["certificates"]]
        params["trust"] = [{"content": None, **entry} for entry in params["trust"]]
        host = module.CertificatesOnHost(params)
        result: dict[str, Any] = {}
        try:
            if params["state"] != "observed":
                result = host.create_requests() if params["state"] == "requested" else host.install()
        except _host.HostError as error:
            return {"failed": True, "msg": str(error)}
        return {**result, "observation": _observe.observe()}


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    monkeypatch.setattr(_observe, "RECORD", str(tmp_path / "state" / "certificates.json"))
    # Only root can create files for root, so the tests use the current user as the owner.
    monkeypatch.setattr(
        _files.write_file,
        "__kwdefaults__",
        {**(_files.write_file.__kwdefaults__ or {}), "owner": OWNER, "group": GROUP},
    )
    monkeypatch.setattr(_files.make_directory, "__kwdefaults__", {"mode": "0755", "owner": OWNER, "group": GROUP})
    return Host(tmp_path)


def tree(folder: Path) -> dict[str, bytes]:
    return {str(path): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def verified(host: Host, name: str) -> bool:
    arguments = ["openssl", "verify", "-CAfile", str(host.path("ca.crt")), str(host.path(f"{name}.crt"))]
    return subprocess.run(arguments, capture_output=True, check=False).returncode == 0


def test_fresh_host(host: Host) -> None:
    planned = host.run(check=True)
    assert (planned["changed"], planned["executions"], host.executions) == (True, 0, [])
    assert not host.path("").exists()
    result = host.run()
    assert result["plan"] == planned["plan"]
    assert len(result["plan"]) == 3
    assert result["diff"] == planned["diff"]
    assert (result["executions"], host.executions) == (2, ["requested", "present"])
    assert set(result["signed"]) == {entry["path"] for entry in host.certificates}
    assert verified(host, "server")
    assert verified(host, "client")
    assert result["ansible_facts"]["host_observation"]["certificates"] == _observe.observe_certificates()
    assert "PRIVATE" not in str(result)


def test_host_is_not_contacted_if_everything_is_up_to_date(host: Host) -> None:
    host.run()
    again = host.run()
    assert (again["changed"], again["executions"], host.executions) == (False, 0, [])


def test_host_that_was_not_observed_is_observed_first(host: Host) -> None:
    host.run()
    again = host.run(observed=False)
    assert (again["changed"], again["executions"], host.executions) == (False, 1, ["observed"])


def change_definition(host: Host, name: str, **changes: Any) -> None:
    next(entry for entry in host.certificates if entry["common_name"] == name).update(changes)


def new_authority(host: Host) -> None:
    """The state in the second stage of a rotation: both CAs are trusted, and the new one signs."""
    former = (host.root / "pki/etcd/trusted.crt").read_text()
    for name in ("ca.crt", "ca.key", "trusted.crt"):
        (host.root / "pki/etcd" / name).unlink()
    host.authorities(host.root / "pki")
    with (host.root / "pki/etcd/trusted.crt").open("a") as file:
        file.write(former)


def replace_with_other_pair(host: Host) -> None:
    """Replace certificate and key with another valid pair."""
    for ending in ("crt", "key"):
        host.path(f"server.{ending}").write_bytes(host.path(f"client.{ending}").read_bytes())


CHANGES: list[Any] = [
    pytest.param(lambda h: h.path("server.crt").unlink(), ["make", "it is missing"], False, id="certificate removed"),
    pytest.param(lambda h: h.path("server.key").unlink(), ["renew", "its key is missing"], True, id="key removed"),
    pytest.param(
        lambda h: h.path("server.key").write_bytes(b"x"), ["renew", "its key is not the one"], True, id="key damaged"
    ),
    pytest.param(
        lambda h: h.path("server.crt").write_bytes(b"-----BEGIN"), ["renew", "cannot be read"], False, id="truncated"
    ),
    pytest.param(
        lambda h: h.path("server.crt").write_bytes(h.path("client.crt").read_bytes()),
        ["renew", "differs"],
        True,
        id="other certificate",
    ),
    pytest.param(
        replace_with_other_pair,
        ["renew", "its key is not the one", "common name differs (client, wanted server)"],
        True,
        id="other pair",
    ),
    pytest.param(
        lambda h: change_definition(h, "server", addresses=["192.0.2.1", "192.0.2.2"]),
        ["renew", "(+192.0.2.2)"],
        False,
        id="name added",
    ),
    pytest.param(
        lambda h: change_definition(h, "server", dns=["m2"]), ["renew", "(+m2, -m1)"], True, id="name replaced"
    ),
    pytest.param(
        lambda h: change_definition(h, "server", key_type="ecdsa-p384"),
        ["renew", "key type differs"],
        True,
        id="key type",
    ),
    pytest.param(
        lambda h: change_definition(h, "server", organizations=["x"]),
        ["renew", "organizations differ (+x)"],
        True,
        id="organization",
    ),
    pytest.param(
        lambda h: h.path("server.key").chmod(0o644),
        ["set owner and mode", "key: mode is 0644"],
        False,
        id="key readable for others",
    ),
    pytest.param(
        lambda h: h.path("ca.crt").write_bytes(b""), ["write", "trusted authorities differ"], False, id="bundle emptied"
    ),
    pytest.param(lambda h: h.path("ca.crt").unlink(), ["write", "it is missing"], False, id="bundle removed"),
    pytest.param(new_authority, ["renew", "issuer differs", "trusted authorities differ"], True, id="rotated CA"),
]


@pytest.mark.parametrize(("change", "words", "rekeyed"), CHANGES)
def test_differences_are_corrected(host: Host, change: Callable[[Host], None], words: list[str], rekeyed: bool) -> None:
    host.run()
    key = host.path("server.key").read_bytes()
    change(host)
    before = tree(host.root / "etc")
    planned = host.run(check=True)
    assert tree(host.root / "etc") == before
    result = host.run()
    assert result["plan"] == planned["plan"]
    assert [word for word in words if word not in " ".join(result["plan"])] == []
    assert (host.path("server.key").read_bytes() != key) is rekeyed
    assert verified(host, "server")
    assert verified(host, "client")
    _http.create_tls_context(certificate=str(host.path("server.crt")), key=str(host.path("server.key")))
    assert host.run()["changed"] is False


@pytest.mark.parametrize("days_left", [pytest.param(60, id="expires soon"), pytest.param(-5, id="expired")])
def test_renewal_changes_only_the_certificates(host: Host, monkeypatch: pytest.MonkeyPatch, days_left: int) -> None:
    host.run()
    before = tree(host.root / "etc")
    later = time.time() + (365 - days_left) * _plan.DAY
    monkeypatch.setattr(time, "time", lambda: later)
    result = host.run(renew_before_days=61)
    assert len(result["plan"]) == 2
    assert {path for path, text in tree(host.root / "etc").items() if before[path] != text} == {
        e["path"] for e in host.certificates
    }


def names_of(path: Path) -> str:
    arguments = ["openssl", "x509", "-noout", "-ext", "subjectAltName", "-in", str(path)]
    return subprocess.run(arguments, capture_output=True, text=True, check=True).stdout.split("\n")[1].strip()


def test_renewal_only_ignores_changes_of_the_inventory(host: Host) -> None:
    host.run()
    before = tree(host.root / "etc")
    change_definition(host, "server", addresses=["192.0.2.9"], days=30)
    change_definition(host, "client", common_name="other")
    host.certificates.append(host._certificate("new", usages=["client"]))
    host.path("ca.crt").write_bytes(b"")
    assert host.run(renew_only=True)["changed"] is False
    result = host.run(renew_only=True, renew=[str(host.path("server.crt"))])
    assert result["plan"] == [f"renew {host.path('server.crt')}: its renewal was requested"]
    after = tree(host.root / "etc")
    assert {path for path in after if before.get(path) != after[path]} == {
        str(host.path("server.crt")),
        str(host.path("ca.crt")),
    }
    assert names_of(host.path("server.crt")) == "DNS:m1, IP Address:192.0.2.1"


def test_renewal_only_refuses_a_certificate_that_a_former_ca_signed(host: Host) -> None:
    """Its key may be stolen. Then a compromised host could send a certificate with any name."""
    host.run()
    directory = host.root / "pki/etcd"
    (directory / "former.crt").write_bytes((directory / "ca.crt").read_bytes())
    new_authority(host)
    (directory / "trusted.crt").write_bytes((directory / "ca.crt").read_bytes())
    before = tree(host.root / "etc")
    result = host.run(renew_only=True, renew=["all"])
    assert "no trusted authority signed it. Run the playbook site" in result["msg"]
    assert tree(host.root / "etc") == before


def test_change_of_the_bundle_needs_one_module_run(host: Host) -> None:
    host.run()
    host.path("ca.crt").unlink()
    predicted = host.run(check=True)["ansible_facts"]["host_observation"]["files"]
    result = host.run()
    assert host.executions == ["present"]
    # Later plans in check mode use the predicted digest to find the components to restart.
    digests = [
        files[str(host.path("ca.crt"))]["digest"]
        for files in (predicted, result["ansible_facts"]["host_observation"]["files"])
    ]
    assert digests[0] == digests[1]


def test_interruption_between_the_two_module_runs(host: Host) -> None:
    host.run()
    before = tree(host.root / "etc")
    change_definition(host, "server", key_type="ecdsa-p384")
    with mock.patch.object(module.CertificatesOnHost, "install", side_effect=_host.HostError("killed")):
        assert host.run()["failed"]
    # The new key is stored separately. The certificate and key in use are unchanged.
    assert {path: text for path, text in tree(host.root / "etc").items() if not path.endswith(".new")} == before
    assert host.run()["changed"]
    assert not list(host.path("").glob("*.new"))
    assert host.run()["changed"] is False


@pytest.mark.parametrize(
    ("verb", "at"), [pytest.param("rename_file", number, id=f"rename {number}") for number in range(4)]
)
def test_interruption_during_the_installation(host: Host, monkeypatch: pytest.MonkeyPatch, verb: str, at: int) -> None:
    calls = iter(range(100))
    real = getattr(_files, verb)

    def interrupted(*arguments: Any) -> None:
        if next(calls) == at:
            raise SystemExit
        real(*arguments)

    with monkeypatch.context() as patched:
        patched.setattr(_files, verb, interrupted)
        patched.setattr(_apply, "record_installed", lambda *_: None)
        with pytest.raises(SystemExit):
            host.run()
    assert host.run()["changed"]
    assert verified(host, "server")
    assert verified(host, "client")
    assert host.run()["changed"] is False


def test_names_in_a_request_are_ignored(host: Host) -> None:
    evil = b"[req]\ndistinguished_name = n\nprompt = no\nreq_extensions = e\n[n]\nO = system:masters\nCN = evil\n[e]\nsubjectAltName = DNS:evil\n"
    with mock.patch.object(_apply, "_build_request_configuration", return_value=evil):
        host.run()
    arguments = ["openssl", "x509", "-noout", "-text", "-nameopt", "oneline", "-in", str(host.path("server.crt"))]
    text = subprocess.run(arguments, capture_output=True, text=True, check=True).stdout
    assert "CN = server" in text
    assert "evil" not in text
    assert "system:masters" not in text


@pytest.mark.parametrize(
    ("prepare", "arguments", "message"),
    [
        pytest.param(
            lambda h: h.certificates.append(h.certificates[0]), {}, "is named twice", id="duplicate certificate"
        ),
        pytest.param(
            lambda h: (h.root / "pki/etcd/ca.key").unlink(), {}, "a certificate but no key", id="CA without a key"
        ),
        pytest.param(lambda _host: None, {"skew": -10800}, "off by -10800 s", id="control node ahead"),
        pytest.param(lambda _host: None, {"skew": 10800}, "off by +10800 s", id="control node behind"),
        pytest.param(lambda _host: None, {"pki_directory": "/nonexistent"}, "There is no CA etcd", id="missing CA"),
    ],
)
def test_errors_before_the_host_is_contacted(
    host: Host, prepare: Callable[[Host], Optional[Any]], arguments: dict[str, Any], message: str
) -> None:
    prepare(host)
    result = host.run(**arguments)
    assert result["failed"]
    assert message in result["msg"]
    assert host.executions == []


def test_ca_without_a_key_is_accepted_if_nothing_has_to_be_signed(host: Host) -> None:
    host.run()
    (host.root / "pki/etcd/ca.key").unlink()
    assert host.run()["changed"] is False


def test_certificates_of_another_ca_are_an_error(host: Host) -> None:
    host.run()
    before = tree(host.root / "etc")
    host.authorities(host.root / "other")
    result = host.run(pki_directory=str(host.root / "other"))
    assert "m1: certificates of CN=" in result["msg"]
    assert tree(host.root / "etc") == before


# --- certificates that are no longer in use ----------------------------------------------------------------------------


@pytest.mark.parametrize(
    "deleted", [False, True], ids=["its component is turned off", "its component has removed the files"]
)
def test_retired_certificate_is_no_longer_reported(host: Host, deleted: bool) -> None:
    host.run()
    server, client = (entry["path"] for entry in host.certificates)
    host.certificates.pop()
    for name in ("client.crt", "client.key") if deleted else ():
        host.path(name).unlink()
    before = tree(host.path(""))
    planned = host.run(check=True, retired=[server, client])
    assert sorted(_observe.observe_certificates()) == [client, server]
    result = host.run(retired=[server, client])
    assert (result["changed"], result["plan"]) == (True, planned["plan"])
    assert result["plan"] == [f"retire {client}: it is no longer in use"]
    assert (
        list(_observe.observe_certificates())
        == list(result["ansible_facts"]["host_observation"]["certificates"])
        == [server]
    )
    assert tree(host.path("")) == before
    # Components remove obsolete files only if they are observed.
    assert bool(_observe.observe_files()[str(host.path("client.key"))]) is not deleted
    again = host.run(retired=[server, client])
    assert (again["changed"], host.executions) == (False, [])


@pytest.mark.parametrize("renew_only", [False, True], ids=["another task has installed it", "only renewals"])
def test_certificate_stays_in_use(host: Host, renew_only: bool) -> None:
    host.run()
    client = host.certificates.pop()["path"]
    assert not host.run(retired=[client] if renew_only else [], renew_only=renew_only)["changed"]
    assert client in _observe.observe_certificates()


def test_bundle_is_retired_with_its_certificate(host: Host) -> None:
    host.run()
    host.run(certificates=[], trust=[], retired=[entry["path"] for entry in [*host.certificates, *host.trust]])
    assert _observe.read_record() == {"certificates": {}, "trust": [], "retired": sorted(tree(host.path("")))}


def test_retired_certificate_can_be_used_again(host: Host) -> None:
    host.run()
    paths = [entry["path"] for entry in host.certificates]
    host.run(certificates=host.certificates[:1], retired=paths)
    assert list(host.run(retired=paths)["signed"]) == paths[1:]
    assert verified(host, "client")
    assert (sorted(_observe.observe_certificates()), _observe.read_record()["retired"]) == (sorted(paths), [])


@pytest.fixture
def signer_log(host: Host, tmp_path: Path) -> Path:
    """Let an external signer sign for etcd. It appends each CSR that it gets to this file."""
    log = tmp_path / "requests.pem"
    (tmp_path / "pki/etcd/ca.key").rename(tmp_path / "etcd.key")
    write_program(host.root / "pki/etcd/sign", keys=tmp_path, change=f'open("{log}", "a").write(request["csr"])')
    return log


@pytest.mark.parametrize("name", ["system:node:w1", "a#b$c${d}'e\"f/g=h+i,j\\n", "a\\", "[x]"])
def test_external_signer_gets_a_request_with_the_wanted_names(host: Host, signer_log: Path, name: str) -> None:
    host.certificates[0].update(common_name=name, organizations=[name, "g"], addresses=["192.0.2.1", "2001:db8::1"])
    for arguments in ({}, {"renew": ["all"]}):
        assert len(host.run(**arguments)["signed"]) == 2
    command = ["openssl", "req", "-verify", "-noout", "-text", "-in", str(signer_log)]
    assert "DNS:m1, IP Address:192.0.2.1" in subprocess.run(command, capture_output=True, text=True, check=True).stdout
    assert verified(host, "server")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        pytest.param(b'CN = "server"', b"CN = root", id="other name"),
        pytest.param(b"[subject]", b"[subject]\n9.O = system:masters", id="further group"),
        pytest.param(b"[names]", b"[names]\nDNS.9 = m9", id="further DNS name"),
        pytest.param(b"[names]", b"[names]\nURI.9 = spiffe://example/m9", id="other kind of name"),
        pytest.param(b"[extensions]", b"[extensions]\nbasicConstraints = CA:true", id="further extension"),
        pytest.param(
            b"[extensions]", b"attributes = more\n[more]\nunstructuredName = x\n[extensions]", id="further attribute"
        ),
    ],
)
def test_external_signer_gets_no_request_with_other_names(host: Host, signer_log: Path, old: bytes, new: bytes) -> None:
    build = _apply._build_request_configuration
    with mock.patch.object(_apply, "_build_request_configuration", lambda entry: build(entry).replace(old, new)):
        result = host.run()
    assert "has other names or extensions" in result["msg"]
    assert not signer_log.exists()


def test_removed_host_that_returns_gets_a_new_key_and_a_restart(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    kubelet = {"authority": "kubernetes", "common_name": "system:node:m1", "organizations": ["system:nodes"]}
    host.certificates[1].update(kubelet)
    host.run()
    key = host.path("client.key").read_bytes()
    bans = _bans.Bans("", {}, (), revocations={"system:node:m1": "2027-01-01T00:00:00Z"})
    monkeypatch.setattr(_bans, "find", lambda *_: bans)
    run = _host.run
    systemctl = mock.Mock()
    monkeypatch.setattr(_host, "run", lambda words, **rest: (systemctl if "systemctl" in words else run)(words, **rest))
    host.run()
    assert host.path("client.key").read_bytes() != key
    assert host.run(renew=["all"])["changed"]
    assert [call.args[0][-1] for call in systemctl.call_args_list] == ["kubelet.service"]
