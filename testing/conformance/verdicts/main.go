// Verdicts writes small random histories, and Porcupine's verdict on each, to the directory that its
// argument names. RecordedVerdictsTest compares Balsa's checker with them. Every run writes the same files.
package main

import (
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"github.com/anishathalye/porcupine"
)

const histories, clients, operations = 12, 4, 16

type input struct{ f, key, expected, value string }

// apply returns the next value of a register, and the type and value of the response.
func apply(state string, in input) (string, [2]string) {
	switch {
	case in.f == "get":
		return state, [2]string{"ok", state}
	case in.f == "append":
		return state + in.value, [2]string{"ok"}
	case in.f == "cas" && state != in.expected:
		return state, [2]string{"fail"}
	}
	return in.value, [2]string{"ok"}
}

// The state has both registers, so the verdict does not rely on checking each key separately.
var model = porcupine.Model{
	Init: func() any { return [2]string{} },
	Step: func(state, in, out any) (bool, any) {
		registers, key := state.([2]string), in.(input).key[0]-'x'
		next, response := apply(registers[key], in.(input))
		registers[key] = next
		return out == nil || out == response, registers
	},
}

// generate runs clients against two registers. One operation sees an outdated value and so gets the given
// kind of response. That alone decides the verdict, which depends on the operations that overlap it.
func generate(random *rand.Rand, anomaly string) (lines []string, history []porcupine.Operation) {
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	record := func(process int, kind string, in input, value string) {
		lines = append(lines, fmt.Sprintf("{:process %d, :type :%s, :f :%s, :key %q, :value %q}\n",
			process, kind, in.f, in.key, value))
	}
	state, previous := map[string]string{}, map[string]string{}
	pending := map[int]*porcupine.Operation{}
	for len(history) < operations {
		client := random.IntN(clients)
		op := pending[client]
		if op == nil {
			in := input{pick("get", "get", "put", "append", "cas"), pick("x", "x", "x", "y"), "", pick("1", "2", "3")}
			argument := in.value
			if in.f == "get" {
				argument = ""
			} else if in.f == "cas" {
				in.expected = pick(state[in.key], previous[in.key])
				argument = "[" + in.expected + " " + in.value + "]"
			}
			if len(history)+len(pending) < operations {
				pending[client] = &porcupine.Operation{ClientId: client, Input: in, Call: int64(len(lines))}
				record(client, "invoke", in, argument)
			}
			continue
		}
		in := op.Input.(input)
		if random.IntN(10) == 0 {
			// The client gives up, before or after the operation has taken effect.
			op.Output, op.Return = nil, math.MaxInt64
			record(client, "info", in, "")
		} else if response, isApplied := op.Output.([2]string); isApplied {
			op.Return = int64(len(lines))
			record(client, response[0], in, response[1])
		} else {
			next, response := apply(state[in.key], in)
			if written, stale := apply(previous[in.key], in); stale != response && in.f+" "+stale[0] == anomaly {
				next, response, anomaly = state[in.key], stale, ""
				if in.f == "cas" && stale[0] == "ok" {
					next = written
				}
			}
			if next != state[in.key] {
				previous[in.key], state[in.key] = state[in.key], next
			}
			op.Output = response
			continue
		}
		history = append(history, *op)
		delete(pending, client)
	}
	return lines, history
}

func write(name string, lines []string) {
	if err := os.WriteFile(filepath.Join(os.Args[1], name), []byte(strings.Join(lines, "")), 0o644); err != nil {
		log.Fatal(err)
	}
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: verdicts DIRECTORY")
	}
	random := rand.New(rand.NewPCG(1, 1))
	words := map[bool]string{true: "linearizable", false: "not-linearizable"}
	var verdicts []string
	for len(verdicts) < histories {
		lines, history := generate(random, []string{"get ok", "cas ok", "cas fail"}[len(verdicts)%3])
		// The verdicts alternate, so that both are equally frequent.
		if verdict := porcupine.CheckOperations(model, history); verdict == (len(verdicts)%2 == 0) {
			name := fmt.Sprintf("%02d.edn", len(verdicts)+1)
			write(name, lines)
			verdicts = append(verdicts, name+"\t"+words[verdict]+"\n")
		}
	}
	write("verdicts.tsv", verdicts)
}
