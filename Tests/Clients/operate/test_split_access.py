"""OAuth, single sign-on and the firewall's rules after two splits, and after a restart."""

from pathlib import Path

from support import wire
from support.apps import App
from support.console import Authenticator, Person, invite
from support.demo import Demo
from support.money import operate
from support.odd_provider import OddProvider, odd_provider
from support.single_sign_on import Attempt, member, terms
from support.splits import move_twice, moving_merchant
from support.waiting import eventually


def test_access_follows_its_merchant(tmp_path: Path) -> None:
    demo = Demo(tmp_path / "demo")
    try:
        with odd_provider() as provider:
            check_access(demo.start(), provider)
    finally:
        demo.stop()


def check_access(demo: Demo, provider: OddProvider) -> None:
    def status(token: str, agent: str = "shop") -> int:
        headers = {"Authorization": f"Bearer {token}", "User-Agent": agent}
        return wire.send(demo.base, "GET", "/v1/customers", None, headers).status

    shop = moving_merchant(demo)
    owner = Person(demo, invite(demo, shop.id), Authenticator())
    # The cluster's version rises after its start.
    eventually(lambda: owner.post("/sso", terms(provider.issuer)).status == 200, within=60)
    ada = Attempt(owner)
    assert ada.finish(provider.authorize(ada.url), node=0).status == 200

    app, revoked = App(demo, shop.id), App(demo, shop.id)
    own, granted, dead = app.tokens(), app.tokens(owner), revoked.tokens()
    operate(demo, "oauth", "revoke", revoked.id)

    text = "Block if ::user-agent:: = '{}'"
    [rule] = owner.must("POST", "/firewall/rules", {"rule": text.format("spider")})["data"]
    owner.must("POST", f"/firewall/rules/{rule['id']}", {"enforced": "true"})
    rule = operate(demo, "firewall", "rules", "add", text.format("robot"))
    operate(demo, "firewall", "rules", "enforce", rule["id"])

    for disturb in (lambda: move_twice(demo, shop), demo.restart_node):
        disturb()
        tokens = (own, granted, app.tokens(), dead)
        assert [status(one["access_token"]) for one in tokens] == [200, 200, 200, 401]
        renewed = app.ask("refresh_token", refresh_token=granted["refresh_token"])
        assert renewed.status == 200, renewed.body
        granted = renewed.json

        assert ada.finish(provider.authorize(ada.url), node=0).status == 401
        again = Attempt(owner)
        assert again.finish(provider.authorize(again.url), node=0).status == 200
        assert member(again)["id"] == member(ada)["id"]

        # A node that has just started reads its copy of the rules within a second.
        eventually(lambda: {status(shop.key, agent) for agent in ("spider", "robot")} == {403})

    operate(demo, "oauth", "revoke", app.id)
    assert [status(one["access_token"]) for one in (own, granted)] == [401, 401]
