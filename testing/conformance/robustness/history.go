// Package robustness runs the traffic of etcd's robustness tests against a cluster with faults, and
// checks the history with their validators. See ../README.md.
package robustness

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"
)

const (
	// localStart is the start of the range in reads with the serializable option. The model has no
	// field for that option: what its validator calls serializable is a read at a past revision.
	localStart = "!"

	searchStepsMax       = 1_000_000
	linearizationTimeout = 3 * time.Minute
)

// An operation is a request and its outcome.
type operation struct {
	model.EtcdRequest
	response  model.MaybeEtcdResponse
	callNanos int64
}

func parse(op porcupine.Operation) operation {
	return operation{op.Input.(model.EtcdRequest), op.Output.(model.MaybeEtcdResponse), op.Call}
}

func (o operation) failed() bool { return o.response.Error != "" }

func (o operation) local() bool { return o.Type == model.Range && o.Range.Start == localStart }

// wrote reports whether the operation is an acknowledged transaction that created a revision.
func (o operation) wrote() bool {
	if o.Type != model.Txn || o.failed() {
		return false
	}
	branch := o.Txn.OperationsOnSuccess
	if o.response.Txn.Failure {
		branch = o.Txn.OperationsOnFailure
	}
	return slices.ContainsFunc(branch, func(op model.EtcdOperation) bool { return op.Type == model.PutOperation }) ||
		slices.ContainsFunc(o.response.Txn.Results, func(r model.EtcdOperationResult) bool { return r.Deleted > 0 })
}

// matches reports whether a read returned the contents of a state.
func (o operation) matches(state model.EtcdState) bool {
	_, expected := state.Step(o.EtcdRequest)
	return reflect.DeepEqual(expected.Range, o.response.Range)
}

// check returns an error unless every validation ran and succeeded.
func check(log *zap.Logger, reports []report.ClientReport, uniqueRevisions bool) error {
	h := index(reports)
	writes, err := h.findWrites()
	if err != nil {
		return fmt.Errorf("persisted requests: %w", err)
	}
	// Without this list, which etcd's tests read from its log, the validator silently skips checks.
	var persisted []model.EtcdRequest
	retained := map[operation]bool{}
	for _, op := range slices.Concat(h.grants, writes, h.observedFailedCompactions()) {
		persisted = append(persisted, op.EtcdRequest)
		retained[op] = true
	}
	// Each remaining failed write would double the search. Dropping one only makes the check stricter.
	reports = slices.Clone(reports)
	for i := range reports {
		reports[i].KeyValue = slices.DeleteFunc(slices.Clone(reports[i].KeyValue), func(raw porcupine.Operation) bool {
			op := parse(raw)
			return op.local() || op.failed() && !retained[op]
		})
	}
	config := validate.Config{ExpectRevisionUnique: uniqueRevisions}
	result := validate.ValidateAndReturnVisualize(log, config, reports, persisted, linearizationTimeout)
	if err := result.Error(); err != nil {
		return err
	}
	for _, part := range []validate.Result{result.Assumptions, result.Linearization.Result, result.Watch, result.Serializable} {
		if part.Status != validate.Success {
			return errors.New("a validation was skipped")
		}
	}
	replay := model.NewReplay(persisted)
	for _, op := range h.localReads {
		if state, err := replay.StateForRevision(op.response.Revision); err != nil || !op.matches(state) {
			return fmt.Errorf("local read: %+v is not the state at revision %d", *op.response.Range, op.response.Revision)
		}
	}
	return nil
}

// A history is an index of what the clients observed.
type history struct {
	keys        []string
	revisions   []revision // indexed by number
	grants      []operation
	compactions []operation // in the order of their calls
	unknown     []operation // failed writes that may have created a revision, in the order of their calls
	localReads  []operation

	acknowledged, pastReads, events int

	used           map[operation]bool
	steps, reached int
}

// A revision holds the evidence about one revision of the store.
type revision struct {
	writes    []operation // normally one, or none if the response was lost
	revokes   []operation // a response does not tell whether the revocation created the revision
	reads     []operation
	events    map[model.Event]bool
	seenNanos int64 // when a client first saw this revision or a later one
}

func index(reports []report.ClientReport) *history {
	h := &history{used: map[operation]bool{}}
	var all []porcupine.Operation
	for _, client := range reports {
		all = append(all, client.KeyValue...)
		for _, watch := range client.Watch {
			for _, response := range watch.Responses {
				for _, event := range response.Events {
					h.see(event.Revision, int64(response.Time)).events[event.Event] = true
					h.events++
				}
			}
		}
	}
	slices.SortFunc(all, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
	for _, op := range all {
		h.add(parse(op), op.Return)
	}
	for i := len(h.revisions) - 2; i >= 0; i-- {
		h.revisions[i].seenNanos = min(h.revisions[i].seenNanos, h.revisions[i+1].seenNanos)
	}
	h.keys = model.ModelKeys(all)
	return h
}

func (h *history) see(number, nanos int64) *revision {
	for int64(len(h.revisions)) <= number {
		h.revisions = append(h.revisions, revision{events: map[model.Event]bool{}, seenNanos: math.MaxInt64})
	}
	r := &h.revisions[number]
	r.seenNanos = min(r.seenNanos, nanos)
	return r
}

func (h *history) add(op operation, returnNanos int64) {
	if op.Type == model.Compact {
		h.compactions = append(h.compactions, op)
		return
	}
	if op.failed() {
		// The client retries a revocation, so even one that was rejected may have taken effect.
		rejected := op.response.Error == rpctypes.ErrLeaseNotFound.Error()
		if op.Type == model.LeaseRevoke || op.Type == model.Txn && !op.IsRead() && !rejected {
			h.unknown = append(h.unknown, op)
		}
		return
	}
	h.acknowledged++
	r := h.see(max(op.response.Revision, 0), returnNanos)
	switch {
	case op.wrote():
		r.writes = append(r.writes, op)
	case op.Type == model.LeaseGrant:
		h.grants = append(h.grants, op)
	case op.Type == model.LeaseRevoke:
		r.revokes = append(r.revokes, op)
	case op.Type == model.Range:
		if op.local() {
			h.localReads = append(h.localReads, op)
		} else if op.Range.Revision != 0 {
			h.pastReads++
			r = h.see(op.Range.Revision, returnNanos)
		}
		r.reads = append(r.reads, op)
	}
}

// findWrites returns the request that created each revision after the first.
func (h *history) findWrites() ([]operation, error) {
	state := model.DeterministicModel(h.keys).Init().(model.EtcdState)
	for _, grant := range h.grants {
		state, _ = state.Step(grant.EtcdRequest)
	}
	writes, found := h.extend(state, nil, false)
	if !found {
		return nil, fmt.Errorf("no request explains revision %d (after %d of at most %d steps)", h.reached+1, h.steps, searchStepsMax)
	}
	return writes, nil
}

// extend appends the writes of the revisions after a state. If the response to a write was lost, its
// events identify it. If they were compacted before any watcher received them, extend guesses, and
// backtracks when a later observation contradicts the guess. Otherwise it leaves contradictions to
// etcd's validators.
func (h *history) extend(state model.EtcdState, writes []operation, guessed bool) ([]operation, bool) {
	h.reached = max(h.reached, int(state.Revision))
	if int(state.Revision)+1 >= len(h.revisions) {
		return writes, true
	}
	r := h.revisions[state.Revision+1]
	candidates := r.writes
	if len(r.writes) == 0 {
		candidates = slices.Concat(r.revokes, h.unknown)
		guessed = guessed || len(r.events) == 0
	}
	for _, op := range candidates {
		if h.used[op] || op.failed() && op.callNanos > r.seenNanos || h.steps == searchStepsMax {
			continue
		}
		h.steps++
		next, response := state.Step(op.EtcdRequest)
		if next.Revision == state.Revision ||
			(guessed || len(r.writes) == 0) && !r.hasEventsOf(state, next) ||
			guessed && !(r.hasReadsOf(next) && (op.failed() || model.Match(response, op.response))) {
			continue
		}
		h.used[op] = true
		if all, found := h.extend(next, append(writes, op), guessed); found {
			return all, true
		}
		h.used[op] = false
	}
	return nil, false
}

// hasEventsOf reports whether a change of state explains every event that was seen.
func (r revision) hasEventsOf(before, after model.EtcdState) bool {
	for event := range r.events {
		_, existed := before.GetValue(event.Key)
		value, exists := after.GetValue(event.Key)
		if event.Type == model.DeleteOperation && (!existed || exists) ||
			event.Type == model.PutOperation && (!exists || value.Value != event.Value || value.ModRevision != after.Revision) {
			return false
		}
	}
	return true
}

func (r revision) hasReadsOf(state model.EtcdState) bool {
	return !slices.ContainsFunc(r.reads, func(read operation) bool { return !read.matches(state) })
}

// observedFailedCompactions returns the failed compactions that may explain why a later compaction was
// rejected. The validators can observe no other effect of them.
func (h *history) observedFailedCompactions() (observed []operation) {
	var compacted int64
	var failed []operation
	for _, op := range h.compactions {
		switch {
		case op.failed():
			failed = append(failed, op)
		case op.response.ClientError == "":
			compacted = op.Compact.Revision
		case strings.Contains(op.response.ClientError, "compacted") && op.Compact.Revision > compacted:
			for _, earlier := range failed {
				if earlier.Compact.Revision >= op.Compact.Revision && !slices.Contains(observed, earlier) {
					observed = append(observed, earlier)
				}
			}
		}
	}
	return observed
}
