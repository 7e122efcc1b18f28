// Package certificates compares which certificates etcd and Balsa accept, in every role.
package certificates

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

const accepted, rejected = "accepted", "rejected"

// A run collects the verdicts of one server. testing/conformance/suites/certificates.sh defines the host names.
type run struct {
	*testing.T
	*pki
	program  member.Program
	good     tls.Certificate
	verdicts matrix.Verdicts
	lock     sync.Mutex
}

func TestCertificates(t *testing.T) {
	p := &pki{}
	p.root = p.trust(p.ca(nil, usage(x509.KeyUsageCertSign|x509.KeyUsageCRLSign)))
	p.root.SubjectKeyId = must(x509.ParseCertificate(p.root.der)).SubjectKeyId
	chains := p.chains()
	p.recipes(t, chains)
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		r := &run{T: t, pki: p, program: program, good: p.issue(p.root, cn("good")).chain(), verdicts: matrix.Verdicts{}}
		r.listening(chains)
		r.dialing(chains)
		r.restricted()
		r.expiredAtStartup()
		for _, role := range []string{"client", "TLS 1.2 client", "dialing peer", "dialed peer"} {
			if !strings.HasPrefix(r.verdicts[role+", leaf: nothing special"], accepted) || r.verdicts[role+", leaf: expired"] != rejected {
				t.Errorf("the probe of the role %q cannot tell a good certificate from a bad one", role)
			}
		}
		return r.verdicts
	})
}

func (r *run) listening(chains cases) {
	m := r.start(r.good)
	all := maps.Clone(chains)
	all["no certificate"] = tls.Certificate{}
	maps.Copy(all, r.named("127.0.0.2", "::1", "::ffff:127.0.0.1", "localhost", "LOCALHOST", "under_score.test", "far.test",
		"10.0.0.9 localhost", "unknown.test localhost", "*.peers.test", "*.test", "*.other.test", "spiffe://a/b", "a@b.test", "CN=far.test"))
	// Balsa logs one rejection in ten seconds, so the one that the log must contain comes first.
	verdict(m.PeerURL, config(all["no certificate"]))
	for name, chain := range all {
		r.verdicts["client, "+name] = verdict(m.ClientURL, config(chain))
		r.verdicts["dialing peer, "+name] = verdict(m.PeerURL, config(chain))
		if strings.HasPrefix(name, "leaf") {
			old := config(chain)
			old.MaxVersion = tls.VersionTLS12
			r.verdicts["TLS 1.2 client, "+name] = verdict(m.ClientURL, old)
		}
	}
	for _, name := range []string{"localhost", "under_score.test", "-a.test", strings.Repeat("a", 64) + ".test"} {
		named := config(r.good)
		named.ServerName = name
		r.verdicts["client, server name "+name] = verdict(m.ClientURL, named)
		r.verdicts["dialing peer, server name "+name] = verdict(m.PeerURL, named)
	}
	r.logs(m, "client", `rejected connection on client endpoint.*127\.0\.0\.1`)
	r.logs(m, "dialing peer", `rejected connection on peer endpoint.*127\.0\.0\.1`)

	for name, files := range r.keyFiles() {
		write(m.Dir, "own.crt", files[0])
		write(m.Dir, "own.key", files[1])
		block, rest := pem.Decode(files[0])
		if block.Type != "CERTIFICATE" {
			block, _ = pem.Decode(rest)
		}
		for port, url := range map[string]string{"client": m.ClientURL, "peer": m.PeerURL} {
			pinned := config(r.good)
			pinned.VerifyPeerCertificate = func(presented [][]byte, _ [][]*x509.Certificate) error {
				if !bytes.Equal(presented[0], block.Bytes) {
					return fmt.Errorf("tls: another certificate")
				}
				return nil
			}
			r.verdicts["own key on the "+port+" port, "+name] = verdict(url, pinned)
		}
	}
	files(m.Dir, "own", r.good)
	for name, list := range map[string][]byte{
		"outdated": r.list(-time.Hour), "PEM": encode("X509 CRL", r.list(time.Hour)), "empty file": nil,
	} {
		write(m.Dir, "crl", list)
		r.verdicts["client, revocation list: "+name] = verdict(m.ClientURL, config(r.good))
	}
	m.Stop(syscall.SIGKILL)
}

// dialing makes the server dial fake peers. Most share the chains, because a rejected peer is redialed slowly.
func (r *run) dialing(chains cases) {
	shared := queue(chains)
	peers := map[string]chan input{
		"[::1]":            queue(r.named("::1", "six.test")),
		"under_score.test": queue(r.named("under_score.test", "*.test", "CN=under_score.test")),
		"m1.peers.test": queue(r.named("m1.peers.test", "M1.Peers.TEST", "*.peers.test", "m*.peers.test", "*.*.test",
			"m1.*.test", "*", "127.0.0.1 far.test", "CN=m1.peers.test")),
	}
	m := r.dial("dialed peer", peers, []chan input{shared, shared, shared, shared, shared})
	// Whether etcd logs this depends on which of its connections gets a bad certificate.
	if r.program != member.Oracle(r.T) && !regexp.MustCompile(`rejected member.*127\.0\.0\.1.*certificate`).MatchString(m.Log()) {
		r.Error("the rejection of a dialed peer is not logged")
	}
}

func (r *run) restricted() {
	m := r.start(r.good, "--peer-cert-allowed-cn=good,second", "--peer-skip-client-san-verification",
		"--client-cert-allowed-hostname=127.0.0.1,a.b.test,dot.test.,under_score.test,::1")
	for name, chain := range r.named("A.B.test", "*.b.test", "a*.b.test", "*.*.test", "*.test", "*", "dot.test", "under_score.test",
		"::1", "127.0.0.2", "other.test", "spiffe://a.b.test/c", "CN=a.b.test") {
		r.verdicts["client with allowed host names, "+name] = verdict(m.ClientURL, config(chain))
	}
	common := cases{}
	for _, name := range []string{"good", "second", "Good", "good,second", ""} {
		common["CN="+name] = r.issue(r.root, cn(name)).chain()
		far := r.issue(r.root, cn(name), names("10.0.0.9")).chain()
		r.verdicts["dialing peer with allowed common names and any address, CN="+name] = verdict(m.PeerURL, config(far))
	}
	m.Stop(syscall.SIGKILL)

	directory := r.TempDir()
	files(directory, "client", r.issue(r.root, cn("separate"), eku(x509.ExtKeyUsageClientAuth)).chain())
	r.dial("dialed peer with allowed common names and a client certificate", nil, []chan input{queue(common)},
		"--peer-cert-allowed-cn=good,second",
		"--peer-client-cert-file="+directory+"/client.crt", "--peer-client-key-file="+directory+"/client.key",
		"--client-cert-file="+directory+"/client.crt", "--client-key-file="+directory+"/client.key")
}

// expiredAtStartup checks that a member starts, so that renewing its files is enough to recover.
func (r *run) expiredAtStartup() {
	m := r.start(r.issue(r.root, expired).chain())
	r.verdicts["own certificate expired at startup"] = fmt.Sprint("running: ", m.Running())
	m.Stop(syscall.SIGKILL)
}

// member returns a member that uses one certificate, trusted CA file and revocation list on both ports.
func (r *run) member(own tls.Certificate, flags ...string) *member.Member {
	m := member.New(r.T, r.program, "m", flags...)
	m.ClientURL, m.PeerURL = strings.Replace(m.ClientURL, "http", "https", 1), strings.Replace(m.PeerURL, "http", "https", 1)
	files(m.Dir, "own", own)
	write(m.Dir, "ca.crt", r.trusted)
	write(m.Dir, "crl", r.list(time.Hour))
	for _, side := range []string{"--", "--peer-"} {
		m.Flags = append(m.Flags, side+"cert-file=own.crt", side+"key-file=own.key", side+"trusted-ca-file=ca.crt", side+"client-cert-auth")
	}
	m.Flags = append(m.Flags, "--client-crl-file=crl", "--peer-crl-file=crl")
	return m
}

func (r *run) start(own tls.Certificate, flags ...string) *member.Member {
	// The gateway would dial the client port with the member's own certificate, and log rejections.
	m := r.member(own, append(flags, "--enable-grpc-gateway=false")...)
	m.Start()
	member.Await(r.T, "the member to start", func() bool {
		return !m.Running() || strings.Contains(m.Log(), "ready to serve client requests")
	})
	return m
}

type input struct {
	name  string
	chain tls.Certificate
}

func queue(all cases) chan input {
	inputs := make(chan input, len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		inputs <- input{name, all[name]}
	}
	close(inputs)
	return inputs
}

// dial starts a member whose peers, at the given hosts and at 127.0.0.1, present one input per connection.
func (r *run) dial(role string, hosts map[string]chan input, local []chan input, flags ...string) *member.Member {
	m := r.member(r.good, flags...)
	cluster := "--initial-cluster=m=" + m.PeerURL
	var peers sync.WaitGroup
	started := make(chan struct{})
	listen := func(host, role string, inputs chan input) {
		_, port, _ := net.SplitHostPort(member.FreeAddress(r.T))
		listener := must(net.Listen("tcp", host+":"+port))
		cluster += fmt.Sprintf(",p%s=https://%s:%s", port, host, port)
		peers.Go(func() {
			defer listener.Close()
			<-started
			for each := range inputs {
				result := present(m, listener.(*net.TCPListener), each.chain)
				r.lock.Lock()
				r.verdicts[role+", "+each.name] = result
				r.lock.Unlock()
			}
		})
	}
	for host, inputs := range hosts {
		listen(host, role+" "+host, inputs)
	}
	for _, inputs := range local {
		listen("127.0.0.1", role, inputs)
	}
	m.Flags = append(m.Flags, cluster)
	m.Start()
	close(started)
	peers.Wait()
	m.Stop(syscall.SIGKILL)
	return m
}

// present returns the verdict of the next connection that gets as far as verifying the chain.
func present(m *member.Member, listener *net.TCPListener, chain tls.Certificate) string {
	for deadline := time.Now().Add(member.Timeout); m.Running() && time.Now().Before(deadline); {
		must(0, listener.SetDeadline(time.Now().Add(time.Second)))
		raw, err := listener.Accept()
		if err != nil {
			continue
		}
		must(0, raw.SetDeadline(time.Now().Add(member.Timeout)))
		connection := tls.Server(raw, &tls.Config{
			Certificates: []tls.Certificate{chain}, ClientAuth: tls.RequireAnyClientCert, SessionTicketsDisabled: true,
		})
		err = connection.Handshake()
		raw.Close()
		if err == nil {
			return accepted + " by " + connection.ConnectionState().PeerCertificates[0].Subject.CommonName
		}
		if strings.Contains(err.Error(), "tls:") {
			return rejected
		}
	}
	return "never dialed"
}

func config(chain tls.Certificate) *tls.Config {
	return &tls.Config{
		InsecureSkipVerify:   true, // the server's verdict is what is compared
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &chain, nil },
	}
}

// verdict returns whether the server responds. Balsa's peer port responds that it does not speak HTTP, or
// that the certificate does not match the source address.
func verdict(url string, config *tls.Config) string {
	dialer := &net.Dialer{Timeout: member.Timeout}
	connection, err := tls.DialWithDialer(dialer, "tcp", strings.TrimPrefix(url, "https://"), config)
	if err != nil {
		return rejected
	}
	defer connection.Close()
	must(0, connection.SetDeadline(time.Now().Add(member.Timeout)))
	_, _ = io.WriteString(connection, "GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
	response := make([]byte, 4096)
	if size, _ := connection.Read(response); size == 0 || bytes.Contains(response, []byte("--peer-skip-client-san-verification")) {
		return rejected
	}
	return accepted
}

func (r *run) logs(m *member.Member, role, pattern string) {
	r.verdicts[role+", rejection is logged"] = fmt.Sprint(regexp.MustCompile(pattern).MatchString(m.Log()))
}

func (r *run) list(validFor time.Duration) []byte {
	return must(x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
		Number: big.NewInt(1), RevokedCertificateEntries: r.revoked,
		ThisUpdate: time.Now().Add(-2 * time.Hour), NextUpdate: time.Now().Add(validFor),
	}, r.root.Certificate, r.root.key))
}

func files(directory, name string, chain tls.Certificate) {
	write(directory, name+".crt", encode("CERTIFICATE", chain.Certificate[0]))
	write(directory, name+".key", encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(chain.PrivateKey))))
}
