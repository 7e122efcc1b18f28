package robustness

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/time/rate"

	"balsa/conformance/disk"
	"balsa/conformance/member"
)

// Each member of a cluster has its own network namespace, and the test's namespace routes
// between them, so that it can drop the packets between two members without affecting clients.
type cluster struct {
	t       *testing.T
	nodes   []*node
	limiter *rate.Limiter // paces the traffic
	supply  disk.Supply
}

// The traffic is light while the test waits for something else than revisions, such as a starting JVM.
const fullRate, lightRate = 500, 60 // requests per second

type node struct {
	*member.Member
	host     string
	client   *clientv3.Client
	revision atomic.Int64 // in the latest response to a local read
	down     bool         // stopped on purpose
	joined   bool
	disk     *disk.Disk // nil if the data is on the real disk
	mount    *fuse.Server
}

func startCluster(t *testing.T, dir string, s setup) *cluster {
	c := &cluster{t: t, limiter: rate.NewLimiter(lightRate, 20)}
	c.must(os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0))
	c.ip("link set lo up")
	for i := range s.members {
		n := &node{Member: member.New(t, "nsenter", fmt.Sprint("m", i)), host: fmt.Sprintf("10.0.%d.2", i)}
		n.Dir, n.ClientURL, n.PeerURL = filepath.Join(dir, n.Name), "http://"+n.host+":2379", "http://"+n.host+":2380"
		// Frequent snapshots, as with the flags for etcd in start.
		n.Env = []string{"BALSA_SNAPSHOT_EVERY=8KiB", "BALSA_SNAPSHOT_KEPT=4KiB"}
		c.must(os.MkdirAll(n.Dir, 0o700))
		if s.fuse {
			c.attachDisk(n)
		}
		c.ip("netns add %s", n.Name)
		c.ip("link add name %s up type veth peer name eth0 netns %[1]s", n.Name)
		c.ip("address add 10.0.%d.1/24 dev %s", i, n.Name)
		c.ip("-n %s address add %s/24 dev eth0", n.Name, n.host)
		c.ip("-n %s link set eth0 up", n.Name)
		c.ip("-n %s link set lo up", n.Name)
		c.ip("-n %s route add default via 10.0.%d.1", n.Name, i)
		c.nodes = append(c.nodes, n)
	}
	c.start(c.nodes...)
	for _, n := range c.nodes {
		n.AwaitHealthy()
		var err error
		n.client, err = clientv3.New(clientv3.Config{Endpoints: []string{n.ClientURL}, Logger: zap.NewNop()})
		c.must(err)
	}
	return c
}

func (n *node) dataDir() string { return filepath.Join(n.Dir, "data") }

// attachDisk puts a member's data on a disk that can lose power. A failed run keeps a copy of the data.
func (c *cluster) attachDisk(n *node) {
	c.must(os.Mkdir(n.dataDir(), 0o700))
	n.disk = disk.New(&c.supply)
	c.mount(n)
	c.t.Cleanup(func() {
		n.Stop(syscall.SIGKILL)
		if c.t.Failed() {
			c.must(os.CopyFS(n.dataDir()+"-copy", os.DirFS(n.dataDir())))
		}
		c.must(n.mount.Unmount())
	})
}

func (c *cluster) mount(n *node) {
	var err error
	n.mount, err = n.disk.Mount(n.dataDir(), false)
	c.must(err)
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) ip(format string, values ...any) {
	arguments := fmt.Sprintf(format, values...)
	if output, err := exec.Command("ip", strings.Fields(arguments)...).CombinedOutput(); err != nil {
		c.t.Fatalf("ip %s: %v: %s", arguments, err, output)
	}
}

func (c *cluster) start(nodes ...*node) {
	var peers []string
	for _, n := range c.nodes {
		peers = append(peers, n.Name+"="+n.PeerURL)
	}
	for _, n := range nodes {
		state := "new"
		if n.joined {
			state = "existing"
		}
		n.down = false
		n.StartWith("--net=/run/netns/"+n.Name, string(member.Subject(c.t)), "--name="+n.Name, "--data-dir=data",
			"--listen-client-urls="+n.ClientURL, "--advertise-client-urls="+n.ClientURL,
			"--listen-peer-urls="+n.PeerURL, "--initial-advertise-peer-urls="+n.PeerURL,
			"--initial-cluster="+strings.Join(peers, ","), "--initial-cluster-state="+state,
			"--snapshot-count=100", "--snapshot-catchup-entries=50", "--watch-progress-notify-interval=100ms")
	}
}

func (c *cluster) stop(signal syscall.Signal, nodes ...*node) {
	for _, n := range nodes {
		n.down = true
		n.Signal(signal)
	}
	c.await("members to exit", func() bool { return !slices.ContainsFunc(nodes, (*node).Running) })
}

// cut drops all packets between a member and some peers, until the returned function is called.
func (c *cluster) cut(n *node, peers ...*node) (heal func()) {
	rules := func(verb string) {
		for _, peer := range peers {
			c.ip("rule %s from %s to %s blackhole", verb, n.host, peer.host)
			c.ip("rule %s from %s to %s blackhole", verb, peer.host, n.host)
		}
	}
	rules("add")
	return func() { rules("delete") }
}

func (c *cluster) others(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(other *node) bool { return other == n })
}

func (c *cluster) endpoints() (urls []string) {
	for _, n := range c.nodes {
		urls = append(urls, n.ClientURL)
	}
	return urls
}

// await polls a condition, and fails if a member exits unexpectedly. It waits longer than member.Await,
// because a client's delay before it reconnects grows with the time that a member was down.
func (c *cluster) await(what string, condition func() bool) {
	c.t.Helper()
	for deadline := time.Now().Add(3 * member.Timeout); ; time.Sleep(100 * time.Millisecond) {
		for _, n := range c.nodes {
			if !n.down && !n.Running() {
				c.t.Fatalf("%s exited with code %d", n.Name, n.ExitCode())
			}
		}
		if condition() {
			return
		}
		if time.Now().After(deadline) {
			c.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// call repeats an administrative request until it succeeds. etcd rejects changes of membership for some
// seconds after a fault, and a busy machine can cause an election at any time.
func (c *cluster) call(what string, request func(context.Context) error) {
	c.t.Helper()
	var last string
	c.await(what, func() bool {
		ctx, cancel := context.WithTimeout(c.t.Context(), 10*time.Second)
		defer cancel()
		err := request(ctx)
		if err != nil && err.Error() != last {
			last = err.Error()
			c.t.Logf("%s: %v", what, err)
		}
		return err == nil
	})
}

func (c *cluster) revision() (highest int64) {
	for _, n := range c.nodes {
		highest = max(highest, n.revision.Load())
	}
	return highest
}

// advance waits until some member has applied more revisions. Faults last for a number of revisions
// instead of a time, so that a run tests as much on a busy machine as on an idle one.
func (c *cluster) advance(revisions int64) {
	c.t.Helper()
	c.limiter.SetLimit(fullRate)
	defer c.limiter.SetLimit(lightRate)
	target := c.revision() + revisions
	c.await(fmt.Sprint("revision ", target), func() bool { return c.revision() >= target })
}

// awaitRecovery waits until every member serves a new revision, and then for some more traffic.
func (c *cluster) awaitRecovery() {
	c.t.Helper()
	old := c.revision()
	for _, n := range c.nodes {
		c.await(n.Name+" to catch up", func() bool { return n.revision.Load() > old })
	}
	c.advance(100)
}

func (c *cluster) leader() (leader *node) {
	c.await("a leader", func() bool {
		leaders := slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return !n.reports("etcd_server_is_leader") })
		if len(leaders) == 1 {
			leader = leaders[0]
		}
		return leader != nil
	})
	return leader
}

// reports returns whether a metric whose name matches a pattern is at least 1.
func (n *node) reports(pattern string) bool {
	response, err := (&http.Client{Timeout: 10 * time.Second}).Get(n.ClientURL + "/metrics")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body) // the caller polls
	return regexp.MustCompile(`(?m)^(` + pattern + `)(\{.*\})? [1-9]`).Match(text)
}

// checkHashes requires all members to have the same history once the traffic has ended.
func (c *cluster) checkHashes() {
	var hashes map[uint32]bool
	c.call("the same revisions on all members", func(ctx context.Context) error {
		hashes = map[uint32]bool{}
		ranges := map[[2]int64]bool{}
		for _, n := range c.nodes {
			response, err := n.client.HashKV(ctx, n.ClientURL, 0)
			if err != nil {
				return err
			}
			hashes[response.Hash], ranges[[2]int64{response.CompactRevision, response.Header.Revision}] = true, true
		}
		if len(ranges) > 1 {
			return fmt.Errorf("they have %v", ranges)
		}
		return nil
	})
	if len(hashes) > 1 {
		c.t.Errorf("the members have different hashes: %v", hashes)
	}
}
