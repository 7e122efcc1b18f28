package power

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"
)

const (
	faultDuration   = 2 * time.Second
	recoveryTimeout = 30 * time.Second
	maxElections    = 3
)

// term returns the highest term of any member. Every election that passes the pre-vote increments it.
func (c *cluster) term() (term uint64, err error) {
	ctx, cancel := context.WithTimeout(c.t.Context(), requestTimeout)
	defer cancel()
	for _, n := range c.nodes {
		status, err := n.client.Status(ctx, n.ClientURL)
		if err != nil {
			return 0, fmt.Errorf("status of %s: %w", n.Name, err)
		}
		term = max(term, status.RaftTerm)
	}
	return term, nil
}

func (n *node) checkReady(ctx context.Context) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.ClientURL+"/readyz", nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("/readyz of %s: %s", n.Name, response.Status)
	}
	return nil
}

// TestReadErrors fails all reads of tables on all members for two seconds, while they apply writes that compare
// values. The same processes must then serve again.
func TestReadErrors(t *testing.T) {
	c := startCluster(t)
	// With the default timeouts and snapshot interval, no spill or merge runs, so it is the log that needs the
	// tables. The restart empties the caches, and direct I/O keeps the page cache empty.
	c.flags, c.directIO = nil, true
	c.powerCycle(randomSurvival)
	c.write(30)
	must(t, c.verify(t.Context()))
	termBefore, err := c.term()
	must(t, err)

	for _, n := range c.nodes {
		n.disk.FailReads(tableSuffix)
	}
	stop := c.load.start(t.Context(), c.clients())
	time.Sleep(faultDuration)
	var failedReads []int
	for _, n := range c.nodes {
		failed := n.disk.AllowReads()
		if failed == 0 {
			t.Errorf("%s read no table during the fault", n.Name)
		}
		failedReads = append(failedReads, failed)
	}

	ended := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), recoveryTimeout)
	defer cancel()
	err = errors.Join(c.awaitWrites(ctx, 100), stop())
	for _, n := range c.nodes {
		if err == nil {
			err = c.await(ctx, n.checkReady)
		}
	}
	elapsed := time.Since(ended).Round(100 * time.Millisecond)
	if err == nil {
		err = c.verify(t.Context())
	}
	if err != nil {
		t.Errorf("the cluster did not recover: %v", err)
	}
	termAfter, err := c.term()
	must(t, err)
	elections := termAfter - termBefore
	if elections > maxElections {
		t.Errorf("%d elections, but at most %d are allowed", elections, maxElections)
	}
	fmt.Printf("SUMMARY %s: failed reads %v, %d elections, waited %v for service\n", t.Name(), failedReads, elections, elapsed)
}
