package number

import "fmt"

// Ranges formats a list of IDs in its own order, and abbreviates three or more consecutive IDs as in "3-7".
func Ranges(ids []int) (parts []string) {
	for len(ids) > 0 {
		n := 1
		for n < len(ids) && ids[n] == ids[0]+n {
			n++
		}
		if n < 3 {
			parts, ids = append(parts, fmt.Sprint(ids[0])), ids[1:]
		} else {
			parts, ids = append(parts, fmt.Sprintf("%d-%d", ids[0], ids[n-1])), ids[n:]
		}
	}
	return parts
}
