"""Section 14, "Every event", and the links of section 6: what becomes the next entry.

Each function changes the state as it goes. After a refusal the state is of no further use.
"""
import custody
import entries
import events
import governance
import items
import papers
import parties
import resolutions
import signers
import transforms
from tables import CLOCK_SKEW, DAY, need

MODULES = custody, governance, items, papers, parties, transforms


def begin(s, index, time):
    """Sets the index and recorded time of the entry to judge."""
    s.index, s.now = index, max(s.now, time)


def governance_links(s):
    links = [s.governance_index, s.policy_index]
    s.governance_index = s.index
    return links


def apply_event(s, raw, signatures):
    """Returns the event, and the kind and links of its entry."""
    e = events.Event(raw, signatures, s.version)
    envelope, occurred = e.envelope, e.envelope.occurred_at_ms
    need(envelope.ledger_id == s.id, "WRONG_LEDGER")
    need(e.id not in s.recorded, "the event stands in an earlier entry")
    need(s.now <= envelope.not_after_ms, "EVENT_EXPIRED")
    need(envelope.not_after_ms <= s.now + 90 * DAY, "NOT_AFTER_TOO_FAR")
    need(occurred <= s.now + CLOCK_SKEW, "OCCURRED_AHEAD")
    need(e.type != "vote", "RESOLUTION_INVALID")
    signers.check(s, e)
    need(all(party in s.parties for party in e.parties()), "UNKNOWN_PARTY")
    named = named_items(s, e)
    links = [s.parties[party].last_index for party in e.parties()] + [item.last_index for item in named]
    governs = e.type in events.GOVERNANCE
    if governs and s.version >= 2:
        governance.expire(s)
        links += governance_links(s)
    # The rule of an event is the function with the name of its body.
    next(getattr(module, e.type) for module in MODULES if hasattr(module, e.type))(s, e, *named)
    for item in named + [s.items[created] for created in e.created()]:
        item.last_index = s.index
        if e.type not in events.ABOUT:
            item.last_event, item.occurred = e.id, max(item.occurred, occurred)
    s.recorded.add(e.id)
    return e, entries.GOVERNANCE if governs else entries.EVENT, links


def named_items(s, e):
    need(all(item in s.items for item in e.named()), "UNKNOWN_ITEM")
    named, latest = [s.items[item] for item in e.named()], e.envelope.occurred_at_ms + CLOCK_SKEW
    for item, ref in zip(named, e.advanced()):
        item.check_live()
        need(ref.prev == item.last_event, "STALE_PREV")
        need(latest >= item.occurred, "OCCURRED_BEHIND")
    need(all(latest >= item.born for item in named), "OCCURRED_BEHIND")
    return named


def apply_resolution(s, resolution, root):
    """Returns the kind and links of the entry of an activation or a recovery."""
    links = governance_links(s)
    if resolution.motion.activate:
        resolutions.activate(s, resolution)
        return entries.ACTIVATION, links
    need(resolution.motion.recover, "RESOLUTION_INVALID")
    resolutions.recover(s, resolution, root)
    return entries.RECOVERY, links
