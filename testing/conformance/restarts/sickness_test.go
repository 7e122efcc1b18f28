package restarts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"balsa/conformance/member"
)

const (
	recoveryMax = 8 * time.Second  // from the start of a sickness to the start of the last request that fails
	observation = 16 * time.Second // longer than a lease and the time to its first renewal
	deadline    = 2 * time.Second  // of each request
	largeValue  = 4 << 10

	// Whether enough heartbeats are lost for an election is a matter of chance, so this recovery has a long tail.
	lossyLeaderRecoveryMax = 12 * time.Second
)

// A sickness makes a member sick until the test ends. The observation begins when it returns.
type sickness struct {
	name    string
	inflict func(cluster, *testing.T, *node)
}

var sicknesses = []sickness{
	{"FullDisk", cluster.fillDisk},
	{"FarBehind", cluster.leaveBehind},
	{"CannotDial", func(_ cluster, t *testing.T, n *node) { filter(t, n, "output", "tcp dport 2380 drop") }},
	{"PacketLoss", func(_ cluster, t *testing.T, n *node) {
		const loss = "numgen random mod 100 < 30 drop"
		filter(t, n, "forward", "iifname "+n.Name+" "+loss+"; oifname "+n.Name+" "+loss)
	}},
	{"LargePacketLoss", func(_ cluster, t *testing.T, n *node) {
		filter(t, n, "forward", "iifname "+n.Name+" meta length > 1000 drop")
	}},
	{"HungDisk", cluster.stallDisk},
	{"CutOff", cluster.cutOff},
}

// A slowdown breaks no member, and is over when inflict returns. The client knows only the given member.
type slowdown struct {
	name    string
	leader  bool
	inflict func(cluster, *testing.T, *node, *clientv3.Client)
}

var slowdowns = []slowdown{
	{"ShortStallOfFollower", false, func(_ cluster, t *testing.T, n *node, client *clientv3.Client) {
		cluster{n}.stallRepeatedly(t, client, 1, 3500*time.Millisecond)
	}},
	{"SlowLinkOfLeader", true, func(c cluster, t *testing.T, n *node, client *clientv3.Client) {
		if failures := c.overloadLink(t, n, client, "400ms"); failures > 0 {
			t.Errorf("%d reads failed", failures)
		}
	}},
	// A short queue drops packets. TCP then divides the link unevenly, so one follower can fall behind and fail reads: a known fault.
	{"SlowLossyLinkOfLeader", true, func(c cluster, t *testing.T, n *node, client *clientv3.Client) { c.overloadLink(t, n, client, "20ms") }},
	{"SlowSyncsOfAllDisks", true, cluster.writeToSlowDisks},
	{"StallsOfAllDisks", true, func(c cluster, t *testing.T, n *node, client *clientv3.Client) {
		c.stallRepeatedly(t, client, 6, 3*time.Second)
		// Whether that costs the lease depends on when the client happens to reconnect.
		if strings.Contains(n.Log(), "is unavailable") {
			t.Error("the member sent its clients away")
		}
	}},
}

// TestSickness prints one row of the tables in docs/server/sick-members.md for each sickness and role, and for each slowdown.
func TestSickness(t *testing.T) {
	network := 10
	row := func(name string, env []string, test func(*testing.T, cluster)) {
		own := network
		network++
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			t.Cleanup(func() {
				fmt.Printf("RESULT %s %s\n", map[bool]string{false: "passed", true: "failed"}[t.Failed()], t.Name())
			})
			test(t, startSmallCluster(t, own, env))
		})
	}
	frequentSnapshots := []string{"BALSA_SNAPSHOT_EVERY=2MiB", "BALSA_SNAPSHOT_KEPT=1MiB"}
	for _, s := range sicknesses {
		for _, role := range []string{"Follower", "Leader"} {
			row(s.name+"Of"+role, frequentSnapshots, func(t *testing.T, c cluster) { observe(t, c, s, role == "Leader") })
		}
	}
	for _, s := range slowdowns {
		row(s.name, nil, func(t *testing.T, c cluster) {
			n := c.find(t, s.leader)
			client, survivors := startWaiting(t, n)
			s.inflict(c, t, n, client)
			fmt.Printf("SUMMARY %-26s %s\n", s.name, survivors(c))
		})
	}
}

var starting sync.Mutex

// startSmallCluster starts members with small disks. A start would disturb other tests if they all did it at once.
func startSmallCluster(t *testing.T, network int, env []string) cluster {
	starting.Lock()
	defer starting.Unlock()
	c := newCluster(t, network, 3)
	for _, n := range c {
		data := filepath.Join(n.Dir, "data")
		must(t, errors.Join(os.Mkdir(data, 0o700), syscall.Mount("tmpfs", data, "tmpfs", 0, "size=400m,mode=700")))
		t.Cleanup(func() { must(t, syscall.Unmount(data, syscall.MNT_DETACH)) })
		n.Env = append([]string{"BALSA_SNAPSHOT_FREE_MIN=0"}, env...)
		n.start()
	}
	c.awaitHealthy()
	return c
}

// connectAnonymously returns a client without a password. With one, it would log in to reopen a watch, and etcd's gives up if that
// meets an election.
func (c cluster) connectAnonymously(t *testing.T) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: c.endpoints(), Logger: zap.NewNop()})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

// startWaiting returns a client of one member that keeps a lease, watches a quiet key and waits for a lock. The member has applied a
// later compaction. The function ends both waits through the given members, and requires and describes that all three have survived.
func startWaiting(t *testing.T, n *node) (*clientv3.Client, func(cluster) string) {
	client := cluster{n}.connectAnonymously(t)
	lease := keepAlive(t, client, 10)
	session, err := concurrency.NewSession(client, concurrency.WithLease(lease.id))
	must(t, err)
	_, err = client.Put(t.Context(), "lock/holder", "")
	must(t, err)
	locked, notified := make(chan error, 1), make(chan error, 1)
	go func() { locked <- concurrency.NewMutex(session, "lock").Lock(t.Context()) }()
	go func() {
		for response := range client.Watch(t.Context(), "quiet") {
			if !response.IsProgressNotify() {
				notified <- response.Err()
				return
			}
		}
		notified <- errors.New("the client closed it")
	}()
	member.Await(t, "both watches to catch up", func() bool {
		text := metrics(n)
		return strings.Contains(text, "_mvcc_watcher_total 2\n") && strings.Contains(text, "_mvcc_slow_watcher_total 0\n")
	})
	var put *clientv3.PutResponse
	for range 3 {
		put, err = client.Put(t.Context(), "other", "")
		must(t, err)
	}
	_, err = client.Compact(t.Context(), put.Header.Revision, clientv3.WithCompactPhysical())
	must(t, err)

	return client, func(healthy cluster) string {
		holder := healthy.connectAnonymously(t)
		member.Await(t, "the release of the lock", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			_, err := holder.Txn(ctx).Then(clientv3.OpDelete("lock/holder"), clientv3.OpPut("quiet", "")).Commit()
			return err == nil
		})
		outcome := func(what string, result chan error) string {
			select {
			case err := <-result:
				if err == nil {
					return "kept"
				}
				t.Errorf("%s failed: %v", what, err)
				return "lost"
			case <-time.After(observation):
				t.Errorf("%s still waits", what)
				return "stalls"
			}
		}
		return fmt.Sprintf("quiet watch: %s, lock: %s, lease kept: %t",
			outcome("the quiet watch", notified), outcome("the lock", locked), !lease.lost.Load())
	}
}

// observe sends requests to all members while one is sick. A lease, two watches and a wait for a lock start at that member.
func observe(t *testing.T, c cluster, s sickness, leader bool) {
	n := c.find(t, leader)
	client, survivors := startWaiting(t, n)
	var watched, written atomic.Int64
	events := client.Watch(t.Context(), "key", clientv3.WithCreatedNotify())
	must(t, new(<-events).Err())
	go func() {
		for response := range events {
			for _, event := range response.Events {
				watched.Store(event.Kv.ModRevision)
			}
		}
	}()
	client.SetEndpoints(c.endpoints()...)

	s.inflict(c, t, n)
	start := time.Now()
	length := observation
	if s.name == "LargePacketLoss" {
		length *= 3
	}
	var requests sync.WaitGroup
	var lock sync.Mutex
	var failures []time.Duration
	count := 0
	for ; time.Since(start) < length; time.Sleep(50 * time.Millisecond) {
		count++
		sent, reads := time.Since(start), count%4 == 0
		requests.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			var err error
			if reads {
				_, err = client.Get(ctx, "key", clientv3.WithKeysOnly())
			} else if response, failure := client.Put(ctx, "key", strings.Repeat("x", largeValue)); failure == nil {
				written.Store(response.Header.Revision)
			} else {
				err = failure
			}
			if err != nil {
				lock.Lock()
				failures = append(failures, sent)
				lock.Unlock()
			}
		})
	}
	last := written.Load()
	requests.Wait()
	for end := time.Now().Add(deadline); watched.Load() < last && time.Now().Before(end); {
		time.Sleep(20 * time.Millisecond)
	}

	slices.Sort(failures)
	var recovery time.Duration
	var calms []time.Duration // between one series of failures and the next
	for i, sent := range failures {
		if i > 0 && sent-recovery > 2*deadline {
			calms = append(calms, (sent - recovery).Round(time.Second))
		}
		recovery = sent
	}
	resumed := last > 0 && watched.Load() >= last
	fmt.Printf("SUMMARY %-26s last failure after %4.1f s, %3d of %d failed, relapses after %v, watch resumed: %t, %s\n",
		filepath.Base(t.Name()), recovery.Seconds(), len(failures), count, calms, resumed, survivors(c.without(n)))
	if s.name == "LargePacketLoss" {
		// The member passes its test whenever it has no clients, so it returns and relapses.
		if len(failures) > count/6 || (len(calms) > 1 && calms[len(calms)-1] <= calms[0]) {
			t.Errorf("the failures do not become rarer")
		}
	} else if s.name == "PacketLoss" && leader {
		if recovery > lossyLeaderRecoveryMax {
			t.Errorf("a request failed after %v", recovery)
		}
	} else if recovery > recoveryMax {
		t.Errorf("a request failed after %v", recovery)
	}
	if !resumed {
		t.Errorf("the watch is at revision %d of %d", watched.Load(), last)
	}
}

// filter applies a rule of nftables to a member's packets. The hook forward is the router's, which only packets between members pass.
func filter(t *testing.T, n *node, hook, rule string) {
	command := exec.Command("nft", "-f", "-")
	if hook != "forward" {
		command = exec.Command("ip", "netns", "exec", n.Name, "nft", "-f", "-")
	}
	command.Stdin = strings.NewReader(fmt.Sprintf("table ip %s { chain c { type filter hook %s priority 0; %s; }; }\n", n.Name, hook, rule))
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("nft: %v: %s", err, output)
	}
}

// write puts values of 256 KiB under different keys.
func write(t *testing.T, client *clientv3.Client, values int, done func() bool) {
	for i := 0; i < values && !done(); i++ {
		ctx, cancel := context.WithTimeout(t.Context(), deadline)
		_, _ = client.Put(ctx, "ballast"+strconv.Itoa(i), strings.Repeat("x", 256<<10)) // fails during an election
		cancel()
	}
}

func (c cluster) without(n *node) (others cluster) {
	for _, other := range c {
		if other != n {
			others = append(others, other)
		}
	}
	return others
}

// fillDisk lets another program take all space, and writes until the member has used what it had allocated.
func (c cluster) fillDisk(t *testing.T, n *node) {
	file, err := os.Create(filepath.Join(n.Dir, "data", "neighbor"))
	must(t, err)
	defer file.Close()
	for offset, size := int64(0), int64(64<<20); size >= 4096; {
		if syscall.Fallocate(int(file.Fd()), 0, offset, size) == nil {
			offset += size
		} else {
			size /= 2
		}
	}
	noticed := func() bool { return !n.Running() || strings.Contains(metrics(n), "\nbalsa_disk_is_full 1") }
	write(t, c.without(n).connect(t), 600, noticed)
	member.Await(t, "the member to notice", noticed)
	member.Await(t, "the member to become unready", func() bool { return exec.Command("curl", "-sf", "-m", "2", n.ClientURL+"/readyz").Run() != nil })
}

// leaveBehind pauses a member while the others write, and then lets it catch up over a slow link.
func (c cluster) leaveBehind(t *testing.T, n *node) {
	client := c.without(n).connect(t)
	n.Signal(syscall.SIGSTOP)
	write(t, client, 64, func() bool { return false })
	limit(t, "qdisc add dev "+n.Name, "8mbit", "20ms")
	n.Signal(syscall.SIGCONT)
}

// limit completes a command of tc with a limit on the rate at which a device sends, and on the time that a packet may wait.
func limit(t *testing.T, command, rate, latency string) {
	must(t, exec.Command("tc", strings.Fields(command+" root tbf rate "+rate+" burst 32kb latency "+latency)...).Run())
}

// startWriters writes values of the given size until stop is called. The writes may fail.
func startWriters(t *testing.T, client *clientv3.Client, writers, size int) (stop func()) {
	ctx, stop := context.WithCancel(t.Context())
	var written atomic.Int64
	for i := range writers {
		go func() {
			for ; ctx.Err() == nil && written.Load() < 100<<20; time.Sleep(50 * time.Millisecond) { // more could fill the disks
				if _, err := client.Put(ctx, "load"+strconv.Itoa(i), strings.Repeat("x", size)); err == nil {
					written.Add(int64(size))
				}
			}
		}()
	}
	return stop
}

// stallRepeatedly blocks the syncs of these members at the same time, while the client writes.
func (c cluster) stallRepeatedly(t *testing.T, client *clientv3.Client, times int, length time.Duration) {
	defer startWriters(t, client, 1, largeValue)()
	for range times {
		var releases []func()
		for _, n := range c {
			releases = append(releases, n.blockSyncs(t))
		}
		time.Sleep(length)
		for _, release := range releases {
			release()
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// writeToSlowDisks delays every sync by 500 ms, and requires 200 writes of 3 KB a second to succeed within 5 s each.
func (c cluster) writeToSlowDisks(t *testing.T, _ *node, client *clientv3.Client) {
	for _, n := range c {
		defer n.delaySyncs(t, "500ms")()
	}
	const count = 200 * 16
	var failures atomic.Int64
	var writes sync.WaitGroup
	start := time.Now()
	for i := range count {
		time.Sleep(time.Until(start.Add(time.Duration(i) * time.Second / 200)))
		writes.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			key := fmt.Sprint("slow/", i%100) // a transaction, like an update of Kubernetes
			update := client.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), ">", -1))
			if _, err := update.Then(clientv3.OpPut(key, strings.Repeat("x", 3000))).Else(clientv3.OpGet(key)).Commit(); err != nil {
				failures.Add(1)
			}
		})
	}
	writes.Wait()
	if failures.Load() > 0 {
		t.Errorf("%d of %d writes failed", failures.Load(), count)
	}
}

// overloadLink writes more than the leader can send, and returns how many reads of a bystander fail.
func (c cluster) overloadLink(t *testing.T, leader *node, bystander *clientv3.Client, queue string) int {
	bystander.SetEndpoints(c.endpoints()...)
	limit(t, "-n "+leader.Name+" qdisc add dev eth0", "16mbit", queue)
	defer startWriters(t, c.connectAnonymously(t), 120, 100_000)()
	var slowest time.Duration
	count, failures := 0, 0
	for start := time.Now(); time.Since(start) < 2*observation; time.Sleep(200 * time.Millisecond) {
		sent := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second) // as etcdctl does
		if _, err := bystander.Get(ctx, "key"); err != nil {
			failures++
			t.Logf("the read at %.1f s failed: %v", sent.Sub(start).Seconds(), err)
		}
		cancel()
		count, slowest = count+1, max(slowest, time.Since(sent))
	}
	fmt.Printf("SUMMARY %-26s %d of %d reads failed, the slowest took %.1f s\n", filepath.Base(t.Name()), failures, count, slowest.Seconds())
	return failures
}

func metrics(n *node) string {
	output, _ := exec.Command("curl", "-s", "-m", "2", n.ClientURL+"/metrics").Output() // empty if the member has exited
	return string(output)
}
