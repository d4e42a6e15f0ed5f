package metric

import "gonum.org/v1/gonum/mathext"

// ClopperPearson returns the exact interval (Clopper, Pearson 1934) for k successes in n trials. It contains
// every p for which both P(X >= k) and P(X <= k) are at least (1-level)/2.
func ClopperPearson(k, n int, level float64) Interval {
	tail, i := (1-level)/2, Interval{0, 1}
	if k > 0 {
		i.Low = mathext.InvRegIncBeta(float64(k), float64(n-k+1), tail)
	}
	if k < n {
		i.High = 1 - mathext.InvRegIncBeta(float64(n-k), float64(k+1), tail)
	}
	return i
}
