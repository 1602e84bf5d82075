"""Setup intents that a processor's page or challenge decides.

`test_regulated_payments.py` has them in live mode, under the rule packs.
"""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import requests
import stripe
from support import sdk_types
from support.amounts import next_amount
from support.customer import RETURN, act
from support.processor_books import cluster_at
from support.processor_pages import ENTRIES
from support.processors import (
    ACCOUNTS,
    KINDS,
    Processor,
    ProcessorDemo,
    running_demo,
    running_processor,
)
from support.restores import lost_after, opened
from support.site import Site, must
from support.waiting import eventually

PAGE = {"payment_method_data": {"type": "processor_page"}}
CHALLENGE = {"payment_method_options": {"card": {"request_three_d_secure": "challenge"}}}


@pytest.fixture(scope="module", params=KINDS)
def demo(request: pytest.FixtureRequest, module_path: Path) -> Iterator[ProcessorDemo]:
    with running_demo(ProcessorDemo(module_path / request.param, request.param)) as demo:
        yield demo


@pytest.fixture
def v1(demo: ProcessorDemo) -> Any:
    return demo.client.v1


@pytest.fixture
def processor(demo: ProcessorDemo) -> Iterator[Processor]:
    yield demo.processors[0]
    demo.processors[0].control("reset")


def set_up(v1: Any, **terms: Any) -> Any:
    if "customer" not in terms:
        terms["customer"] = v1.customers.create().id
    return v1.setup_intents.create({"confirm": True, "return_url": RETURN} | terms)


def ended(v1: Any, setup: Any, status: str) -> Any:
    eventually(lambda: v1.setup_intents.retrieve(setup.id).status == status, what=status)
    return v1.setup_intents.retrieve(setup.id, {"expand": ["payment_method"]})


def enter_card(setup: Any) -> str:
    """Submits the processor's page, and returns the way back without going there."""
    url = setup.next_action.redirect_to_url.url
    answer = requests.post(url, ENTRIES | {"result": "pay"}, allow_redirects=False, timeout=30)
    assert answer.status_code == 303, answer.text
    return answer.headers["Location"]


def come_back(url: str) -> str:
    answer = requests.get(url, allow_redirects=False, timeout=30)
    assert answer.headers["Location"].startswith(RETURN)
    return parse_qs(urlsplit(answer.headers["Location"]).query)["redirect_status"][0]


def saved_cards(processor: Processor) -> list[Any]:
    return [json.loads(line) for line in processor.control("cards")[1:]]


def event_types(v1: Any, *ids: str) -> list[str]:
    events = v1.events.list({"limit": 100}).data
    return [it.type for it in reversed(events) if it.data.object.id in ids]


def test_a_page_saves_a_card_that_pays_later(demo: ProcessorDemo, v1: Any) -> None:
    setup = set_up(v1, **PAGE)
    assert (setup.status, setup.next_action.type) == ("requires_action", "redirect_to_url")
    assert sdk_types.faults(demo.get(f"/v1/setup_intents/{setup.id}").json) == []
    assert v1.customers.payment_methods.list(setup.customer).data == []
    back = enter_card(setup)
    assert [come_back(back), come_back(back)] == ["succeeded"] * 2
    method = ended(v1, setup, "succeeded").payment_method
    assert (method.id, method.customer) == (setup.payment_method, setup.customer)
    assert (method.type, method.card.last4, method.card.exp_year) == ("card", "4242", 2034)
    assert event_types(v1, setup.id, method.id) == [
        "setup_intent.created",
        "setup_intent.requires_action",
        "setup_intent.succeeded",
        "payment_method.attached",
    ]
    sale = {"amount": next_amount(), "currency": "usd", "confirm": True, "off_session": True}
    paid = v1.payment_intents.create(sale | {"customer": setup.customer, "payment_method": method})
    assert paid.status == "succeeded"

    again = set_up(v1, customer=setup.customer, payment_method=method.id, **CHALLENGE)
    assert act(again, result="pass") == "succeeded"


def test_a_card_without_a_customer_can_be_attached(v1: Any) -> None:
    setup = v1.setup_intents.create()
    setup = v1.setup_intents.confirm(setup.id, {"return_url": RETURN} | PAGE)
    assert act(setup, result="pay", **ENTRIES) == "succeeded"
    owner = {"customer": v1.customers.create().id}
    assert v1.payment_methods.attach(setup.payment_method, owner).card.last4 == "4242"


@pytest.mark.parametrize("notices", ["twice", "late all 300", "never"])
def test_a_customer_need_not_return(v1: Any, processor: Processor, notices: str) -> None:
    processor.control(f"notices {notices}")
    setup = set_up(v1, **PAGE)
    back = enter_card(setup)
    assert ended(v1, setup, "succeeded").payment_method.customer == setup.customer
    processor.await_notices()
    assert come_back(back) == "succeeded"
    assert event_types(v1, setup.id).count("setup_intent.succeeded") == 1


def test_a_return_decides_nothing(demo: ProcessorDemo, v1: Any) -> None:
    setup = set_up(v1, **PAGE)
    account = v1.accounts.retrieve_current().id
    back = f"{demo.base}/processor_return/test/{account}/{setup.client_secret}"
    assert come_back(f"{back}?redirect_status=succeeded&redirectResult=x") == "pending"
    for wrong in (back + "x", back.replace("/test/", "/live/")):
        assert requests.get(wrong, timeout=30).status_code == 404


@pytest.mark.parametrize(
    "terms",
    [
        {"payment_method": "pm_card_visa", **CHALLENGE},
        {"payment_method": "pm_card_mastercard", **CHALLENGE},
        {"payment_method": "pm_card_threeDSecure2Required"},
    ],
)
def test_a_card_number_is_challenged(v1: Any, terms: dict[str, Any]) -> None:
    setup = set_up(v1, **terms)
    assert act(setup, result="fail") == "failed"
    assert ended(v1, setup, "requires_payment_method").last_setup_error.code
    assert v1.customers.payment_methods.list(setup.customer).data == []
    again = {"payment_method": terms["payment_method"], "return_url": RETURN}
    setup = v1.setup_intents.confirm(setup.id, again)
    assert act(setup, result="pass") == "succeeded"
    assert ended(v1, setup, "succeeded").payment_method.customer == setup.customer


def test_an_issuers_soft_decline_leads_to_a_challenge(v1: Any, processor: Processor) -> None:
    processor.control("decline 1A count 1")
    assert act(set_up(v1, payment_method="pm_card_visa"), result="pass") == "succeeded"


def test_a_notice_may_overtake_the_answer(v1: Any, processor: Processor) -> None:
    processor.control("notices early")
    setup = set_up(v1, payment_method="pm_card_visa")
    assert setup.status == "succeeded"
    processor.await_notices()
    assert event_types(v1, setup.id).count("setup_intent.succeeded") == 1


def test_a_cancel_closes_the_page(v1: Any, processor: Processor) -> None:
    setup, before = set_up(v1, **PAGE), saved_cards(processor)
    assert v1.setup_intents.cancel(setup.id).status == "canceled"
    url = setup.next_action.redirect_to_url.url
    eventually(lambda: 'name="number"' not in requests.get(url, timeout=30).text)
    assert saved_cards(processor) == before


@pytest.mark.parametrize("end", ["cancel", "deleted customer"])
def test_a_card_that_is_not_kept_is_removed(v1: Any, processor: Processor, end: str) -> None:
    processor.control("notices never")
    setup = set_up(v1, **PAGE)
    if end == "deleted customer":
        v1.customers.delete(setup.customer)
    back = enter_card(setup)
    if end == "cancel":
        v1.setup_intents.cancel(setup.id)
    assert come_back(back) == ("failed" if end == "cancel" else "succeeded")
    eventually(lambda: saved_cards(processor)[-1]["removed"], what="the removal")
    with pytest.raises(stripe.InvalidRequestError):
        v1.payment_methods.attach(setup.payment_method, {"customer": v1.customers.create().id})


def test_a_page_needs_a_customer_who_can_go_there(v1: Any) -> None:
    for terms in ({"confirm": True}, {}, {"confirm": True, "off_session": True}):
        with pytest.raises(stripe.InvalidRequestError, match="return_url|is confirmed"):
            v1.setup_intents.create(PAGE | terms)
    with pytest.raises(stripe.InvalidRequestError, match="needs the cardholder"):
        set_up(v1, payment_method="pm_card_visa", error_on_requires_action=True, **CHALLENGE)


@pytest.mark.long
def test_a_new_leader_polls(demo: ProcessorDemo, v1: Any, processor: Processor) -> None:
    processor.control("notices never")
    setup = set_up(v1, **PAGE)
    demo.kill_node()
    enter_card(setup)
    demo.restart_node()
    assert ended(v1, setup, "succeeded").payment_method.customer == setup.customer


@pytest.mark.long
def test_a_leader_that_ends_before_the_answer_leaves_a_failure(
    demo: ProcessorDemo, v1: Any, processor: Processor
) -> None:
    setup, page = v1.setup_intents.create(), {"return_url": RETURN} | PAGE
    processor.control("silence all")
    with ThreadPoolExecutor() as pool:
        pool.submit(demo.client_at(demo.base, 0).v1.setup_intents.confirm, setup.id, page)
        ended(v1, setup, "processing")
        demo.kill_node()
    processor.control("reset")
    demo.restart_node()
    assert ended(v1, setup, "requires_payment_method").last_setup_error.code == "processing_error"
    assert act(v1.setup_intents.confirm(setup.id, page), result="pay", **ENTRIES) == "succeeded"


@pytest.mark.long
@pytest.mark.parametrize("kind", KINDS)
def test_a_restore_resumes_a_setup_and_adopts_none(site: Site, kind: str) -> None:
    with running_processor(kind, site.folder / kind) as processor:
        original = cluster_at(site, processor)
        waiting, lost = set_up(original.v1, **PAGE), []

        def go_on() -> None:
            assert come_back(enter_card(waiting)) == "succeeded"
            lost.append(set_up(original.v1, **PAGE))

        copy = lost_after(original, go_on)
        opened(copy)
        copy.await_all_ready()
        assert ended(copy.v1, waiting, "succeeded").payment_method.id == waiting.payment_method
        processor.set_accounts([ACCOUNTS[kind] | {"notice_urls": [f"{copy.base}/notices/{kind}"]}])
        enter_card(lost[0])
        eventually(lambda: 'outcome="acknowledged"' in copy.read("/metrics"))
        processor.await_notices()
        assert copy.v1.payment_intents.list().data == []
        assert must("settlement", "breaks", *copy.asked) == []
