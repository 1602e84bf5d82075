"""The reference of alerts, from the rules for Prometheus."""

import re

import yaml
from pages import ROOT, anchor, below_mark, fenced, link, prose

PAGE = "docs/reference/alerts.md"
RULES = ROOT / "Packaging/monitoring/alerts.yaml"


def render(text: str, program: str) -> str:
    groups = yaml.load(RULES.read_text(encoding="utf-8"), yaml.CSafeLoader)["groups"]
    rules = [rule for group in groups for rule in group["rules"] if "alert" in rule]
    blocks = []
    for name in sorted({rule["alert"] for rule in rules}):
        blocks.append(f"## {name}")
        for rule in (it for it in rules if it["alert"] == name):
            notes, place = rule["annotations"], f"{PAGE}#{anchor(name)}"
            if "description" not in notes or notes.get("runbook") != place:
                raise SystemExit(f"{RULES}: give {name} a description, and the runbook {place}")
            meaning = re.sub(
                r"docs/[\w/-]+\.md(#[\w-]+)?", lambda it: link(it[0], PAGE), notes["description"]
            )
            delay = f"after {rule['for']}" if "for" in rule else "at once"
            severity = rule["labels"]["severity"].capitalize()
            blocks += [prose(f"**{severity}, {delay}.** {meaning}"), fenced(rule["expr"])]
    return below_mark(text, blocks)
