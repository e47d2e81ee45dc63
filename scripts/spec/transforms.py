"""Section 14, "transform": changes of matter."""
import collections
from types import SimpleNamespace

import goods
from customs import check_code
from matter import (MASS_MAX, STONES, apportion, bounded, carve, check_portion, deal, divisible, nonzero, part, pool, take, tolerance,
                    with_count)
from state import CHANGES, CONSUMED
from tables import Form, Material, Metal, Mode, Model, Process, Stage, ascending, need, rows

PROCESSES = {Process[row[0].upper()]: row[1:] for row in rows("| process | inputs |")}


def in_range(count, text):
    """Reports whether a count fits a cell of the table of processes."""
    match text.replace("none", "0").replace("any", "0 or more").split():
        case [least, "or", "more"]:
            return count >= int(least)
        case [least, "to", most]:
            return int(least) <= count <= int(most)
        case [exactly]:
            return count == int(exactly)
    raise ValueError(text)


def transform(s, e, *named):
    body, process = e.body, e.body.process
    inputs_wanted, outputs_wanted, loss, additions, end = PROCESSES[process]
    need(in_range(len(body.inputs), inputs_wanted) and in_range(len(body.outputs), outputs_wanted), "PROCESS_INVALID")
    need(additions == "yes" or not body.additions, "PROCESS_INVALID")
    need(process == Process.REWORK or not (body.removed or body.filings), "PROCESS_INVALID")
    others = body.inputs[1:] or body.balances or body.additions or body.removed or body.filings
    need(not body.line_loss or process == Process.REWORK and not (others or body.outputs), "PROCESS_INVALID")
    need(not body.line_removal or process == Process.REWORK and not (others or body.outputs[1:] or body.line_loss), "PROCESS_INVALID")
    need(bool(body.treatments) == (process == Process.TREAT), "PROCESS_INVALID")
    need(all(bool(o.bill_line) == (process == Process.DISASSEMBLE or bool(body.line_removal)) for o in body.outputs), "PROCESS_INVALID")
    need(process == Process.SPLIT or not any(o.allocation for o in body.outputs), "ALLOCATION_INVALID")
    need(not any(line.origin for line in body.additions), "PROCESS_INVALID")
    goods.check_places(body.country)
    inputs, rest = named[:len(body.inputs)], named[len(body.inputs):]
    for item in inputs[:1] if process == Process.DISASSEMBLE else inputs:
        check_input(s, e, item, inputs[0])
    change = SimpleNamespace(
        body=body, items=inputs, removed=rest[:len(body.removed)], filed=rest[len(body.removed):],
        inputs=[item.matter for item in inputs], outputs=[goods.read_goods(o) for o in body.outputs],
        additions=[goods.read_line(line, s.now) for line in body.additions], loss_permille=int(loss.replace("none", "0")),
        refines_away=s.version >= 4 and process == Process.REFINE)
    outputs = []
    for position, (m, output) in enumerate(zip(RULES[process](change), body.outputs)):
        check_code(output.hs_code, m)
        outputs.append(s.add_item(e, position, m, like=inputs[0], reference=output.reference))
        outputs[-1].outside_ids = goods.read_outside_ids(m, output.outside_ids)
        outputs[-1].damaged = process in (Process.SPLIT, Process.MERGE) and any(item.damaged for item in inputs)
        outputs[-1].amendable = process == Process.SPLIT and inputs[0].amendable
    for item in named:
        item.offered, item.amendable = True, False
    for item in inputs if process == Process.ASSEMBLE else ():
        item.within = outputs[0]
    for item in {"yes": inputs, "the first": inputs[:1], "no": ()}[end]:
        item.status = CONSUMED


def check_input(s, e, item, first):
    item.permits(CHANGES)
    item.check_holder(e.party)
    need(item.owner == e.party or item.terms and item.terms[-1].mode == Mode.SERVICE, "NOT_OWNER")
    need((item.title, item.terms) == (first.title, first.terms), "TITLE_DIFFERS")
    item.check_no_offer(s.now)


def substances(matters):
    return sum((m.substances() for m in matters), collections.Counter())


def read_balances(c):
    order = [(b.material == Material.METAL, b.material, b.metal) for b in c.body.balances]
    for b in c.body.balances:
        need(bool(b.metal) == (b.material == Material.METAL) and not (b.gain_micrograms and b.shortfall_micrograms), "INVALID_FIELD")
        need(b.loss_micrograms or b.gain_micrograms or b.shortfall_micrograms, "NON_CANONICAL")
    need(ascending(order), "NON_CANONICAL")
    return {(b.material, b.metal): (b.loss_micrograms, b.gain_micrograms, b.shortfall_micrograms) for b in c.body.balances}


def is_dross(c, substance):
    """Reports whether a substance is base metal that the change may lose in full."""
    return c.refines_away and substance[1] > Metal.RUTHENIUM


def conserve(c, inputs, outputs):
    """Checks the balances of each substance, and returns its loss."""
    balances, had, added, made = read_balances(c), substances(inputs), substances(c.additions), substances(outputs)
    losses = {}
    for substance in {*balances, *had, *added, *made}:
        losses[substance], gain, shortfall = balances.get(substance, (0, 0, 0))
        given = had[substance] + added[substance]
        need(made[substance] + losses[substance] + shortfall == given + gain, "CONSERVATION_VIOLATED")
        need(losses[substance] <= (given if is_dross(c, substance) else given * c.loss_permille // 1000), "LOSS_TOO_LARGE")
        need(gain + shortfall <= (had[substance] and tolerance(had[substance])), "DIFFERENCE_TOO_LARGE")
    return losses


def settle(c, inputs, outputs, parted=False):
    """Returns the settled pool."""
    losses, made = conserve(c, inputs, outputs), substances(outputs)
    origin = pool(component for m in [*inputs, *c.additions] for component in m.origin.items())
    only_parted = parted and len(inputs) == 1 and not c.body.balances
    for substance in {*losses, *((inputs[0].material, source.metal) for source in origin)}:
        loss = losses.get(substance, 0)
        own = {source: amount for source, amount in origin.items() if source.metal == substance[1]}
        left = 0 if is_dross(c, substance) and not made[substance] else max(sum(own.values()) - loss, 0)
        need(left or not made[substance], "DIFFERENCE_TOO_LARGE")
        need(only_parted or abs(left - made[substance]) <= tolerance(left), "DIFFERENCE_TOO_LARGE")
        take(sum(own.values()) - left, own)
        origin.update(own)
    return nonzero(origin)


def dealt(origin, outputs):
    outputs = deal(origin, outputs)
    need(all(m.book for m in outputs), "DIFFERENCE_TOO_LARGE")
    return outputs


def check_same(a, b):
    need((a.material, a.group) == (b.material, b.group), "MATERIAL_MISMATCH")
    need(a.nature == b.nature, "NATURE_MISMATCH")


def in_proportion(x, y):
    b, d = x.mass, y.mass
    return all(abs(x.composition.get(metal, 0) * d - y.composition.get(metal, 0) * b) <= b * d // 10000 + b + d
               for metal in {*x.composition, *y.composition})


def cut(c):
    m = c.inputs[0]
    need(m.material in (Material.DIAMOND, Material.GEM), "MATERIAL_MISMATCH")
    for output in c.outputs:
        check_same(m, output)
        need(output.stage in (Stage.POLISHED, m.stage), "MATERIAL_MISMATCH")
    return dealt(settle(c, c.inputs, c.outputs), [o._replace(treatments=m.treatments, model=m.model) for o in c.outputs])


def split(c):
    m, metal = c.inputs[0], c.inputs[0].material == Material.METAL
    need(divisible(m) or metal and m.form == Form.SINGLE, "FORM_INVALID")
    for output in c.outputs:
        check_same(m, output)
        need(output.stage == m.stage, "MATERIAL_MISMATCH")
        need((output.form == Form.PART) == (m.form == Form.PART), "FORM_INVALID")
        need(not metal or in_proportion(m, output), "COMPOSITION_INVALID")
        need(not m.counted or output.things, "COUNT_INVALID")
        need(not m.alike or output.mass == m.mass // m.count * output.things, "CONSERVATION_VIOLATED")
    need(not m.counted or sum(o.things for o in c.outputs) == m.count, "CONSERVATION_VIOLATED")
    allocated = any(o.allocation for o in c.body.outputs)
    need(not allocated or not metal, "ALLOCATION_INVALID")
    if m.piece:
        need(not c.body.balances, "CONSERVATION_VIOLATED")
        return part(m, [o.mass for o in c.outputs], [o.things for o in c.outputs])
    outputs = [o._replace(treatments=m.treatments, model=m.model) for o in c.outputs]
    outputs = dealt(settle(c, c.inputs, c.outputs, parted=True), outputs)
    return allocate(m, outputs, [o.allocation for o in c.body.outputs]) if allocated else outputs


def allocate(m, outputs, allocations):
    sources, left = list(m.origin), dict(m.origin)
    for output, allocation in zip(outputs, allocations):
        numbers = [a.component for a in allocation]
        need(ascending(numbers), "NON_CANONICAL")
        need(max(numbers, default=0) <= len(sources), "ALLOCATION_INVALID")
        origin = {sources[a.component - 1]: a.micrograms for a in allocation}
        for source, amount in origin.items():
            left[source] -= amount
        need(sum(origin.values()) == output.book and min(left.values()) >= 0, "ALLOCATION_INVALID")
        yield output._replace(origin=origin)


def weakest_model(c, inputs):
    return 0 if c.additions else min(m.model for m in inputs)


def joined_model(c, inputs):
    if len(inputs) == 1:
        return weakest_model(c, inputs)
    made = substances(c.outputs)
    sources = {source for m in inputs for source in m.origin
               if made[m.material, source.metal] or not is_dross(c, (m.material, source.metal))}
    blended = any(len(m.origin) != len(sources) for m in inputs)
    return min(weakest_model(c, inputs), Model.CONTROLLED_BLENDING if blended else Model.SEGREGATED)


def merge(c):
    output = c.outputs[0]._replace(treatments=c.inputs[0].treatments)
    for m in c.inputs:
        need(not m.piece, "FORM_INVALID")
        check_same(m, output)
        need((m.stage, m.treatments) == (output.stage, output.treatments), "MATERIAL_MISMATCH")
        fits = output.form == Form.PART if m.form == Form.PART else output.form in (Form.COUNTED_PARCEL, Form.BULK)
        need(fits, "FORM_INVALID")
        need(output.form != Form.PART or output.count, "COUNT_INVALID")
        need(not output.alike or (m.alike or m.things == 1) and m.mass == output.mass // output.count * m.things, "COUNT_INVALID")
    if output.counted and all(m.things for m in c.inputs):
        need(sum(m.things for m in c.inputs) == output.count, "CONSERVATION_VIOLATED")
    origin = bounded(settle(c, c.inputs, [output]))
    return [output._replace(origin=origin, model=joined_model(c, c.inputs))]


def melt(c):
    need(all(m.material == Material.METAL for m in c.inputs + c.additions + c.outputs), "MATERIAL_MISMATCH")
    need(all(m.weighed for m in c.additions), "UNWEIGHED")
    need(c.body.process == Process.REFINE or all(in_proportion(c.outputs[0], o) for o in c.outputs), "COMPOSITION_INVALID")
    origin = bounded(settle(c, c.inputs, c.outputs, parted=True))
    return dealt(origin, [o._replace(model=joined_model(c, c.inputs)) for o in c.outputs])


def treat(c):
    m = goods.treated(c.inputs[0], c.body.treatments)
    loss, gain, shortfall = read_balances(c).get((m.material, 0), (0, 0, 0))
    mass = m.mass + gain - loss - shortfall
    need(max(m.count, 1) <= mass <= MASS_MAX, "MASS_MISMATCH" if mass > 0 else "LOSS_TOO_LARGE")
    m = m._replace(mass=mass, equal=m.equal and mass % m.count == 0)
    c.items[0].matter = m._replace(origin=settle(c, c.inputs, [m]) if c.body.balances else m.origin)
    return []


def assemble(c):
    need(c.outputs[0].piece, "FORM_INVALID")
    need(not c.outputs[0].count, "COUNT_INVALID")
    m = c.outputs[0]._replace(children=tuple(c.items), bill=tuple(c.additions), model=weakest_model(c, c.inputs))
    need(not c.body.balances and (not m.exact or m.mass in (0, m.book)), "CONSERVATION_VIOLATED")
    return [m.within_mass()]


def check_set(piece, items):
    for item in items:
        need(item.within is piece, "NOT_PART")
        item.permits(CHANGES, while_set=True)


def take_out(piece, items):
    check_set(piece, items)
    for item in items:
        item.within = None
        item.take_registers(piece)


def disassemble(c):
    m, numbers = c.inputs[0], [o.bill_line for o in c.body.outputs]
    need(m.piece, "FORM_INVALID")
    need(len(c.items) - 1 == len(m.children), "PROCESS_INVALID")
    take_out(c.items[0], c.items[1:])
    need(all(line.weighed for line in m.bill), "UNWEIGHED")
    need(len(set(numbers)) == len(numbers) and all(n <= len(m.bill) for n in numbers), "NOT_PART")
    lines = [m.bill[n - 1] for n in numbers]
    for output, line in zip(c.outputs, lines):
        check_describes(output, line)
    need(not any(b.gain_micrograms or b.shortfall_micrograms for b in c.body.balances), "DIFFERENCE_TOO_LARGE")
    conserve(c, m.bill, lines)
    return [line._replace(model=m.model) for line in lines]


def check_describes(output, line):
    described = output._replace(origin=line.origin, treatments=line.treatments, species=line.species)
    reason = "UNWEIGHED" if not line.weighed else "NATURE_MISMATCH" if line.material in STONES and not line.nature else "NOT_PART"
    need(described == line and output.group == line.group, reason)


def rework(c):
    piece, old, set_in = c.items[0], c.inputs[0], c.items[1:]
    need(old.piece, "FORM_INVALID")
    need(not old.count, "COUNT_INVALID")
    if c.body.line_removal:
        return remove_from_line(c, old, c.body.line_removal)
    if c.body.line_loss:
        piece.matter = after_loss(old, c.body.line_loss.bill_line - 1, c.body.line_loss.micrograms)
        return []
    need(set_in or c.removed or c.filed or c.additions, "PROCESS_INVALID")
    need(c.filed or not (c.outputs or c.body.balances), "PROCESS_INVALID")
    book, bounds = old.book, old.mass and not old.exact
    need(not bounds or all(m.mass for m in c.inputs[1:] + c.additions + [item.matter for item in c.removed]), "UNWEIGHED")
    take_out(piece, c.removed)
    check_set(piece, c.filed)
    for item in set_in:
        item.within = piece
    model = weakest_model(c, c.inputs)
    bill, c.additions = old.bill + tuple(c.additions), []
    outputs = file_off(c)
    m = old._replace(bill=bill, model=model, children=tuple(item for item in old.children + set_in if item not in c.removed))
    need(len(m.children) <= 400 and len(m.bill) <= 256, "TOO_LARGE")
    need(m.parts, "PROCESS_INVALID")
    piece.matter = m._replace(mass=old.mass + m.book - book if bounds else m.book if m.exact else 0)
    need(max(piece.matter.mass, m.book) <= MASS_MAX, "MASS_MISMATCH")
    return outputs


def remove_from_line(c, piece, removal):
    at, bill = removal.bill_line - 1, list(piece.bill)
    need(at < len(bill), "NOT_PART")
    need(bill[at].material in STONES, "MATERIAL_MISMATCH")
    if removal.count or removal.micrograms:
        taken, bill[at] = some_stones(bill[at], removal.micrograms, removal.count)
    else:
        taken = bill.pop(at)
    m, lost = piece._replace(bill=tuple(bill)), taken.mass or removal.micrograms
    need(m.parts or m.incomplete, "PROCESS_INVALID")
    if c.outputs:
        check_describes(c.outputs[0], taken)
        need(c.body.outputs[0].bill_line == removal.bill_line, "NOT_PART")
    bounds = m.mass and not m.exact
    need(not bounds or lost, "UNWEIGHED")
    need(not bounds or lost < m.mass, "PORTION_INVALID")
    c.items[0].matter = m._replace(mass=m.mass - lost if bounds else 0).within_mass()
    return [taken._replace(model=piece.model)]


def some_stones(line, micrograms, count):
    """Returns what is taken off a line, and the rest."""
    need(divisible(line) and (not line.counted or 0 < count < line.count), "PORTION_INVALID")
    if not line.mass:
        return line, with_count(line, line.count - count) if line.counted else line
    need(line.counted or micrograms, "UNWEIGHED")
    portion = SimpleNamespace(micrograms=micrograms or apportion(line.mass, [count, line.count - count])[0], count=line.counted and count)
    check_portion(line, portion)
    return carve(line, portion)


def after_loss(piece, at, lost):
    need(at < len(piece.bill), "NOT_PART")
    line = piece.bill[at]
    need(line.material == Material.METAL, "MATERIAL_MISMATCH")
    need(line.mass or piece.mass, "UNWEIGHED")
    need(all(lost < mass for mass in (line.mass, piece.mass) if mass), "PORTION_INVALID")
    if line.mass:
        need(not line.alike or (line.mass - lost) % line.count == 0, "COUNT_INVALID")
        if line.composition:
            rest = part(line, [lost, line.mass - lost], [0, line.count])[1]
            need(rest.book, "DIFFERENCE_TOO_LARGE")
            line = line._replace(composition=rest.composition, origin=rest.origin)
        line = line._replace(mass=line.mass - lost)
    m = piece._replace(bill=piece.bill[:at] + (line,) + piece.bill[at + 1:])
    m = m._replace(mass=m.book if m.exact else m.mass and m.mass - lost)
    need(not m.mass or m.book + sum(not p.mass for p in m.parts) <= m.mass, "MASS_MISMATCH")
    return m


def file_off(c):
    filings = []
    for item, filing in zip(c.filed, c.body.filings):
        m = item.matter
        need(m.material == Material.METAL, "MATERIAL_MISMATCH")
        need(filing.micrograms < m.mass, "PORTION_INVALID")
        dust, item.matter = part(m, [filing.micrograms, m.mass - filing.micrograms], [0, m.count])
        need(dust.book and item.matter.book, "DIFFERENCE_TOO_LARGE")
        need(not m.alike or item.matter.mass % m.count == 0, "COUNT_INVALID")
        filings.append(dust)
    need(all(m.material == Material.METAL for m in c.outputs), "MATERIAL_MISMATCH")
    origin = bounded(settle(c, filings, c.outputs, parted=True))
    return dealt(origin, [o._replace(model=joined_model(c, filings)) for o in c.outputs]) if c.outputs else []


RULES = {
    Process.CUT: cut, Process.SPLIT: split, Process.MERGE: merge, Process.MELT: melt, Process.REFINE: melt, Process.TREAT: treat,
    Process.ASSEMBLE: assemble, Process.DISASSEMBLE: disassemble, Process.REWORK: rework,
}
