package restarts

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"balsa/conformance/member"
)

// A node is a member in its own network namespace. The test's namespace routes between them.
type node struct {
	*member.Member
	host      string
	arguments []string
}

type cluster []*node

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func ip(t *testing.T, format string, values ...any) string {
	t.Helper()
	output, err := exec.Command("ip", strings.Fields(fmt.Sprintf(format, values...))...).CombinedOutput()
	if err != nil {
		t.Fatalf("ip %s: %v: %s", format, err, output)
	}
	return string(output)
}

func startCluster(t *testing.T, network, size int) cluster {
	c := newCluster(t, network, size)
	for _, n := range c {
		n.start()
	}
	c.awaitHealthy()
	return c
}

// newCluster prepares members at 10.network.0.2, 10.network.1.2 and so on.
func newCluster(t *testing.T, network, size int) (c cluster) {
	must(t, os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0))
	var peers []string
	for i := range size {
		subnet := fmt.Sprintf("10.%d.%d", network, i)
		n := &node{Member: member.New(t, "nsenter", fmt.Sprintf("m%d-%d", network, i)), host: subnet + ".2"}
		n.ClientURL, n.PeerURL = "http://"+n.host+":2379", "http://"+n.host+":2380"
		ip(t, "netns add %s", n.Name)
		ip(t, "link add name %s up type veth peer name eth0 netns %[1]s", n.Name)
		ip(t, "address add %s.1/24 dev %s", subnet, n.Name)
		ip(t, "-n %s address add %s/24 dev eth0", n.Name, n.host)
		ip(t, "-n %s link set eth0 up", n.Name)
		ip(t, "-n %s link set lo up", n.Name)
		ip(t, "-n %s route add default via %s.1", n.Name, subnet)
		c, peers = append(c, n), append(peers, n.Name+"="+n.PeerURL)
	}
	for _, n := range c {
		n.arguments = []string{"--net=/run/netns/" + n.Name, string(member.Subject(t)), "--name=" + n.Name,
			"--data-dir=data", "--initial-cluster=" + strings.Join(peers, ","), "--bcrypt-cost=4",
			"--listen-client-urls=" + n.ClientURL, "--advertise-client-urls=" + n.ClientURL,
			"--listen-peer-urls=" + n.PeerURL, "--initial-advertise-peer-urls=" + n.PeerURL}
	}
	return c
}

func (n *node) start() { n.StartWith(n.arguments...) }

func (n *node) awaitListening(t *testing.T) {
	member.Await(t, n.Name+" to listen", func() bool {
		connection, err := net.Dial("tcp", n.host+":2379")
		return err == nil && connection.Close() == nil
	})
}

func (c cluster) awaitHealthy() {
	for _, n := range c {
		n.AwaitHealthy()
	}
}

func (c cluster) endpoints() (urls []string) {
	for _, n := range c {
		urls = append(urls, n.ClientURL)
	}
	return urls
}

// connect returns a client of these members. It logs in as root if authentication is enabled.
func (c cluster) connect(t *testing.T) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: c.endpoints(), Username: "root", Password: "root", DialTimeout: member.Timeout, Logger: zap.NewNop(),
	})
	must(t, err)
	t.Cleanup(func() { client.Close() })
	return client
}

// find returns the leader, or a follower.
func (c cluster) find(t *testing.T, leader bool) (found *node) {
	client := c.connect(t)
	member.Await(t, "a member with the role", func() bool {
		for _, found = range c {
			status, err := client.Status(t.Context(), found.ClientURL)
			if err == nil && status.Leader != 0 && (status.Leader == status.Header.MemberId) == leader {
				return true
			}
		}
		return false
	})
	return found
}

// cutOff drops the packets between a member and its peers until the test ends.
func (c cluster) cutOff(t *testing.T, n *node) {
	for _, peer := range c {
		for _, rule := range []string{"from " + n.host + " to " + peer.host, "from " + peer.host + " to " + n.host} {
			if peer != n {
				ip(t, "rule add %s blackhole", rule)
				t.Cleanup(func() { ip(t, "rule delete %s blackhole", rule) })
			}
		}
	}
}

// stallDisk blocks the syncs of a member until the test ends.
func (cluster) stallDisk(t *testing.T, n *node) { t.Cleanup(n.blockSyncs(t)) }

func (n *node) blockSyncs(t *testing.T) (release func()) { return n.delaySyncs(t, "600s") }

func (n *node) delaySyncs(t *testing.T, delay string) (release func()) {
	pid := strings.Fields(ip(t, "netns pids %s", n.Name))[0]
	strace := exec.Command("strace", "-f", "-o", os.DevNull, "-p", pid,
		"-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter="+delay)
	output, err := strace.StderrPipe()
	must(t, err)
	must(t, strace.Start())
	line := make([]byte, 200)
	if length, _ := output.Read(line); !strings.Contains(string(line[:length]), "attached") {
		t.Fatalf("cannot trace %s: %s", n.Name, line[:length])
	}
	return func() {
		must(t, strace.Process.Signal(syscall.SIGKILL)) // releases the blocked threads
		_ = strace.Wait()                               // reports the signal
	}
}
