package power

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	keyCount    = 240
	writerCount = 6
	// The history that compactions retain, in revisions. Compactions make the members clean their tables.
	retainedRevisions = 100
)

var errWrongData = errors.New("wrong data")

// A register is what the test knows about a key. Each write replaces one version with the next, on the condition
// that the key has the value of that version. Therefore, a later write cannot hide the loss of an earlier one.
type register struct {
	key          string
	acknowledged int64 // 0 if the key does not exist yet
	attempted    int64 // may have been written, or may still be written
}

// value returns up to 2 KiB that are specific to the key and the version.
func (r *register) value(version int64) string {
	random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(r.key))), uint64(version)))
	value := make([]byte, 16+random.IntN(2032))
	for i := range value {
		value[i] = byte(random.Uint32())
	}
	return string(value)
}

// check checks the current pair of the key, which is nil if the key does not exist.
func (r *register) check(pair *mvccpb.KeyValue) error {
	version := pair.GetVersion()
	if version < r.acknowledged || version > r.attempted {
		return fmt.Errorf("%w: %s has version %d, but %d was acknowledged and %d attempted",
			errWrongData, r.key, version, r.acknowledged, r.attempted)
	}
	if pair != nil && string(pair.Value) != r.value(version) {
		return fmt.Errorf("%w: version %d of %s has a value that was not written", errWrongData, version, r.key)
	}
	return nil
}

// advance writes the next version, and returns the store's revision. To apply the write, each member must
// read the previous value.
func (r *register) advance(ctx context.Context, client *clientv3.Client) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	condition := clientv3.Compare(clientv3.Value(r.key), "=", r.value(r.acknowledged))
	if r.acknowledged == 0 {
		condition = clientv3.Compare(clientv3.Version(r.key), "=", 0)
	}
	isRetry := r.attempted > r.acknowledged
	r.attempted = r.acknowledged + 1
	response, err := client.Txn(ctx).If(condition).
		Then(clientv3.OpPut(r.key, r.value(r.attempted))).Else(clientv3.OpGet(r.key)).Commit()
	if err != nil {
		return 0, err
	}
	if !response.Succeeded {
		var pair *mvccpb.KeyValue
		if pairs := response.Responses[0].GetResponseRange().Kvs; len(pairs) > 0 {
			pair = pairs[0]
		}
		if err := r.check(pair); err != nil {
			return 0, err
		}
		if !isRetry || pair.GetVersion() != r.attempted {
			return 0, fmt.Errorf("%w: the comparison with version %d of %s failed", errWrongData, r.acknowledged, r.key)
		}
	}
	r.acknowledged = r.attempted
	return response.Header.Revision, nil
}

// A load writes the registers through all members.
type load struct {
	registers [keyCount]register
	writes    atomic.Int64 // acknowledged
}

func newLoad() *load {
	l := &load{}
	for i := range l.registers {
		l.registers[i].key = fmt.Sprintf("key/%04d", i)
	}
	return l
}

// start starts the writers. The returned function stops them, and returns the wrong data that they saw.
func (l *load) start(ctx context.Context, clients []*clientv3.Client) (stop func() error) {
	ctx, cancel := context.WithCancel(ctx)
	var writers sync.WaitGroup
	failures := make([]error, writerCount)
	for i := range writerCount {
		const share = keyCount / writerCount
		writers.Go(func() { failures[i] = l.write(ctx, clients[i%len(clients)], l.registers[i*share:][:share]) })
	}
	return func() error {
		cancel()
		writers.Wait()
		return errors.Join(failures...)
	}
}

func (l *load) write(ctx context.Context, client *clientv3.Client, registers []register) error {
	// The pause leaves processor time for members that are starting.
	for i := rand.IntN(len(registers)); ctx.Err() == nil; time.Sleep(30 * time.Millisecond) {
		revision, err := registers[i%len(registers)].advance(ctx, client)
		if errors.Is(err, errWrongData) {
			return err
		}
		if err == nil {
			i++
			if l.writes.Add(1)%retainedRevisions == 0 && revision > retainedRevisions {
				ctx, cancel := context.WithTimeout(ctx, requestTimeout)
				_, _ = client.Compact(ctx, revision-retainedRevisions) // no check depends on the outcome
				cancel()
			}
		}
	}
	return nil
}

// verify checks that every member has every acknowledged write, and that the members have the same pairs and
// history. The writers must be stopped. An error other than errWrongData means that a member did not answer.
func (l *load) verify(ctx context.Context, clients []*clientv3.Client) error {
	ctx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	var revision int64 // the first member's, because a write that was abandoned can still be committed
	var firstPairs map[string]*mvccpb.KeyValue
	var firstHash *clientv3.HashKVResponse
	for i, client := range clients {
		response, err := client.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(revision))
		if err != nil {
			return fmt.Errorf("reading from m%d: %w", i, err)
		}
		pairs := map[string]*mvccpb.KeyValue{}
		for _, pair := range response.Kvs {
			pairs[string(pair.Key)] = pair
		}
		if i == 0 {
			revision, firstPairs = response.Header.Revision, pairs
		}
		for _, r := range l.registers {
			if err := r.check(pairs[r.key]); err != nil {
				return fmt.Errorf("m%d: %w", i, err)
			}
			if pairs[r.key].GetModRevision() != firstPairs[r.key].GetModRevision() {
				return fmt.Errorf("%w: m0 and m%d disagree on the revision of %s", errWrongData, i, r.key)
			}
		}
		hash, err := client.HashKV(ctx, client.Endpoints()[0], revision)
		if err != nil {
			return fmt.Errorf("hashing m%d: %w", i, err)
		}
		if i == 0 {
			firstHash = hash
		}
		if hash.CompactRevision != firstHash.CompactRevision {
			return fmt.Errorf("m0 and m%d have compacted different revisions", i)
		}
		if hash.Hash != firstHash.Hash {
			return fmt.Errorf("%w: m0 and m%d have different hashes at revision %d", errWrongData, i, revision)
		}
	}
	return nil
}
