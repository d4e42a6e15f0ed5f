// Command wasm runs package lab in a browser. It defines the JavaScript object raftzab with the functions
// open, run and close. Each function returns JSON text.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"syscall/js"

	"raftzab/bench/lab"
)

func main() {
	worlds, last := map[int]*lab.World{}, 0
	js.Global().Set("raftzab", map[string]any{
		"open": jsFunc(func(args []js.Value) ([]byte, error) {
			var s lab.Setup
			if err := json.Unmarshal([]byte(args[0].String()), &s); err != nil {
				return nil, err
			}
			w, err := lab.Open(&s)
			if err != nil {
				return nil, err
			}
			last++
			worlds[last] = w
			protocol := s.System
			return json.Marshal(map[string]any{"world": last, "protocol": protocol, "voters": s.Settings.Cluster.Voters,
				"observers": s.Settings.Cluster.Observers + s.Settings.Cluster.Spare, "delay": w.DelayMS()})
		}),
		"run": jsFunc(func(args []js.Value) ([]byte, error) {
			w := worlds[args[0].Int()]
			if w == nil {
				return nil, errors.New("there is no such world")
			}
			return w.Run(args[1].Float(), len(args) < 3 || !args[2].Truthy())
		}),
		"close": jsFunc(func(args []js.Value) ([]byte, error) {
			delete(worlds, args[0].Int())
			return []byte("{}"), nil
		}),
	})
	select {}
}

// jsFunc wraps f as a JavaScript function. An error or a panic becomes the result {"error": message}.
func jsFunc(f func(args []js.Value) ([]byte, error)) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) (result any) {
		defer func() {
			if p := recover(); p != nil {
				result = errorJSON(fmt.Errorf("%v", p))
			}
		}()
		text, err := f(args)
		if err != nil {
			return errorJSON(err)
		}
		return string(text)
	})
}

func errorJSON(err error) string {
	text, _ := json.Marshal(map[string]string{"error": err.Error()}) // marshaling a string cannot fail
	return string(text)
}
