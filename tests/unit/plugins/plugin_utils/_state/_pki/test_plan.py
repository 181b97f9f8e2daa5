"""Plans for certificates and CA bundles."""

from __future__ import annotations

import dataclasses
from typing import Any, Optional

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as c
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _plan as p

NOW = 1_800_000_000.0
ISSUER = p.Issuer(fingerprint="issuer", chain=(), not_after=NOW + 3000 * p.DAY)
ENTRY: dict[str, Any] = {
    "path": "/etc/etcd/pki/server.crt",
    "authority": "etcd",
    "common_name": "m1",
    "organizations": ["b", "a"],
    "dns": ["m1", "localhost"],
    "addresses": ["192.0.2.1", "127.0.0.1"],
    "usages": ["server", "client"],
    "owner": "etcd",
}
WANTED = c.parse_certificate(ENTRY)
CONTENT = _x509.CertificateContent(
    common_name="m1",
    organizations=("a", "b"),
    dns=("localhost", "m1"),
    addresses=("127.0.0.1", "192.0.2.1"),
    usages=("client", "server"),
    key_type="ecdsa-p256",
    issuer="issuer",
    chain=(),
    public_key="public",
    serial="1",
    not_before=NOW - 165 * p.DAY,
    not_after=NOW + 200 * p.DAY,
)
FACTS = p.CertificateFacts(
    recorded=True,
    content=CONTENT,
    certificate=p.FileAttributes("x", "0644", "etcd", "etcd"),
    key=p.FileAttributes("y", "0600", "etcd", "etcd"),
    key_matches=True,
)


def plan(
    facts: p.CertificateFacts,
    *,
    wanted: c.Certificate = WANTED,
    issuer: Optional[p.Issuer] = ISSUER,
    before: float = 60,
) -> Optional[p.CertificateStep]:
    return p.plan_certificate(wanted, facts, issuer=issuer, now=NOW, renew_before_days=before)


def content(**changes: Any) -> p.CertificateFacts:
    return dataclasses.replace(FACTS, content=dataclasses.replace(CONTENT, **changes))


def test_no_step_if_the_certificate_is_up_to_date() -> None:
    assert plan(FACTS) is None


@pytest.mark.parametrize(
    ("facts", "sentence", "rekey"),
    [
        pytest.param(
            p.CertificateFacts(),
            "make /etc/etcd/pki/server.crt: it is missing (etcd signs m1, for ",
            True,
            id="fresh host",
        ),
        pytest.param(
            dataclasses.replace(FACTS, recorded=False),
            "make ",
            True,
            id="not recorded: a key of unknown origin is replaced",
        ),
        pytest.param(
            dataclasses.replace(FACTS, certificate=None, content=None), "make ", False, id="certificate removed"
        ),
        pytest.param(
            dataclasses.replace(FACTS, certificate=None, key_matches=False),
            "make ",
            True,
            id="certificate and key removed",
        ),
        pytest.param(
            dataclasses.replace(FACTS, content=None),
            "renew /etc/etcd/pki/server.crt: it cannot be read",
            False,
            id="truncated",
        ),
        pytest.param(
            dataclasses.replace(FACTS, content=None, key_matches=False), "it cannot be read", True, id="both damaged"
        ),
        pytest.param(dataclasses.replace(FACTS, key=None), "its key is missing", True, id="key removed"),
        pytest.param(
            dataclasses.replace(FACTS, key_matches=False),
            "its key is not the one that it was made with",
            True,
            id="other key",
        ),
        pytest.param(
            content(key_type="rsa-2048"), "key type differs (rsa-2048, wanted ecdsa-p256)", True, id="key type"
        ),
        pytest.param(
            content(common_name="m2"), "common name differs (m2, wanted m1)", True, id="subject of another host"
        ),
        pytest.param(content(organizations=("a",)), "organizations differ (+b)", True, id="organization"),
        pytest.param(content(dns=("m1",)), "names differ (+localhost)", False, id="name added"),
        pytest.param(
            content(addresses=("127.0.0.1", "192.0.2.9")),
            "names differ (+192.0.2.1, -192.0.2.9)",
            True,
            id="address changed",
        ),
        pytest.param(content(usages=("client",)), "usages differ (+server)", False, id="usage"),
        pytest.param(content(issuer="old"), "issuer differs", True, id="rotated authority"),
        pytest.param(content(chain=("x",)), "intermediate authorities differ", False, id="chain"),
        pytest.param(content(not_after=NOW + 59 * p.DAY), "it expires on ", False, id="expires soon"),
        pytest.param(content(not_after=NOW - p.DAY), "it expired on ", False, id="expired"),
        pytest.param(
            content(dns=("m1",), usages=("client",)),
            "names differ (+localhost); usages differ (+server)",
            False,
            id="two reasons",
        ),
    ],
)
def test_reasons_for_a_new_certificate(facts: p.CertificateFacts, sentence: str, rekey: bool) -> None:
    step = plan(facts)
    assert step is not None
    assert sentence in str(step)
    assert step.signs
    assert step.rekey is rekey


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        pytest.param(
            {"certificate": p.FileAttributes("x", "0600", "etcd", "etcd")},
            "certificate: mode is 0600, wanted 0644",
            id="mode",
        ),
        pytest.param(
            {"key": p.FileAttributes("y", "0640", "etcd", "etcd")},
            "key: mode is 0640, wanted 0600",
            id="key readable for the group",
        ),
        pytest.param(
            {"key": p.FileAttributes("y", "0600", "root", "root")},
            "key: owner is root, wanted etcd; key: group is",
            id="owner",
        ),
    ],
)
def test_wrong_owner_or_mode_needs_no_new_certificate(changes: dict[str, Any], reason: str) -> None:
    step = plan(dataclasses.replace(FACTS, **changes))
    assert step is not None
    assert str(step).startswith("set owner and mode of /etc/etcd/pki/server.crt: ")
    assert reason in str(step)
    assert not step.signs


def renewal(
    facts: p.CertificateFacts, *, requested: bool = False, wanted: c.Certificate = WANTED
) -> Optional[tuple[c.Certificate, p.CertificateStep]]:
    return p.plan_renewal(wanted, facts, issuer=ISSUER, now=NOW, renew_before_days=60, requested=requested)


SOON: dict[str, Any] = {"not_after": NOW + 59 * p.DAY}


@pytest.mark.parametrize(
    "facts",
    [
        pytest.param(FACTS, id="up to date"),
        pytest.param(p.CertificateFacts(), id="not installed yet"),
        pytest.param(dataclasses.replace(FACTS, recorded=False), id="not recorded"),
        pytest.param(dataclasses.replace(FACTS, content=None), id="damaged"),
        pytest.param(
            dataclasses.replace(FACTS, key=p.FileAttributes("y", "0640", "etcd", "etcd")), id="mode of the key"
        ),
        pytest.param(content(addresses=("192.0.2.9",)), id="other address"),
        pytest.param(content(common_name="m2"), id="other subject"),
        pytest.param(content(issuer="old"), id="other CA"),
        pytest.param(content(not_before=NOW, not_after=NOW + 1000 * p.DAY), id="valid for longer than wanted"),
        pytest.param(
            content(not_before=NOW - 10 * p.DAY, not_after=NOW + 20 * p.DAY), id="valid for shorter than wanted"
        ),
    ],
)
def test_renewal_ignores_changes_of_the_definition(facts: p.CertificateFacts) -> None:
    assert renewal(facts) is None


@pytest.mark.parametrize(
    ("facts", "requested", "reason", "rekey"),
    [
        pytest.param(content(**SOON), False, "it expires on 2027-03-15", False, id="expires soon"),
        pytest.param(content(not_after=NOW - p.DAY), False, "it expired on 2027-01-14", False, id="expired"),
        pytest.param(FACTS, True, "its renewal was requested", False, id="requested"),
        pytest.param(content(**SOON, issuer="old"), False, "it expires on 2027-03-15", True, id="other CA"),
        pytest.param(
            dataclasses.replace(FACTS, key_matches=False), True, "its key is not the one", True, id="other key"
        ),
    ],
)
def test_reasons_for_a_renewal(facts: p.CertificateFacts, requested: bool, reason: str, rekey: bool) -> None:
    planned = renewal(facts, requested=requested)
    assert planned is not None
    assert planned[0] == WANTED
    assert reason in str(planned[1])
    assert planned[1].rekey is rekey


def test_renewal_keeps_the_names_and_the_type_of_key() -> None:
    wanted = dataclasses.replace(WANTED, dns=("new",), addresses=("192.0.2.9",), key_type="rsa-2048", days=30)
    planned = renewal(content(**SOON), wanted=wanted)
    assert planned is not None
    assert planned[0] == dataclasses.replace(WANTED, days=30)
    assert not planned[1].rekey


@pytest.mark.parametrize(
    ("changes", "problem"),
    [
        pytest.param({"common_name": "admin"}, r"common name differs \(admin, wanted m1\)", id="other user"),
        pytest.param(
            {"organizations": ("a", "b", "system:masters")},
            r"organizations differ \(-system:masters\)",
            id="other group",
        ),
        pytest.param({"usages": ("client",)}, r"usages differ \(\+server\)", id="other usage"),
        pytest.param({"issuer": ""}, "no trusted authority signed it", id="unknown CA"),
    ],
)
def test_certificate_of_another_user_is_not_renewed(changes: dict[str, Any], problem: str) -> None:
    """A compromised host can send any certificate. It must not get a new one for another user."""
    with pytest.raises(
        c.CertificateError,
        match=rf"was not renewed, although it expires on 2027-03-15: {problem}\. Run the playbook site",
    ):
        renewal(content(**SOON, **changes))


@pytest.mark.parametrize(
    ("days_left", "days", "before", "issuer_days_left", "renews"),
    [
        pytest.param(61, 365, 60, 3000, False, id="valid for long enough"),
        pytest.param(59, 365, 60, 3000, True, id="expires soon"),
        pytest.param(16, 30, 60, 3000, False, id="short validity, before half has passed"),
        pytest.param(14, 30, 60, 3000, True, id="short validity, after half of it"),
        pytest.param(180, 365, c.RENEW_BEFORE_DAYS, 3000, True, id="by default after half a year"),
        pytest.param(10, 365, 60, 10, False, id="CA expires at the same time"),
        pytest.param(10, 365, 60, 20, True, id="CA expires a little later"),
        pytest.param(-1, 365, 60, -1, False, id="CA expired too"),
    ],
)
def test_renewal_before_the_expiry(
    days_left: float, days: float, before: float, issuer_days_left: float, renews: bool
) -> None:
    expires_soon = p.expires_soon(
        NOW + days_left * p.DAY,
        days=days,
        renew_before_days=before,
        issuer_ends=NOW + issuer_days_left * p.DAY,
        now=NOW,
    )
    assert expires_soon is renews


def test_existing_certificate_is_replaced_if_the_ca_does_not_exist_yet() -> None:
    step = plan(FACTS, issuer=None)
    assert step is not None
    assert "issuer differs" in step.reasons


@pytest.mark.parametrize(
    ("file", "digest", "reasons"),
    [
        pytest.param(p.FileAttributes("d", "0644", "root", "root"), "d", None, id="up to date"),
        pytest.param(None, "d", ("it is missing",), id="missing"),
        pytest.param(None, None, ("it is missing",), id="missing, CA does not exist yet"),
        pytest.param(
            p.FileAttributes("e", "0644", "root", "root"), "d", ("the trusted authorities differ",), id="other content"
        ),
        pytest.param(p.FileAttributes("d", "0600", "root", "root"), "d", ("mode is 0600, wanted 0644",), id="mode"),
    ],
)
def test_bundle(file: Optional[p.FileAttributes], digest: Optional[str], reasons: Optional[tuple[str, ...]]) -> None:
    step = p.plan_trust(c.parse_trust({"path": "/etc/ca.crt", "authorities": ["etcd"]}), file, digest)
    assert (step.reasons if step else None) == reasons


@pytest.mark.parametrize(
    ("days_left", "issuer", "renews"),
    [
        pytest.param(364, ISSUER, True, id="issued by an earlier version"),
        pytest.param(3000, ISSUER, False, id="expires with its CA"),
        pytest.param(10, dataclasses.replace(ISSUER, not_after=NOW + 10 * p.DAY), False, id="CA expires soon"),
        pytest.param(364, dataclasses.replace(ISSUER, can_sign=False), False, id="key of the CA is lost"),
    ],
)
def test_certificate_that_lasts_as_long_as_its_ca(days_left: int, issuer: p.Issuer, renews: bool) -> None:
    wanted = c.parse_certificate({**ENTRY, "days": 0})
    step = plan(content(not_after=NOW + days_left * p.DAY), wanted=wanted, issuer=issuer)
    assert bool(step) is renews
    assert not (step and step.rekey)
