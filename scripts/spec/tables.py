"""The tables of the specification, read from its text, and the refusal that all checks raise."""
import enum
import pathlib
import re
from typing import NamedTuple

LEDGER = pathlib.Path(__file__).resolve().parents[2] / "ledger"
SPEC = "\n".join((LEDGER / "spec" / part).read_text(encoding="utf-8") for part in ("log.md", "rules.md"))
CUSTOMS = (LEDGER / "CUSTOMS.md").read_text(encoding="utf-8")

NEWEST = 5
DAY = 86_400_000
CLOCK_SKEW = 300_000
EVENT_MAX = int(re.search(r"event: (\d+) bytes", SPEC)[1])
COUNTRIES = set(SPEC.split("whatever ISO does later:")[1].split("\n#")[0].split())


class Refused(Exception):
    """An input that the specification does not accept. The path is that of section 5."""

    def __init__(self, reason, path=""):
        super().__init__(f"{reason} {path}".strip())
        self.reason, self.path = reason, path


def need(condition, reason, path=""):
    if not condition:
        raise Refused(reason, path)


def ascending(values):
    """Reports whether the values ascend strictly."""
    return all(a < b for a, b in zip(values, values[1:]))


def rows(header, text=SPEC):
    """Returns the cells of the table whose header begins so."""
    lines = text.split("\n" + header, 1)[1].split("\n\n")[0].splitlines()[2:]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines if line.startswith("|")]


class Field(NamedTuple):
    name: str
    kind: str
    required: str
    most: int
    exact: bool
    limit: int


def read_fields(version):
    """Returns the messages of a version by name, each with its fields by number."""
    messages = {}
    for name, table in re.findall(r"\*\*(\w+)\*\*\n(\n\| no\. .*?\n\n)", SPEC, re.S):
        fields = messages[name] = {}
        for number, field, kind, required, most, limit, since in rows("| no. ", table):
            size = re.search(r"\d+", limit)
            if int(since) <= version:
                fields[int(number)] = Field(field, kind, required, int(most), limit[0] == "=", int(size[0]) if size else 0)
    return messages


def read_words(version):
    lists = re.findall(r"Words of `(\w+)` from version (\d): (.*)\.", SPEC)
    return {name: set(words.split()) for name, since, words in lists if int(since) <= version}


def choice(name):
    """Returns the values of a choice as an enumeration."""
    values = next(row[2] for row in rows("| choice | fields |") if row[0] == name)
    return enum.IntEnum(name, {word.upper(): int(number) for number, word in map(str.split, values.split(", "))})


FIELDS = {version: read_fields(version) for version in range(1, NEWEST + 1)}
WORDS = {version: read_words(version) for version in range(1, NEWEST + 1)}

Acquisition = choice("Acquisition")
Claim = choice("Claim")
CountBasis = choice("CountBasis")
DocumentKind = choice("DocumentKind")
Form = choice("Form")
Identity = choice("Identity")
IncidentKind = choice("IncidentKind")
Material = choice("Material")
Metal = choice("Metal")
Mode = choice("Mode")
Model = choice("Model")
Nature = choice("Nature")
OriginKind = choice("OriginKind")
OutsideIdKind = choice("OutsideIdKind")
OutsideReason = choice("OutsideReason")
Process = choice("Process")
ReviewOutcome = choice("ReviewOutcome")
RevisionKind = choice("RevisionKind")
Role = choice("Role")
RulingOutcome = choice("RulingOutcome")
Stage = choice("Stage")
