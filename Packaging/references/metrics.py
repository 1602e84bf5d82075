"""The reference of metrics, from their declarations in the sources.

No single process has all metrics: some exist only at an edge, at the signer, or with a setting.
"""

import re

from pages import ROOT, cells, row

PAGE = "docs/reference/metrics.md"

NAME = r"(?P<name>(?:sunny|process)_\w+)"
DECLARATION = re.compile(
    rf'(?P<call>\w*)\(\s*"{NAME}",\s*"(?P<help>[^"]* [^"]*\.)"'
    r'(?:,\s*(?:labels|by):(?P<labels>(?:\s*"\w+",?)+))?'
)
# A metric that is written as text, without a registry.
WRITTEN = re.compile(rf'# HELP {NAME} (?P<help>[^\\\n"]*)')


def declared() -> dict[str, list[str]]:
    """The type, the labels and the help of each metric."""
    found = {}
    for layer in ("CLI", "Server", "System"):
        for file in sorted((ROOT / "Sources" / layer).rglob("*.swift")):
            text = file.read_text(encoding="utf-8")
            if "sunny_" not in text:
                continue
            for it in (*DECLARATION.finditer(text), *WRITTEN.finditer(text)):
                name, parts = it["name"], it.groupdict()
                labels = re.findall(r"\w+", parts.get("labels") or "")
                if series := re.search(rf'"{name}\{{(.*)\}}', text):
                    labels = re.findall(r"(\w+)=", series[1])
                kind = "counter" if name.endswith("_total") else "gauge"
                kind = "histogram" if parts.get("call") == "histogram" else kind
                found[name] = [kind, ", ".join(f"`{label}`" for label in labels), it["help"]]
    return found


def render(text: str, program: str) -> str:
    """Keeps each row's place and its last cell."""
    metrics = declared()
    lines = []
    for line in text.splitlines():
        if not (old := cells(line)):
            lines.append(line)
        elif (name := old[0].strip("`")) in metrics:
            lines.append(row([old[0], *metrics.pop(name), old[-1]]))
    if metrics:
        rows = "\n".join(row([f"`{name}`", *it, ""]) for name, it in metrics.items())
        raise SystemExit(f"{PAGE} lacks metrics. Add each row to the table of its topic:\n{rows}")
    return "\n".join(lines) + "\n"
