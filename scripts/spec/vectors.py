"""Section 20: derives and judges the test vectors."""
import base64
import functools
import json
import pickle

import advisories
import entries
import events
import governance
import reports
import resolutions
import restatements
import rules
import tree
import version4
import witnessed
from bundles import Bundle
from checkpoints import Note, read_policy_file
from ed25519 import holds, public_of, registrable
from entries import Entry, Reader, read_entry
from genesis import first_entry, read_genesis
from ids import commitment, item_id, key_id, parse_text, party_id, sha256, text_of
from state import Outside, State
from tables import LEDGER, Refused, need

VECTORS = LEDGER / "testdata" / "vectors"
unhex, unbase64 = bytes.fromhex, base64.b64decode
checks = 0


class Disagreement(Exception):
    pass


def expect(got, want, what):
    global checks
    checks += 1
    if got != want:
        raise Disagreement(f"{what}: derived {got!r}, the vector says {want!r}")


def load(path):
    return json.loads(path.read_text(encoding="utf-8"))


def refusal(function, *arguments):
    """Returns the refusal that a call raises, or None."""
    try:
        function(*arguments)
    except Refused as refused:
        return refused
    return None


def check_all():
    check_ids(load(VECTORS / "ids.json"))
    check_signatures(load(VECTORS / "signatures.json"))
    check_events(load(VECTORS / "events.json"))
    check_log(load(VECTORS / "log.json"), load(VECTORS / "genesis.json")["file"].encode())
    for name in ("genesis.json", "genesis2.json"):
        check_genesis(load(VECTORS / name))
    for path in sorted(VECTORS.glob("*.jsonl")):
        if not path.name.startswith("summary"):
            check_history(path)
    check_restatements(VECTORS / "summaryrestatements.jsonl")
    check_reports(VECTORS / "summarycases.jsonl", "version 3")
    check_reports(VECTORS / "summaryreports.jsonl")
    check_version4(VECTORS / "summaryversion4.jsonl")
    check_witnessed(load(VECTORS / "witnessed.json"))
    check_export(VECTORS / "export")
    check_proofs(load(VECTORS / "proofs.json"))
    for folder in ("vectors", "versions"):
        check_bundles(LEDGER / "bundle" / "testdata" / folder)


def check_ids(v):
    for k in v["keys"]:
        wire = public_of(unhex(k["seed"]))
        expect(wire.hex(), k["wire"], "public key")
        expect(key_id(wire).hex(), k["key_id"], "key id")
        expect(text_of("key", key_id(wire)), k["key_id_text"], "key id text")
        expect(party_id(key_id(wire)).hex(), k["party_id"], "party id")
        expect(text_of("party", party_id(key_id(wire))), k["party_id_text"], "party id text")
    for i in v["items"]:
        item = item_id(unhex(i["event_id"]), i["position"])
        expect(item.hex(), i["item_id"], "item id")
        expect(text_of("item", item), i["item_id_text"], "item id text")
    for t in v["texts"]:
        expect(parse_text(t["kind"], t["text"]).hex(), t["id"], t["text"])
    for t in v["refused"]:
        expect(parse_text(t["kind"], t["text"]), None, t["why"])
    for c in v["commitments"]:
        got = commitment(c["field"], unhex(c["subject"]), unhex(c["salt"]), c["value"].encode())
        expect(got.hex(), c["hash"], "commitment")


def check_signatures(v):
    for s in v["signatures"]:
        expect(holds(unhex(s["key"]), unhex(s["message"]), unhex(s["signature"])), s["holds"], s["name"])
    for k in v["keys"]:
        expect(registrable(unhex(k["key"])), k["registrable"], k["name"])


def check_genesis(v):
    file = v["file"].encode()
    expect(sha256(file).hex(), v["ledger_id"], "ledger id")
    text = text_of("key", sha256(file)[:20])
    expect("-".join(text[i:i + 5] for i in range(0, 25, 5)), v["fingerprint"], "fingerprint")
    entry = first_entry(file).encode()
    expect(entry.hex(), v["entry"], "entry 0")
    expect(tree.leaf_hash(entry).hex(), v["leaf"], "leaf 0")
    if "policy_id" in v:
        s = State(file)
        expect(s.policy.id(s.version).hex(), v["policy_id"], "policy id")
    for r in v["refused"]:
        expect(bool(refusal(read_genesis, unhex(r["bytes"]))), True, r["why"])


def check_events(v):
    for vector in v["accepted"]:
        e, name = events.Event(unhex(vector["event"]), list(map(unhex, vector["signatures"])), 1), vector["name"]
        expect(events.signing_bytes(e.raw).hex(), vector["signing_bytes"], name)
        expect(e.id.hex(), vector["event_id"], name)
        expect([item.hex() for item in e.created()], vector.get("creates_items", []), name)
        expect([item.hex() for item in e.named()], vector.get("names_items", []), name)
        expect([ref.prev.hex() for ref in e.advanced()], vector.get("prevs", []), name)
    for vector in v["refused"]:
        refused = refusal(events.Event, unhex(vector["event"]), list(map(unhex, vector["signatures"])), 1)
        expect(refused and (refused.reason, refused.path), (vector["reason"], vector["field"]), vector["name"])


class Log:
    """A whole ledger. Each method appends an entry or raises Refused."""

    def __init__(self, file):
        self.state, self.leaves = State(file), [tree.leaf_hash(first_entry(file).encode())]

    def copy(self):
        return pickle.loads(pickle.dumps(self))  # much faster than copy.deepcopy

    def append(self, kind, links, *content):
        entry = Entry(kind, len(self.leaves), self.state.now, self.leaves[-1], links, *content)
        self.leaves.append(tree.leaf_hash(entry.encode()))

    def event(self, time, raw, signatures):
        rules.begin(self.state, len(self.leaves), time)
        e, kind, links = rules.apply_event(self.state, raw, signatures)
        self.append(kind, links, raw, signatures)
        return e

    def group(self, time, signed):
        members = [events.Event(*each, self.state.version) for each in signed]
        party, first = members[0].party, members[0].envelope.group
        places = [(group := e.envelope.group) and (e.party, group.id, group.count, group.position) for e in members]
        need(first and places == [(party, first.id, first.count, i) for i in range(first.count)], "GROUP_INCOMPLETE")
        need(len({e.id in self.state.recorded for e in members}) == 1, "GROUP_MIXED")
        for each in signed:
            self.event(time, *each)

    def handover(self, time, raw, proof):
        rules.begin(self.state, len(self.leaves), time)
        note = governance.handover(self.state, raw)
        need(tree.consistent(note.size, len(self.leaves), note.root, tree.root_of(self.leaves), proof), "HANDOVER_INVALID")
        self.append(entries.HANDOVER, [], raw, (), proof)

    def resolve(self, time, raw):
        resolution = resolutions.Resolution(raw)
        rules.begin(self.state, len(self.leaves), resolution.motion.recover.at_ms if resolution.motion.recover else time)
        self.append(*rules.apply_resolution(self.state, resolution, tree.root_of(self.leaves)), raw)

    def replay(self, raw):
        """Appends an event or a handover if the rules give the same bytes, and returns its event."""
        entry = read_entry(raw)
        if entry.kind == entries.HANDOVER:
            e = self.handover(entry.time, entry.payload, entry.proof)
        else:
            e = self.event(entry.time, entry.payload, entry.signatures)
        need(self.leaves[-1] == tree.leaf_hash(raw), "the rules give another entry")
        return e


def check_export(folder):
    """Checks the example of section 15, whose entries fit one tile."""
    file, note = (folder / "genesis.json").read_bytes(), Note((folder / "checkpoint").read_bytes())
    tile, log = Reader((folder / f"tile/entries/000.p/{note.size}").read_bytes()), Log(file)
    expect(tile.sized(2), first_entry(file).encode(), "entry 0 of the export")
    for _ in range(1, note.size):
        log.replay(tile.sized(2))
    tile.end()
    expect(b"".join(log.leaves), (folder / f"tile/0/000.p/{note.size}").read_bytes(), "hash tile of the export")
    expect(tree.root_of(log.leaves), note.root, "root of the export")
    expect(log.state.policy.signers().final(note), True, "checkpoint of the export")


def check_log(v, file):
    log, group = Log(file), None
    expect(log.state.policy.id(1).hex(), v["policies"]["first_policy_id"], "policy id")
    for index, vector in enumerate(v["entries"]):
        raw = unhex(vector["entry"])
        entry = read_entry(raw)
        expect(entry.encode(), raw, "entry")
        expect((entry.index, entry.time, entry.prev.hex(), entry.links),
               (vector["index"], vector["recorded_ms"], vector["prev"], vector["links"]), f"entry {index}")
        for r in v["policies"]["refused"] if index == v["policies"]["handover_index"] else ():
            expect(bool(refusal(lambda: log.copy().replay(unhex(r["bytes"])))), True, r["why"])
        e = log.replay(raw) if index else None
        expect(e and e.id.hex(), vector.get("event_id"), "event id")
        expect(log.leaves[-1].hex(), vector["leaf"], "leaf")
        expect(tree.root_of(log.leaves).hex(), vector["root"], "root")
        group = check_group(group, e, entry.time)
    expect(group, None, "the last group is whole")
    expect(log.state.policy.id(1).hex(), v["policies"]["last_policy_id"], "policy id")
    p = v["inclusion"]
    expect([h.hex() for h in tree.proof_of(p["index"], log.leaves[:p["size"]])], p["proof"], "inclusion proof")
    expect(tree.root_of(log.leaves[:p["size"]]).hex(), p["root"], "root")
    for r in v["refused"]:
        expect(bool(refusal(read_entry, unhex(r["bytes"]))), True, r["why"])


def check_group(awaited, e, time):
    """Returns what the next entry must be to continue a group, or None."""
    group = e and e.envelope.group
    here = group and (e.party, group.id, group.count, time, group.position)
    if awaited:
        expect(here, awaited, "group")
    elif group:
        expect(group.position, 0, "a group begins with position 0")
    return (*here[:4], group.position + 1) if group and group.position + 1 < group.count else None


def check_history(path):
    first, *steps = map(json.loads, path.read_text(encoding="utf-8").splitlines())
    log = Log(first["genesis"].encode())
    for v in steps:
        name = f"{path.name}: {v['name']}"
        if "reason" in v or "order" in v:
            refused = refusal(lambda: step(log.copy(), v))
            expect(refused and refused.reason, v.get("reason"), name)
            continue
        before = log.state.policy.id(log.state.version)
        expect(refusal(step, log, v), None, name)
        expect(log.leaves[-1].hex(), v["leaf"], name)
        expect(log.state.policy.id(log.state.version).hex(), v.get("policy_id", before.hex()), name)


def check_restatements(path):
    for case in map(json.loads, path.read_text(encoding="utf-8").splitlines()):
        for number, name, derived, given in restatements.comparisons(Log(unbase64(case["genesis"])), case):
            expect(derived, given, f"{path.name}: {case['name']}, payload {number}, {name}")


def check_reports(path, prefix=""):
    cases = [case for case in map(json.loads, path.read_text(encoding="utf-8").splitlines()) if case["name"].startswith(prefix)]
    expect(bool(cases), True, f"{path.name}: a ledger with summaries of version 3")
    for case in cases:
        for number, name, derived, given in reports.comparisons(Log(unbase64(case["genesis"])), case):
            expect(derived, given, f"{path.name}: {case['name']}, payload {number}, {name}")


def check_version4(path):
    for case in map(json.loads, path.read_text(encoding="utf-8").splitlines()):
        for number, name, derived, given in version4.comparisons(functools.partial(Log, unbase64(case["genesis"])), case):
            expect(derived, given, f"{path.name}: {case['name']}, payload {number}, {name}")


def check_witnessed(v):
    for case in v["cases"]:
        for kind in ("summaries", "endorsement"):
            expect(witnessed.result_of(kind, unhex(case[kind]), read_policy_file(case["policy"])), case["result"], f"{case['name']}: {kind}")


def signed_event(v):
    return unbase64(v["event"]), list(map(unbase64, v["signatures"]))


def step(log, v):
    if "event" in v:
        log.event(v["at_ms"], *signed_event(v))
    elif "group" in v:
        log.group(v["at_ms"], list(map(signed_event, v["group"])))
    elif "handover" in v:
        log.handover(v["at_ms"], v["handover"].encode(), [])
    elif "resolution" in v:
        log.resolve(v["at_ms"], unbase64(v["resolution"]))
    else:
        rules.begin(log.state, len(log.leaves), v["at_ms"])
        resolutions.check_order(log.state, resolutions.Resolution(unbase64(v["order"])))


def check_proofs(v):
    genesis = v["genesis"].encode()
    for case in v["cases"]:
        expect(not refusal(verify_proof, case, genesis, v["bundle"]), case["accept"], case["name"] + " accepted")


def verify_proof(case, genesis, usual_bundle):
    policy = "policy" in case and read_policy_file(case["policy"])
    bundle = Bundle(unbase64(case.get("bundle", usual_bundle)), None if policy else genesis, policy)
    if "advisories" in case:
        advisories.verify(unbase64(case["advisories"]), bundle)


def check_bundles(folder):
    for v in load(folder / "vectors.json"):
        genesis = (folder / v["genesis"]).read_bytes() if "genesis" in v else None
        policy = read_policy_file((folder / v["policy"]).read_text(encoding="utf-8")) if "policy" in v else None
        file = (folder / v["bundle"]).read_bytes()
        refused = refusal(Bundle, file, genesis, policy)
        expect(not refused, v["accept"], f"{v['name']} accepted ({refused})")
        if refused:
            continue
        got = summary(Bundle(file, genesis, policy))
        expect((got["size"], got["root"]), (v["size"], v["root"]), v["name"])
        if "rules_version" in v:
            expect((got["rules_version"], got["policy_id"]), (v["rules_version"], v["policy_id"]), v["name"])
        expect(got["items"], [{key: value for key, value in i.items() if key != "events"} for i in v.get("items", [])], v["name"])


def summary(bundle):
    """Returns what a bundle proves, with the names of vectors.json."""
    def holder(h):
        return "outside" if isinstance(h, Outside) else text_of("party", h)

    s = bundle.state
    stated_by = [len(signatures) for _, signatures in bundle.statements] or [0] * len(bundle.subjects)
    items = [dict(item=text_of("item", item.id), custody=holder(item.custody), title=holder(item.owner),
                  last_index=item.last_index, stated_by=count) for item, count in zip(map(s.items.get, bundle.subjects), stated_by)]
    return dict(ledger_id=s.id.hex(), rules_version=s.version, policy_id=s.policy.id(s.version).hex(),
                size=bundle.note.size, root=bundle.note.root.hex(), items=items)
