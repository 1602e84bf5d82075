"""The reference of the API's routes, from the OpenAPI description."""

import json
import re
import subprocess
import sys
from typing import Any

import yaml
from pages import ROOT, anchor, below_mark, fenced, link, table

PAGE = "docs/reference/api/routes.md"
SOURCE = ROOT / "Sources/Server/MerchantAPI/openapi"

Node = dict[str, Any]

PAGING = {"limit", "starting_after", "ending_before", "created"}


class Description:
    def __init__(self) -> None:
        text = subprocess.check_output([sys.executable, SOURCE / "join.py", SOURCE])
        self.document: Node = yaml.load(text, yaml.CSafeLoader)

    def resolved(self, part: Node) -> Node:
        while "$ref" in part:
            _, _, kind, name = part["$ref"].split("/")
            part = self.document["components"][kind][name]
        return part

    def content(self, body: Node) -> Node:
        return next(iter(self.resolved(body).get("content", {}).values()), {})

    def routes(self, tag: str) -> list[tuple[str, Node]]:
        return [
            (f"{method.upper()} {path}", operation)
            for path, item in self.document["paths"].items()
            for method, operation in item.items()
            if method != "parameters" and tag in operation["tags"]
        ]

    def parameters(self, operation: Node) -> str:
        query = [self.resolved(it) for it in operation.get("parameters", [])]
        required = {it["name"]: it.get("required") for it in query if it["in"] == "query"}
        body = self.resolved(self.content(operation.get("requestBody", {})).get("schema", {}))
        required |= {name: name in body.get("required", []) for name in body.get("properties", {})}
        left_out = {"expand"} | (PAGING if PAGING <= required.keys() else set())
        names = [f"**`{it}`**" for it in required if required[it]]
        names += [f"`{it}`" for it in required if not required[it] and it not in left_out]
        return ", ".join(names + ["*list*"] * (PAGING <= left_out))

    def example(self, operation: Node) -> list[str]:
        """The call that creates an object, if the description has its answer."""
        examples = self.content(operation["responses"]["200"]).get("examples")
        if not examples or operation["operationId"] != f"create{next(iter(examples))}":
            return []
        answer = self.resolved(next(iter(examples.values())))["value"]
        shown = {name: value for name, value in answer.items() if value is not None}
        return [
            f"{operation['summary']}:",
            fenced(operation["x-codeSamples"][0]["source"], "sh"),
            fenced(json.dumps(shown, indent=2), "json"),
        ]


def purpose(operation: Node) -> str:
    links = ", ".join(link(it, PAGE) for it in operation.get("x-manual", []))
    return f"{operation['summary']}. {operation.get('description', '')} {links and f'See {links}.'}"


def permission(route: str, operation: Node) -> str:
    """The description has one permission for each route, and permissions.md any second one."""
    if "x-permission" not in operation:
        return "a publishable key"
    page = (ROOT / PAGE).with_name("permissions.md").read_text(encoding="utf-8")
    more = re.findall(rf"`{route.replace('{id}', ':id')}`[^|\n]* needs (`\w+:\w+`)", page)
    return " and ".join([f"`{operation['x-permission']}`", *more])


def render(text: str, program: str) -> str:
    api = Description()
    groups = api.document["x-tagGroups"]
    index = [
        [it["name"], ", ".join(f"[{tag}](#{anchor(tag)})" for tag in it["tags"])] for it in groups
    ]
    blocks = [table(["group", "resources"], index)]
    for tag in (tag for group in groups for tag in group["tags"]):
        rows = [
            [
                f"`{route}`",
                purpose(it),
                permission(route, it),
                api.parameters(it),
            ]
            for route, it in api.routes(tag)
        ]
        blocks += [f"## {tag}", table(["route", "purpose", "permission", "parameters"], rows)]
        blocks += [block for _, it in api.routes(tag) for block in api.example(it)]
    # The router calls every second id `part`. Here it has its object's name, as at Stripe.
    return re.sub(r"(\w+)s/\{part\}", r"\1s/{\1}", below_mark(text, blocks))
