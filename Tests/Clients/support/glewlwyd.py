"""Debian's Glewlwyd, a real OpenID Connect provider, on the loopback."""

import json
import secrets
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import requests
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    PublicFormat,
)

from support.made_cluster import free_ports
from support.waiting import eventually

# The Makefile unpacks the package here.
ROOT = Path(sys.prefix) / "debian/usr"
# That of the administrator in a new database, and of every user of the tests.
PASSWORD = "password"
SCOPES = ["openid", "email", "profile"]


class Glewlwyd:
    """Demands PKCE and the client's secret. Its ID tokens have the claim `groups`."""

    def __init__(self, port: int):
        self.api = f"http://127.0.0.1:{port}/api"
        self.issuer = f"{self.api}/oidc"
        self._admin = eventually(lambda: self._sign_in("admin"))
        for scope in SCOPES[1:]:
            self._must("POST", "/scope/", {"name": scope, "password_required": False})
        self._must("POST", "/mod/plugin/", self._plugin("ecdsa"))

    def _sign_in(self, name: str) -> requests.Session:
        session = requests.Session()
        session.trust_env = False
        session.headers["Connection"] = "close"
        try:
            answer = session.post(
                f"{self.api}/auth/", json={"username": name, "password": PASSWORD}
            )
        except requests.ConnectionError as error:
            raise AssertionError("Glewlwyd does not listen") from error
        assert answer.ok, answer.text
        return session

    def _must(self, method: str, path: str, body: Any = None) -> None:
        answer = self._admin.request(method, self.api + path, json=body)
        assert answer.ok, (path, answer.status_code, answer.text)

    def _plugin(self, kind: str) -> dict[str, Any]:
        key: Any = (
            rsa.generate_private_key(65537, 2048)
            if kind == "rsa"
            # A fixed one, so that no run meets a coordinate that begins with a zero byte.
            else ec.derive_private_key(3**160, ec.SECP256R1())
        )
        public = key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo)
        parameters = {
            "iss": self.issuer,
            "jwt-type": kind,
            "jwt-key-size": "256",
            "key": key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()).decode(),
            "cert": public.decode(),
            "jwks-show": True,
            "access-token-duration": 600,
            "refresh-token-duration": 600,
            "code-duration": 600,
            "auth-type-code-enabled": True,
            "pkce-allowed": True,
            "pkce-required": True,
            "subject-type": "public",
            "allowed-scope": SCOPES,
            "name-claim": "mandatory",
            "email-claim": "mandatory",
            "claims": [{"name": "groups", "user-property": "groups", "mandatory": True}],
        }
        return {"module": "oidc", "name": "oidc", "enabled": True, "parameters": parameters}

    def rotate_key(self) -> None:
        """Withdraws its key, and signs by RS256 from now on."""
        self._must("PUT", "/mod/plugin/oidc", self._plugin("rsa"))
        self._must("PUT", "/mod/plugin/oidc/reset")

    def add_client(self, *redirect_uris: str) -> tuple[str, str]:
        """Returns its id and its secret."""
        name, secret = f"sunny-{secrets.token_hex(4)}", f"s{secrets.token_urlsafe(24)}"
        client = {
            "client_id": name,
            "client_secret": secret,
            "confidential": True,
            "enabled": True,
            "scope": [],
            "redirect_uri": redirect_uris,
            "authorization_type": ["code"],
            "token_endpoint_auth_method": ["client_secret_basic"],
        }
        self._must("POST", "/client/", client)
        return name, secret

    def _user(self, name: str, groups: list[str], email: str) -> dict[str, Any]:
        return {
            "username": name,
            "name": name.title(),
            "email": email or f"{name}@corp.example",
            "password": PASSWORD,
            "enabled": True,
            "scope": [*SCOPES, "g_profile"],
            "groups": groups,
        }

    def add_user(self, name: str, groups: list[str], email: str = "") -> None:
        self._must("POST", "/user/", self._user(name, groups, email))

    def change_user(self, name: str, groups: list[str], email: str = "") -> None:
        self._must("PUT", f"/user/{name}", self._user(name, groups, email))

    def authorize(self, url: str, name: str) -> str:
        """Makes the calls of Glewlwyd's login page; returns the address that it sends back to."""
        assert url.startswith(self.issuer), url
        asked = parse_qs(urlsplit(url).query)
        with self._sign_in(name) as session:
            grant = f"{self.api}/auth/grant/{asked['client_id'][0]}"
            session.put(grant, json={"scope": asked["scope"][0]}).raise_for_status()
            answer = session.get(f"{url}&g_continue", allow_redirects=False)
        assert answer.status_code == 302, answer.text
        return answer.headers["Location"]


def _make_database(path: Path) -> None:
    users = {
        "use-glewlwyd-connection": True,
        "pbkdf2-iterations": 1000,
        "data-format": {"groups": {"multiple": True, "read": True, "write": True}},
    }
    schema = (ROOT / "share/dbconfig-common/data/glewlwyd/install/sqlite3").read_text()
    with closing(sqlite3.connect(path)) as database, database:
        database.executescript(f"PRAGMA synchronous = OFF; {schema}")
        database.execute(
            "UPDATE g_user_module_instance SET gumi_parameters = ?", [json.dumps(users)]
        )


@contextmanager
def glewlwyd(folder: Path) -> Iterator[Glewlwyd]:
    folder = folder / "glewlwyd"
    (folder / "empty").mkdir(parents=True)
    _make_database(folder / "state.sqlite")
    [port] = free_ports(1)
    (folder / "conf").write_text(f"""
        port = {port}
        bind_address = "127.0.0.1"
        external_url = "http://127.0.0.1:{port}"
        login_url = "login.html"
        api_prefix = "api"
        log_mode = "file"
        log_level = "DEBUG"
        log_file = "{folder}/log"
        cookie_secure = 0
        admin_scope = "g_admin"
        profile_scope = "g_profile"
        hash_algorithm = "SHA512"
        user_module_path = "{ROOT}/lib/glewlwyd/user"
        user_middleware_module_path = "{folder}/empty"
        client_module_path = "{ROOT}/lib/glewlwyd/client"
        user_auth_scheme_module_path = "{folder}/empty"
        plugin_module_path = "{ROOT}/lib/glewlwyd/plugin"
        database = {{ type = "sqlite3"; path = "{folder}/state.sqlite" }}
    """)
    with subprocess.Popen([ROOT / "bin/glewlwyd", f"--config-file={folder}/conf"]) as process:
        try:
            yield Glewlwyd(port)
        finally:
            process.kill()
