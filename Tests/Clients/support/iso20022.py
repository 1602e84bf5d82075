"""Statements as a bank writes them, and the schemas of ISO 20022."""

import functools
import os
from pathlib import Path

import pytest
from lxml import etree

ACCOUNT = "DE89370400440532013000"
# Stands for content that is too large for one text.
DETAILS = "<!-- details -->"


def signed(cents: int) -> str:
    amount = f'<Amt Ccy="EUR">{abs(cents) // 100}.{abs(cents) % 100:02}</Amt>'
    return f"{amount}<CdtDbtInd>{'DBIT' if cents < 0 else 'CRDT'}</CdtDbtInd>"


def transaction(reference: str, cents: int) -> str:
    ids = "".join(f"<{it}>{reference}</{it}>" for it in ("MsgId", "PmtInfId", "EndToEndId"))
    return f"""
      <TxDtls>
        <Refs>{ids}</Refs>
        {signed(-cents)}
        <RltdPties>
          <Cdtr><Pty><Nm>Shop</Nm></Pty></Cdtr>
          <CdtrAcct><Id><IBAN>FR1420041010050500013M02606</IBAN></Id></CdtrAcct>
        </RltdPties>
        <RmtInf><Ustrd>Payout {reference}</Ustrd></RmtInf>
      </TxDtls>"""


def debit(cents: int, transactions: str, bank_reference: str) -> str:
    return f"""
    <Ntry>
      {signed(-cents)}
      <Sts><Cd>BOOK</Cd></Sts>
      <BookgDt><Dt>2026-01-05</Dt></BookgDt>
      <AcctSvcrRef>{bank_reference}</AcctSvcrRef>
      <BkTxCd>
        <Domn><Cd>PMNT</Cd><Fmly><Cd>ICDT</Cd><SubFmlyCd>ESCT</SubFmlyCd></Fmly></Domn>
      </BkTxCd>
      <NtryDtls>{transactions}</NtryDtls>
    </Ntry>"""


def statement(entries: str, closing: int) -> str:
    """A camt.053.001.08 that opens with 0."""
    balances = "".join(
        f"<Bal><Tp><CdOrPrtry><Cd>{kind}</Cd></CdOrPrtry></Tp>{signed(cents)}"
        "<Dt><Dt>2026-01-05</Dt></Dt></Bal>"
        for kind, cents in (("OPBD", 0), ("CLBD", closing))
    )
    return f"""<?xml version="1.0" encoding="UTF-8"?>
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.08"><BkToCstmrStmt>
  <GrpHdr><MsgId>M1</MsgId><CreDtTm>2026-01-06T02:00:00</CreDtTm></GrpHdr>
  <Stmt><Id>S1</Id><Acct><Id><IBAN>{ACCOUNT}</IBAN></Id></Acct>{balances}{entries}
  </Stmt>
</BkToCstmrStmt></Document>
"""


def version_of(file: bytes) -> str:
    """Such as `pain.001.001.09`."""
    return str(etree.QName(etree.fromstring(file)).namespace).rsplit(":", 1)[1]


def leaves(file: bytes) -> list[tuple[str, str]]:
    """The path and the text of each element without children, in order."""
    found = []
    for element in etree.fromstring(file).iter():
        if len(element) == 0:
            names = [etree.QName(it).localname for it in (element, *element.iterancestors())]
            found.append(("/".join(names[-3::-1]), f"{element.text}{element.get('Ccy', '')}"))
    return found


@functools.cache
def schema(version: str) -> etree.XMLSchema:
    """Skips the test without the files."""
    folder = os.environ.get("SUNNY_OUTSIDE_DATA")
    if folder is None:
        pytest.skip("SUNNY_OUTSIDE_DATA is not set")
    return etree.XMLSchema(file=str(Path(folder) / f"iso20022/xsd/{version}.xsd"))


def assert_valid(file: bytes) -> None:
    # The data has no schema of the old pain.002. The elements in use are those of the new one.
    file = file.replace(b"pain.002.001.03", b"pain.002.001.10")
    schema(version_of(file)).assertValid(etree.fromstring(file))
