"""Markdown for the generated pages."""

import os
import re
import textwrap
from collections.abc import Iterable, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COLUMNS = 100


def prose(text: str) -> str:
    return textwrap.fill(text, COLUMNS, break_long_words=False, break_on_hyphens=False)


def fenced(text: str, language: str = "") -> str:
    lines = [
        textwrap.fill(line, COLUMNS, subsequent_indent="    ") if len(line) > COLUMNS else line
        for line in text.strip("\n").split("\n")
    ]
    return "\n".join([f"```{language}", *lines, "```"])


def row(cells: Sequence[str]) -> str:
    return "|" + "".join(f" {cell} |" if cell else " |" for cell in cells)


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [row([" ".join(cell.split()).replace("|", "\\|") for cell in it]) for it in rows]
    return "\n".join([row(head), "|" + "---|" * len(head), *lines])


def cells(line: str) -> list[str]:
    """Of a row that begins with a name in backticks; none for any other line."""
    if not line.startswith("| `"):
        return []
    return [cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]


def anchor(heading: str) -> str:
    """As GitHub makes it."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def link(path: str, page: str) -> str:
    """A link on `page` to a path from the root, with the heading there as its text."""
    file, _, part = path.partition("#")
    headings = re.findall(r"^#+ (.*)", (ROOT / file).read_text(encoding="utf-8"), re.MULTILINE)
    titles = [it for it in headings if not part or anchor(it) == part]
    if not titles:
        raise SystemExit(f"{page} would link to {path}, but that page has no such heading")
    return f"[{titles[0]}]({os.path.relpath(path, Path(page).parent)})"


def below_mark(text: str, blocks: Iterable[str]) -> str:
    """Keeps the hand-written head of a page, which ends with a comment."""
    head, mark, _ = text.partition("-->\n")
    return head + mark + "\n" + "\n\n".join(it for it in blocks if it) + "\n"
