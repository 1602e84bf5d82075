"""The steps of the guides to live money, read from their pages."""

import re

from support.machines import commands
from support.paths import ROOT

FIRST_PAGE = "operate/go-live.md"
REHEARSAL = "reference/cluster/rehearsal.md"
# The pages' "Before you begin".
PREPARATION = """
echo 10.0.0.10 pay.example.com > /etc/hosts
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pay.example.com \\
    -addext subjectAltName=DNS:pay.example.com -keyout api.key -out api.crt
export CURL_CA_BUNDLE=$PWD/api.crt SSL_CERT_FILE=$PWD/api.crt
"""
# A reader is slower than a link, which tries its new key within seconds.
LINKS_UP = """
until sunny cluster status > /dev/null && ! sunny links list | grep -qwE 'down|opening'; do
    sleep 0.2
done
"""


def headings(page: str) -> list[str]:
    return re.findall(r"(?m)^## (.*)", (ROOT / "docs" / page).read_text())


def steps_of(page: str) -> dict[str, str]:
    return {it.split(".")[0]: commands(page, it) for it in headings(page) if it[0].isdigit()}


def additions(part: str) -> dict[str, str]:
    """The commands in a part of the rehearsal, by their headings."""
    text = (ROOT / "docs" / REHEARSAL).read_text().split(f"\n## {part}\n")[1].split("\n## ")[0]
    _, *pieces = re.split(r"(?m)^### (.*)\n", text)
    blocks = ["".join(re.findall(r"(?ms)^```sh\n(.*?)^```", it)) for it in pieces[1::2]]
    return dict(zip(pieces[::2], blocks, strict=True))


def with_ids(script: str) -> str:
    """Copies the last ids from the file `printed`, as a reader would."""
    return re.sub(r"\b(acct|pm|pi)_…", r"$(grep -oE '\1_\\w{17,}' printed | tail -1)", script)


def rehearsed_on_one_machine(*, is_first: bool = True, sandbox: bool = False) -> str:
    """The steps in one mode, as a script whose output has to go to the file `printed`."""
    steps, added = steps_of(FIRST_PAGE), additions("One machine")
    steps["2"] = steps["2"].replace(" --url", " --processor stripe@http://127.0.0.1:8583 --url")
    steps["3"] = steps["3"].rstrip() + " --file stripe.env\n"
    payer = added["During step 4"].replace("ADDRESS", "$(sed -n 's/.*pay there: //p' printed)")
    if sandbox:
        steps["2"] = (
            steps["2"].replace(" --url", " --sandbox --url").replace("/env", "/sandbox.env")
        )
        steps["3"] = steps["3"].replace("stripe", "stripe-sandbox")
        payer = payer.replace("4000001234567899", "4242424242424242")
    if is_first:
        steps["3"] = added["Before step 3"] + steps["3"]
    waiting = "until grep -q 'pay there: ' printed; do sleep 0.2; done"
    steps["4"] = f"{LINKS_UP}({waiting}\n{payer}) &\n{steps['4']}"
    return with_ids("".join(steps.values()))
