package robustness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
)

// A fault disturbs the leader or a follower, and returns when the cause is removed.
type fault struct {
	name   string
	leader bool
	inject func(*cluster, *node)
}

// The first five scenarios are the default runs. The seed determines the order of the faults.
var scenarios = []struct {
	name   string
	faults []fault
}{
	{"kills", []fault{{"kill", true, kill(100)}, {"kill", false, kill(100)}, {"kill all", true, killAll}}},
	{"pauses", []fault{{"pause", true, pause}, {"pause", false, pause}, {"pause", true, pause}, {"defragment", true, defragment}}},
	{"partitions", []fault{{"isolate", true, isolate(150)}, {"isolate", false, isolate(150)}, {"cut one link of", true, cutLink}}},
	{"snapshots", []fault{{"snapshot after isolating", true, snapshot(isolate)}, {"snapshot after killing", false, snapshot(kill)}}},
	{"replacement", []fault{{"replace", true, replace}, {"replace", false, replace}}},
	{"restarts", []fault{{"restart", true, restart}, {"restart", false, restart}, {"restart", true, restart}}},
	{"leaders", []fault{{"move", true, moveLeader}, {"kill", true, kill(0)}, {"isolate", true, isolate(50)}, {"restart", true, restart}}},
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
	c.must(os.RemoveAll(filepath.Join(n.Dir, "data")))
	change("adding", func(ctx context.Context, listed *etcdserverpb.Member) (err error) {
		if listed == nil {
			_, err = peer.MemberAdd(ctx, []string{n.PeerURL})
		}
		return err
	})
	c.advance(20) // etcd exits if it asks a peer that has not applied the addition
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
