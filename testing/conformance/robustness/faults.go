package robustness

import (
	"context"
	"math/rand/v2"
	"os"
	"slices"
	"sync/atomic"
	"syscall"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"balsa/conformance/disk"
)

// A fault disturbs the leader or a follower, and returns when the cause is removed.
type fault struct {
	name   string
	leader bool
	inject func(*cluster, *node)
}

// A setup describes the cluster of a scenario.
type setup struct {
	members int
	fuse    bool // whether the data is on disks that can lose power
}

var three, five, threeOnFuse = setup{members: 3}, setup{members: 5}, setup{members: 3, fuse: true}

// By default, each scenario runs once. The seed determines the order of the faults.
var scenarios = []struct {
	name   string
	setup  setup
	faults []fault
}{
	{"kills", three, []fault{{"kill", true, kill(100)}, {"kill", false, kill(100)}, {"kill all", true, killAll}}},
	{"pauses", three, []fault{{"pause", true, pause}, {"pause", false, pause}, {"pause", true, pause}, {"defragment", true, defragment}}},
	{"partitions", three, []fault{{"isolate", true, isolate(150)}, {"isolate", false, isolate(150)}, {"cut one link of", true, cutLink}}},
	{"snapshots", three, []fault{{"snapshot after isolating", true, snapshot(isolate)}, {"snapshot after killing", false, snapshot(kill)}}},
	{"replacement", three, []fault{{"replace", true, replace}, {"replace", false, replace}}},
	{"restarts", three, []fault{{"restart", true, restart}, {"restart", false, restart}, {"restart", true, restart}}},
	{"leaders", three, []fault{{"move", true, moveLeader}, {"kill", true, kill(0)}, {"isolate", true, isolate(50)}, {"restart", true, restart}}},
	{"five members", five, []fault{{"kill a follower and", true, killTwo}, {"isolate a follower with", true, isolateTwo}, {"replace", false, replace}}},
	{"power cuts", threeOnFuse, slices.Repeat([]fault{{"cut the power of all, including", true, cutPower}}, 3)},
}

func kill(revisions int64) func(*cluster, *node) {
	return func(c *cluster, n *node) {
		c.stop(syscall.SIGKILL, n)
		c.advance(revisions)
		c.start(n)
	}
}

func killAll(c *cluster, _ *node) {
	c.stop(syscall.SIGKILL, c.nodes...)
	c.start(c.nodes...)
}

func killTwo(c *cluster, n *node) {
	follower := c.others(n)[0]
	c.stop(syscall.SIGKILL, n, follower)
	c.advance(100)
	c.start(n, follower)
}

// cutPower stops all disks before a random operation, and restarts the members on what survives.
func cutPower(c *cluster, _ *node) {
	for _, n := range c.nodes {
		n.down = true // a member may exit when its disk fails
	}
	var operationsLeft atomic.Int64
	operationsLeft.Store(100 + rand.Int64N(400))
	c.supply.Observe(func(disk.Operation) bool { return operationsLeft.Add(-1) == 0 })
	c.limiter.SetLimit(fullRate)
	c.await("the power to fail", func() bool { return operationsLeft.Load() == 0 })
	c.limiter.SetLimit(lightRate)
	c.supply.Observe(nil)
	c.stop(syscall.SIGKILL, c.nodes...)
	var losses disk.Losses
	for _, n := range c.nodes {
		c.must(n.mount.Unmount())
		n.disk.Recover(rand.Float64(), &losses)
		c.mount(n)
	}
	c.t.Logf("The disks lost %+v", losses)
	c.supply.Switch(true)
	c.start(c.nodes...)
}

func restart(c *cluster, n *node) {
	c.stop(syscall.SIGTERM, n)
	c.start(n)
}

func pause(c *cluster, n *node) {
	n.Signal(syscall.SIGSTOP)
	c.advance(100)
	n.Signal(syscall.SIGCONT)
}

func isolate(revisions int64) func(*cluster, *node) {
	return func(c *cluster, n *node) {
		heal := c.cut(n, c.others(n)...)
		c.advance(revisions)
		// Proves that the partition works.
		c.await(n.Name+" to fall behind", func() bool { return n.revision.Load()+revisions <= c.revision() })
		heal()
	}
}

// isolateTwo leaves a member with one follower, which is not a majority of five.
func isolateTwo(c *cluster, n *node) {
	follower, majority := c.others(n)[0], c.others(n)[1:]
	defer c.cut(n, majority...)()
	defer c.cut(follower, majority...)()
	c.advance(150)
	c.await("the minority to fall behind", func() bool { return max(n.revision.Load(), follower.revision.Load())+150 <= c.revision() })
}

// cutLink leaves a member that can still reach both ends of the link.
func cutLink(c *cluster, n *node) {
	heal := c.cut(n, c.others(n)[0])
	c.advance(300)
	heal()
}

// snapshot makes a member miss more entries than its peers retain.
func snapshot(lag func(revisions int64) func(*cluster, *node)) func(*cluster, *node) {
	return func(c *cluster, n *node) {
		lag(400)(c, n)
		c.await(n.Name+" to receive a snapshot", func() bool {
			return n.reports("balsa_snapshot_bytes_received_total|etcd_network_snapshot_receive_success")
		})
	}
}

// replace removes a running member, deletes its data, and adds it again under a new ID.
func replace(c *cluster, n *node) {
	peer := c.others(n)[0].client
	// Each attempt reads the list first, because an attempt that failed may have taken effect.
	change := func(what string, request func(ctx context.Context, listed *etcdserverpb.Member) error) {
		c.call(what+" "+n.Name, func(ctx context.Context) error {
			list, err := peer.MemberList(ctx)
			if err != nil {
				return err
			}
			for _, listed := range list.Members {
				if slices.Contains(listed.PeerURLs, n.PeerURL) {
					return request(ctx, listed)
				}
			}
			return request(ctx, nil)
		})
	}
	n.down = true
	change("removing", func(ctx context.Context, listed *etcdserverpb.Member) (err error) {
		if listed != nil {
			_, err = peer.MemberRemove(ctx, listed.ID)
		}
		return err
	})
	c.advance(100) // its clients are still connected, unless it has exited
	c.stop(syscall.SIGKILL, n)
	c.must(os.RemoveAll(n.dataDir()))
	change("adding", func(ctx context.Context, listed *etcdserverpb.Member) (err error) {
		if listed == nil {
			_, err = peer.MemberAdd(ctx, []string{n.PeerURL})
		}
		return err
	})
	c.advance(20) // a new member can only join through peers that have applied its addition
	n.joined = true
	c.start(n)
}

func moveLeader(c *cluster, n *node) {
	target := c.others(n)[0]
	c.call("moving the leader", func(ctx context.Context) error {
		status, err := target.client.Status(ctx, target.ClientURL)
		if err == nil {
			_, err = c.leader().client.MoveLeader(ctx, status.Header.MemberId)
		}
		return err
	})
}

func defragment(c *cluster, _ *node) {
	for _, n := range c.nodes {
		c.call("defragmenting "+n.Name, func(ctx context.Context) error {
			_, err := n.client.Defragment(ctx, n.ClientURL)
			return err
		})
	}
}
