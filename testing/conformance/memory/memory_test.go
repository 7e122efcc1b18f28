// Package memory checks that a server survives the load that it admits, in any cgroup in which it agrees to start.
package memory

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strconv"
	"strings"
	"testing"
	"time"

	"balsa/conformance/member"
)

const stepMiB = 8

type configuration struct {
	name        string
	scheme      string
	javaOptions string
	flags       []string
	limitMiB    int // 0 selects the smallest limit at which the server starts
}

func TestSurvivesAdmittedLoad(t *testing.T) {
	for _, c := range []configuration{
		{name: "smallest", scheme: "http"},
		{name: "smallest-heap-tls", scheme: "https", javaOptions: "-Xmx128m"},
		{name: "many-processors-tls", scheme: "https", javaOptions: "-Xmx128m -XX:ActiveProcessorCount=64"},
		{name: "large-budget", scheme: "http", javaOptions: "-Xmx256m",
			flags: []string{"--memory-budget-bytes=128MiB", "--quota-memory-bytes=8MiB"}},
		{name: "large-heap", scheme: "http", javaOptions: "-Xmx1g -XX:ActiveProcessorCount=4", limitMiB: 1536},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.limitMiB == 0 {
				c.limitMiB = smallestLimitMiB(t, c)
			}
			// In a long run, the server would use every page of its heap.
			c.javaOptions += " -Xms0 -XX:InitialRAMPercentage=100 -XX:MaxHeapFreeRatio=100 -XX:+AlwaysPreTouch"
			survive(t, c)
		})
	}
}

// smallestLimitMiB bisects the limits, and checks that each refusal says what to do.
func smallestLimitMiB(t *testing.T, c configuration) int {
	const lowestMiB = 160
	return lowestMiB + stepMiB*sort.Search(127, func(steps int) (starts bool) {
		c.limitMiB = lowestMiB + stepMiB*steps
		t.Run(fmt.Sprint("start-in-", c.limitMiB), func(t *testing.T) {
			m, _ := start(t, c)
			starts = m.Running()
			if !starts && (m.ExitCode() != 2 || !strings.Contains(m.Log(), "add memory")) {
				t.Errorf("the server exited with code %d instead of refusing to start", m.ExitCode())
			}
		})
		return starts
	})
}

// start returns a server that either listens or has exited.
func start(t *testing.T, c configuration) (*member.Member, *cgroup) {
	group := newCgroup(t, c.limitMiB)
	m := member.New(t, group.confine(member.Subject(t)), "m", c.flags...)
	m.Flags = append(m.Flags, "--quota-backend-bytes=134217728", fmt.Sprint("--auto-tls=", c.scheme == "https"))
	m.ClientURL = strings.Replace(m.ClientURL, "http", c.scheme, 1)
	m.Env = []string{"BALSA_JAVA_OPTS=-XX:AOTMode=on " + c.javaOptions}
	m.Start()
	member.Await(t, "the server to start or exit", func() bool { return !m.Running() || m.Listening() })
	return m, group
}

func survive(t *testing.T, c configuration) {
	m, group := start(t, c)
	awaitServing(t, m, group)
	connections := metric(t, m, `balsa_limit_max{limit="connections"}`)
	ctx, cancel := context.WithTimeout(t.Context(), 2*member.Timeout)
	defer cancel()
	l := startLoad(ctx, m.ClientURL, connections)
	var peak, anonymousPeak, socketsPeak int
	for ; ctx.Err() == nil && !l.complete.Load() && m.Running(); time.Sleep(50 * time.Millisecond) {
		anonymous, sockets := group.usageMiB()
		peak, anonymousPeak, socketsPeak = max(peak, anonymous+sockets), max(anonymousPeak, anonymous), max(socketsPeak, sockets)
	}
	cancel()
	l.clients.Wait()
	t.Logf("used %d of %d MiB (process %d, sockets %d) for %d puts, %d lists, %d unread responses and %d of %d connections",
		peak, c.limitMiB, anonymousPeak, socketsPeak, l.puts.Load(), l.lists.Load(), l.unread.Load(), l.watches.Load(), connections)
	awaitServing(t, m, group)
	fillAndList(t, m, group)
	if peak > c.limitMiB {
		t.Error("the process and its sockets exceeded the limit")
	}
	if !l.complete.Load() || l.watches.Load() == 0 {
		t.Error("the server admitted too little of the load")
	}
}

// fillAndList reaches the quota even on a machine that is too slow to do so under the load, and reads the whole store.
func fillAndList(t *testing.T, m *member.Member, group *cgroup) {
	client, l := newClient(0, true), load{ctx: t.Context(), url: m.ClientURL}
	client.Timeout = member.Timeout
	defer client.CloseIdleConnections()
	member.Await(t, "the store to reach its quota", func() bool {
		stored := l.put(client, field(2, make([]byte, 1_500_000)))
		requireRunning(t, m, group)
		return !stored && metric(t, m, `balsa_limit_reached_total{limit="quota"}`) > 0
	})
	// The log is rate-limited and asynchronous, so only the counters show whether a limit closed the connection.
	reached := func() map[string]int {
		counts := map[string]int{}
		for _, limit := range []string{"memory", "heap", "connections"} {
			counts[limit] = metric(t, m, `balsa_limit_reached_total{limit="`+limit+`"}`)
		}
		return counts
	}
	before := reached()
	if err := finish(l.call(client, "KV/Range", allKeys)); err != nil {
		t.Error("the server did not list the full store:", err)
		t.Log("limits reached before the list:", before, "and after it:", reached())
	}
	requireRunning(t, m, group)
}

func requireRunning(t *testing.T, m *member.Member, group *cgroup) {
	if !m.Running() {
		t.Fatalf("the server exited with code %d after %d OOM kills", m.ExitCode(), group.oomKills())
	}
}

func awaitServing(t *testing.T, m *member.Member, group *cgroup) {
	client, l := newClient(0, true), load{ctx: t.Context(), url: m.ClientURL}
	client.Timeout = 10 * time.Second
	defer client.CloseIdleConnections()
	member.Await(t, "the server to accept a deletion", func() bool {
		requireRunning(t, m, group)
		return succeeds(l.call(client, "KV/DeleteRange", field(1, []byte("absent"))))
	})
}

func metric(t *testing.T, m *member.Member, series string) int {
	client := newClient(0, false)
	client.Timeout = member.Timeout
	defer client.CloseIdleConnections()
	response, err := client.Get(m.ClientURL + "/metrics")
	check(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	check(t, err)
	match := regexp.MustCompile(regexp.QuoteMeta(series) + ` (\d+)`).FindSubmatch(text)
	if match == nil {
		t.Fatalf("the metrics lack %s", series)
	}
	value, err := strconv.Atoi(string(match[1]))
	check(t, err)
	return value
}
