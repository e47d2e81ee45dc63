package screen

// answer is what can be said of one question: no, possibly, yes.
type answer uint8

const (
	no answer = iota
	maybe
	yes
)

// ownership answers, for each company that a rule file knows, whether one of the listed
// owners has it, directly or through companies that they have. A company is had by
// the listed if their shares in it come to the threshold; shares that nobody states
// may be theirs. An owner that is named, not listed and has no row of its own is taken
// for one that the rule file's author knows. What a rule file does not name at all has
// owners that nobody knows.
//
// Another spelling of a name counts against goods, and never for them.
type ownership struct {
	keys  map[string]string // companyName.key, by the plain names of the rule file
	byKey map[string]answer
}

func (p *Policy) ownership(listed []string) ownership {
	had := ownership{keys: map[string]string{}, byKey: map[string]answer{}}
	for _, name := range listed {
		had.byKey[had.add(name)] = yes
	}
	list := parseNames(listed)
	add := func(name string) {
		if _, known := had.keys[plain(name)]; !known {
			key := had.add(name)
			had.byKey[key] = max(had.byKey[key], list.match(name))
		}
	}
	for _, c := range p.Companies {
		add(c.Name)
		for _, o := range c.Owners {
			add(o.Name)
		}
	}
	// Answers only grow, so this ends; what is possible is worked out with what is
	// certain, from below.
	for changed := true; changed; {
		changed = false
		for _, c := range p.Companies {
			key := had.keys[plain(c.Name)]
			if got := p.owned(c, had); got > had.byKey[key] {
				had.byKey[key] = got
				changed = true
			}
		}
	}
	return had
}

func (p *Policy) owned(c Company, had ownership) answer {
	certain, possible, stated := uint64(0), uint64(0), uint64(0)
	for _, o := range c.Owners {
		stated += o.Share
		switch had.of(o.Name) {
		case yes:
			certain += o.Share
		case maybe:
			possible += o.Share
		}
	}
	possible += 10000 - min(stated, 10000)
	switch {
	case certain >= p.OwnerPercent:
		return yes
	case certain+possible >= p.OwnerPercent:
		return maybe
	}
	return no
}

// of answers for a name.
func (o ownership) of(name string) answer {
	if key, known := o.keys[plain(name)]; known {
		return o.byKey[key]
	}
	return max(maybe, o.byKey[parseName(name).key])
}

// add makes a name known, and returns its key.
func (o ownership) add(name string) string {
	key := parseName(name).key
	o.keys[plain(name)] = key
	return key
}
