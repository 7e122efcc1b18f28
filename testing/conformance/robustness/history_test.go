package robustness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.uber.org/zap"
)

// A sample is a correct history of puts to one key, in which revision N has the value N.
type sample struct {
	*model.AppendableHistory
	now    time.Duration
	events []model.WatchEvent
}

var errTimeout = errors.New("timeout")

func newSample() *sample {
	s := &sample{AppendableHistory: model.NewAppendableHistory(identity.NewIDProvider())}
	s.AppendRange("k", "", 0, 0, false, s.tick(), s.tick(), &clientv3.GetResponse{Header: header(1)}, nil)
	s.put(2, nil)
	s.put(99, errTimeout) // never takes effect
	s.put(3, errTimeout)
	s.put(4, nil)
	s.read("k", 0, 4, 4)
	s.read("k", 3, 4, 3)
	s.read(localStart, 0, 2, 2) // a local read may be stale, if its header says so
	s.event(2, 3, 4)
	return s
}

func header(revision int64) *etcdserverpb.ResponseHeader {
	return &etcdserverpb.ResponseHeader{Revision: revision}
}

func (s *sample) tick() time.Duration {
	s.now++
	return s.now
}

func (s *sample) put(revision int64, err error) {
	s.AppendPut("k", fmt.Sprint(revision), s.tick(), s.tick(), &clientv3.PutResponse{Header: header(revision)}, err)
}

// read records a read at a revision (0 for the latest) that returns the value of some revision.
func (s *sample) read(start string, at, current, returned int64) {
	pair := &mvccpb.KeyValue{Key: []byte("k"), Value: fmt.Append(nil, returned), ModRevision: returned, Version: returned - 1}
	response := &clientv3.GetResponse{Header: header(current), Kvs: []*mvccpb.KeyValue{pair}, Count: 1}
	s.AppendRange(start, "~", at, 0, false, s.tick(), s.tick(), response, nil)
}

func (s *sample) event(revisions ...int64) {
	for _, revision := range revisions {
		event := model.Event{Type: model.PutOperation, Key: "k", Value: model.ToValueOrHash(fmt.Sprint(revision))}
		s.events = append(s.events, model.WatchEvent{PersistedEvent: model.PersistedEvent{Event: event, Revision: revision, IsCreate: revision == 2}})
	}
}

func (s *sample) compact(revision int64, err error) {
	s.AppendCompact(revision, s.tick(), s.tick(), nil, err)
}

func TestCheck(t *testing.T) {
	for _, test := range []struct {
		name, err string
		change    func(*sample)
	}{
		{"correct", "", func(*sample) {}},
		{"failed write that only a reader saw", "", func(s *sample) { s.events = nil }},
		{"failed write that no client saw", "", func(s *sample) { s.put(5, errTimeout); s.put(6, nil); s.read("k", 0, 6, 6) }},
		{"failed compaction that took effect", "", func(s *sample) { s.compact(3, errTimeout); s.compact(2, rpctypes.ErrCompacted) }},
		{"compaction that was never requested", "linearization", func(s *sample) { s.compact(2, rpctypes.ErrCompacted) }},
		{"lost write", "linearization", func(s *sample) { s.put(5, nil); s.read("k", 0, 4, 4) }},
		{"two writes with one revision", "linearization", func(s *sample) { s.put(5, nil); s.put(5, nil) }},
		{"write that was applied twice", "persisted requests", func(s *sample) {
			s.event(3)
			s.events[3].Revision = 5
		}},
		{"rejected write that took effect", "persisted requests", func(s *sample) { s.put(5, rpctypes.ErrLeaseNotFound); s.event(5) }},
		{"stale linearizable read", "linearization", func(s *sample) { s.read("k", 0, 3, 3) }},
		{"missing event", "watch: Failure: broke Reliable", func(s *sample) { s.events = slices.Delete(s.events, 1, 2) }},
		{"repeated event", "watch: Failure: broke Unique", func(s *sample) { s.event(4) }},
		{"stale read at a past revision", "serializable", func(s *sample) { s.read("k", 3, 4, 2) }},
		{"too recent read at a past revision", "serializable", func(s *sample) { s.read("k", 2, 4, 4) }},
		{"local read that is older than its header", "local read", func(s *sample) { s.read(localStart, 0, 4, 3) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newSample()
			test.change(s)
			watch := model.WatchOperation{
				Request:   model.WatchRequest{Key: "k", Revision: 2},
				Responses: []model.WatchResponse{{Events: s.events, Time: s.tick()}},
			}
			err := check(zap.NewNop(), []report.ClientReport{{KeyValue: s.Operations(), Watch: []model.WatchOperation{watch}}}, true)
			if (err == nil) != (test.err == "") || err != nil && !strings.HasPrefix(err.Error(), test.err) {
				t.Errorf("expected %q, got %v", test.err, err)
			}
		})
	}
}

func TestCheckRejectsSkippedValidation(t *testing.T) {
	onlyRead := []porcupine.Operation{newSample().Operations()[0]}
	if err := check(zap.NewNop(), []report.ClientReport{{KeyValue: onlyRead}}, true); err == nil || !strings.Contains(err.Error(), "skipped") {
		t.Errorf("got %v", err)
	}
}
