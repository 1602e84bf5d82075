"""One spelling of each option in the help and the manual; released spellings keep working."""

import json
import re
import shlex
from collections.abc import Iterator
from typing import Any

import pytest
from support.demo import Demo, run
from support.paths import CLIENTS, ROOT
from support.site import Site, SiteCluster, must, refused

Commands = dict[str, dict[str, Any]]

SECONDS = {"ms": 0.001, "s": 1, "min": 60, "h": 3600, "d": 86_400}
DURATION = re.compile(r"([\d.]+)(ms|s|min|h|d)")
# The released options that took a number: their present name, and the number's unit.
NUMBERS = {
    "--timeout": ("--timeout", "s"),
    "--observe": ("--observe", "s"),
    "--max-age": ("--max-age", "s"),
    "--wait": ("--timeout", "s"),
    "--keep-hours": ("--keep", "h"),
    "--delay-days": ("--delay", "d"),
    "--train-days": ("--train", "d"),
    "--test-days": ("--test", "d"),
    "--days": ("--period", "d"),
    "--hours": ("--period", "h"),
    "--minutes": ("--period", "min"),
    "--seconds": ("--period", "s"),
}
# The other renamed options: their present name, and its value for the old flag or for the value 7.
RENAMED = {
    "--live": ("--mode", "live"),
    "--test": ("--mode", "test"),
    "--test-mode": ("--mode", "test"),
    "--to": ("--into", "7"),
    "--keep": ("--into", "7"),
}
ACCOUNT, OTHER_ACCOUNT = "acct_" + "1" * 17, "acct_" + "2" * 17


@pytest.fixture(scope="module")
def commands() -> Commands:
    """Every command by its words, such as `keys create`."""
    found: Commands = {}

    def add(command: dict[str, Any], path: list[str]) -> None:
        found[" ".join(path)] = command
        for one in command.get("subcommands", []):
            add(one, [*path, one["commandName"]])

    add(json.loads(run("--experimental-dump-help").stdout)["command"], [])
    return found


def options(command: dict[str, Any]) -> dict[str, dict[str, Any]]:
    return {
        ("--" if name["kind"] == "long" else "-") + name["name"]: argument
        for argument in command.get("arguments", [])
        for name in argument.get("names", [])
    }


def positionals(command: dict[str, Any]) -> list[dict[str, Any]]:
    return [one for one in command.get("arguments", []) if one["kind"] == "positional"]


def seconds(text: str) -> float | None:
    match = DURATION.fullmatch(text)
    return float(match[1]) * SECONDS[match[2]] if match else None


# The released command line


def check_released_option(path: str, word: str, present: dict[str, dict[str, Any]]) -> None:
    name, takes_value, default = word.partition("=")
    given = [*path.split(), name, *(["7"] if takes_value else [])]
    if takes_value and name in NUMBERS and seconds(default) is None:
        new, unit = ("--pause", "s") if path == "chaos shop" else NUMBERS[name]
        if default:
            assert seconds(present[new]["defaultValue"]) == seconds(default + unit), (path, name)
        value = f"7{unit}"
    elif name in present:
        assert present[name]["kind"] == ("option" if takes_value else "flag"), (path, name)
        if default:
            now = present[name].get("defaultValue")
            in_help = f"[default: {default}]" in present[name]["abstract"]
            assert in_help or now == default.replace("table", "text"), (path, name)
        return
    else:
        new, value = RENAMED.get(name, (name, ""))
    # Both probes end in a mistake, so that no command runs.
    if new == name or not value:
        assert "Unknown option '--zzzzzz'" in refused(64, *given, "--zzzzzz"), (path, name)
    else:
        said = refused(64, *given, new, "other", "--zzzzzz")
        assert f"{name} means {new} {value}, which disagrees" in said, (path, name)


@pytest.mark.long
def test_the_released_command_line_is_still_accepted(commands: Commands) -> None:
    lines = (CLIENTS / "released/commands.txt").read_text().splitlines()[2:]
    assert len(lines) > 200
    for line in lines:
        path, _, arguments = line.partition(":")
        places = [word for word in arguments.split() if word.startswith("<")]
        for word in arguments.split():
            if word not in places:
                check_released_option(path, word, options(commands[path]))
        if places[:1] == ["<merchant>"]:
            places.pop(0)
            given = [*path.split(), ACCOUNT, *places, "--merchant", OTHER_ACCOUNT, "--zzzzzz"]
            assert f"means --merchant {ACCOUNT}, which disagrees" in refused(64, *given), path
        present = positionals(commands[path])
        assert len(present) >= len(places), path
        assert all(one["isOptional"] for one in present[len(places) :]), path


def test_both_spellings_give_the_same_result(demo: Demo) -> None:
    at = ["--dir", demo.folder]
    merchant = must("merchants", "create", "--name", "Spellings", *at)["merchant"]["id"]
    for words in (
        [merchant, "--live"],
        ["--merchant", merchant, "--mode", "live"],
        ["--name", "acct_named", "--live", merchant, "--mode=live", f"--merchant={merchant}"],
    ):
        key = must("keys", "create", *words, *at)
        assert key["merchant"] == merchant and key["secret_key"].startswith("sk_live_")
    old, new = (
        run("risk", "generate", "--cards", 100, *period).stdout
        for period in (["--days=2"], ["--period", "48h", "--days", 2])
    )
    assert old == new and old.count("\n") > 100


# The visible command line


def test_the_help_has_six_groups_and_every_exit_code() -> None:
    told = run("--help").stdout
    assert len(re.findall(r"^[A-Z -]+ SUBCOMMANDS:$", told, re.MULTILINE)) == 6
    assert not re.search(r"^SUBCOMMANDS:", told, re.MULTILINE)
    assert re.findall(r"^  (\d+) ", told, re.MULTILINE) == ["0", "1", "64", "69", "70", "75", "78"]


@pytest.mark.parametrize("words", ["", "help", "--help"])
def test_the_help_begins_with_the_commands(words: str) -> None:
    assert run(*words.split()).stdout.splitlines()[4] == "TRY-OUT SUBCOMMANDS:"


def test_the_help_has_one_spelling_of_each_thing(commands: Commands) -> None:
    # There, --to names a node, a count and a day.
    with_to = {"cluster transfer", "cluster split", "reconcile"}
    for path, command in commands.items():
        assert "merchant" not in [one["valueName"] for one in positionals(command)], path
        for name, option in options(command).items():
            place, is_flag = f"{path} {name}", option["kind"] == "flag"
            assert not re.search(r"-(seconds|minutes|hours|days)$", name), place
            assert name not in ("--live", "--test-mode"), place
            assert name != ("--test" if is_flag else "--wait"), place
            assert name != "--to" or path in with_to, place
            text = option.get("abstract", "")
            counts = r"(many|The|in) (seconds|minutes|hours|days)\b(?! of)|^Seconds"
            assert is_flag or not re.search(counts, text), place
            if text.startswith("How long") or name in ("--timeout", "--keep", "--observe"):
                assert seconds(option.get("defaultValue", "0s")) is not None, place


def test_every_command_with_a_result_takes_the_output_format(commands: Commands) -> None:
    servers = {"node", "acquirer", "bank", "console", "cluster signer", "demo start"}
    lacking = {
        path
        for path, command in commands.items()
        if command.get("shouldDisplay", True)
        and not command.get("subcommands")
        and not {"-o", "--output"} <= options(command).keys()
    }
    # The result of `risk generate` is a CSV file.
    assert lacking == servers | {"help", "risk generate"}


def command_lines(text: str) -> Iterator[list[str]]:
    """The words after each `sunny` in code spans, code blocks and indented examples."""
    parts = re.split(r"^ *```.*$", re.sub(r"\\\n", " ", text), flags=re.MULTILINE)
    lines = [line for block in parts[1::2] for line in block.splitlines()]
    for prose in parts[::2]:
        lines += [span.replace("\n", " ") for span in re.findall(r"`([^`]+)`", prose)]
        lines += re.findall(r"^  +(sunny .*)", prose, re.MULTILINE)
    start = (
        r"(?:^\s*|[$|;&] |\$\(|\bsudo |-u sunny |\b[A-Z_]+=\S+ )(?:\S*/)?sunny(?:-lab)? (?=[a-z])"
    )
    for line in lines:
        for rest in re.split(start, line)[1:]:
            rest = re.sub(r"\$\([^()]*\)", "X", rest)
            words = shlex.shlex(rest, posix=True, punctuation_chars="|;&<>)")
            words.whitespace_split = True
            found: list[str] = []
            try:
                for word in words:
                    if word[:1] in tuple("|;&<>)"):
                        break
                    found.append(word.strip("[]"))
            except ValueError:
                pass  # A quotation goes on in the next line; the words before it are checked.
            yield found


def mistake(words: list[str], commands: Commands) -> str | None:
    """The first word that the help does not offer. Capitals and `…` stand for any word."""
    count = max(n for n in range(len(words) + 1) if " ".join(words[:n]) in commands)
    path, rest = " ".join(words[:count]), words[count:]
    command = commands[path]
    if command.get("subcommands") and rest and not rest[0].startswith("-"):
        return rest[0] if rest[0].islower() else None
    if default := command.get("defaultSubcommand"):
        command = commands[f"{path} {default}"]
    if not command.get("shouldDisplay", True):
        return path
    offered, free = options(command), []
    while rest:
        word = rest.pop(0)
        name, has_value, value = word.partition("=")
        if not re.match(r"--?[a-z]", word):
            free += [word] if word != "…" else []
        elif name not in offered or not offered[name]["shouldDisplay"]:
            return name
        elif offered[name]["kind"] == "option":
            if not has_value and rest and not rest[0].startswith("--"):
                value = rest.pop(0)
            while offered[name]["isRepeating"] and rest and not rest[0].startswith("-"):
                rest.pop(0)
            takes_time = seconds(offered[name].get("defaultValue", "")) is not None
            if value.isdigit() and (takes_time or name == "--max-age"):
                return f"{name} {value}"
    places = positionals(command)
    if len(free) > len(places) and not any(one["isRepeating"] for one in places):
        return free[0]
    return None


@pytest.mark.parametrize(
    ("line", "wrong"),
    [
        ('KEY=$(sunny keys create --merchant "$M" \\\n  --mode live | jq -r .x)', None),
        ("sunny keys create --merchant acct_1 --live", "--live"),
        ("$ sunny keys list acct_1", "acct_1"),
        ("sunny cluster wait --timeout 30", "--timeout 30"),
        ("cat x | sunny cluster wiat", "wiat"),
    ],
)
def test_the_check_of_command_lines_finds_mistakes(
    commands: Commands, line: str, wrong: str | None
) -> None:
    assert [mistake(words, commands) for words in command_lines(f"```\n{line}\n```")] == [wrong]


def test_the_manual_and_the_examples_use_only_the_visible_command_line(commands: Commands) -> None:
    pages = [*ROOT.glob("*.md")]
    for folder in ("docs", "Chaos", "ClusterConfigs", "Packaging"):
        pages += (ROOT / folder).rglob("*.md")
    texts = {str(page.relative_to(ROOT)): page.read_text() for page in pages}
    texts |= {f"{path} --help": one.get("discussion", "") for path, one in commands.items()}
    lines = [(place, words) for place, text in texts.items() for words in command_lines(text)]
    # This is the label of a signature, and no command.
    lines = [(place, words) for place, words in lines if words != ["device", "1"]]
    assert len(lines) > 500
    found = [
        f"{place}: {wrong} in: sunny {' '.join(words)}"
        for place, words in lines
        if (wrong := mistake(words, commands))
    ]
    assert not found, "\n".join(found)


# Mistakes


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ("help clustr", "no command 'clustr'. Did you mean 'cluster'?"),
        ("keys craete --help", "no command 'craete'. Did you mean 'create'?"),
        ("keys list --merchnt acct_1", "option '--merchnt'. Did you mean '--merchant'?"),
        ("keys create acct_1 -mode live", "option '-mode'. Did you mean '--mode'?"),
        ("demo --detatch", "option '--detatch'. Did you mean '--detach'?"),
        ("payouts acct_1 --live", "option '--live'. Did you mean '--mode'?"),
        ("risk generate --period 30", "--period takes a duration with a unit"),
        ("risk generate --period 36h", "--period takes 1d to 3660d, in steps of 1d"),
        ("risk generate --days 1e400", "is invalid for '--period"),
        ("risk generate --period 99999999999999999999d", "is invalid for '--period"),
        ("risk generate --days", "Missing value for '--period"),
        ("keys create acct_1 --live=no", "--live takes no value"),
    ],
)
def test_a_mistake_gets_its_remedy(words: str, said: str) -> None:
    assert said in refused(64, *words.split())


def test_a_merchants_command_holds_its_key_to_the_merchant_and_the_mode(demo: Demo) -> None:
    at = ["--dir", demo.folder]
    own = demo.get("/v1/account").json["id"]
    other = must("merchants", "create", "--name", "Other", *at)["merchant"]["id"]
    key = must("keys", "create", "--merchant", other, "--access", "payment_intents:read", *at)
    listing = ["payments", "list", *at]
    must(*listing, "--merchant", own, "--mode", "test")
    assert "not for live mode" in refused(64, *listing, "--mode", "live")
    assert f"does not belong to {other}" in refused(64, *listing, "--merchant", other)
    listing += ["--key", key["secret_key"]]
    must(*listing, "--merchant", other)
    assert f"does not belong to {own}" in refused(64, *listing, "--merchant", own)


@pytest.mark.long
def test_a_default_mode_without_a_link_gets_a_warning(site: Site) -> None:
    link = {"name": "acquirer", "mode": "live", "address": f"127.0.0.1:{site.port}"}
    at = SiteCluster(site, links=[link], banks=None, merchants=[]).start().asked
    made = run("merchants", "create", "--name", "Shop", *at, "-o", "json")
    merchant = json.loads(made.stdout)["merchant"]["id"]
    assert f"sunny keys create --merchant {merchant} --mode live" in made.stderr
    create = ["keys", "create", "--merchant", merchant, *at]
    assert "no link in test mode" in run(*create).stderr
    for mode in ("test", "live"):
        done = run(*create, "--mode", mode)
        assert (done.returncode, done.stderr) == (0, "")
    first = must("merchants", "create", "--name", "Live", "--mode", "live", *at)
    assert first["secret_key"].startswith("sk_live_")
