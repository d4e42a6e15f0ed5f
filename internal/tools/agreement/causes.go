package main

// causes explains the cells whose medians differ by more than a factor of 2. The key is the name of a cell.
// The text says what causes the difference, and which measurement has shown this. Do not enter guesses. After
// a change, run make golden.
var causes = map[string]string{
	"blind-27": "The stored live trials depend on the isolations of earlier trials. With a new cluster for each trial, 40 more live trials took 928 ms.",
	"cell-10": "Heartbeats wait behind large values, and longer in Linux: a live trial has 3.8 terms, a simulated one 1.4. " +
		"`ss` shows two causes. The receive window can cost a round trip, and the cuts of earlier trials leave congestion windows below 30 packets. " +
		"Clients resume in half of the simulated trials, and in 2 of 10 on newly started servers.",
	"cell-37": "Linux delays acknowledgements, and the model does not. With `quickack` on each route, 15 more live trials took 66 ms.",
	"test-02": "The machine, not the model: five more trials of the same servers took 4.8 ms. The first measurement counts.",
}
