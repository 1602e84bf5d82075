"""The life of cards that stay at Stripe or Adyen: removal, updates, bringing in, numbers."""

import json
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import requests
import stripe
from support import cards
from support.amounts import next_amount
from support.card_imports import importer
from support.money import Merchant, advance, operate
from support.openpgp import stripe_cards
from support.processor_pages import ENTRIES
from support.processors import KINDS, Processor, ProcessorDemo, running_demo
from support.waiting import eventually

pytestmark = pytest.mark.long

UPDATED = "payment_method.automatically_updated"


@pytest.fixture(scope="module", params=KINDS)
def shop(request: pytest.FixtureRequest, module_path: Path) -> Iterator[ProcessorDemo]:
    """The demo's merchant has its own account at the first link. Others share the second."""
    kind = request.param
    with running_demo(ProcessorDemo(module_path / kind, f"{kind}:merchant,{kind}")) as demo:
        yield demo


@pytest.fixture
def v1(shop: ProcessorDemo) -> Any:
    return shop.client.v1


@pytest.fixture
def own(shop: ProcessorDemo) -> Iterator[Processor]:
    yield shop.processors[0]
    shop.processors[0].control("reset")


@pytest.fixture
def shared(shop: ProcessorDemo) -> Processor:
    return shop.processors[1]


def kept(processor: Processor) -> dict[str, Any]:
    """The cards that it has not removed, by id."""
    found = [json.loads(line) for line in processor.control("cards")[1:]]
    return {card["id"]: card for card in found if not card["removed"]}


def await_removal(processor: Processor, name: str, within: float = 20) -> None:
    eventually(lambda: name not in kept(processor), within=within, what="the removal")


def enter_card(intents: Any, processor: Processor, **terms: Any) -> tuple[str, str]:
    """Saves a card on the processor's page. Returns its method's id, and its id there."""
    before = kept(processor)
    page = {"payment_method_data": {"type": "processor_page"}, "return_url": "https://shop.example"}
    intent = intents.create({**terms, **page, "confirm": True})
    url = requests.get(intent.next_action.redirect_to_url.url, timeout=30).url
    answer = requests.post(url, {**ENTRIES, "result": "pay"}, allow_redirects=False, timeout=30)
    requests.get(answer.headers["Location"], allow_redirects=False, timeout=30)
    eventually(lambda: intents.retrieve(intent.id).status == "succeeded", what="the approval")
    [name] = kept(processor).keys() - before.keys()
    return intents.retrieve(intent.id).payment_method, name


def save(v1: Any, processor: Processor, has_customer: bool = True) -> tuple[Any, str]:
    terms = {"customer": v1.customers.create().id} if has_customer else {}
    method, name = enter_card(v1.setup_intents, processor, **terms)
    return v1.payment_methods.retrieve(method), name


def save_outside(processor: Processor) -> dict[str, str]:
    """A Visa 4242 that the merchant has saved without the gateway, as `card[processor]`."""
    account = processor.accounts[0]
    if processor.kind == "stripe":
        v1 = stripe.StripeClient(account["api_key"], base_addresses={"api": processor.base}).v1
        customer = v1.customers.create().id
        name = v1.payment_methods.attach("pm_card_visa", {"customer": customer}).id
    else:
        customer = f"Ada & Co/{uuid.uuid4().hex[:8]}"
        order = {
            "merchantAccount": account["name"],
            "amount": {"currency": "EUR", "value": 0},
            "reference": "outside",
            "returnUrl": "https://shop.example/back",
            "shopperReference": customer,
            "storePaymentMethod": True,
            "recurringProcessingModel": "CardOnFile",
            "paymentMethod": {
                "type": "scheme",
                "encryptedCardNumber": f"test_{cards.VISA}",
                "encryptedExpiryMonth": "test_03",
                "encryptedExpiryYear": "test_2030",
                "encryptedSecurityCode": "test_737",
            },
        }
        key = {"X-API-Key": account["api_key"]}
        answer = requests.post(
            f"{processor.base}/v72/payments", json=order, headers=key, timeout=30
        )
        name = answer.json()["additionalData"]["tokenization.storedPaymentMethodId"]
    return {"link": processor.id, "customer": customer, "payment_method": name}


def bring_in(v1: Any, reference: dict[str, str], **options: str) -> Any:
    return v1.payment_methods.create({"type": "card", "card": {"processor": reference}}, options)


def attach(v1: Any, method: Any) -> Any:
    return v1.payment_methods.attach(method.id, {"customer": v1.customers.create().id})


def charge(v1: Any, method: Any) -> Any:
    sale = {"amount": next_amount(), "currency": "usd", "confirm": True, "off_session": True}
    return v1.payment_intents.create(
        {**sale, "customer": method.customer, "payment_method": method.id}
    )


def events(v1: Any, kind: str, method: Any) -> list[Any]:
    return [one for one in v1.events.list({"type": kind}).data if one.data.object.id == method.id]


def act(processor: Processor, verb: str, name: str) -> None:
    """Returns when the gateway has acknowledged the notification."""

    def told_count() -> int:
        return sum(name in notice.request for notice in processor.traffic("notice"))

    processor.await_notices()
    before = told_count()
    assert processor.control(f"{verb}-card card {name}")[0].endswith("count 1")
    eventually(lambda: told_count() > before, what="the notification")
    processor.await_notices()


def refusal(call: Any, *arguments: Any, **options: Any) -> Any:
    with pytest.raises(stripe.StripeError) as raised:
        call(*arguments, **options)
    return raised.value


def redact(client: stripe.StripeClient, **objects: list[str]) -> None:
    jobs = "/v1/privacy/redaction_jobs"
    job = f"{jobs}/{client.raw_request('post', jobs, objects=objects).data['id']}"
    eventually(lambda: client.raw_request("get", job).data["status"] == "ready")
    client.raw_request("post", f"{job}/run")
    eventually(lambda: client.raw_request("get", job).data["status"] == "succeeded")


@pytest.mark.parametrize("end", ["detached", "customer deleted", "erased"])
def test_a_saved_card_is_removed_and_one_from_outside_stays(
    shop: ProcessorDemo, v1: Any, own: Processor, end: str
) -> None:
    outside = save_outside(own)
    saved, name = save(v1, own)
    for method in (attach(v1, bring_in(v1, outside)), saved):
        if end == "detached":
            v1.payment_methods.detach(method.id)
        elif end == "customer deleted":
            v1.customers.delete(method.customer)
        else:
            redact(shop.client, customers=[method.customer])
        assert refusal(charge, v1, method).http_status == 400
    await_removal(own, name)
    assert outside["payment_method"] in kept(own)
    again = attach(v1, bring_in(v1, outside))
    assert charge(v1, again).status == "succeeded"


def test_a_guests_card_can_get_a_customer_or_be_erased(
    shop: ProcessorDemo, v1: Any, own: Processor
) -> None:
    (first, stays), (second, goes) = (save(v1, own, has_customer=False) for _ in range(2))
    redact(shop.client, payment_methods=[second.id])
    await_removal(own, goes)
    assert charge(v1, attach(v1, first)).status == "succeeded"
    assert len(kept(own)[stays]["payments"]) == 2


def test_a_removal_outlives_an_outage_an_erasure_and_a_restart(
    shop: ProcessorDemo, v1: Any, own: Processor
) -> None:
    method, name = save(v1, own)
    reference = method.card.processor.to_dict()
    own.control("503 all")
    redact(shop.client, customers=[method.customer])
    eventually(lambda: shop.metric("sunny_retry_seconds", work="card_removal") > 0)
    assert refusal(bring_in, v1, reference).error.code == "processor_unavailable"
    shop.kill_node()
    own.control("reset")
    assert name in kept(own)
    shop.restart_node()
    await_removal(own, name, within=60)
    assert refusal(bring_in, v1, reference).code == "resource_missing"


def test_a_removal_waits_for_a_payment_in_flight(v1: Any, own: Processor) -> None:
    method, name = save(v1, own)
    own.control("stall authorization 1500")
    with ThreadPoolExecutor(1) as pool:
        payment = pool.submit(charge, v1, method)
        eventually(lambda: v1.payment_intents.list({"customer": method.customer}).data)
        v1.payment_methods.detach(method.id)
        assert payment.result().status == "succeeded"
    await_removal(own, name, within=60)
    assert v1.refunds.create({"payment_intent": payment.result().id}).status != "failed"


def test_a_card_that_a_payment_saved_keeps_its_fingerprint(v1: Any, own: Processor) -> None:
    customer = v1.customers.create().id
    sale = {"amount": next_amount(), "currency": "usd", "setup_future_usage": "off_session"}
    name = enter_card(v1.payment_intents, own, customer=customer, **sale)[1]
    [method] = eventually(lambda: v1.customers.payment_methods.list(customer).data)
    act(own, "update", name)
    card = v1.payment_methods.retrieve(method.id).card
    assert (card.exp_year, card.fingerprint) == (2035, method.card.fingerprint)


def test_the_updater_reaches_a_card_in_a_shared_account(
    shop: ProcessorDemo, shared: Processor
) -> None:
    v1 = Merchant(shop).v1
    method, name = save(v1, shared)
    shared.control("notices twice")
    act(shared, "update", name)
    shared.control("reset")
    [event] = events(v1, UPDATED, method)
    assert event.data.previous_attributes["card"]["exp_year"] == 2034
    assert event.data.object.card.exp_year == 2035

    act(shared, "replace", name)
    card = v1.payment_methods.retrieve(method.id).card
    assert card.last4 == "4243" and len(events(v1, UPDATED, method)) == 2
    assert charge(v1, method).status == "succeeded"

    default = {"invoice_settings": {"default_payment_method": method.id}}
    v1.customers.update(method.customer, default)
    act(shared, "remove", name)
    assert len(events(v1, "payment_method.detached", method)) == 1
    assert v1.customers.retrieve(method.customer).invoice_settings.default_payment_method is None
    assert refusal(charge, v1, method).http_status == 400


def test_an_intent_follows_its_card_until_it_is_confirmed(v1: Any, own: Processor) -> None:
    def waiting(method: Any) -> tuple[Any, Any]:
        card = {"customer": method.customer, "payment_method": method.id}
        sale = {"amount": next_amount(), "currency": "usd", **card}
        return v1.payment_intents.create(sale), v1.setup_intents.create(card)

    reference = save_outside(own)
    method = attach(v1, bring_in(v1, reference))
    (first, _), (second, setup) = waiting(method), waiting(method)
    act(own, "replace", reference["payment_method"])
    paid = v1.payment_intents.confirm(first.id, {"off_session": True, "expand": ["latest_charge"]})
    assert paid.latest_charge.payment_method_details.card.last4 == "4243"
    v1.payment_methods.detach(method.id)
    assert refusal(v1.payment_intents.confirm, second.id, {"off_session": True}).http_status == 400
    assert refusal(v1.setup_intents.confirm, setup.id).http_status == 400


def test_a_card_is_brought_in_once(v1: Any, own: Processor) -> None:
    reference, key = save_outside(own), str(uuid.uuid4())
    method = bring_in(v1, reference, idempotency_key=key)
    assert (method.type, method.card.brand, method.card.last4) == ("card", "visa", "4242")
    assert method.card.processor.to_dict() == reference
    assert bring_in(v1, reference, idempotency_key=key).id == method.id
    saved, _ = save(v1, own)
    for known in (method, saved):
        error = refusal(bring_in, v1, known.card.processor.to_dict())
        assert error.code == "resource_already_exists" and known.id in error.user_message
    assert charge(v1, attach(v1, method)).status == "succeeded"
    assert own.lines()[-1].payment in kept(own)[reference["payment_method"]]["payments"]


def test_a_wrong_reference_is_refused(
    shop: ProcessorDemo, v1: Any, own: Processor, shared: Processor
) -> None:
    reference, other, removed = (save_outside(own) for _ in range(3))
    act(own, "remove", removed["payment_method"])
    foreign = save_outside(shared)
    stranger = Merchant(shop).v1
    browser = stripe.StripeClient(
        shop.description["publishable_key"], base_addresses={"api": shop.base}
    ).v1
    for client, wrong, words in [
        (v1, {**reference, "link": "nowhere"}, "No such link"),
        (v1, {**reference, "payment_method": "../customers"}, "processor's ids"),
        (v1, {**reference, "customer": other["customer"]}, "no such card"),
        (v1, {**foreign, "link": own.id}, "no such card"),
        (v1, removed, "no such card"),
        (v1, foreign, "several merchants share"),
        (stranger, reference, "no credential"),
        (browser, reference, "secret key"),
    ]:
        error = refusal(bring_in, client, wrong)
        assert error.http_status == 400 and words in error.user_message, wrong


def test_an_added_number_pays_until_the_processor_has_another(
    shop: ProcessorDemo, v1: Any, own: Processor
) -> None:
    def add(method: Any, number: str = cards.VISA, client: Any = v1) -> Any:
        path = f"/v1/payment_methods/{method.id}/add_number"
        form = {"card": {"number": number}}
        return client._requestor.request("post", path, form, base_address="api")

    (method, name), (replaced, other) = save(v1, own), save(v1, own)
    assert refusal(add, method, "5555555555554444").code == "incorrect_number"
    assert refusal(add, method, client=Merchant(shop).v1).code == "resource_missing"
    later = {"card": {"exp_year": 2040}}
    assert "at the processor" in refusal(v1.payment_methods.update, method.id, later).user_message
    for one in (method, replaced):
        assert add(one).card.fingerprint == one.card.fingerprint
    assert "only once" in refusal(add, method).user_message

    act(own, "remove", name)
    assert len(events(v1, UPDATED, method)) == 1
    assert charge(v1, method).status == "succeeded"

    act(own, "replace", other)
    act(own, "remove", other)
    assert len(events(v1, "payment_method.detached", replaced)) == 1


def test_a_files_number_joins_its_card(
    shop: ProcessorDemo, v1: Any, own: Processor, tmp_path: Path
) -> None:
    references = [save_outside(own) for _ in range(4)]
    named, single, twin = (attach(v1, bring_in(v1, it)) for it in references[:3])
    v1.payment_methods.attach(bring_in(v1, references[3]).id, {"customer": twin.customer})
    at_processor = references[0]["customer"], references[0]["payment_method"]
    rows = [
        (*at_processor, cards.MASTERCARD, "other_number"),
        (*at_processor, cards.VISA, named.id),
        (single.customer, "", cards.VISA, single.id),
        (twin.customer, "", cards.VISA, "ambiguous"),
        (single.customer, twin.id, cards.VISA, "id_taken"),
    ]
    content = stripe_cards({"id": it[0], "card.id": it[1], "card.number": it[2]} for it in rows)
    merchant = v1.accounts.retrieve_current().id
    eventually(lambda: merchant in json.dumps(operate(shop, "merchants", "list")))
    imported = importer(shop, merchant, tmp_path)
    for outcome in ("joined", "unchanged"):
        lines = imported(content)
        assert [it["payment_method"] or it["reason"] for it in lines] == [it[3] for it in rows]
        assert [it["outcome"] for it in lines[1:3]] == [outcome, outcome]
    assert v1.payment_methods.retrieve(named.id).card.fingerprint == named.card.fingerprint
    act(own, "remove", at_processor[1])
    assert charge(v1, named).status == "succeeded"
    for method in (named, single):
        v1.payment_methods.detach(method.id)
    assert [it["reason"] for it in imported(content)[1:3]] == ["deleted", "deleted"]


def test_a_file_does_not_bring_back_a_card_that_was_detached_before(
    shop: ProcessorDemo, v1: Any, own: Processor, tmp_path: Path
) -> None:
    outside, again = save_outside(own), save_outside(own)
    saved, name = save(v1, own)
    references = [outside, saved.card.processor.to_dict(), again]
    for method in (attach(v1, bring_in(v1, outside)), saved, attach(v1, bring_in(v1, again))):
        v1.payment_methods.detach(method.id)
    await_removal(own, name)
    second = attach(v1, bring_in(v1, again))
    content = stripe_cards(
        {"id": it["customer"], "card.id": it["payment_method"], "card.number": cards.VISA}
        for it in references
    )
    merchant = v1.accounts.retrieve_current().id
    eventually(lambda: merchant in json.dumps(operate(shop, "merchants", "list")))
    lines = importer(shop, merchant, tmp_path)(content)
    assert [it["payment_method"] or it["reason"] for it in lines] == [*["deleted"] * 2, second.id]


def test_a_closed_merchants_cards_go_after_a_week(shop: ProcessorDemo, shared: Processor) -> None:
    closed, reopened = Merchant(shop), Merchant(shop)
    (_, stays), (_, goes) = save(reopened.v1, shared), save(closed.v1, shared)
    for merchant in (reopened, closed):
        operate(shop, "merchants", "close", "--merchant", merchant.id)
    advance(shop, 6)
    assert {goes, stays} <= kept(shared).keys()
    operate(shop, "merchants", "reopen", "--merchant", reopened.id)
    advance(shop, 2)
    await_removal(shared, goes)
    assert stays in kept(shared)
