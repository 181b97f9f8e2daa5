"""A Sigstore of the tests, for the real cosign: a CA, both transparency logs, and the TUF repository that names them.

Its servers are files of the stand-in for upstream, under their real names.
"""

from __future__ import annotations

import base64
import datetime
import hashlib
import json
import struct
import time
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from lab import tools
from tests.cluster.upstream import Tunnel, sha256

TUF, REKOR = "tuf-repo-cdn.sigstore.dev", "rekor.sigstore.dev"
PEM, DER = serialization.Encoding.PEM, serialization.Encoding.DER
ISSUER, SCTS = "1.3.6.1.4.1.57264.1.1", "1.3.6.1.4.1.11129.2.4.2"
DAY = datetime.timedelta(days=1)


def cosign() -> Path:
    return tools.find("cosign", package="cosign")


def b64(content):
    return base64.b64encode(content).decode()


def compact(value):
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()


class Key:
    def __init__(self):
        self.private = ec.generate_private_key(ec.SECP256R1())
        self.der, self.pem = (
            self.private.public_key().public_bytes(form, serialization.PublicFormat.SubjectPublicKeyInfo)
            for form in (DER, PEM)
        )
        self.id = hashlib.sha256(self.der).digest()

    def sign(self, content):
        return self.private.sign(content, ec.ECDSA(hashes.SHA256()))


class SearchableLog(Tunnel):
    """Also answers the search of Rekor for the entry of a signature."""

    def do_POST(self):  # noqa: N802 - the name that http.server looks for
        query = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        found = [
            self.server.files.get(f"{REKOR}/{entry['spec'].get('signature', {}).get('content')}")
            for entry in query["entries"]
        ]
        self.command = "GET"
        self.answer(200, {"Content-Type": "application/json"}, b"[%b]" % b",".join(filter(None, found)))


class Sigstore:
    """Signs for any identity.

    Attributes:
        files: what its servers have, by HOST/PATH.
        ca: the key that signs certificates.
        root: the root of its TUF repository, which cosign has to trust.
    """

    def __init__(self, files):
        self.files, self.now = files, datetime.datetime.now(datetime.UTC)
        self.ca, self._ct, self._log = Key(), Key(), Key()
        self._name = x509.Name.from_rfc4514_string("CN=sigstore,O=test")
        ca = self._builder(self.ca, self._name, signs_certificates=True).add_extension(
            x509.BasicConstraints(ca=True, path_length=1), True
        )
        self._certificate = ca.sign(self.ca.private, hashes.SHA256())
        self.root = self._publish_trust()

    def sign(self, content, identity, issuer):
        """The signature of a file in each of its forms, by the suffix of their names."""
        key = Key()
        certificate, signature = self._issue(key, identity, issuer), key.sign(content)
        pem = b64(certificate.public_bytes(PEM))
        spec = {"data": {"hash": {"algorithm": "sha256", "value": sha256(content)}}}
        logged = self._enter(
            "hashedrekord", {**spec, "signature": {"content": b64(signature), "publicKey": {"content": pem}}}
        )
        self.files[f"{REKOR}/{b64(signature)}"] = compact(
            {logged["verification"]["inclusionProof"]["rootHash"]: logged}
        )
        promise = {"SignedEntryTimestamp": logged["verification"]["signedEntryTimestamp"], "Payload": {**logged}}
        del promise["Payload"]["verification"]
        message = {
            "messageDigest": {"algorithm": "SHA2_256", "digest": b64(hashlib.sha256(content).digest())},
            "signature": b64(signature),
        }
        return {
            ".sig": b64(signature).encode(),
            ".cert": pem.encode(),
            ".bundle": compact({"base64Signature": b64(signature), "cert": pem, "rekorBundle": promise}),
            ".sigstore.json": self._bundle(certificate, logged, "hashedrekord", messageSignature=message),
        }

    def attest(self, files, identity, issuer):
        """The provenance of some files, as GitHub Actions writes it."""
        key, kind = Key(), "application/vnd.in-toto+json"
        subjects = [{"name": name, "digest": {"sha256": sha256(content)}} for name, content in files.items()]
        about = {
            "_type": "https://in-toto.io/Statement/v1",
            "predicateType": "https://slsa.dev/provenance/v1",
            "predicate": {},
        }
        payload = compact({**about, "subject": subjects})
        certificate = self._issue(key, identity, issuer)
        signature = b64(key.sign(b"DSSEv1 %d %b %d %b" % (len(kind), kind.encode(), len(payload), payload)))
        envelope = {"payload": b64(payload), "payloadType": kind, "signatures": [{"sig": signature}]}
        spec = {
            name: {"algorithm": "sha256", "value": sha256(data)}
            for name, data in (("envelopeHash", compact(envelope)), ("payloadHash", payload))
        }
        logged = self._enter(
            "dsse", {**spec, "signatures": [{"signature": signature, "verifier": b64(certificate.public_bytes(PEM))}]}
        )
        return self._bundle(certificate, logged, "dsse", dsseEnvelope=envelope) + b"\n"

    def sign_image(self, repository, digest, identity, issuer):
        """Put the signature beside an image. The repository is given as HOST/v2/NAME."""
        about = {
            "identity": {"docker-reference": repository.replace("/v2", "")},
            "image": {"docker-manifest-digest": f"sha256:{digest}"},
        }
        payload = compact({"critical": {**about, "type": "cosign container image signature"}, "optional": None})
        signed = json.loads(self.sign(payload, identity, issuer)[".bundle"])
        notes = {
            "dev.cosignproject.cosign/signature": signed["base64Signature"],
            "dev.sigstore.cosign/certificate": base64.b64decode(signed["cert"]).decode(),
            "dev.sigstore.cosign/bundle": json.dumps(signed["rekorBundle"]),
        }

        def blob(kind, content):
            self.files[f"{repository}/blobs/sha256:{sha256(content)}"] = content
            return {
                "mediaType": f"application/vnd.{kind}.v1+json",
                "digest": f"sha256:{sha256(content)}",
                "size": len(content),
            }

        layer = {**blob("dev.cosign.simplesigning", payload), "annotations": notes}
        manifest = {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "layers": [layer]}
        self.files[f"{repository}/manifests/sha256-{digest}.sig"] = compact(
            {**manifest, "config": blob("oci.image.config", b"{}")}
        )

    def _builder(self, key, subject, *, signs_certificates):
        usage = x509.KeyUsage(not signs_certificates, *[False] * 4, signs_certificates, *[False] * 3)
        builder = x509.CertificateBuilder(self._name, subject, key.private.public_key(), x509.random_serial_number())
        return builder.not_valid_before(self.now - DAY).not_valid_after(self.now + DAY).add_extension(usage, True)

    def _issue(self, key, identity, issuer):
        """A certificate with the promise of the certificate transparency log, see RFC 6962."""
        name = x509.UniformResourceIdentifier(identity) if identity.startswith("https:") else x509.RFC822Name(identity)
        builder = (
            self._builder(key, x509.Name([]), signs_certificates=False)
            .add_extension(x509.SubjectAlternativeName([name]), True)
            .add_extension(x509.ExtendedKeyUsage([x509.ExtendedKeyUsageOID.CODE_SIGNING]), False)
            .add_extension(x509.UnrecognizedExtension(x509.ObjectIdentifier(ISSUER), issuer.encode()), False)
        )
        first, moment = builder.sign(self.ca.private, hashes.SHA256()).tbs_certificate_bytes, int(time.time() * 1000)
        signature = self._ct.sign(
            struct.pack(">BBQH", 0, 0, moment, 1) + self.ca.id + len(first).to_bytes(3) + first + b"\0\0"
        )
        promise = b"\0" + self._ct.id + struct.pack(">QHBBH", moment, 0, 4, 3, len(signature)) + signature
        value = struct.pack(">BBHH", 4, len(promise) + 4, len(promise) + 2, len(promise)) + promise
        return builder.add_extension(x509.UnrecognizedExtension(x509.ObjectIdentifier(SCTS), value), False).sign(
            self.ca.private, hashes.SHA256()
        )

    def _enter(self, kind, spec):
        """An entry of Rekor. Each is the only one of its tree."""
        body = compact({"apiVersion": "0.0.1", "kind": kind, "spec": spec})
        entry = {"body": b64(body), "integratedTime": int(time.time()), "logID": self._log.id.hex(), "logIndex": 0}
        root = hashlib.sha256(b"\0" + body).digest()
        note = f"{REKOR} - 1\n1\n{b64(root)}\n"
        checkpoint = f"{note}\n\N{EM DASH} {REKOR} {b64(self._log.id[:4] + self._log.sign(note.encode()))}\n"
        proof = {"checkpoint": checkpoint, "hashes": [], "logIndex": 0, "rootHash": root.hex(), "treeSize": 1}
        return {
            **entry,
            "verification": {"inclusionProof": proof, "signedEntryTimestamp": b64(self._log.sign(compact(entry)))},
        }

    def _bundle(self, certificate, logged, kind, **content):
        proof = logged["verification"]["inclusionProof"]
        entry = {
            "logIndex": 0,
            "logId": {"keyId": b64(self._log.id)},
            "kindVersion": {"kind": kind, "version": "0.0.1"},
            "integratedTime": logged["integratedTime"],
            "inclusionPromise": {"signedEntryTimestamp": logged["verification"]["signedEntryTimestamp"]},
            "inclusionProof": {
                **proof,
                "rootHash": b64(bytes.fromhex(proof["rootHash"])),
                "checkpoint": {"envelope": proof["checkpoint"]},
            },
            "canonicalizedBody": logged["body"],
        }
        material = {"certificate": {"rawBytes": b64(certificate.public_bytes(DER))}, "tlogEntries": [entry]}
        return compact(
            {"mediaType": "application/vnd.dev.sigstore.bundle.v0.3+json", "verificationMaterial": material, **content}
        )

    def _publish_trust(self):
        valid = {"validFor": {"start": f"{self.now - DAY:%Y-%m-%dT%H:%M:%SZ}"}}

        def log(key):
            public = {"rawBytes": b64(key.der), "keyDetails": "PKIX_ECDSA_P256_SHA_256", **valid}
            return [
                {
                    "baseUrl": f"https://{REKOR}",
                    "hashAlgorithm": "SHA2_256",
                    "publicKey": public,
                    "logId": {"keyId": b64(key.id)},
                }
            ]

        authority = {"certChain": {"certificates": [{"rawBytes": b64(self._certificate.public_bytes(DER))}]}, **valid}
        trusted = {"tlogs": log(self._log), "ctlogs": log(self._ct), "certificateAuthorities": [authority]}
        target = compact({"mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1", **trusted})
        self.files[f"{TUF}/targets/trusted_root.json"] = target
        key = Key()
        public = {"keytype": "ecdsa", "scheme": "ecdsa-sha2-nistp256", "keyval": {"public": key.pem.decode()}}
        # TUF signs canonical JSON, which does not escape line ends.
        name = sha256(compact(public).replace(b"\\n", b"\n"))
        roles = {role: {"keyids": [name], "threshold": 1} for role in ("root", "targets", "snapshot", "timestamp")}
        for role, content in {
            "root": {"consistent_snapshot": False, "keys": {name: public}, "roles": roles},
            "targets": {
                "targets": {"trusted_root.json": {"length": len(target), "hashes": {"sha256": sha256(target)}}}
            },
            "snapshot": {"meta": {"targets.json": {"version": 1}}},
            "timestamp": {"meta": {"snapshot.json": {"version": 1}}},
        }.items():
            signed = {
                "_type": role,
                "spec_version": "1.0.31",
                "version": 1,
                "expires": f"{self.now + DAY:%Y-%m-%dT%H:%M:%SZ}",
                **content,
            }
            signature = key.sign(compact(signed).replace(b"\\n", b"\n")).hex()
            self.files[f"{TUF}/{role}.json"] = compact(
                {"signed": signed, "signatures": [{"keyid": name, "sig": signature}]}
            )
        return self.files[f"{TUF}/root.json"]
