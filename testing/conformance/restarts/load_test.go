package restarts

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"

	"balsa/conformance/member"
)

// A load makes requests of every kind through one client. Any failed request fails the test.
type load struct {
	t        *testing.T
	client   *clientv3.Client
	prefix   string
	workers  sync.WaitGroup
	stopped  atomic.Bool
	heavy    atomic.Bool // the load is light while it only waits for a member to start
	requests atomic.Int64
	failures atomic.Int64
	writes   atomic.Int64 // acknowledged, under the prefix
	revision atomic.Int64 // of some acknowledged write
	events   atomic.Int64
}

func startLoad(t *testing.T, client *clientv3.Client) *load {
	l := &load{t: t, client: client, prefix: t.Name() + "/keys/"}
	t.Cleanup(l.stop)
	l.watch()
	lease := keepAlive(t, client, 60)
	for i := range 6 {
		l.repeat("put", l.put(fmt.Sprint(l.prefix, "put", i), lease.id))
		l.repeat("txn", l.txn(fmt.Sprint(l.prefix, "txn", i)))
	}
	for range 2 {
		l.repeat("get", l.get)
		l.repeat("lock", l.lock(keepAlive(t, client, 60).id))
		l.repeat("campaign", l.campaign(keepAlive(t, client, 60).id))
	}
	return l
}

func (l *load) repeat(kind string, request func(context.Context) error) {
	l.workers.Go(func() {
		for !l.stopped.Load() {
			ctx, cancel := context.WithTimeout(l.t.Context(), member.Timeout)
			if err := request(ctx); err != nil && l.failures.Add(1) <= 10 {
				l.t.Errorf("%s: %v", kind, err)
			}
			cancel()
			l.requests.Add(1)
			if !l.heavy.Load() {
				time.Sleep(100 * time.Millisecond)
			}
		}
	})
}

// put returns a request that detects from the key's version whether an earlier put was applied twice.
func (l *load) put(key string, lease clientv3.LeaseID) func(context.Context) error {
	var version int64
	return func(ctx context.Context) error {
		response, err := l.client.Put(ctx, key, "", clientv3.WithPrevKV(), clientv3.WithLease(lease))
		if err != nil {
			return err
		}
		l.writes.Add(1)
		l.revision.Store(response.Header.Revision)
		expected, actual := version, response.PrevKv.GetVersion()
		if version = actual + 1; actual != expected {
			return fmt.Errorf("%s had version %d after %d puts", key, actual, expected)
		}
		return nil
	}
}

func (l *load) txn(key string) func(context.Context) error {
	var version int64
	return func(ctx context.Context) error {
		response, err := l.client.Txn(ctx).If(clientv3.Compare(clientv3.Version(key), "=", version)).
			Then(clientv3.OpPut(key, "")).Else(clientv3.OpPut(key, "")).Commit()
		if err != nil {
			return err
		}
		l.writes.Add(1)
		if version++; !response.Succeeded {
			version++
			return errors.New(key + " was written more often than acknowledged")
		}
		return nil
	}
}

func (l *load) get(ctx context.Context) error {
	acknowledged := l.revision.Load()
	response, err := l.client.Get(ctx, l.prefix, clientv3.WithPrefix())
	if err == nil && response.Header.Revision < acknowledged {
		return fmt.Errorf("read revision %d after a write of %d", response.Header.Revision, acknowledged)
	}
	return err
}

var waitForReady = grpc.WaitForReady(true) // as clientv3 does

func (l *load) lock(lease clientv3.LeaseID) func(context.Context) error {
	locks := v3lockpb.NewLockClient(l.client.ActiveConnection())
	return func(ctx context.Context) error {
		held, err := locks.Lock(ctx, &v3lockpb.LockRequest{Name: []byte(l.t.Name() + "/lock"), Lease: int64(lease)}, waitForReady)
		if err == nil {
			_, err = locks.Unlock(ctx, &v3lockpb.UnlockRequest{Key: held.Key}, waitForReady)
		}
		return err
	}
}

func (l *load) campaign(lease clientv3.LeaseID) func(context.Context) error {
	elections := v3electionpb.NewElectionClient(l.client.ActiveConnection())
	return func(ctx context.Context) error {
		won, err := elections.Campaign(ctx, &v3electionpb.CampaignRequest{Name: []byte(l.t.Name() + "/election"), Lease: int64(lease)}, waitForReady)
		if err == nil {
			_, err = elections.Resign(ctx, &v3electionpb.ResignRequest{Leader: won.Leader}, waitForReady)
		}
		return err
	}
}

// watch requires every version of every key, in order.
func (l *load) watch() {
	now, err := l.client.Get(l.t.Context(), l.prefix)
	must(l.t, err)
	responses := l.client.Watch(l.t.Context(), l.prefix, clientv3.WithPrefix(), clientv3.WithRev(now.Header.Revision+1))
	go func() {
		versions := map[string]int64{}
		for response := range responses {
			for _, event := range response.Events {
				key := string(event.Kv.Key)
				if versions[key]++; event.Kv.Version != versions[key] {
					return // finish reports the missing events
				}
				l.events.Add(1)
			}
		}
	}()
}

// advance waits for more requests, so that a step tests as much on a busy machine as on an idle one.
func (l *load) advance(requests int64) {
	target := l.requests.Load() + requests
	member.Await(l.t, "more requests", func() bool { return l.requests.Load() >= target || l.t.Failed() })
}

func (l *load) stop() {
	l.stopped.Store(true)
	l.workers.Wait()
}

func (l *load) finish() {
	l.stop()
	l.t.Logf("%d of %d requests failed", l.failures.Load(), l.requests.Load())
	if !l.t.Failed() {
		member.Await(l.t, "one event for each write", func() bool { return l.events.Load() == l.writes.Load() })
	}
}

type lease struct {
	id       clientv3.LeaseID
	renewals atomic.Int64
	lost     atomic.Bool
}

// keepAlive grants a lease, and fails the test if the client loses it.
func keepAlive(t *testing.T, client *clientv3.Client, ttl int64) *lease {
	granted, err := client.Grant(t.Context(), ttl)
	must(t, err)
	responses, err := client.KeepAlive(t.Context(), granted.ID)
	must(t, err)
	l := &lease{id: granted.ID}
	<-responses
	go func() {
		for range responses {
			l.renewals.Add(1)
		}
		l.lost.Store(t.Context().Err() == nil)
	}()
	t.Cleanup(func() {
		if l.lost.Load() {
			t.Error("the client lost a lease")
		}
	})
	return l
}
