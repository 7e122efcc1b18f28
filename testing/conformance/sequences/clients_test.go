package sequences

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"balsa/conformance/member"
)

const (
	// Every write also puts this key, so that a write without a response can be sent again and takes effect once.
	lastWrite = "last-write"
	// The revision at which this key was created is the fencing token.
	lock = "lock"
	// No lease expires during a sequence.
	leaseSeconds = 3000
)

type pair struct {
	value                             string
	created, modified, version, lease int64
}

func pairOf(kv *mvccpb.KeyValue) pair {
	return pair{string(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease}
}

// A model is what a store must contain.
type model struct {
	pairs    map[string]pair
	leases   []int64 // in ascending order
	revision int64
}

func (m model) clone() model { return model{maps.Clone(m.pairs), slices.Clone(m.leases), m.revision} }

// An event is a put, or a deletion if its pair is zero.
type event struct {
	key string
	pair
}

// clients are the writer, the watcher and the holder of the lock. They keep their connection through all recoveries.
type clients struct {
	t      *testing.T
	client *clientv3.Client
	model  model

	// The highest revision and term in any response.
	revision, term int64
	// The highest term of the clusters before the current one.
	formerTerm int64

	token     int64
	lastLease int64

	watch   clientv3.WatchChan
	watched map[string]pair // the keys, as the watcher knows them
	pending []event         // the events that the watcher has yet to receive
}

func connect(t *testing.T, endpoints ...string) *clientv3.Client {
	// The default delay between attempts grows to minutes while a cluster is down.
	delay := backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1, MaxDelay: 100 * time.Millisecond}
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: delay, MinConnectTimeout: member.Timeout})}})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// call sends a request until it gets a response, because a busy machine can cause an election at any time.
func call[R any](t *testing.T, request func(context.Context) (R, error)) (response R) {
	t.Helper()
	member.Await(t, "a response", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		var err error
		if response, err = request(ctx); err != nil {
			t.Log("no response:", err)
		}
		return err == nil
	})
	return response
}

// unless ignores the error with which a server rejects the repetition of a request.
func unless(repeated, err error) (struct{}, error) {
	if errors.Is(err, repeated) {
		err = nil
	}
	return struct{}{}, err
}

func (c *clients) observe(header *etcdserverpb.ResponseHeader) {
	term := int64(header.RaftTerm)
	if header.Revision < c.revision {
		c.t.Fatalf("the revision went back from %d to %d", c.revision, header.Revision)
	}
	if term < c.term || term <= c.formerTerm {
		c.t.Fatalf("term %d follows term %d, and former clusters have reached term %d", term, c.term, c.formerTerm)
	}
	c.revision, c.term, c.model.revision = header.Revision, term, header.Revision
}

// restored tells the model that a new cluster has started with the given contents. The watcher and the holder are not told.
func (c *clients) restored(contents model) { c.model, c.formerTerm = contents.clone(), c.term }

// write commits an operation, and returns its revision. The caller updates the model for that operation.
func (c *clients) write(op clientv3.Op) int64 {
	response := call(c.t, func(ctx context.Context) (*clientv3.TxnResponse, error) {
		return c.client.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(lastWrite), "=", c.model.pairs[lastWrite].modified)).
			Then(clientv3.OpPut(lastWrite, "yes"), op).Else(clientv3.OpGet(lastWrite)).Commit()
	})
	revision := response.Header.Revision
	if !response.Succeeded {
		revision = response.Responses[0].GetResponseRange().Kvs[0].ModRevision
	}
	if revision <= c.revision {
		c.t.Fatalf("a write got revision %d, although clients have seen revision %d", revision, c.revision)
	}
	c.observe(response.Header)
	c.expectPut(lastWrite, "yes", 0, revision)
	return revision
}

func (c *clients) expectPut(key, value string, lease, revision int64) {
	next := pair{value, revision, revision, 1, lease}
	if old, exists := c.model.pairs[key]; exists {
		next.created, next.version = old.created, old.version+1
	}
	c.model.pairs[key] = next
	c.pending = append(c.pending, event{key, next})
}

func (c *clients) expectDeletion(key string) {
	if _, exists := c.model.pairs[key]; exists {
		delete(c.model.pairs, key)
		c.pending = append(c.pending, event{key: key})
	}
}

func (c *clients) put(key, value string, lease int64) {
	c.expectPut(key, value, lease, c.write(clientv3.OpPut(key, value, clientv3.WithLease(clientv3.LeaseID(lease)))))
}

func (c *clients) delete(key string) {
	c.write(clientv3.OpDelete(key))
	c.expectDeletion(key)
}

func (c *clients) grant() {
	c.lastLease++
	call(c.t, func(ctx context.Context) (struct{}, error) {
		_, err := clientv3.RetryLeaseClient(c.client).LeaseGrant(ctx,
			&etcdserverpb.LeaseGrantRequest{ID: c.lastLease, TTL: leaseSeconds}, grpc.WaitForReady(true))
		return unless(rpctypes.ErrLeaseExist, rpctypes.Error(err))
	})
	c.model.leases = append(c.model.leases, c.lastLease)
}

func (c *clients) revoke(lease int64) {
	call(c.t, func(ctx context.Context) (struct{}, error) {
		_, err := c.client.Revoke(ctx, clientv3.LeaseID(lease))
		return unless(rpctypes.ErrLeaseNotFound, err)
	})
	c.model.leases = slices.DeleteFunc(c.model.leases, func(each int64) bool { return each == lease })
	for _, key := range slices.Sorted(maps.Keys(c.model.pairs)) {
		if c.model.pairs[key].lease == lease {
			c.expectDeletion(key)
		}
	}
}

func (c *clients) compact() {
	call(c.t, func(ctx context.Context) (struct{}, error) {
		_, err := c.client.Compact(ctx, c.revision)
		return unless(rpctypes.ErrCompacted, err)
	})
}

// list reads all keys, and compares them with the model.
func (c *clients) list(client *clientv3.Client) {
	response := call(c.t, func(ctx context.Context) (*clientv3.GetResponse, error) {
		return client.Get(ctx, "", clientv3.WithPrefix())
	})
	c.observe(response.Header)
	pairs := map[string]pair{}
	for _, kv := range response.Kvs {
		pairs[string(kv.Key)] = pairOf(kv)
	}
	c.requireModel(fmt.Sprint("the member at ", client.Endpoints()), pairs)
}

func (c *clients) requireModel(who string, pairs map[string]pair) {
	if !maps.Equal(pairs, c.model.pairs) {
		c.t.Fatalf("%s has\n%v\nbut the model has\n%v", who, pairs, c.model.pairs)
	}
}

// compare checks the keys and leases of one member, which afterward has every write.
func (c *clients) compare(m *member.Member) {
	client := connect(c.t, m.ClientURL)
	defer client.Close()
	c.list(client)
	var leases []int64
	for _, lease := range call(c.t, client.Leases).Leases {
		leases = append(leases, int64(lease.ID))
	}
	if slices.Sort(leases); !slices.Equal(leases, c.model.leases) {
		c.t.Fatalf("%s has the leases %v, but the model has %v", m.Name, leases, c.model.leases)
	}
}

// relock releases the lock and acquires it again.
func (c *clients) relock() {
	c.delete(lock)
	c.put(lock, "held", 0)
	token := call(c.t, func(ctx context.Context) (*clientv3.GetResponse, error) { return c.client.Get(ctx, lock) }).Kvs[0].CreateRevision
	if token <= c.token {
		c.t.Fatalf("the fencing token %d follows %d", token, c.token)
	}
	c.token = token
}

// resynchronize reads the keys and watches from there, as a watcher does at first and after a compaction.
func (c *clients) resynchronize() {
	c.list(c.client)
	c.watched, c.pending = maps.Clone(c.model.pairs), nil
	c.watch = c.client.Watch(c.t.Context(), "", clientv3.WithPrefix(), clientv3.WithRev(c.revision+1))
}

// awaitEvents lets the watcher catch up. Unless it is told of a compaction, its events must lead to the keys of the model.
func (c *clients) awaitEvents() {
	for len(c.pending) > 0 {
		select {
		case response, open := <-c.watch:
			if response.CompactRevision != 0 {
				c.t.Log("the watcher is told of a compaction at", response.CompactRevision)
				c.resynchronize()
			} else if !open || response.Err() != nil {
				c.t.Fatal("the watch has ended:", response.Err())
			}
			for _, each := range response.Events {
				c.receive(each)
			}
		case <-time.After(member.Timeout):
			c.t.Fatalf("the watcher got neither %v nor an error", c.pending[0])
		}
	}
	c.requireModel("the watcher", c.watched)
}

func (c *clients) receive(received *clientv3.Event) {
	got := event{key: string(received.Kv.Key)}
	if received.Type == mvccpb.PUT {
		got.pair = pairOf(received.Kv)
		c.watched[got.key] = got.pair
	} else {
		delete(c.watched, got.key)
	}
	if len(c.pending) == 0 || got != c.pending[0] {
		c.t.Fatalf("the watcher got %v, but expects %v", got, c.pending)
	}
	c.pending = c.pending[1:]
}
