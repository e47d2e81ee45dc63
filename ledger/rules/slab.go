package rules

// slab gives out slices without taking memory for each. It saves a third of the
// allocations in BenchmarkSequence.
type slab[V any] struct {
	left []V
	size int // how many to take memory for at a time; 0: as many as are asked for
}

// slabMax is the most values that a slab takes memory for at a time, if not more are
// asked for.
const slabMax = 512

// take gives a slice of n zero values, which cannot grow into the next one.
func (s *slab[V]) take(n int) []V {
	if n > len(s.left) {
		s.left = make([]V, max(n, min(slabMax, s.size)))
	}
	taken := s.left[:n:n]
	s.left = s.left[n:]
	return taken
}
