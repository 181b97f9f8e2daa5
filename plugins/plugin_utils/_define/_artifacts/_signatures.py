# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: who signs the releases of a package, and the calls of cosign and gpgv that verify it.

Identities and keys are part of the collection. No download can name its own signer.
"""

from __future__ import annotations

import base64
import dataclasses
import json
import os
import posixpath
import re
import shutil
import subprocess
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils._artifacts._download import redact_url
from ....module_utils._artifacts._plan import Artifact, ArtifactError
from ..._common._formats import _x509

COSIGN = "cosign"
GPGV = "gpgv"
GOOGLE_ISSUER = "https://accounts.google.com"
GITHUB_ISSUER = "https://token.actions.githubusercontent.com"
COMMAND_TIMEOUT = 300
SKIP_ADVICE = "To rely on HTTPS alone, pin this version with -e pin_signatures=skip."


@dataclasses.dataclass(frozen=True)
class Signer:
    """Who signs the files of a package.

    Attributes:
        identity: the subject of a certificate of Sigstore, with {version}. Without an issuer, the name of a file with
            OpenPGP keys.
        issuer: the OIDC provider that vouches for the identity.
        files: the URL of each file that the tool needs, by what it holds. {url} and {directory} are those of the
            signed file.
            A registry has the signatures of its images itself.
    """

    identity: str
    issuer: str = ""
    files: Mapping[str, str] = dataclasses.field(default_factory=dict)

    @property
    def tool(self) -> str:
        return COSIGN if self.issuer else GPGV

    def format_identity(self, version: str) -> str:
        return self.identity.format(version=version) if self.issuer else f"a key in {self.identity}"


_NEW_BUNDLE_FIELDS = ("mediaType", "verificationMaterial", "messageSignature", "dsseEnvelope")
_OLD_BUNDLE_FIELDS = ("base64Signature", "cert", "rekorBundle")

# It signs each image that enters registry.k8s.io.
_IMAGE_PROMOTER = Signer("krel-trust@k8s-releng-prod.iam.gserviceaccount.com", GOOGLE_ISSUER)

SIGNERS: Mapping[str, Signer] = {
    # https://kubernetes.io/docs/tasks/administer-cluster/verify-signed-artifacts/
    "kubernetes": Signer(
        "krel-staging@k8s-releng-prod.iam.gserviceaccount.com",
        GOOGLE_ISSUER,
        {"signature": "{url}.sig", "certificate": "{url}.cert"},
    ),
    # One attestation has the digests of all archives.
    "containerd": Signer(
        "https://github.com/containerd/containerd/.github/workflows/release.yml@refs/tags/v{version}",
        GITHUB_ISSUER,
        {"bundle": "{directory}/containerd-{version}-attestation.intoto.jsonl"},
    ),
    "runc": Signer("runc.asc", files={"signature": "{url}.asc"}),
    "crio": Signer(
        "https://github.com/cri-o/packaging/.github/workflows/obs.yml@refs/heads/main",
        GITHUB_ISSUER,
        {"bundle": "{url}.bundle"},
    ),
    "otelcol_contrib": Signer(
        "https://github.com/open-telemetry/opentelemetry-collector-releases/.github/workflows/base-release.yaml@refs/tags/v{version}",
        GITHUB_ISSUER,
        {"bundle": "{url}.sigstore.json"},
    ),
    **dict.fromkeys(("coredns", "kube_network_policies", "metrics_server", "pause"), _IMAGE_PROMOTER),
}


def find_installed_tools() -> list[str]:
    return [tool for tool in (COSIGN, GPGV) if shutil.which(tool)]


def verify_file(signer: Signer, artifact: Artifact, path: Path, *, read: Callable[[str], bytes], keys: Path) -> None:
    """Verify the download of an artifact.

    Args:
        signer: who must have signed it.
        artifact: has the URL and the version.
        path: the download, in a directory of its own.
        read: returns the content of a URL; empty if the server lacks it.
        keys: the directory of the OpenPGP keys.
    """
    files = {}
    for name, template in signer.files.items():
        url = template.format(url=artifact.url, directory=posixpath.dirname(artifact.url), version=artifact.version)
        content = read(url)
        if not content:
            raise ArtifactError(
                f"Upstream signs {artifact.package}, but {redact_url(url)} is missing. Try again later. {SKIP_ADVICE}"
            )
        files[name] = content
    if signer.tool == GPGV:
        signature = path.with_name("signature")
        signature.write_bytes(files["signature"])
        reason = _run_gpgv(path, signature, keys=keys / signer.identity)
    else:
        bundle = path.with_name("bundle")
        bundle.write_text(json.dumps(_build_bundle(files, artifact)), encoding="utf-8")
        reason = _run_cosign(["verify-blob", f"--bundle={bundle}", str(path)], signer, version=artifact.version)
    _raise_if_invalid(reason, redact_url(artifact.url), signer, version=artifact.version)


def verify_image(signer: Signer, reference: str, *, version: str) -> None:
    """Verify an image, which is named by its digest."""
    reason = _run_cosign(["verify", reference], signer, version=version)
    _raise_if_invalid(reason, reference, signer, version=version)


def _raise_if_invalid(reason: str, subject: str, signer: Signer, *, version: str) -> None:
    if not reason:
        return
    if signer.tool == COSIGN:
        advice = "If cosign cannot reach Sigstore, let it connect to tuf-repo-cdn.sigstore.dev and rekor.sigstore.dev"
    else:
        advice = "If the key is new or has expired, update the collection"
    raise ArtifactError(
        f"{subject} has no valid signature of {signer.format_identity(version)}. "
        f"{signer.tool} says: {reason.rstrip('.')}.\n{advice}. Otherwise do not use this file. {SKIP_ADVICE}"
    )


def _build_bundle(files: Mapping[str, bytes], artifact: Artifact) -> dict[str, Any]:
    """Return a Sigstore bundle with only the known fields. cosign tells its two formats apart.

    cosign 3.1 deprecates the options for a separate signature and certificate, so these become a bundle too.
    The older format may have a key in place of a certificate, and cosign then ignores the identity.
    """
    try:
        if "bundle" in files:
            bundle = json.loads(files["bundle"])
        else:
            bundle = {"base64Signature": files["signature"].decode().strip(), "cert": files["certificate"].strip()}
        is_new_format = "mediaType" in bundle
        if not is_new_format:
            bundle["cert"] = _extract_certificate(bundle["cert"])
        fields = _NEW_BUNDLE_FIELDS if is_new_format else _OLD_BUNDLE_FIELDS
        return {name: bundle[name] for name in fields if name in bundle}
    except (LookupError, TypeError, ValueError, _x509.X509Error) as error:
        raise ArtifactError(
            f"The signature of {redact_url(artifact.url)} is not a Sigstore bundle with a certificate. Do not use this file."
        ) from error


def _extract_certificate(encoded: str | bytes) -> str:
    """Encode only the first certificate again, because cosign skips a damaged one and takes a key that follows it."""
    if not _x509.HAS_LIBRARY:
        raise ArtifactError(_x509.MISSING_LIBRARY)
    certificates = _x509.read_bundle(base64.b64decode(encoded, validate=True))
    return base64.b64encode(_x509.dump_bundle(certificates[:1]).encode()).decode()


def _run_cosign(arguments: Sequence[str], signer: Signer, *, version: str) -> str:
    """Return why the signature is not valid; empty if it is."""
    result = _run(
        [
            COSIGN,
            *arguments,
            f"--certificate-identity={signer.format_identity(version)}",
            f"--certificate-oidc-issuer={signer.issuer}",
        ]
    )
    return _extract_error(result) if result.returncode else ""


def _run_gpgv(path: Path, signature: Path, *, keys: Path) -> str:
    """Return why the signature is not valid; empty if it is.

    gpgv reads only binary keys, and its exit code accepts expired and revoked ones.
    """
    blocks = re.findall(
        r"^-----BEGIN PGP PUBLIC KEY BLOCK-----\n(?:.+\n)*\n([\w+/=\n]+?)\n[=-]", keys.read_text(encoding="utf-8"), re.M
    )
    keyring = path.with_name("keys.gpg")
    keyring.write_bytes(b"".join(map(base64.b64decode, blocks)))
    result = _run(
        [GPGV, f"--homedir={path.parent}", f"--keyring={keyring}", "--status-fd=1", str(signature), str(path)]
    )
    statuses = re.findall(r"^\[GNUPG:\] (\w+)", result.stdout, re.M)
    if {"EXPKEYSIG", "REVKEYSIG", "EXPSIG"}.intersection(statuses):
        return "the key or the signature has expired, or the key is revoked"
    if result.returncode == 0 and "GOODSIG" in statuses:
        return ""
    return _extract_error(result)


def _run(command: Sequence[str]) -> subprocess.CompletedProcess[str]:
    # cosign takes each of its options from such a variable too, also a key.
    environment = {name: value for name, value in os.environ.items() if not name.startswith("COSIGN_")}
    environment["LC_ALL"] = "C"
    try:
        return subprocess.run(
            command,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=COMMAND_TIMEOUT,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise ArtifactError(
            f"{command[0]} did not finish: {error}. Check its installation, and run again. {SKIP_ADVICE}"
        ) from error


def _extract_error(result: subprocess.CompletedProcess[str]) -> str:
    # Further names of a key follow the verdict of gpgv.
    lines = [line for line in result.stderr.splitlines() if line.strip() and " aka " not in line]
    if not lines:
        return f"exit code {result.returncode}"
    return lines[-1].removeprefix("gpgv: ").removeprefix("error during command execution: ").strip()[:1000]
