package simulation

import (
	"slices"
	"time"
)

// From firstAbsenceSeed on, half of the seeds that restore a node do so around long absences of another node.
const firstAbsenceSeed = 2_000_030

func hasLongAbsences(seed uint64) bool {
	return seed >= firstAbsenceSeed && restoresImages(seed) && seed/20%2 == 1
}

// absencesOfSeed is small, because each absence lasts about a minute.
const absencesOfSeed = 3

// The moments of an absence at which an image may be taken.
const (
	beforeTickets = iota
	duringTickets
	afterTickets
	imageMoments
)

// restoreAroundAbsences runs rounds in which no operator ends a wait. Like restoreImages, it ends early if a round has
// cost committed entries.
func (c *cluster) restoreAroundAbsences() {
	c.restores.operatorsWait.Store(true)
	first := c.random("moment").IntN(imageMoments)
	for round := range absencesOfSeed {
		i := injection{cluster: c, r: c.random("absence", round)}
		c.withClients(c.random("absence load", round), time.Second*time.Duration(len(c.members)), func() {
			c.faults.Add(1)
			i.restoreAroundAbsence((first + round) % imageMoments)
			c.heal()
			sleep(c.ctx, 3*time.Second) // in which a second history could become final
		})
		if !c.checkAfterRestore() {
			return
		}
	}
}

// restoreAroundAbsence takes one node away until the others have tickets, and has those restart. One of them later goes
// back to an image, beside peers that may have missed what it has signed since.
func (i injection) restoreAroundAbsence(when int) {
	absent := pick(i.r, i.members...)
	survivors := i.others(absent)
	i.victim = pick(i.r, survivors...)
	holders := i.others(absent, i.victim)
	i.trace("fault: long absence of %s (victim %s, image at moment %d)", absent.name, i.victim.name, when)
	var images [imageMoments]image

	// 1. The survivors get tickets, and then need no operator.
	images[beforeTickets] = i.victim.takeImage()
	bringBack := i.takeAway([]*member{absent})
	i.awaitTickets(survivors, len(survivors)-1)
	images[duringTickets] = i.victim.takeImage()
	for range 1 + i.r.IntN(3) {
		for _, m := range pick(i.r, survivors, []*member{pick(i.r, survivors...)}) {
			m.kill(pick(i.r, errKilled, errPowerCut))
		}
		i.converge(survivors)
	}

	// 2. The victim goes back while the absence lasts, and the holders that know better may go away.
	if when != afterTickets && i.r.IntN(3) == 0 {
		i.victim.restore(images[when])
		i.linger(2 * time.Second)
		defer i.takeAway(holders)()
		bringBack()
		i.linger(20 * time.Second)
		return
	}

	// 3. Or the absent node returns, and signs with the victim what some holders miss. Those holders then meet the image.
	bringBack()
	i.awaitTickets(i.members, 0)
	images[afterTickets] = i.victim.takeImage()
	laggards := holders[:len(i.members)/2]
	bringBack = i.takeAway(laggards)
	i.converge(i.others(laggards...))
	defer i.takeAway(i.others(append(slices.Clone(laggards), i.victim)...))()
	i.victim.restore(images[when])
	bringBack()
	i.linger(30 * time.Second)
}

// awaitTickets waits until each of some nodes has a number of tickets, and is bound to no other holders.
func (c *cluster) awaitTickets(members []*member, count int) {
	c.until("expected tickets", func() bool {
		return !slices.ContainsFunc(members, func(m *member) bool {
			p := m.serving()
			if p == nil {
				return true
			}
			state := p.cosigner.PeerState()
			return len(state.TicketHolders) != count || len(state.BoundTo) != count
		})
	})
}
