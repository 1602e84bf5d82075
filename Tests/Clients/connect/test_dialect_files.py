"""An operator's way to a dialect: print one, edit it, check it, and read messages with it."""

import copy
import json
import subprocess
from pathlib import Path

import iso8583
import pytest
from iso8583.specs import default_ascii
from support.demo import binary, run

CARD = "4242424242424242"


def node_file(folder: Path, dialect: str) -> Path:
    example = run("config", "example").stdout
    assert "# dialect: iso1987" in example
    path = folder / "node.yaml"
    path.write_text(example.replace("# dialect: iso1987", f"dialect: {dialect}"))
    return path


def test_a_printed_dialect_is_edited_and_checked(tmp_path: Path) -> None:
    text = run("links", "dialect", "iso1987-bcd").stdout
    own = tmp_path / "host.yaml"
    own.write_text(text, encoding="utf-16", newline="\r\n")
    shipped, saved = (run("links", "dialect", it, "-o", "json") for it in ("iso1987-bcd", own))
    assert json.loads(shipped.stdout)["digest"] == json.loads(saved.stdout)["digest"]

    node = node_file(tmp_path, "host.yaml")
    lines = node.read_text().splitlines()
    defaults = ("    quiet_period:", "    card_in_advices:")
    node.write_text("\n".join(line for line in lines if not line.startswith(defaults)))
    link = json.loads(run("config", "show", node, "-o", "json").stdout)["links"][0]
    assert link["dialect"].endswith("host.yaml")
    assert (link["quiet_period"], link["card_in_advices"]) == ("10s", True)

    own.write_text(text.replace("  7: n10", "  5: n10"))
    line = text[: text.index("  7: n10")].count("\n") + 1
    refused = run("config", "check", node)
    assert refused.returncode == 78
    assert f"host.yaml:{line}: fields.5: field 5 is defined twice" in refused.stderr

    misspelled = run("config", "check", node_file(tmp_path, "iso1939"))
    assert misspelled.returncode == 78
    assert "did you mean iso19" in misspelled.stderr


def test_a_message_of_pyiso8583_is_printed_masked(tmp_path: Path) -> None:
    specification = copy.deepcopy(default_ascii)
    for field in specification.values():
        field["data_enc"] = field["len_enc"] = "cp500"
    fields = {"t": "0200", "2": CARD, "4": "000000002000", "43": "Shop [1]!".ljust(40)}
    message, _ = iso8583.encode({**fields, "48": "9203987"}, specification)
    text = run("links", "dialect", "sunny").stdout
    for old, new in {
        "type: ascii": "type: ebcdic",
        "bitmap: hex": "bitmap: ebcdic_hex",
        "digits: ascii, text: ascii": "digits: ebcdic500, text: ebcdic500",
        "prefix: ascii": "prefix: ebcdic",
    }.items():
        text = text.replace(old, new)
    (tmp_path / "host.yaml").write_text(text)

    # More than a pipe holds at once.
    capture = (len(message).to_bytes(2) + message) * 700
    command = [binary(), "links", "decode", "--dialect", tmp_path / "host.yaml", "-o", "json", "-"]
    shown = subprocess.run(command, input=capture, capture_output=True, check=True).stdout
    messages = json.loads(shown)["messages"]
    assert len(messages) == 700
    assert {it["field"]: it["value"] for it in messages[-1]["fields"]} == {
        "2": "424242******4242",
        "4": fields["4"],
        "43": fields["43"],
        "48.92": "***",
    }

    mistaken = run("links", "decode", "0200" + CARD)
    assert mistaken.returncode == 78
    assert CARD not in mistaken.stderr


@pytest.mark.parametrize(
    ("field", "reason"),
    [
        ("ans...999, bitmap: hex", "only a bitmapped field of class b"),
        ("b...999, positional: {a: n1}, ber_tlv: {}", "the field has positional already"),
        ("b8, ber_tlv: {}", "such subfields vary in length"),
        ("ans...999, ber_tlv: {}", "cannot hold such subfields"),
        ("ans...999, tlv: {tag: n5, length: n2}", "has up to four bytes"),
        ("ans...999, tlv: {tag: n2, length: n7}", "no format of a length"),
        ("ans...999, tlv: {tag: n2, length: n1, tags: {10: n12}}", "cannot say 12"),
        ("ans4, positional: {a: {format: n4, encoding: bcd}}", "encoded as a whole"),
        ("n4, positional: {a: ans4}", "does not allow all characters"),
        ("n12, positional: {a: n..10}", "a subfield varies in length"),
        ("b...999, ber_tlv: {9F26: b8, 9f26: b8}", "defined twice"),
    ],
)
def test_impossible_subfields_are_refused_at_their_line(
    tmp_path: Path, field: str, reason: str
) -> None:
    before, after = run("links", "dialect", "iso1987").stdout.split("  48: ans...999")
    (tmp_path / "host.yaml").write_text(f"{before}  48: {{format: {field}}}{after}")
    refused = run("links", "dialect", tmp_path / "host.yaml")
    assert refused.returncode == 78 and reason in refused.stderr
    assert f"host.yaml:{len(before.splitlines()) + 1}: fields.48" in refused.stderr
