package main

// causes explains the cells whose medians differ by more than a factor of 2. The key is the name of a cell.
// The text says what causes the difference, and which measurement has shown this. Do not enter guesses. After
// a change, run make golden.
var causes = map[string]string{
	"blind-27": "The live trials share clusters, so they inherit the effects of earlier isolations. " +
		"With a new cluster for each trial, real servers take 928 ms (40 trials).",
	"cell-10": "Heartbeats wait behind large values, and longer in Linux: a live trial has 3.8 terms, a simulated one 1.4. " +
		"`ss` shows two causes. The receive window can cost a round trip, and the cuts of earlier trials leave congestion windows below 30 packets. " +
		"Clients resume in half of the simulated trials, and in 2 of 10 on newly started servers.",
	"cell-37": "Linux delays acknowledgements, and the model does not. " +
		"With `quickack` on each route, real servers take 66 ms (15 trials).",
	"test-02": "The machine, not the model: a repetition on the same servers gives 4.8 ms (five trials), but is not counted.",
}
