// check-history asks Porcupine whether the requests of clients to one object are linearizable.
//
// It reads the operations of tests/cluster/history.py from its standard input, as a JSON list, and prints a verdict as JSON.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// An operation is a request and its result. No value is written twice, and an absent object has the empty value.
type operation struct {
	Kind     string `json:"kind"`
	Call     int64  `json:"call"`
	End      int64  `json:"end"`
	Expected string `json:"expected"`
	Value    string `json:"value"`
	position int
}

type state struct {
	value string
	// A restore has set a value that no client has seen yet.
	restored bool
	// All clients have stopped.
	ended bool
}

func (s state) mayHave(value string) bool {
	return s.restored || s.value == value
}

func step(current, input, _ any) (bool, any) {
	s, op := current.(state), input.(operation)
	switch op.Kind {
	case "read":
		return s.mayHave(op.Value), state{value: op.Value}
	case "swap":
		return s.mayHave(op.Expected), state{value: op.Value}
	case "conflict":
		return s.restored || s.value != op.Expected, s
	case "unknown":
		// It takes effect at any time after its call, or never. Never is the same as after the end.
		// If it could also fail at any time, each such swap would double the search.
		if s.ended {
			return true, s
		}
		return s.mayHave(op.Expected), state{value: op.Value}
	case "restore":
		return true, state{restored: true}
	case "end":
		return true, state{ended: true}
	}
	log.Fatalf("operation %d has the unknown kind %q", op.position, op.Kind)
	return false, s
}

func buildHistory(operations []operation) []porcupine.Operation {
	var history []porcupine.Operation
	for position, op := range operations {
		op.position = position
		end := op.End
		if op.Kind == "unknown" {
			end = math.MaxInt64
		}
		history = append(history, porcupine.Operation{Input: op, Call: op.Call, Return: end})
	}
	last := operation{Kind: "end", position: len(operations)}
	return append(history, porcupine.Operation{Input: last, Call: math.MaxInt64 - 1, Return: math.MaxInt64 - 1})
}

// findUnexplained returns the position of the operation that ends first among those that the longest legal order lacks.
func findUnexplained(history []porcupine.Operation, info porcupine.LinearizationInfo) int {
	var longest []porcupine.Operation
	for _, order := range info.PartialLinearizationsOperations()[0] {
		if len(order) > len(longest) {
			longest = order
		}
	}
	explained := map[int]bool{}
	for _, op := range longest {
		explained[op.Input.(operation).position] = true
	}
	first := len(history) - 1
	for position, op := range history {
		if !explained[position] && op.Return < history[first].Return {
			first = position
		}
	}
	return first
}

func main() {
	timeout := flag.Duration("timeout", 5*time.Minute, "after this time the result is Unknown")
	flag.Parse()
	var operations []operation
	if err := json.NewDecoder(os.Stdin).Decode(&operations); err != nil {
		log.Fatalf("cannot read the operations: %v", err)
	}
	history := buildHistory(operations)
	model := porcupine.Model{Init: func() any { return state{} }, Step: step}
	result, info := porcupine.CheckOperationsVerbose(model, history, *timeout)
	verdict := map[string]any{"result": result}
	if result == porcupine.Illegal {
		verdict["unexplained"] = findUnexplained(history, info)
	}
	if err := json.NewEncoder(os.Stdout).Encode(verdict); err != nil {
		log.Fatal(err)
	}
}
