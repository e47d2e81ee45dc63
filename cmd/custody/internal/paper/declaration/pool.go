package declaration

import "reflect"

// poolDepth bounds the values that a pool compares for one key.
const poolDepth = 4

// A pool lets equal values share their memory. Most of what a declaration says of one piece holds for many.
type pool[T any] map[string][]T

// share returns an earlier value that is equal to v, or else v. The key only narrows the search.
func (p pool[T]) share(key string, v T) T {
	known := p[key]
	for _, earlier := range known {
		if reflect.DeepEqual(earlier, v) {
			return earlier
		}
	}
	p[key] = append([]T{v}, known[:min(len(known), poolDepth-1)]...)
	return v
}
