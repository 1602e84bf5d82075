"""Seeded requests for the firewall: ordinary ones with awkward texts, and the textbook signature
of each class of the Core Rule Set. All texts are model-written and inert."""

import http.client
import itertools
import json
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from ipaddress import IPv4Address
from typing import Any
from urllib.parse import urlencode

from support.site import Site, SiteCluster, must

FIRST_NAMES = [
    *("Seán", "D'Arcy", "Zoë", "Jean-Luc", "Ma'ayan", "Or", "Max", "Ash", "Cat", "Ruby", "Ping"),
    *("Дмитрий", "Μαρία", "محمد", "美咲", "지훈", "Nguyễn Thị", 'Robert "Bob"', "Mr. & Mrs.", "Ed"),
]
LAST_NAMES = [
    *("O'Brien", "Null", "van 't Hoff", "d'Or", "Müller-Lüdenscheidt", "Smith, Jr.", "True"),
    *("Смирнова", "Żółć", "N'Diaye", "St. John", "Bash", "Curl", "(née Lee)", "Ľubomír-Žižka"),
    *("& Sons Ltd.", "GmbH & Co. KG", "S.à r.l.", "A/S", "<Accounts>", "Select & More", "张（伟）"),
]
STREETS = [
    *("{n} Union St. #4", "c/o O'Neil, {n}½ King's Rd", "Straße des 17. Juni {n} // 3. OG"),
    *("{n}, rue de l'Église", "ул. Ломоносова, д. {n}/2", "東京都渋谷区{n}−2−3（５Ｆ）"),
    *("P.O. Box {n}", "Flat 2/1; {n} Drop Lane", "C/ Mayor nº {n}, 3º-B", "5th & Main, Unit {n}"),
    *("{n} Table Mountain Rd -- rear", "Km {n} + 500 (s/n)", "Bldg. 'A' | Room {n}"),
]
CITIES = ["'s-Hertogenbosch", "Xi'an", "L'Aquila", "Westward Ho!", "Biel/Bienne", "Омск", "Union"]
PHRASES = [
    *("Order #{n}", "Invoice 2026/{n}", '27" monitor', "6' x 4' rug", "50% off", "${n}.00 (net)"),
    *("cat food", "time & materials", "more to follow", "echo dot (5th gen)", "head & shoulders"),
    *("Select a size from the list", "Drop table, oak", "Credit union fee", "Update plan to Pro"),
    *("python course", "C++ & C# books", "Node.js workshop", "java beans, 1 kg", "sleep mask (2)"),
    *("I <3 you :-)", "ages 3 -> 5", "weight < 2 kg", "2 + 1 = 3", "Rock 'n' roll", "🎉 Thanks!"),
    *("Sound system (used)", "Nail file (steel)", "copy of the key", "set of {n}", "type: gift"),
    *("Don't ring; call first", "Men's or women's", "and/or", "etc...", "*** URGENT ***"),
    *("Location: back door", "Ada <ada@example.com>", "see https://shop.example/p?id={n}&ref=a"),
    *("Оплата заказа, самовывоз", "¼ lb or ¾ lb", "ご注文（税込）", "[SKU-{n}]", "(red) (large)"),
    *("delete from wishlist", "find & replace", "online = yes", "less 10 %", "who's next?"),
]
JOINTS = [", ", "; ", " & ", " - ", " | ", "\n", ". ", " / ", " -- ", " "]
NOTES = [
    *('{{"cart": [{n}, 2], "gift": true}}', "gid://shop/Order/{n}", "c2Vzc2lvbg{n}==", "a|b|{n}"),
    *("https://shop.example/done?s={{CHECKOUT_SESSION_ID}}", "http://192.0.2.7:8000/back?o={n}"),
    *("Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101", "App\\Models\\Order", "/cart/{n}/"),
    *("2026-03-01T10:00:00+01:00", "utm_source=mail&utm_term=50%25", "<b>Gift</b><br>wrap"),
]

# By the number of the rules' file. Texts go into a field.
TEXTS = {
    921: [
        *("a\r\nSet-Cookie: n={n}", "a\r\nContent-Length: 0\r\n\r\nHTTP/1.1 200 OK"),
        *("a\r\n\r\nGET /{n} HTTP/1.1\r\n", "a\nContent-Type: text/html\n\n<html>"),
    ],
    930: [
        *("../../../etc/passwd", "..\\..\\windows\\win.ini", "/proc/self/environ"),
        *("%2e%2e%2f%2e%2e%2f{n}", "....//....//etc/hosts", "file:///etc/passwd"),
    ],
    931: [
        *("http://192.0.2.1/{n}.txt?", "https://other.example/{n}.txt??", "ftp://192.0.2.1/{n}"),
        "http://other.example/{n}.php",
    ],
    932: [
        *("; cat /etc/hostname", "| uname -a", "$(echo {n})", "`id`", "a && whoami", "a;id"),
        *("() {{ :; }}; echo {n}", "& dir c:\\", "/bin/sh -c true", "powershell Get-Process"),
    ],
    933: [
        *("<?php echo {n}; ?>", "php://input", "system('true');", "$_GET[{n}]", "phpinfo();"),
        *('O:4:"Test":1:{{s:1:"a";i:{n};}}', "eval(base64_decode('MQ=='))"),
    ],
    934: [
        *("_$$ND_FUNC$$_function(){{return {n}}}()", "this.constructor.constructor('{n}')()"),
        *("new Function('return {n}')()", "String.fromCharCode({n})", "require('os').type()"),
    ],
    941: [
        *("<script>alert({n})</script>", "<img src=x onerror=alert({n})>", "javascript:alert({n})"),
        *('"><svg/onload=alert({n})>', "' onfocus='alert({n})", "<iframe src=//other.example>"),
    ],
    942: [
        *("' or '{n}'='{n}", "{n} or 1=1--", "' union select null, version()--", "admin'--"),
        *("'; drop table t{n};--", "1' and sleep(0)#", "1/**/union/**/select/**/{n}"),
        *("1 union select name from information_schema.tables", '") or ("{n}"="{n}'),
    ],
    943: ["document.cookie='s={n}; domain=.example'", "<meta http-equiv=Set-Cookie content=s={n}>"],
    944: [
        *("java.lang.Runtime.getRuntime()", "new java.lang.ProcessBuilder()", "${{jndi:test:{n}}}"),
        *("%{{#c=@com.opensymphony.xwork2.ActionContext}}", "java.io.ObjectInputStream"),
    ],
}
METHODS = ["TRACE", "PROPFIND", "MKCOL", "SEARCH"]
SCANNERS = ["sqlmap/1.7", "Mozilla/5.00 (Nikto/2.1.6)", "Nmap Scripting Engine", "masscan/1.3"]
PATHS = ["/{n}.sql", "/{n}.bak", "/a{n}%00.html", "/{n}.config", "/index{n}.html~"]
PARTS = ["Content-Transfer-Encoding: base64", "Content-Type: text/plain; charset=utf-7"]
CLASSES = sorted([911, 913, 920, 922, *TEXTS])


@dataclass
class Sample:
    method: str = "POST"
    path: str = "/v1/payment_methods"
    headers: dict[str, str] = field(default_factory=dict)
    body: dict[str, str] | str = ""


def pick(chance: random.Random, texts: list[str]) -> str:
    return chance.choice(texts).format(n=chance.randrange(1, 9999))


def ordinary(count: int, seed: int = 1) -> Iterator[Sample]:
    chance = random.Random(seed)
    for _ in range(count):
        phrases = [pick(chance, PHRASES) for _ in range(chance.randint(1, 3))]
        yield Sample(
            body={
                "type": "card",
                "card[number]": "4242424242424242",
                "card[exp_month]": "12",
                "card[exp_year]": "2040",
                "billing_details[name]": f"{pick(chance, FIRST_NAMES)} {pick(chance, LAST_NAMES)}",
                "billing_details[email]": pick(
                    chance, ["o'hara+{n}@example.com", "a.profile{n}@example.org"]
                ),
                "billing_details[address][line1]": pick(chance, STREETS),
                "billing_details[address][city]": pick(chance, CITIES),
                "metadata[description]": chance.choice(JOINTS).join(phrases),
                "metadata[note]": pick(chance, NOTES),
            }
        )


def attacks(kind: int, count: int, seed: int = 1) -> Iterator[Sample]:
    """Each text stands among ordinary fields, and some in capitals."""
    chance = random.Random(seed * kind)
    for sample in ordinary(count, seed * kind):
        if kind == 911:
            yield Sample(pick(chance, METHODS))
        elif kind == 913:
            yield Sample("GET", headers={"User-Agent": pick(chance, SCANNERS)})
        elif kind == 920:
            yield Sample("GET", pick(chance, PATHS))
        elif kind == 922:
            part = f'Content-Disposition: form-data; name="name"\r\n{pick(chance, PARTS)}'
            form = {"Content-Type": "multipart/form-data; boundary=b"}
            yield Sample(headers=form, body=f"--b\r\n{part}\r\n\r\nQQ\r\n--b--\r\n")
        else:
            text = pick(chance, TEXTS[kind])
            place = chance.choice(
                [
                    "billing_details[name]",
                    "billing_details[address][line1]",
                    "metadata[description]",
                    "metadata[note]",
                ]
            )
            is_loud = kind in (941, 942) and chance.random() < 0.3
            sample.body[place] = text.upper() if is_loud else text
            yield sample


def addresses() -> Iterator[str]:
    """For `X-Forwarded-For`, from the range of benchmarks: no ban hides a verdict."""
    return (str(IPv4Address("198.18.0.0") + number % 2**17) for number in itertools.count(1))


class GuardedNode(SiteCluster):
    """One node that blocks, and takes its clients for proxies."""

    def __init__(self, site: Site, **firewall: Any):
        settings = {"mode": "block"} | firewall
        super().__init__(site, backup=None, trusted_proxies=["127.0.0.1"], firewall=settings)
        self.addresses = addresses()
        self.port = self.ports["eu-1"][1]

    def open_shop(self) -> "GuardedNode":
        self.start()
        shop = must("merchants", "create", "--name", "Shop", "--key-requests", 60_000, *self.asked)
        self.key = shop["secret_key"]
        [self.account] = set(re.findall(r"acct_\w+", json.dumps(shop)))
        made = must("keys", "create", self.account, "--publishable", *self.asked)
        self.publishable = max(re.findall(r"pk_test_\w+", json.dumps(made)), key=len)
        return self

    def send(self, sample: Sample) -> tuple[int, str | None, bytes]:
        """Status, id of the refusal, and body. By default a POST has the publishable key."""
        headers = {"X-Forwarded-For": next(self.addresses)}
        if sample.method == "POST":
            headers["Authorization"] = f"Bearer {self.publishable}"
            headers["Content-Type"] = "application/x-www-form-urlencoded"
        body = sample.body if isinstance(sample.body, str) else urlencode(sample.body)
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=30)
        try:
            connection.request(sample.method, sample.path, body.encode(), headers | sample.headers)
            answer = connection.getresponse()
            return answer.status, answer.getheader("Sunny-Refusal"), answer.read()
        finally:
            connection.close()

    def metric(self, series: str) -> float:
        found = re.search(rf"^{re.escape(series)} (\S+)$", self.read("/metrics"), re.MULTILINE)
        return float(found[1]) if found else 0

    def inspections(self, outcome: str) -> int:
        return int(self.metric(f'sunny_inspections_total{{outcome="{outcome}"}}'))

    def assert_stored_as_sent(self, sample: Sample, answer: bytes) -> None:
        path = f"{sample.path}/{json.loads(answer)['id']}"
        stored = self.send(Sample("GET", path, {"Authorization": f"Bearer {self.key}"}))[2]
        for name, sent in sample.body.items():
            if name.startswith(("billing_details", "metadata")):
                value = json.loads(stored)
                for key in re.findall(r"\w+", name):
                    value = value[key]
                assert value == sent
