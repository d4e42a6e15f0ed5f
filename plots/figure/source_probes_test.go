package figure

import "testing"

func TestSimulatedTrialsHaveProbesOnlyIfTheLiveOnesDo(t *testing.T) {
	for hasProbes, want := range map[bool]float64{false: 1, true: 2} {
		d := testData(testCell{"sim", "", "raft", "1s", []float64{1, 2}}, testCell{"live", "", "raft", "1s", []float64{3}})
		d.Trials[1].Trial, d.Trials[1].Probed = 0, true
		d.Trials[2].Probed = hasProbes
		p := panels(t, d, Figure{Name: "f", Mark: Dots, Y: "mean(elect_ms)", Where: `mode == "sim"`})[0]
		if got := p.Series[0].Points[0].Values[0].X; got != want {
			t.Errorf("live probes: %t; the figure shows %v, want %v", hasProbes, got, want)
		}
	}
}

func TestAColumnWithASystemComesFromTheRunWithoutProbesAndSaysSo(t *testing.T) {
	d := testData(testCell{"sim", "", "raft", "1s", []float64{1, 2}}, testCell{"live", "", "raft", "1s", []float64{3}})
	d.Trials[1].Trial, d.Trials[1].Probed, d.Trials[2].Probed = 0, true, true
	for y, want := range map[string]string{"mean(elect_ms)": "with probes", "mean(raft.elect_ms)": "without probes for simulated, otherwise with probes"} {
		if n, err := NewSource(d, File{}).Numbers(&Figure{Name: "f", Mark: Dots, Y: y}); err != nil || n.Runs != want {
			t.Errorf("%s: the runs are %q (%v), want %q", y, n.Runs, err, want)
		}
	}
}
