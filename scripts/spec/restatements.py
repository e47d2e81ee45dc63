#!/usr/bin/env python3
"""Derives what restatements do to summaries (sections 19.12 and 22.11), and compares that with the vectors.

Given a file in the format of summaryrestatements.jsonl, it lists every summary that disagrees. It computes only the
fields that restatements affect, and needs neither advisory lists (21.3) nor late news (24). So in version 2 it takes
the present origins from the payload, and leaves out routes, chains and concerns with a via. Section 22.4 lists the fields.

The modules build on each other in this order: changes, documents, amendments, origins, timeline, stages, edits, routes,
concerns, formers. They follow the text, but their author had also read the Go code.
"""
import base64
import json
import re
import sys

from amendments import UNLISTED
from changes import code
from concerns import CODES, Concerns, month_text, pruned, read_edits
from entries import ACTIVATION, Reader, read_entry
from events import varint
from formers import FORMERS_MAX, former_records, has_adopted, origin_of, slips_of
from routes import crossing_code, full_route, location_groups, part_chains, tariff_of
from stages import Subject
from tables import LEDGER, Nature, Process
from timeline import Timeline

PROTO = (LEDGER.parent / "proto/custody/summary/v1/summary.proto").read_text(encoding="utf-8")
MESSAGES = {name: {int(number): (field, kind, bool(repeated))
                   for repeated, kind, field, number in re.findall(r"^ +(repeated )?([\w.]+) (\w+) = (\d+);", body, re.M)}
            for name, body in re.findall(r"^message (\w+) \{(.*?)^\}", PROTO, re.M | re.S)}
ORIGIN_FIELDS = ("source", "recorded", "level", "disputed", "alternatives", "earlier", "slips")


def decode(b, message):
    """Returns a message of summary.proto as a dictionary. Packed lists and messages of other files stay bytes."""
    found, at = {}, 0
    while at < len(b):
        tag, at = varint(b, at)
        value, at = varint(b, at)
        field, kind, is_repeated = MESSAGES[message][tag >> 3]
        if tag & 7 == 2:
            value, at = b[at:at + value], at + value
            value = decode(value, kind) if kind in MESSAGES else value.decode() if kind == "string" else value
        found[field] = [*found.get(field, ()), value] if is_repeated else value
    return found


def read_payload(timeline, payload):
    """Section 22.1. Returns the subject and the body."""
    r = Reader(payload)
    version, _, item, cut_off, portion, _ = r.uint(1), r.take(32), r.take(20), r.uint(8), r.uint(1), r.take(48)
    body = decode(payload[r.at:], "Summary")
    for part in body["parts"]:
        for previous, origin in zip(part["origins"], part["origins"][1:]):
            if origin.get("same_countries"):
                countries = {*previous["source"].get("countries", "").split(), *previous["earlier"]["countries"]}
                origin.setdefault("earlier", {})["countries"] = sorted(countries - set(origin["source"].get("countries", "").split()))
    return Subject(timeline, timeline.items[item], cut_off, bool(portion), version), body


def replay(log, entries, timeline_type=Timeline):
    timeline = timeline_type(log.state)
    for raw in entries[1:]:
        entry = read_entry(raw)
        if entry.kind == ACTIVATION:
            log.resolve(entry.time, entry.payload)
        elif e := log.replay(raw):
            timeline.add(e)
    timeline.weigh()
    return timeline


def comparisons(log, case):
    """Yields the number of a payload, the name of a value, the derived value, and the value in the vector."""
    timeline = replay(log, list(map(base64.b64decode, case["entries"])))
    for number, (payload, marks) in enumerate(zip(case["payloads"], case["marks"]), 1):
        subject, body = read_payload(timeline, base64.b64decode(payload))
        for name, derived, given in [*compare_summary(subject, body), ("marks", marks_of(body), marks)]:
            yield number, name, pruned(derived) or None, pruned(given) or None


def compare_summary(subject, body):
    for part in subject.parts:
        read_edits(part)
    concerns = body.get("concerns", [])
    yield "hs_code", crossing_code(subject.stage) or subject.stage.records[-1].hs_code, body.get("hs_code")
    yield "parts", [dict(line=max(p.line, 0), unlisted=p.line == UNLISTED, mass=p.matter.mass) for p in subject.parts], [
        dict(line=p.get("line"), unlisted=p.get("unlisted"), mass=p.get("matter", {}).get("mass")) for p in body["parts"]]
    yield "concerns", Concerns(subject).concealed(), [c for c in concerns if c["code"] in CODES and not c.get("via") and not c.get("past")]
    for number, (part, given) in enumerate(zip(subject.parts, body["parts"]), 1):
        own = [c for c in concerns if c.get("part", number) == number and not c.get("past")]
        for name, *values in compare_part(subject, part, given, own):
            yield f"part {number}: {name}", *values


def compare_part(subject, part, given, concerns):
    screening = given.get("screening", {})
    yield "tariff", part.line <= 0 and tariff_of(part.stage, part.stage.records[-1].hs_code), screening.get("tariff")
    yield "lots", location_groups(part), screening.get("dates", {}).get("lots")
    adopted, others = findings_of(part)
    shown = [c.get("found") for c in concerns if c["code"] in ("nature-found", "origin-found")]
    is_placed = len(subject.parts) == 1  # otherwise a concern of the item may be that of another part
    yield "adopted findings that are shown", [found for found in shown if is_placed and has_adopted(part, found)], []
    yield "findings that are missing", [found for found in others if found not in shown], []

    origins = given["origins"]
    if subject.version == 1:
        yield "route", full_route(subject.timeline, part), given.get("route")
        yield "chains", part_chains(subject.timeline, part), given.get("chains")
        origins = [dict(origin_of(c), slips=slips_of(part, c)) for c in part.components]
        still_disputed = any(c.is_revised for c in part.history) or any(c["code"] == "origin-found" for c in concerns)
        if any("nature" not in found for found in adopted) and not still_disputed:
            origins = [dict(origin, disputed=False) for origin in origins]
        yield "origins", origins, [{field: origin.get(field) for field in ORIGIN_FIELDS} for origin in given["origins"]]
    room, is_cut = FORMERS_MAX, False
    for number, (c, origin, given_origin) in enumerate(zip(part.components, origins, given["origins"]), 1):
        records = former_records(subject, part, c, origin)
        yield f"origin {number}: former", records[:room], given_origin.get("former")
        room, is_cut = max(room - len(records), 0), is_cut or len(records) > room
    yield "former_omitted", is_cut, screening.get("former_omitted")


def findings_of(part):
    """Returns what the documents in a part's history found since its last melt: the adopted findings, and the others."""
    melts = [s.item.made_by.index for s in part.stages if getattr(s.item.made_by.body, "process", 0) in (Process.MELT, Process.REFINE)]
    findings = []
    for d in (d for d in part.documents if d.is_effective and d.version.item.made_by.index >= max(melts, default=0)):
        if d.body.found_count:
            findings.append(dict(nature=code(Nature, d.body.found_nature)))
        elif d.contradicts:
            findings.append(pruned(dict(countries=d.body.countries, producer=d.body.producer, refiner=d.body.refiner)))
    return [found for found in findings if has_adopted(part, found)], [found for found in findings if not has_adopted(part, found)]


def marks_of(body):
    """Section 22.11, "The mark of a restated origin"."""
    marks = []
    for number, part in enumerate(body["parts"], 1):
        months = [c["detail"] for c in body.get("concerns", ())
                  if (c["code"], c.get("ground"), c.get("part", number)) == ("amended", "owner", number)]
        is_omitted = months and part.get("screening", {}).get("former_omitted")
        for n, origin in enumerate(part["origins"], 1):
            begun = [month_text(f["dates"]["begun"]) for f in origin.get("former", ()) if f.get("dates", {}).get("begun")]
            if is_omitted or any(month in months or len(months) >= 8 for month in begun):
                marks.append([number, n])
    return marks


def main():
    from vectors import Log  # only here, because that module imports this one

    summaries, disagreeing = 0, set()
    with open(sys.argv[1], encoding="utf-8") as file:
        for case in map(json.loads, file):
            summaries += len(case["payloads"])
            for number, name, derived, given in comparisons(Log(base64.b64decode(case["genesis"])), case):
                if derived != given:
                    disagreeing.add((case["name"], number))
                    print(f"{case['name']}, payload {number}, {name}:\n  derived {derived}\n  vector  {given}")
    print(f"{summaries - len(disagreeing)} of {summaries} summaries agree")
    return 1 if disagreeing else 0


if __name__ == "__main__":
    sys.exit(main())
