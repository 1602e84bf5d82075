"""The library of offline devices and the example till, against a gateway."""

import base64
import gzip
import json
import re
import shutil
import socket
import subprocess
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import hpke, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from playwright.sync_api import Browser, expect
from support import wire
from support.amounts import next_amount
from support.browser import inspect, visitor
from support.cards import MASTERCARD, REAL_LOOKING, VISA, card, find_card_numbers
from support.demo import Demo
from support.money import operate
from support.paths import ROOT
from support.till import Cashier, NodeTill, built, example_shop, payments_of, result_of, sale


@pytest.fixture(scope="module")
def gateway(own_demo: Demo) -> Demo:
    terms = {"enabled": "true", "accept_liability": "true", "max_age_seconds": 3600}
    terms |= {"limits[usd][max_amount]": 90_000, "limits[usd][max_sum]": 9_000_000}
    terms |= {"limits[eur][max_amount]": 1000, "limits[eur][max_sum]": 2500}
    assert own_demo.post("/v1/offline_settings", terms).status == 200
    return own_demo


@pytest.fixture
def till(gateway: Demo, tmp_path: Path) -> NodeTill:
    till = NodeTill(tmp_path / "till", [gateway.base])
    # As docs/reference/api/till.md has it, but with the shop's server in the same process.
    till.device = till.run(
        """const body = new URLSearchParams({ public_key: till.publicKey });
        const headers = { Authorization: `Bearer ${given.key}` };
        const answer = await fetch(given.url, { method: "POST", headers, body });
        await till.register(await answer.json());
        return (await till.status()).device""",
        {"url": f"{gateway.base}/v1/devices", "key": gateway.key},
    )
    return till


def assert_charged_once(gateway: Demo, device: str, amounts: list[int]) -> None:
    payments = payments_of(gateway.client, device)
    assert [one["offline"]["number"] for one in payments] == list(range(1, len(amounts) + 1))
    assert sorted(one.amount_received for one in payments) == sorted(amounts)
    assert all(gateway.journal.movement(amount) for amount in amounts)


def test_typed_and_stored_cards_are_charged(gateway: Demo, till: NodeTill) -> None:
    customer = gateway.post("/v1/customers").json["id"]
    method = gateway.post("/v1/payment_methods/pm_card_visa/attach", {"customer": customer}).json
    amounts, text = [next_amount(), next_amount()], "2 × 抹茶 & 100% = a+b\n"
    typed = sale(amounts[0], "5555 5555 5555 4444", description=text, metadata={"a&b": text})
    stored = {"amount": amounts[1], "currency": "USD", "customer": customer}
    assert till.sell(typed, stored | {"payment_method": method["id"]}) == [None, None]

    record = json.loads((till.folder / "device/sales/1").read_text())["record"]
    (till.folder / "decoded").write_bytes(base64.urlsafe_b64decode(record + "=="))
    assert not find_card_numbers(till.folder)
    assert (till.folder / "device").stat().st_mode & 0o077 == 0

    upload = till.upload()
    assert upload["queue"] == []
    assert_charged_once(gateway, till.device, amounts)
    first, second = payments_of(gateway.client, till.device)
    assert [one["payment_intent"] for one in upload["results"]] == [first.id, second.id]
    assert (first.description, first.metadata["a&b"], second.customer) == (text, text, customer)


def test_another_implementation_opens_the_seal(till: NodeTill, tmp_path: Path) -> None:
    key = ec.generate_private_key(ec.SECP256R1())
    point = key.public_key().public_bytes(
        serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
    )
    module = tmp_path / "hpke.mjs"
    bundle = ["esbuild", "--bundle", "--format=esm", str(ROOT / "Till/library/hpke.ts")]
    module.write_bytes(subprocess.check_output(bundle))
    sealed = till.run(
        """const { seal } = await import(given.module);
        const parts = [given.point, "info", "", "text"].map((part) => Buffer.from(part));
        return [...await seal(...parts)]""",
        {"module": module.as_uri(), "point": list(point)},
    )
    suite = hpke.Suite(hpke.KEM.P256, hpke.KDF.HKDF_SHA256, hpke.AEAD.AES_256_GCM)
    assert suite.decrypt(bytes(sealed), key, info=b"info") == b"text"


def test_a_refused_sale_is_named_and_takes_no_number(till: NodeTill) -> None:
    good = sale(500)["card"]
    cases = [
        *[(sale(amount), "amount_invalid") for amount in (0, 49, -500, 10.5, 1e30)],
        (sale(90_001), "amount_limit_exceeded"),
        (sale(500, currency="jpy"), "offline_disabled"),
        *[(sale(500, number), "card_number_invalid") for number in ("", "x", VISA[:-1] + "1")],
        (sale(500, REAL_LOOKING), "card_not_accepted"),
        (sale(500, card=good | {"exp_year": 2020}), "card_expiry_invalid"),
        (sale(500, card=good | {"exp_month": 2**40}), "card_expiry_invalid"),
        (sale(500, card=card()), "verification_code_stored"),
        (sale(500, metadata={"CVV": "123"}), "verification_code_stored"),
        (sale(500, description=f"card {VISA}"), "form_invalid"),
        *[(sale(500, description="x" * count), "form_invalid") for count in (1001, 50_000)],
        ({"amount": 500, "currency": "usd", "payment_method": "&"}, "payment_method_unavailable"),
        *[(one, "parameter_invalid") for one in (None, {}, sale("500"), sale(500, card=None))],
        (sale(500, payment_method="pm_1"), "parameter_invalid"),
        (sale(500, capture_method="manual"), "parameter_invalid"),
        *[(sale(1000, currency="eur"), code) for code in (None, None, "sum_limit_exceeded")],
        (sale(500, currency="eur"), None),
    ]
    assert till.sell(*[one for one, _ in cases]) == [code for _, code in cases]
    # The gateway agrees about the sum, and an upload makes room again.
    results = till.upload()["results"]
    assert till.sell(sale(1000, currency="eur")) == [None]
    results += till.upload()["results"]
    assert [(one["number"], one["status"]) for one in results] == [
        (number, "accepted") for number in (1, 2, 3, 4)
    ]


def test_a_wrong_clock_is_refused_or_corrected(gateway: Demo, till: NodeTill) -> None:
    codes = till.run(
        """const now = Date.now, codes = [];
        for (const hours of [0, 2, 24 * 365, -24 * 365]) {
            Date.now = () => now() + hours * 3_600_000;
            codes.push(await codeOf(till.sell(given)));
        }
        await till.upload();
        await till.sell(given);
        await till.upload();
        Date.now = now;
        return [...codes, await codeOf(till.sell(given))]""",
        sale(500),
    )
    assert codes == [None, "too_old", "intake_key_expired", "clock_wrong", "clock_wrong"]
    _, corrected = payments_of(gateway.client, till.device)
    assert abs(corrected["offline"]["stored_at"] - corrected.created) < 120


def test_processes_share_a_folder(gateway: Demo, till: NodeTill) -> None:
    shares = [[next_amount() for _ in range(8)] for _ in range(3)]
    script = "for (const one of given) await Promise.all([till.sell(one), till.upload()])"
    for process in [till.start(script, [sale(one) for one in share]) for share in shares]:
        result_of(process)
    assert till.upload()["state"] == "active"
    assert_charged_once(gateway, till.device, [one for share in shares for one in share])


@pytest.mark.long
def test_a_crash_or_a_full_disk_leaves_no_gap(gateway: Demo, till: NodeTill) -> None:
    script = """
        const fs = (await import("node:fs")).promises, real = fs[given.call];
        fs[given.call] = (...all) => {
            if (--given.count > 0) return real(...all);
            if (given.call === "writeFile") return real("/dev/full", all[1]);
            process.kill(process.pid, "SIGKILL");
        };
        (await import("node:module")).syncBuiltinESMExports();
        return codeOf(till.sell(given.sale))"""
    before, behind, full, last = (next_amount() for _ in range(4))
    for count, amount in enumerate([before, behind], 1):
        with till.start(script, {"call": "rename", "count": count, "sale": sale(amount)}) as killed:
            assert killed.wait(60) == -9
    assert till.run(script, {"call": "writeFile", "count": 1, "sale": sale(full)}) == "store_failed"
    till.sell(sale(last))
    till.upload()
    assert_charged_once(gateway, till.device, [behind, last])
    assert not list((till.folder / "device/drafts").iterdir())


@pytest.fixture
def bad_addresses(gateway: Demo) -> Iterator[list[str]]:
    """One refuses, one is silent, and one passes the upload on and then answers something else."""

    class Portal(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            answer = wire.send(gateway.base, "POST", self.path, body, {}).json
            answer["results"].reverse()
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(answer).encode())

    with (
        socket.socket() as closed,
        socket.create_server(("127.0.0.1", 0)) as silent,
        ThreadingHTTPServer(("127.0.0.1", 0), Portal) as portal,
    ):
        closed.bind(("127.0.0.1", 0))
        threading.Thread(target=portal.serve_forever, args=[0.02], daemon=True).start()
        ports = [one.getsockname()[1] for one in (closed, silent, portal.socket)]
        yield [f"http://127.0.0.1:{port}" for port in ports]
        portal.shutdown()


def test_sales_stay_until_a_gateway_has_answered(
    gateway: Demo, till: NodeTill, bad_addresses: list[str]
) -> None:
    closed, silent, portal = bad_addresses
    amounts = [next_amount() for _ in range(55)]
    till.sell(*map(sale, amounts))
    for failed in till.upload(addresses=[silent], timeout=100), till.upload(addresses=[portal]):
        assert (failed["error"]["code"], len(failed["queue"])) == ("unreachable", 55)
    upload = till.upload(addresses=[closed, gateway.base])
    assert (len(upload["results"]), upload["queue"], upload.get("error")) == (55, [], None)
    assert_charged_once(gateway, till.device, amounts)


def test_an_unread_sale_is_kept_and_holds_up_no_others(gateway: Demo, till: NodeTill) -> None:
    amounts = [next_amount(), next_amount()]
    till.sell(*map(sale, amounts))
    file = till.folder / "device/sales/1"
    whole = file.read_text()
    file.write_text(whole.replace('"record":"', '"record":"AAAA'))
    upload = till.upload()
    assert (upload["error"]["code"], len(upload["queue"])) == ("sale_malformed", 1)
    assert gateway.get(f"/v1/devices/{till.device}").json["gaps"] == [{"first": 1, "last": 1}]
    file.write_text(whole[:-9])
    assert till.sell(sale(500)) == ["store_failed"]
    file.write_text(whole)
    till.upload()
    assert_charged_once(gateway, till.device, amounts)


def test_batches_shrink_on_a_slow_link(till: NodeTill) -> None:
    sizes = till.run(
        """for (let count = 0; count < 10; count++) await till.sell(given);
        const sizes = [];
        globalThis.fetch = (_, { body, signal }) => {
            sizes.push(body.getAll("sales[]").length);
            return new Promise((_, reject) => signal.onabort = reject);
        };
        for (let count = 0; count < 4; count++) await till.upload();
        return sizes""",
        sale(500),
        timeout=10,
    )
    assert (sizes[0], sizes[-1]) == (10, 1)


def test_a_clone_and_a_revoked_device_stop(gateway: Demo, till: NodeTill, tmp_path: Path) -> None:
    shared, own, cloned, late = (next_amount() for _ in range(4))
    till.sell(sale(shared))
    clone = NodeTill(shutil.copytree(till.folder, tmp_path / "clone"), till.addresses)
    till.sell(sale(own))
    clone.sell(sale(cloned))
    till.upload()
    assert [one["status"] for one in clone.upload()["results"]] == ["accepted", "conflict"]
    assert clone.upload()["state"] == "cloned"
    assert clone.sell(sale(500)) == ["device_cloned"]
    operate(gateway, "settlement", "resolve", till.device, "--note", "a copy")

    assert gateway.post(f"/v1/devices/{till.device}/revoke").status == 200
    assert till.sell(sale(late)) == [None]
    assert [one["code"] for one in till.upload()["results"]] == ["device_revoked"]
    assert till.sell(sale(500)) == ["device_revoked"]
    assert_charged_once(gateway, till.device, [shared, own])


def test_mistakes_of_the_setup_are_named(gateway: Demo, tmp_path: Path) -> None:
    codes = NodeTill(tmp_path, [gateway.base]).run(
        """const opened = (addresses) => openTill({ folder: given.folder, addresses });
        const tries = [till.sell(given.sale), till.register({}), opened([]), opened(["no url"])];
        return Promise.all([...tries, opened(["http://till.invalid"])].map(codeOf))""",
        {"sale": sale(500), "folder": str(tmp_path)},
    )
    assert codes == ["not_registered"] + ["parameter_invalid"] * 4


def test_the_library_is_small_and_its_codes_are_documented() -> None:
    assert len(gzip.compress((built() / "sunny-till.js").read_bytes())) < 125_000
    manual = (ROOT / "docs/reference/api/till.md").read_text()
    sources = "".join(path.read_text() for path in (ROOT / "Till/library").glob("*.ts"))
    codes = re.findall(r'TillError\("(\w+)"', sources) + re.findall(r'\n  (\w+): "[A-Z]', sources)
    assert [code for code in codes if f"`{code}`" not in manual] == []


EXPORT_KEY = """async () => {
    const result = (request) => new Promise((ok) => request.onsuccess = () => ok(request.result));
    const database = await result(indexedDB.open("sunny-till"));
    const keys = await result(database.transaction("state").objectStore("state").get("keys"));
    return crypto.subtle.exportKey("jwk", keys.privateKey).catch((error) => error.name);
}"""
# Presses twice, as soon as any tab gives the sign.
AWAIT_SIGN = """() => {
    window.sign = new BroadcastChannel("sign");
    sign.onmessage = () => [1, 2].forEach(() => document.forms[0].requestSubmit());
}"""


@pytest.mark.long
def test_the_example_sells_in_two_tabs_without_a_network(gateway: Demo, browser: Browser) -> None:
    amounts = [next_amount() for _ in range(3)]
    with visitor(browser) as page:
        with example_shop(gateway.key, gateway.base) as address:
            Cashier(page, address)
            assert wire.send(address.rstrip("/"), "POST", "/register", "A" * 87, {}).status == 403
        page.context.set_offline(True)
        tabs = [Cashier(page, address), Cashier(page.context.new_page(), address)]
        assert page.evaluate(EXPORT_KEY) == "InvalidAccessError"
        for tab, amount in zip(tabs, amounts, strict=False):
            tab.page.get_by_label("Currency").select_option("usd")
            tab.enter(amount)
            tab.page.evaluate(AWAIT_SIGN)
        page.evaluate("new BroadcastChannel('sign').postMessage(0)")
        for tab in tabs:
            expect(tab.page.get_by_label("Card number")).to_have_value("")

        cashier = Cashier(page, address)
        page.get_by_label("Currency").select_option("usd")
        cashier.enter(90_001)
        page.keyboard.press("Enter")
        expect(page.get_by_role("alert")).to_contain_text("above the limit")
        cashier.sell(amounts[2], MASTERCARD)
        expect(cashier.queued).to_have_text("3")
        expect(page.get_by_text("Offline", exact=True)).to_be_visible()
        inspect(page, "till-offline")
        assert gateway.get(f"/v1/devices/{cashier.device}").json["last_number"] == 0

        page.context.set_offline(False)
        expect(page.get_by_text("Uploaded")).to_have_count(3)
    assert_charged_once(gateway, cashier.device, amounts)
