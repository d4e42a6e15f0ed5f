// Package analysis turns the rows of trials into samples, and compares samples.
//
// The terminal, summaries, figures, verdicts, comparisons and the paper all get their samples here. Two
// rules apply:
//
//  1. An unfinished value is a Range. A statistic is computed from the lower ends and from the upper ends. It is exact
//     if both agree. See Sample.
//  2. A trial whose fault never came is left out, and counted.
//
// The packages in this folder take the next steps:
//
//	confidence  the methods of the 95 % intervals
//	estimate    from computed or stored statistics to the one type that all outputs print
//	summary     the medians of all cells, which results store in summary.csv.gz
//	warning     the list of reasons to doubt a number, with the table of corrections
//	difference  whether two values differ, and why one can mislead
//	expression  the tree of an expression; verdict evaluates expressions and rules, and theory has their formulas
//	naming      the keys of CSV files and macros
//	outline     a scenario's text without its cells: its claims, its topic, and whether two texts run the same trials
//	headline    the scenarios of the three main questions
//	published   the main numbers and the verdicts of the reference results
package analysis
