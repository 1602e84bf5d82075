"""Events and their delivery: the SDK reads and verifies what a merchant's server is sent."""

import time
from collections.abc import Iterator

import pytest
import stripe
from support.amounts import next_amount
from support.demo import Demo
from support.hooks import HookServer, hook_server
from support.waiting import eventually


@pytest.fixture
def hooks() -> Iterator[HookServer]:
    with hook_server() as server:
        yield server


def listen(demo: Demo, hooks: HookServer, *types: str) -> stripe.WebhookEndpoint:
    return demo.client.v1.webhook_endpoints.create(
        {"url": hooks.url, "enabled_events": list(types) or ["*"]}
    )


def pay(demo: Demo) -> stripe.PaymentIntent:
    return demo.client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "payment_method": "pm_card_visa",
            "confirm": True,
        }
    )


def test_a_payments_events_arrive_signed_and_in_order(demo: Demo, hooks: HookServer) -> None:
    endpoint = listen(demo, hooks)
    payment = pay(demo)
    refund = demo.client.v1.refunds.create({"payment_intent": payment.id, "amount": 10})
    wanted = [
        "payment_intent.created",
        "charge.succeeded",
        "payment_intent.succeeded",
        "refund.created",
        "charge.refunded",
    ]
    eventually(
        lambda: set(wanted) <= set(hooks.types(endpoint.secret)), within=20, what="all events came"
    )
    events = sorted(hooks.events(endpoint.secret), key=lambda event: event.id)
    assert [event.type for event in events][: len(wanted)] == wanted
    for event in events:
        assert event.api_version and event.livemode is False
    assert events[2].data.object.to_dict() == payment.to_dict()
    assert events[3].data.object.id == refund.id
    assert events[4].data.previous_attributes["amount_refunded"] == 0
    # The list shows the same, and so does each event's address.
    listed = demo.client.v1.events.list({"limit": 100})
    ids = [event.id for event in listed.data[::-1] if events[0].id <= event.id <= events[-1].id]

    def arrived() -> list[str]:
        return sorted(it.id for it in hooks.events(endpoint.secret) if it.id <= events[-1].id)

    # Several are sent at a time, so a later event can overtake an earlier one.
    eventually(lambda: arrived() == ids, what="the listed events came")
    found = demo.client.v1.events.retrieve(events[2].id)
    assert found.data.object.to_dict() == payment.to_dict()
    demo.client.v1.webhook_endpoints.delete(endpoint.id)


def test_an_endpoint_gets_what_it_asked_for_and_learns_what_it_missed(
    demo: Demo, hooks: HookServer
) -> None:
    endpoint = listen(demo, hooks, "payment_intent.succeeded")
    payments = [pay(demo).id for _ in range(3)]
    eventually(lambda: len(hooks.received) >= 3, within=20, what="three events came")
    events = {event.data.object.id for event in hooks.events(endpoint.secret)}
    assert events == set(payments)
    numbers = sorted(
        (int(headers["Sunny-Event-Number"]), int(headers["Sunny-Previous-Event-Number"]))
        for headers, _ in hooks.received
    )
    assert numbers[0][1] == 0
    assert [before for _, before in numbers[1:]] == [number for number, _ in numbers[:-1]]
    demo.client.v1.webhook_endpoints.delete(endpoint.id)


@pytest.mark.long
def test_a_refused_event_is_sent_again_and_on_request(demo: Demo, hooks: HookServer) -> None:
    hooks.status = 500
    endpoint = listen(demo, hooks, "payment_intent.succeeded")
    payment = pay(demo)
    eventually(lambda: len(hooks.received) == 1, within=20, what="the first try came")
    hooks.status = 200
    eventually(lambda: len(hooks.received) == 2, within=30, what="the event came again")
    first, second = hooks.events(endpoint.secret)
    assert first.id == second.id and first.data.object.id == payment.id
    answer = demo.post(f"/v1/events/{first.id}/retry", {"webhook_endpoint": endpoint.id})
    assert answer.status == 200
    eventually(lambda: len(hooks.received) == 3, within=20, what="the event came on request")
    demo.client.v1.webhook_endpoints.delete(endpoint.id)


def test_both_secrets_sign_while_one_follows_the_other(demo: Demo, hooks: HookServer) -> None:
    endpoint = listen(demo, hooks, "payment_intent.succeeded")
    rolled = demo.post(f"/v1/webhook_endpoints/{endpoint.id}/roll_secret", {"expires_in": 3600})
    secret = rolled.json["secret"]
    assert secret != endpoint.secret
    pay(demo)
    eventually(lambda: hooks.received, within=20, what="an event came")
    for known in (endpoint.secret, secret):
        assert hooks.types(known) == ["payment_intent.succeeded"]
    with pytest.raises(stripe.SignatureVerificationError):
        hooks.types("whsec_another")
    demo.client.v1.webhook_endpoints.delete(endpoint.id)


def test_a_disabled_endpoint_gets_nothing_and_a_deleted_one_is_gone(
    demo: Demo, hooks: HookServer
) -> None:
    endpoints = demo.client.v1.webhook_endpoints
    silent = listen(demo, hooks)
    assert endpoints.update(silent.id, {"disabled": True}).status == "disabled"
    with hook_server() as other:
        control = listen(demo, other, "payment_intent.succeeded")
        pay(demo)
        eventually(lambda: other.received, within=20, what="the other endpoint's event came")
        endpoints.delete(control.id)
    assert not hooks.received
    assert endpoints.delete(silent.id).deleted
    with pytest.raises(stripe.InvalidRequestError):
        endpoints.retrieve(silent.id)


def test_events_survive_a_crash_between_the_payment_and_its_delivery(
    new_demo: Demo, hooks: HookServer
) -> None:
    hooks.status = 503
    endpoint = listen(new_demo, hooks)
    payment = pay(new_demo)
    new_demo.kill_node()
    hooks.status = 200
    new_demo.restart_node()

    def arrived() -> bool:
        return any(
            event.type == "payment_intent.succeeded" and event.data.object.id == payment.id
            for event in hooks.events(endpoint.secret)
        )

    eventually(arrived, within=60, what="the event came after the restart")
    ids: dict[str, str] = {}
    for event in hooks.events(endpoint.secret):
        assert ids.setdefault(event.id, event.type) == event.type


@pytest.mark.parametrize(
    "url", ["hooks", "ftp://example.com", "https://", "https://user@example.com/", "http://a b/"]
)
def test_an_address_that_cannot_be_one_is_refused(demo: Demo, url: str) -> None:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        demo.client.v1.webhook_endpoints.create({"url": url, "enabled_events": ["*"]})
    assert caught.value.param == "url"


def test_what_is_no_name_of_an_event_is_refused(demo: Demo, hooks: HookServer) -> None:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        listen(demo, hooks, "payment_intent.succeeded", "Payment Succeeded")
    assert caught.value.param == "enabled_events[1]"


def test_events_are_filtered_by_type_and_time(demo: Demo) -> None:
    before = int(time.time()) - 1
    payment = pay(demo)
    events = demo.client.v1.events.list(
        {"types": ["payment_intent.succeeded"], "created": {"gte": before}, "limit": 1}
    )
    assert [event.data.object.id for event in events.data] == [payment.id]
    assert demo.client.v1.events.list({"created": {"lt": 1000}}).data == []
