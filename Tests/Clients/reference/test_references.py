"""The generated references, the API reference at /docs, and the installed manual."""

import importlib
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from types import ModuleType
from typing import Any

import jsonschema_rs
import pytest
import stripe
import yaml
from playwright.sync_api import Browser, expect
from support import wire
from support.browser import inspect, visitor
from support.demo import Demo, address, binary, run
from support.hooks import hook_server
from support.money import Merchant, operate
from support.paths import ROOT

REFERENCES = ROOT / "Packaging/references"
OPENAPI = ROOT / "Sources/Server/MerchantAPI/openapi"

Node = dict[str, Any]


def test_the_generated_references_are_current() -> None:
    command = [sys.executable, REFERENCES / "write.py", binary(), "--check"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def generator(name: str, monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(REFERENCES)
    return importlib.import_module(name)


def test_each_event_type_has_one_fate(monkeypatch: pytest.MonkeyPatch) -> None:
    def types_in(file: Path) -> set[str]:
        return set(re.findall(r'"([a-z_]+\.[a-z_.\d]+)"', file.read_text()))

    sent, unsent = generator("events", monkeypatch).fates()
    assert set(sent) == types_in(ROOT / "Sources/Core/Payments/Objects/EventType.swift")
    known = types_in(Path(stripe.__file__).parent / "params/_webhook_endpoint_create_params.py")
    assert len(known) > 250
    patterns = sent + [it for types in unsent.values() for it in types]
    for name in known.union(sent):
        assert sum(fnmatchcase(name, it) for it in patterns) == 1, name


def test_no_flag_has_the_text_of_its_opposite() -> None:
    text = "".join(it.read_text() for it in (ROOT / "docs/reference/commands").glob("*.md"))
    pairs = re.findall(r"`--([\w-]+)` \|.*\n\| `--no-\1` \| (.*) \|", text)
    assert pairs and all(it.startswith(f"The opposite of `--{name}`.") for name, it in pairs)


def test_a_key_without_a_meaning_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    page = "| `fees.basis_points` | | |\n| `proxy.*` | | `address` |\n"
    with pytest.raises(SystemExit) as found:
        generator("configuration", monkeypatch).render(page, binary())
    assert re.findall(r"`((?:fees|proxy)\.\w+)`", str(found.value)) == [
        "fees.fixed_minor_units",
        "proxy.credentials_file",
        "proxy.bypass",
        "fees.basis_points",
    ]


def test_defaults_come_from_the_program_and_a_row_without_a_key_is_dropped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    configuration = generator("configuration", monkeypatch)
    page = (ROOT / configuration.PAGE).read_text()
    keys = r"fees\.basis_points|node\.shards|links\[\]\.answer_timeout|backup\.timeout"
    stale, count = re.subn(rf"(`(?:{keys})` \| )\w+", r"\g<1>77", page)
    assert count == 5
    stale += "| `fees.percent` | 3 | The fee. |\n"
    assert configuration.render(stale, binary()) == page


def test_a_metric_without_a_row_is_found_and_a_row_without_a_metric_is_dropped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    metrics = generator("metrics", monkeypatch)
    page = (ROOT / metrics.PAGE).read_text()
    assert "sunny_gone" not in metrics.render(page + "| `sunny_gone` | | | | |\n", binary())
    with pytest.raises(SystemExit, match=r"`sunny_link_up` \| gauge \| `link`, `region` \| 1 "):
        metrics.render(page.replace("| `sunny_link_up` |", "| `sunny_gone` |"), binary())


# The API's description


@pytest.fixture(scope="module")
def document(demo: Demo) -> Node:
    return yaml.load(demo.get("/openapi.yaml").body, yaml.CSafeLoader)


def operations(document: Node) -> Iterator[tuple[str, str, Node]]:
    for path, item in document["paths"].items():
        yield from ((method.upper(), path, it) for method, it in item.items() if "tags" in it)


def test_each_route_needs_the_permission_that_it_names(demo: Demo, document: Node) -> None:
    merchant = Merchant(demo).id
    keys = {
        resource: operate(demo, "keys", "create", merchant, "--access", f"{resource}:read")
        for resource in ("events", "tokens")
    }
    for method, path, operation in operations(document):
        if "security" in operation:
            continue
        resource, right = operation["x-permission"].split(":")
        key = keys["events" if resource == "tokens" else "tokens"]["secret_key"]
        answer = demo.send(
            method, re.sub(r"\{\w+\}", "x", path), headers={"Authorization": f"Bearer {key}"}
        )
        assert answer.error["message"].endswith(f"need to {right} {resource}."), path


# In this order, each call finds the objects that it names.
EXAMPLE_CALLS = """
    createCustomer createPaymentMethod attachPaymentMethod listPaymentMethods createToken
    createPaymentIntent updatePaymentIntent getPaymentIntent createRefund createCharge
    createSetupIntent createCustomerSession createProduct createPrice createSession
    createPaymentLink createWebhookEndpoint deleteWebhookEndpoint createFile createValueList
    createValueListItem listValueListItems createRule testRule replaceRules createReportRun
    createExport createRedactionJob searchCharges searchCustomers searchPaymentIntents
    searchPrices searchProducts getBalance
"""
# The responses that the description has as examples.
SHOWN = ["Customer", "PaymentMethod", "PaymentIntent", "Refund", "SetupIntent", "Session"]


def test_the_example_calls_work_and_the_example_responses_fit_their_schemas(
    demo: Demo, document: Node, tmp_path: Path
) -> None:
    """SUNNY_RECORD=1 writes the example responses."""
    calls = {it["operationId"]: it for _, _, it in operations(document)}
    variables = {"SUNNY_API": demo.base, "SUNNY_API_KEY": Merchant(demo).key}
    (tmp_path / "receipt.pdf").write_bytes(b"%PDF-1.4\n")
    ids: dict[str, str] = {}
    answers = {}
    with hook_server() as hooks:
        for name in EXAMPLE_CALLS.split():
            command = calls[name]["x-codeSamples"][0]["source"]
            command = command.replace("https://shop.example/webhooks", hooks.url)
            command = re.sub(r"(\w+)s/ID", lambda it: f"{it[1]}s/{ids[it[1]]}", command)
            command = re.sub(r"([A-Z_]+)_ID", lambda it: ids[it[1].lower()], command)
            output = subprocess.check_output(
                ["sh", "-c", f"{command} -sS --noproxy '*'"],
                env=os.environ | variables,
                cwd=tmp_path,
            )
            answer = answers[name] = json.loads(output)
            assert "object" in answer, f"{command}\n{answer}"
            ids.setdefault(answer["object"].split(".")[-1], answer.get("id"))
    if os.environ.get("SUNNY_RECORD") == "1":
        made = {name: {"value": answers[f"create{name}"]} for name in SHOWN}
        text = yaml.safe_dump({"components": {"examples": made}}, sort_keys=False)
        head = "# Responses to the example calls, recorded by test_references.py.\n"
        (OPENAPI / "examples.yaml").write_text(
            head + text.replace(demo.base, "https://pay.example")
        )
        return
    components = document["components"]
    for name in SHOWN:
        example = components["examples"][name]["value"]
        schema = components["responses"][name]["content"]["application/json"]["schema"]
        jsonschema_rs.validate(schema | {"components": components}, example)


# /docs


def test_the_reference_needs_no_key_and_may_load_nothing_else(demo: Demo) -> None:
    for path in ("/docs", "/docs/", "/docs/payment_intents", "/docs?q=<script>"):
        page = wire.send(demo.base, "GET", path)
        assert (page.status, page.headers["content-type"]) == (200, "text/html; charset=utf-8")
        assert page.body == wire.send(demo.base, "GET", "/docs").body
    policy = page.headers["content-security-policy"]
    assert policy.startswith("default-src 'none'; script-src 'self'; style-src 'self';")
    assert "connect-src" not in policy and "frame-ancestors 'none'" in policy
    others = [("POST", "/docs"), ("GET", "/docs/backup.sql"), ("GET", "/docsx"), ("GET", "/")]
    assert {wire.send(demo.base, method, path).status for method, path in others} == {401}


def test_a_browser_at_the_root_learns_where_it_is(demo: Demo, browser: Browser) -> None:
    with visitor(browser) as page:
        page.goto(demo.base)
        expect(page.get_by_role("heading", level=1)).to_have_text("Sunny payment gateway")
        expect(page.get_by_role("main")).to_contain_text(demo.base)
        inspect(page, "home")
        for link in page.get_by_role("link").all():
            assert wire.send(demo.base, "GET", link.get_attribute("href")).status == 200
    admin = address(demo.nodes[0]["admin"])
    assert b"admin port of" in wire.send(admin, "GET", "/", headers={"Accept": "text/html"}).body
    assert wire.send(admin, "GET", "/").status == 404


def test_a_reader_finds_a_route_with_its_parameters_and_example(
    demo: Demo, browser: Browser
) -> None:
    with visitor(browser) as page:
        requested: list[str] = []
        page.on("request", lambda request: requested.append(request.url))
        page.goto(f"{demo.base}/docs")
        expect(page.get_by_role("heading", name="Authentication")).to_be_visible()
        inspect(page, "docs-introduction")
        page.get_by_role("searchbox").fill("<b>nothing")
        expect(page.get_by_text("No route matches")).to_be_visible()
        page.get_by_role("searchbox").fill("post refund reason")
        page.get_by_role("link", name="Create a refund", exact=True).click()
        route = page.locator("#createRefund")
        expect(route).to_be_in_viewport()
        expect(route).to_contain_text("refunds:write")
        expect(route).to_contain_text("duplicate, fraudulent, requested_by_customer")
        expect(route).to_contain_text(f'curl "{demo.base}/v1/refunds"')
        route.get_by_text("Returns Refund").click()
        expect(route).to_contain_text("destination_details")
        route.get_by_text("Example Refund").click()
        expect(route).to_contain_text('"object": "refund"')
        inspect(page, "docs-refunds")

        page.set_viewport_size({"width": 360, "height": 740})
        page.get_by_role("button", name="Menu").click()
        page.get_by_role("link", name="Payment intents").click()
        expect(page.locator("#createPaymentIntent")).to_contain_text("amount")
        assert page.evaluate("document.documentElement.scrollWidth") <= 360
        assert all(url.startswith((demo.base, "data:")) for url in requested)


@pytest.mark.long
def test_every_route_is_on_a_page_that_fits_a_phone(
    demo: Demo, document: Node, browser: Browser
) -> None:
    shown = []
    with visitor(browser, viewport={"width": 360, "height": 740}) as page:
        page.goto(f"{demo.base}/docs/nothing")
        expect(page.get_by_role("heading", name="Page not found")).to_be_visible()
        for tag in document["tags"]:
            page.get_by_role("button", name="Menu").click()
            page.get_by_role("navigation").get_by_role("link", name="Introduction").click()
            page.get_by_role("main").get_by_role("link", name=tag["name"], exact=True).click()
            expect(page.get_by_role("heading", level=1)).to_have_text(tag["name"])
            shown += page.locator("main [id]").evaluate_all("all => all.map(it => it.id)")
            assert page.evaluate("document.documentElement.scrollWidth") <= 360, tag
    assert sorted(shown) == sorted(it["operationId"] for _, _, it in operations(document))


# The installed manual


def test_links_between_pages_and_to_examples_work_where_the_manual_is_installed(
    tmp_path: Path,
) -> None:
    for _ in range(2):
        subprocess.run([ROOT / "Packaging/manual", tmp_path / "usr/share"], check=True)
    named = re.search(r"/(usr/share/\S+\.md)", run("--help").stdout)
    assert named and (tmp_path / named[1]).is_file()
    links = [
        page.parent / target
        for page in tmp_path.rglob("*.md")
        for target in re.findall(r"\]\(([\w./-]+\.(?:md|png|svg|yaml|json))[#)]", page.read_text())
        if target.endswith(".md") or not re.search("Sources/|Tests/", target)
    ]
    assert len(links) > 1000
    assert [link for link in links if not link.exists()] == []
