"""Measures sanctions screening on OFAC's list, and prints tables for docs/internals/benchmarks.md.

    pip install Faker==40.54.0
    python3 Tests/Screening/rates.py .build/release/sunny sdn.csv alt.csv

Tune only with --tuning, which takes the entries with even numbers and other generated names.
"""

import argparse
import csv
import json
import random
import re
import subprocess
import tempfile
import unicodedata
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path

from faker import Faker

# The entries that each name hits: their numbers, with the closest of their names.
Search = Callable[[list[str]], list[dict[int, str]]]

# For each region, countries as OFAC's remarks name them, and locales of Faker.
REGIONS = {
    "East Asia": ("China|Hong Kong|Taiwan|Korea|Japan", "zh_CN zh_TW ja_JP"),
    "South and South-East Asia": (
        (
            "Afghanistan|Pakistan|India|Bangladesh|Maldives|Burma|Indonesia|Philippines|Malaysia"
            "|Singapore|Cambodia|Thailand|Vietnam"
        ),
        "en_PK en_IN id_ID vi_VN",
    ),
    "Middle East, North Africa": (
        (
            "Iran|Iraq|Syria|Lebanon|Turkey|Saudi|Yemen|Tunisia|Palestin|Egypt|Libya|Jordan|Kuwait"
            "|Algeria|Bahrain|Qatar|Israel|Morocco|Emirates"
        ),
        "fr_DZ tr_TR",
    ),
    "Eastern Europe, Central Asia": (
        "Russia|Belarus|Ukraine|Moldova|Georgia|Armenia|Azerbaijan|Uzbek|Kazakh|Kyrgyz|Tajik",
        "ru_RU uk_UA uz_UZ",
    ),
    "Rest of Europe, North America": (
        (
            "United Kingdom|Bosnia|Serbia|Germany|France|Belgium|Cyprus|Switzerland|Bulgaria"
            "|Ireland|Spain|Macedonia|Italy|Netherlands|Austria|Greece|Albania|Kosovo|Canada"
            "|United States"
        ),
        "en_US en_GB de_DE fr_FR it_IT pl_PL",
    ),
    "Latin America": (
        (
            "Mexico|Colombia|Venezuela|Nicaragua|Guatemala|Salvador|Honduras|Dominican|Haiti|Cuba"
            "|Argentina|Panama|Peru|Brazil|Paraguay"
        ),
        "es_CO es_MX pt_BR",
    ),
    "Africa south of the Sahara": (
        "Somalia|Congo|Sudan|Uganda|Nigeria|Mali|Kenya|Rwanda|Zimbabwe|Africa|Liberia|Tanzania",
        "en_NG en_KE",
    ),
}
OTHERS = "Other, or not stated"
TITLES = ["Herr", "Frau", "Miss", "Sheikh", "Señor", "Monsieur", "Ing.", "Rev.", "IP", "Captain"]
TITLES += ["Dott.", "Haji"]
TRADES = ["Photography", "Plumbing", "Bakery", "Transport", "Design", "Taxi", "Elektro", "Boutique"]
TRADES += ["Farms", "Studio"]
NAME_COUNT = 1000


def rows(path: Path, width: int) -> list[list[str]]:
    with path.open(encoding="utf-8", newline="") as file:
        return [row for row in csv.reader(file) if len(row) == width]


def searcher(program: str, entries: Path, aliases: Path, folder: Path) -> Search:
    """Packs the list. Aliases of another day count as far as their entries are there."""
    numbers = {row[0] for row in rows(entries, 12)}
    kept, pack = folder / "alt.csv", folder / "ofac.pack"
    with kept.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows(row for row in rows(aliases, 5) if row[0] in numbers)
    command = [program, "compliance", "sanctions"]
    packing = [*command, "pack", entries, kept, "--force", "--into", pack]
    subprocess.run(packing, check=True, capture_output=True)

    def search(names: list[str]) -> list[dict[int, str]]:
        found = []
        for start in range(0, len(names), 5000):
            asking = [*command, "search", "-o", "json", pack, "--", *names[start : start + 5000]]
            for result in json.loads(subprocess.check_output(asking)):
                found.append({it["entry"]: it["name"] for it in result["matches"]})
        return found

    return search


def region(remarks: str) -> str:
    """By the first nationality or citizenship, or else the place of birth."""
    for label in ("nationality|citizen", "POB"):
        if stated := re.search(rf"(?:{label}) ([^;]+)", remarks):
            return next((k for k, v in REGIONS.items() if re.search(v[0], stated[1])), OTHERS)
    return OTHERS


def everyday_forms(listed: str, spouse: str, chance: random.Random) -> dict[str, str]:
    """The first given name and the family name, without middle names, and with further words."""
    family, _, rest = listed.title().partition(", ")
    given, title, trade = rest.split()[0], chance.choice(TITLES), chance.choice(TRADES)
    return {
        "alone": f"{given} {family}",
        "title": f"{title} {given} {family}",
        "trade": chance.choice([f"{given} {family} {trade}", f"{trade} {family} {given}"]),
        "spouse": f"{given} {chance.choice(['and', '&', 'und', 'y'])} {spouse} {family}",
        "dba": f"{given} {family} dba Corner {trade}",
    }


def share(found: list[bool]) -> str:
    """Rounded down, so that 100 % means all."""
    return f"{1000 * sum(found) // len(found) / 10} %" if found else "none"


def listed_people(search: Search, entries: list[list[str]], seed: int) -> None:
    chance, spouses = random.Random(seed), Faker("es_MX")
    spouses.seed_instance(seed)
    asked = [
        (region(row[11]), form, name, int(row[0]))
        for row in entries
        if row[2] == "individual" and ", " in row[1]
        for form, name in everyday_forms(row[1], spouses.first_name(), chance).items()
    ]
    found: dict[str, dict[str, list[bool]]] = defaultdict(lambda: defaultdict(list))
    for (place, form, _, number), hits in zip(asked, search([it[2] for it in asked]), strict=True):
        for key in (place, "All"):
            found[key][form].append(number in hits)
    print("| listed people |", " | ".join(["count", *found["All"]]), "|")
    for place in [*REGIONS, OTHERS, "All"]:
        forms = found[place]
        print("|", " | ".join([place, str(len(forms["alone"])), *map(share, forms.values())]), "|")


def listed_organizations(search: Search, entries: list[list[str]], seed: int) -> None:
    chance, listed = random.Random(seed), [row for row in entries if row[2].strip() == "-0-"]
    hits = search([f"{row[1]} {chance.choice(TRADES)}" for row in listed])
    found = [int(row[0]) in hit for row, hit in zip(listed, hits, strict=True)]
    print(f"{len(listed)} listed organizations with a further word: {share(found)} are found")


def words(name: str) -> set[str]:
    plain = unicodedata.normalize("NFKD", name.lower().replace("đ", "d").replace("ı", "i"))
    return set(re.findall("[a-z]{2,}", plain.encode("ascii", "ignore").decode()))


def ordinary_names(search: Search, seed: int) -> None:
    """Also prints the hits without an equal word, so that a reader can judge their spellings."""
    unequal = []
    print("| ordinary names | hits |")
    for place, (_, locales) in REGIONS.items():
        shares = []
        for locale in locales.split():
            people = Faker(locale)
            people.seed_instance(seed)
            make = getattr(people, "romanized_name", people.name)
            names = [make() for _ in range(NAME_COUNT)]
            hits = search(names)
            shares.append(f"{locale} {share([bool(hit) for hit in hits])}")
            unequal += [
                f"{name} / {listed}"
                for name, hit in zip(names, hits, strict=True)
                for listed in hit.values()
                if words(name) and not words(name) & words(listed)
            ]
        print(f"| {place} | {', '.join(shares)} |")
    print(f"\n{len(unequal)} hits of names in Latin letters have no equal word:")
    print(*sorted(set(unequal)), sep="\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("entries", type=Path)
    parser.add_argument("aliases", type=Path)
    parser.add_argument("--tuning", action="store_true")
    given = parser.parse_args()
    half, seed = (0, 1) if given.tuning else (1, 3)
    entries = [row for row in rows(given.entries, 12) if int(row[0]) % 2 == half]
    with tempfile.TemporaryDirectory() as folder:
        search = searcher(given.program, given.entries, given.aliases, Path(folder))
        listed_people(search, entries, seed)
        listed_organizations(search, entries, seed)
        ordinary_names(search, seed)


if __name__ == "__main__":
    main()
