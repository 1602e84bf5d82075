"""A program with an OAuth client, and a team member who consents to it."""

import hashlib
from typing import Any
from urllib.parse import parse_qsl, urlencode, urlsplit

from requests_oauth2client import OAuth2Client

from support import wire
from support.console import Person, base64url
from support.demo import Demo, address
from support.money import operate

METADATA = "/.well-known/oauth-authorization-server"
# Never visited.
RETURN = "https://app.example/back?shop=1"
VERIFIER = "verifier-" * 6
PKCE = {
    "code_challenge": base64url(hashlib.sha256(VERIFIER.encode()).digest()),
    "code_challenge_method": "S256",
}


def query_of(url: str) -> dict[str, str]:
    return dict(parse_qsl(urlsplit(url).query))


def consent(person: Person, url: str) -> str:
    """The address to which the consent page leads after "Allow"."""
    form = {"request": urlsplit(url).query, "account": person.merchant}
    return person.must("POST", "/oauth/grants", form)["redirect"]


class App:
    """Registered by an operator; `options` are further ones of `sunny oauth create`."""

    def __init__(self, demo: Demo, merchant: str, *options: object, scope: str = "read_write"):
        terms = ["--name", "Books", "--scope", scope, "--redirect-uri", RETURN, *options]
        made = operate(demo, "oauth", "create", merchant, *terms)
        self.demo, self.id, self.secret = demo, made["client"]["id"], made.get("client_secret")

    def library(self, **options: Any) -> OAuth2Client:
        own = {"client_id": self.id, "client_secret": self.secret, "redirect_uri": RETURN}
        return OAuth2Client.from_discovery_endpoint(
            self.demo.base + METADATA, testing=True, **own, **options
        )

    def query(self, **changes: str) -> str:
        usual = {"client_id": self.id, "response_type": "code", "redirect_uri": RETURN}
        return urlencode(usual | PKCE | changes)

    def code(self, person: Person, **changes: str) -> str:
        return query_of(consent(person, "?" + self.query(**changes)))["code"]

    def ask(self, grant: str, node: int = 0, **form: str) -> wire.Answer:
        form |= {"grant_type": grant, "client_id": self.id, "client_secret": self.secret}
        return wire.send(address(self.demo.nodes[node]["http"]), "POST", "/oauth/token", form)

    def exchange(self, code: str, node: int = 0, **changes: str) -> wire.Answer:
        form = {"code": code, "code_verifier": VERIFIER, "redirect_uri": RETURN}
        return self.ask("authorization_code", node, **form | changes)

    def tokens(self, person: Person | None = None, **changes: str) -> dict[str, Any]:
        """For a person's merchant, or else for its own."""
        if person:
            answer = self.exchange(self.code(person, **changes))
        else:
            answer = self.ask("client_credentials", 0, **changes)
        assert answer.status == 200, answer.body
        return answer.json
