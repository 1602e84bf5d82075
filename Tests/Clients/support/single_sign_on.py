"""A team member's sign-in through an OpenID Connect provider."""

from typing import Any
from urllib.parse import urlsplit

from support import wire
from support.console import Person, Visitor
from support.odd_provider import CLIENT

GROUPS = {"roles[admin]": "leads", "roles[support]": "desk"}


def terms(issuer: str, client: tuple[str, str] = CLIENT) -> dict[str, str]:
    return {"issuer": issuer, "client_id": client[0], "client_secret": client[1], **GROUPS}


class Attempt(Visitor):
    """A browser that has begun to sign in to an owner's team."""

    def __init__(self, owner: Person):
        super().__init__(owner.demo)
        self.url = self.must("POST", "/sso/begin", {"account": owner.merchant})["url"]
        self.first_cookie = self.cookie

    def finish(self, callback: str, node: int = 1) -> wire.Answer:
        """At another node, as behind a load balancer."""
        back, other = urlsplit(callback), Visitor(self.demo, node)
        form = {"account": back.path.split("/")[3], "code": back.query}
        headers = {"Cookie": self.first_cookie, "Host": back.netloc}
        answer = other.send("POST", "/sso/finish", form, headers)
        self.cookie = other.cookie or self.cookie
        return answer


def member(person: Visitor) -> dict[str, Any]:
    return person.must("GET", "/session")["member"]
