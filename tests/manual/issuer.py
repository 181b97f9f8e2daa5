"""A real OpenID Connect provider, Glewlwyd, and a user who logs in with a browser.

As a program it is that browser: python -m tests.manual.issuer USER URL
"""

from __future__ import annotations

import contextlib
import json
import shlex
import sqlite3
import ssl
import subprocess
import sys
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from tests import certificates
from tests.cluster.lab_command import ROOT
from tests.cluster.wait import wait_until

CLIENT = "kubernetes"
# Where kubelogin waits for the browser.
REDIRECTS = ["http://localhost:8000", "http://localhost:18000"]
SCOPES = ["openid", "email", "groups", "profile", "offline_access"]
PASSWORD = "password"  # also that of the administrator in a new database
SCHEMA = Path("/usr/share/dbconfig-common/data/glewlwyd/install/sqlite3")
CONFIGURATION = """
port={port}
bind_address="{address}"
external_url="https://{address}:{port}"
login_url="login.html"
static_files_path="{directory}/pages/"
static_files_mime_types=({{extension=".html"; mime_type="text/html"}})
api_prefix="api"
log_mode="console"
log_level="WARNING"
cookie_secure=1
session_key="session"
admin_scope="g_admin"
profile_scope="g_profile"
user_module_path="/usr/lib/glewlwyd/user"
user_middleware_module_path="{directory}/none"
client_module_path="/usr/lib/glewlwyd/client"
user_auth_scheme_module_path="/usr/lib/glewlwyd/scheme"
plugin_module_path="/usr/lib/glewlwyd/plugin"
use_secure_connection=true
secure_connection_key_file="{key}"
secure_connection_pem_file="{certificate}"
hash_algorithm="SHA512"
database={{type="sqlite3"; path="{directory}/glewlwyd.db"}}
"""


def url(address: str, port: int) -> str:
    return f"https://{address}:{port}/api/oidc"


def log_in(server: str, user: str, context: ssl.SSLContext) -> Callable[..., None]:
    """Returns a function that sends a request in the session of this user, and follows its redirects."""
    handlers = (
        urllib.request.ProxyHandler({}),
        urllib.request.HTTPSHandler(context=context),
        urllib.request.HTTPCookieProcessor(),
    )
    opener = urllib.request.build_opener(*handlers)

    def send(path: str, body: Any = None, method: str | None = None) -> None:
        address, data = urllib.parse.urljoin(server, path), body and json.dumps(body).encode()
        request = urllib.request.Request(address, data, {"Content-Type": "application/json"}, method=method)  # noqa: S310 - our own server
        opener.open(request, timeout=30).close()

    send("/api/auth/", {"username": user, "password": PASSWORD})
    return send


def _plugin(issuer: str) -> dict[str, Any]:
    key = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    public = key.public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
    parameters = {
        "iss": issuer,
        "jwt-type": "rsa",
        "jwt-key-size": "256",
        "key": certificates.key_pem(key).decode(),
        "cert": public.decode(),
        "jwks-show": True,
        "auth-type-code-enabled": True,
        "auth-type-refresh-enabled": True,
        "pkce-allowed": True,
        "allowed-scope": SCOPES,
        "subject-type": "public",
        "email-claim": "mandatory",
        "claims": [{"name": "groups", "user-property": "groups", "mandatory": True}],
    }
    return {"module": "oidc", "name": "oidc", "display_name": "OIDC", "parameters": parameters}


@contextlib.contextmanager
def run_issuer(
    directory: Path,
    *,
    address: str,
    port: int,
    certificate: str,
    key: str,
    users: Mapping[str, list[str]],
    redirects: Sequence[str] = REDIRECTS,
    client_secrets: Mapping[str, str] | None = None,
) -> Iterator[None]:
    """Run the provider during the block.

    `users` has the groups of each user. `client_secrets` adds confidential clients to the public one.
    """
    (directory / "none").mkdir(parents=True)
    (directory / "pages").mkdir()
    (directory / "pages/login.html").write_text("The tests send the requests of this page.", encoding="utf-8")
    with contextlib.closing(sqlite3.connect(directory / "glewlwyd.db")) as database:
        database.executescript(SCHEMA.read_text(encoding="utf-8"))
        groups = {"multiple": True, "read": True, "write": True}
        parameters = {"use-glewlwyd-connection": True, "data-format": {"groups": groups}}
        database.execute("UPDATE g_user_module_instance SET gumi_parameters = ?", [json.dumps(parameters)])
        database.commit()
    configuration = directory / "glewlwyd.conf"
    text = CONFIGURATION.format(directory=directory, address=address, port=port, certificate=certificate, key=key)
    configuration.write_text(text, encoding="utf-8")
    issuer, context = url(address, port), ssl.create_default_context(cafile=certificate)
    with subprocess.Popen(["glewlwyd", f"--config-file={configuration}"]) as server:
        try:
            send = wait_until("Glewlwyd", lambda: log_in(issuer, "admin", context), within=60)
            for scope in SCOPES[1:]:
                send("/api/scope/", {"name": scope, "password_required": True})
            send("/api/mod/plugin/", _plugin(issuer))
            flows = {"authorization_type": ["code", "refresh_token"], "redirect_uri": list(redirects)}
            public = {"confidential": False, "token_endpoint_auth_method": ["none"]}
            send("/api/client/", {"client_id": CLIENT, **public, **flows})
            confidential = {"confidential": True, "token_endpoint_auth_method": ["client_secret_basic"]}
            for name, secret in (client_secrets or {}).items():
                send("/api/client/", {"client_id": name, "password": secret, **confidential, **flows})
            for name, groups_of_user in users.items():
                details = {"email": f"{name}@example.com", "scope": SCOPES, "groups": groups_of_user}
                send("/api/user/", {"username": name, "password": PASSWORD, **details})
            yield
        finally:
            server.kill()


def workstation(home: Path, *, user: str, certificate: str, path: str) -> dict[str, str]:
    """Create the home of a user. Returns the environment in which its browser logs in, and trusts the provider."""
    browser = home / "bin/xdg-open"
    browser.parent.mkdir(parents=True)
    command = shlex.join([sys.executable, "-m", "tests.manual.issuer", user])
    browser.write_text(f'#!/bin/sh\ncd {shlex.quote(str(ROOT))} && exec {command} "$1"\n', encoding="utf-8")
    browser.chmod(0o755)
    return {"HOME": str(home), "KUBECONFIG": "", "PATH": f"{browser.parent}:{path}", "SSL_CERT_FILE": certificate}


def allow_client(page: str, send: Callable[..., object]) -> str:
    """Allow the client that has led to this address of the login page. Returns the way back to it."""
    query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(page).query))
    send(f"/api/auth/grant/{query['client_id']}", {"scope": query["scope"]}, "PUT")
    return query["callback_url"] + "&g_continue"


def browse(user: str, start: str) -> None:
    """Send the requests of Glewlwyd's login page: log in, allow the client, and return to it."""
    # kubelogin redirects to the provider, and that to its login page, which has the way back in its address.
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(start, timeout=30) as response:
        page = response.url
    send = log_in(page, user, ssl.create_default_context())
    send(allow_client(page, send))


if __name__ == "__main__":
    browse(*sys.argv[1:])
