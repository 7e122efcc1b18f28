package power

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"balsa/conformance/disk"
)

var (
	cuts  = flag.Int("cuts", 100, "the number of power cuts in all tests together")
	balsa = flag.String("balsa", "balsa", "the command for backups and restores")
)

// Each of the three procedures of an operator gets 15% of the cuts, and ordinary writes get the rest.
func procedureCuts() int { return max(1, *cuts*15/100) }

// A step is a part of a procedure. If a cut interrupts it, it runs again after the members have restarted.
type step struct {
	name    string
	run     func(context.Context) error
	matches func(disk.Operation) bool // the operations before which the power may fail
}

func anyOperation(disk.Operation) bool { return true }

// interrupt performs a procedure under load, and verifies the data afterward. The first round has no cut and
// counts the disk operations of each step. Each further round has one cut, in each step in turn.
func (c *cluster) interrupt(cuts int, procedure func() []step) {
	operations := map[string]int{}
	for round := 0; round <= cuts; round++ {
		steps := procedure()
		stop := c.load.start(c.t.Context(), c.clients())
		var err error
		for i := 0; i < len(steps) && err == nil; i++ {
			switch s := steps[i]; {
			case round == 0:
				operations[s.name], err = c.count(s)
			case i == (round-1)%len(steps):
				err = c.cut(s, 1+rand.IntN(operations[s.name]))
			default:
				err = s.run(c.t.Context())
			}
			if err != nil {
				err = fmt.Errorf("round %d, %s: %w", round, steps[i].name, err)
			}
		}
		must(c.t, errors.Join(stop(), err))
		must(c.t, c.verify(c.t.Context()))
	}
}

func (c *cluster) summarize() {
	fmt.Printf("SUMMARY %s: %d cuts, %d acknowledged writes; dropped %d sectors, %d sizes and %d changes of directories\n",
		c.t.Name(), c.cuts, c.load.writes.Load(), c.losses.Sectors, c.losses.Sizes, c.losses.Entries)
}

// count runs a step, and returns the number of its matching operations.
func (c *cluster) count(s step) (count int, err error) {
	c.supply.Observe(func(operation disk.Operation) bool {
		if s.matches(operation) {
			count++
		}
		return false
	})
	err = s.run(c.t.Context())
	c.supply.Observe(nil)
	if err == nil && count == 0 {
		err = errors.New("the step has no operation to interrupt")
	}
	return count, err
}

// cut cuts the power before a step's nth matching operation, or after the step if it has fewer. It then restarts
// the members and completes the step.
func (c *cluster) cut(s step, nth int) error {
	powered, fail := context.WithCancel(c.t.Context())
	defer fail()
	moment, count := "after its end", 0
	c.supply.Observe(func(operation disk.Operation) bool {
		if s.matches(operation) {
			if count++; count == nth {
				moment = fmt.Sprintf("before operation %d (%s %s)", nth, operation.Kind, operation.Name)
				fail()
			}
		}
		return count == nth
	})
	err := s.run(powered)
	c.supply.Observe(nil)
	interrupted := powered.Err() != nil
	if err != nil && (!interrupted || errors.Is(err, errWrongData)) {
		return err
	}
	c.t.Logf("%s cut: %s, %s", time.Now().Format(time.TimeOnly), s.name, moment)
	c.powerCycle(randomSurvival)
	if interrupted {
		return s.run(c.t.Context())
	}
	return nil
}

// TestTables writes until an operation of a chosen kind occurs, so that every cut falls on one.
func TestTables(t *testing.T) {
	c := startCluster(t)
	defer c.summarize()
	isTable := func(o disk.Operation) bool { return strings.Contains(o.Name, tableSuffix) }
	kinds := []struct {
		name       string
		matches    func(disk.Operation) bool
		operations int // about as many as the members perform from one spill to the next
	}{
		{"writing tables", isTable, 60},
		// A member deletes tables only after a merge or a cleaning has replaced them.
		{"deleting merged tables", func(o disk.Operation) bool { return isTable(o) && o.Kind == "remove" }, 10},
		{"changing directories", func(o disk.Operation) bool { return o.Kind != "write" && o.Kind != "sync" }, 40},
		{"writing anything", anyOperation, 300},
	}
	for cut := range max(1, *cuts-3*procedureCuts()) {
		kind := kinds[cut%len(kinds)]
		write := func(ctx context.Context) error {
			if c.cuts > cut {
				return c.awaitWrites(ctx, 1)
			}
			return errors.Join(errors.New("too few such operations"), c.awaitWrites(ctx, 3000))
		}
		stop := c.load.start(t.Context(), c.clients())
		err := c.cut(step{kind.name, write, kind.matches}, 1+rand.IntN(kind.operations))
		must(t, errors.Join(stop(), err))
		must(t, c.verify(t.Context()))
	}
}

func runBalsa(ctx context.Context, arguments ...string) error {
	if output, err := exec.CommandContext(ctx, *balsa, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("balsa %s: %w: %s", strings.Join(arguments, " "), err, output)
	}
	return nil
}

func TestRestore(t *testing.T) {
	c := startCluster(t)
	defer c.summarize()
	must(t, c.verify(t.Context()))
	backups := []string{filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "snapshot.db")}
	must(t, runBalsa(t.Context(), "backup", backups[0], "--data-dir="+c.nodes[0].dataDir()))
	must(t, runBalsa(t.Context(), "snapshot", "save", backups[1], "--endpoints="+c.nodes[0].ClientURL))
	registers := c.load.registers
	c.interrupt(procedureCuts(), func() []step {
		for _, n := range c.nodes {
			c.replaceDisk(n)
		}
		c.load.registers = registers
		backup := backups[rand.IntN(len(backups))]
		restored := make([]bool, len(c.nodes))
		restore := func(ctx context.Context) error {
			var commands sync.WaitGroup
			failures := make([]error, len(c.nodes))
			for i, n := range c.nodes {
				if !restored[i] {
					commands.Go(func() {
						// A command that the cut kept from exiting may have completed its directory.
						failures[i] = runBalsa(ctx, "restore", backup, "--skip-existing",
							"--data-dir="+n.dataDir(), "--name="+n.Name, "--initial-cluster="+c.peers)
						restored[i] = failures[i] == nil && ctx.Err() == nil
					})
				}
			}
			commands.Wait()
			return errors.Join(failures...)
		}
		start := func(ctx context.Context) error {
			for _, n := range c.nodes {
				if !n.enabled {
					c.start(n)
				}
			}
			return c.awaitWrites(ctx, 10)
		}
		// The number of writes depends on the kind of backup, and they would outnumber the other operations.
		isNotWrite := func(o disk.Operation) bool { return o.Kind != "write" }
		return []step{{"restoring", restore, isNotWrite}, {"starting the restored members", start, anyOperation}}
	})
}

// listMembers returns the members that n knows to be committed, and the victim's entries among them.
func listMembers(ctx context.Context, n, victim *node) (all, victims []*etcdserverpb.Member, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := n.client.MemberList(ctx)
	if err != nil {
		return nil, nil, err
	}
	for _, m := range response.Members {
		if slices.Contains(m.PeerURLs, victim.PeerURL) {
			victims = append(victims, m)
		}
	}
	return response.Members, victims, nil
}

// chooseVictim returns a random member, which may be the leader, with its ID and another member.
func (c *cluster) chooseVictim() (victim *node, id uint64, other *node) {
	order := rand.Perm(len(c.nodes))
	victim, other = c.nodes[order[0]], c.nodes[order[1]]
	must(c.t, c.await(c.t.Context(), func(ctx context.Context) error {
		_, victims, err := listMembers(ctx, other, victim)
		if err == nil {
			id = victims[0].ID
		}
		return err
	}))
	return victim, id, other
}

// awaitReplaced waits until every member lists three voters, of which the victim has a new ID.
func (c *cluster) awaitReplaced(ctx context.Context, victim *node, oldID uint64) error {
	return c.await(ctx, func(ctx context.Context) error {
		for _, n := range c.nodes {
			all, victims, err := listMembers(ctx, n, victim)
			if err != nil {
				return fmt.Errorf("listing the members of %s: %w", n.Name, err)
			}
			if len(all) != len(c.nodes) || len(victims) != 1 || victims[0].ID == oldID || victims[0].IsLearner {
				return fmt.Errorf("%s is not replaced: %s lists %v", victim.Name, n.Name, all)
			}
		}
		return nil
	})
}

// corrupt durably inverts a byte in every sector of a stopped member's files.
func (c *cluster) corrupt(n *node) {
	paths, err := filepath.Glob(filepath.Join(n.dataDir(), "member", "*"))
	must(c.t, err)
	for _, path := range paths {
		data, err := os.ReadFile(path)
		must(c.t, err)
		for i := 40; i < len(data); i += 512 {
			data[i] ^= 0xff
		}
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		must(c.t, err)
		_, err = file.Write(data)
		must(c.t, errors.Join(err, file.Sync(), file.Close()))
	}
}

func TestRejoin(t *testing.T) {
	c := startCluster(t)
	defer c.summarize()
	round := 0
	c.interrupt(procedureCuts(), func() []step {
		victim, oldID, other := c.chooseVictim()
		if round++; round%3 == 0 {
			c.replaceDisk(victim)
		} else {
			c.stop(victim)
			c.corrupt(victim)
		}
		// Only the victim has the flag, so that the others cannot conceal damage by rejoining.
		for _, n := range c.nodes {
			n.extraFlags = nil
		}
		victim.extraFlags = []string{"--rejoin"}
		join := func(ctx context.Context) error {
			if !victim.enabled {
				c.start(victim)
			}
			return c.await(ctx, func(ctx context.Context) error {
				_, victims, err := listMembers(ctx, other, victim)
				if err == nil && !slices.ContainsFunc(victims, func(m *etcdserverpb.Member) bool { return m.ID != oldID }) {
					err = errors.New("the replacement has not joined")
				}
				return err
			})
		}
		catchUp := func(ctx context.Context) error { return c.awaitReplaced(ctx, victim, oldID) }
		onVictim := func(o disk.Operation) bool { return o.Disk == victim.disk }
		return []step{{"joining", join, onVictim}, {"catching up", catchUp, onVictim}}
	})
}

// TestMembership removes a member, adds it as a learner with an empty disk, and promotes it. A change that was
// acknowledged is never repeated, so the cluster cannot reach the final configuration if it loses one.
func TestMembership(t *testing.T) {
	c := startCluster(t)
	defer c.summarize()
	c.interrupt(procedureCuts(), func() []step {
		victim, oldID, other := c.chooseVictim()
		// change repeats a request until it is acknowledged, or the victim's entries show that it took effect.
		change := func(ctx context.Context, request func(context.Context, []*etcdserverpb.Member) error) error {
			return c.await(ctx, func(ctx context.Context) error {
				_, victims, err := listMembers(ctx, other, victim)
				if err != nil {
					return err
				}
				ctx, cancel := context.WithTimeout(ctx, requestTimeout)
				defer cancel()
				return request(ctx, victims)
			})
		}
		victim.mayExit = true
		remove := func(ctx context.Context, victims []*etcdserverpb.Member) (err error) {
			if len(victims) > 0 {
				_, err = other.client.MemberRemove(ctx, oldID)
			}
			return err
		}
		add := func(ctx context.Context, victims []*etcdserverpb.Member) (err error) {
			if victim.mayExit {
				c.replaceDisk(victim)
				victim.mayExit, victim.extraFlags = false, []string{joinFlag}
			}
			if len(victims) == 0 {
				_, err = other.client.MemberAddAsLearner(ctx, []string{victim.PeerURL})
			} else if victims[0].ID == oldID {
				err = fmt.Errorf("%w: the removal of %s was lost", errWrongData, victim.Name)
			}
			return err
		}
		promote := func(ctx context.Context, victims []*etcdserverpb.Member) (err error) {
			if !victim.enabled {
				c.start(victim)
			}
			if len(victims) == 0 {
				err = fmt.Errorf("%w: the addition of %s was lost", errWrongData, victim.Name)
			} else if victims[0].IsLearner {
				_, err = other.client.MemberPromote(ctx, victims[0].ID)
			}
			return err
		}
		onVictim := func(o disk.Operation) bool { return o.Disk == victim.disk }
		return []step{
			{"removing", func(ctx context.Context) error { return change(ctx, remove) }, anyOperation},
			{"adding", func(ctx context.Context) error { return change(ctx, add) }, anyOperation},
			{"catching up and promoting", func(ctx context.Context) error { return change(ctx, promote) }, onVictim},
			{"writing in the new configuration", func(ctx context.Context) error {
				return errors.Join(c.awaitWrites(ctx, 5), c.awaitReplaced(ctx, victim, oldID))
			}, anyOperation},
		}
	})
}

// TestIgnoredSyncs is the control: the checks of the other tests must detect disks that ignore syncs. The disks
// return to a consistent earlier state, so only the comparison with the acknowledged writes can reveal the loss.
func TestIgnoredSyncs(t *testing.T) {
	c := startCluster(t)
	c.supply.IgnoreSyncs()
	c.write(100)
	c.powerCycle(func() float64 { return 0 })
	err := c.verify(t.Context())
	if !errors.Is(err, errWrongData) {
		t.Fatalf("expected a lost write, but the result is: %v", err)
	}
	fmt.Printf("SUMMARY %s: detected %v\n", t.Name(), err)
}
