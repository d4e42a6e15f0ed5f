package main

// causes explains the cells whose medians differ by more than a factor of 2. The key is the name of a cell.
// The text says what causes the difference, and which measurement has shown this. Do not enter guesses. After
// a change, run make golden.
var causes = map[string]string{
	"test-02": "The machine, not the model: five more trials of the same servers took 4.8 ms. The first measurement counts.",
}
