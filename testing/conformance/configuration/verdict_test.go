// Package configuration compares what etcd and Balsa do with the same flags, variables and files.
// Members use etcd's default ports, so the tests need their own network namespace.
package configuration

import (
	"context"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"balsa/conformance/member"
)

const (
	rejected = "rejected"
	crashed  = "crashed"
	starts   = "starts" // abbreviates the verdict of a member without flags
	defaults = "default[http://localhost:2380] [http://localhost:2379] 127.0.0.1:2379[grpc livez metrics version v3] 127.0.0.1:2380 128x1:true 129x1:false"
)

// An input is one way to start a member. Relative paths name the files of keyFiles.
type input struct {
	name string
	flag string // the only flag that the input sets, if there is one
	args []string
	env  []string
	file string

	before []string                                      // the arguments of an earlier run in the same directory
	also   func(*member.Member, *grpc.ClientConn) string // adds to the verdict
}

// run starts a member, and returns its verdict and its log.
func run(t *testing.T, program member.Program, in input) (verdict, log string) {
	m := member.New(t, program, "member")
	defer os.RemoveAll(m.Dir) // each member preallocates its log
	for name, content := range keyFiles() {
		must(0, os.WriteFile(filepath.Join(m.Dir, name), content, 0o600))
	}
	if in.before != nil {
		m.StartWith(in.before...)
		m.ClientURL = "http://127.0.0.1:2379"
		m.AwaitHealthy()
		m.Stop(syscall.SIGTERM)
	}
	if in.file != "" {
		must(0, os.WriteFile(filepath.Join(m.Dir, "etcd.yml"), []byte(in.file), 0o600))
		in.args = append(in.args, "--config-file=etcd.yml")
	}
	m.Env = in.env
	start := time.Now()
	m.StartWith(in.args...)
	verdict = describe(t, m, in)
	m.Stop(syscall.SIGKILL)
	if log = m.Log(); strings.Contains(log, "\ngoroutine ") {
		verdict = crashed
	}
	t.Logf("%s: %s (%.1f s)", in.name, verdict, time.Since(start).Seconds())
	return verdict, log
}

// describe returns the member list, what each port serves, and which writes succeed.
func describe(t *testing.T, m *member.Member, in input) string {
	isTLS := func(port string) bool {
		return regexp.MustCompile(`https://[^,\s]*:` + port).MatchString(fmt.Sprint(in.args, in.env, in.file))
	}
	var members []*pb.Member
	member.Await(t, in.name+" to start or exit", func() bool {
		conn := dial("127.0.0.1:2379", clientTLS(isTLS("2379"), true))
		defer conn.Close()
		list, _ := pb.NewClusterClient(conn).MemberList(t.Context(), &pb.MemberListRequest{Linearizable: true})
		members = list.GetMembers()
		return !m.Running() || slices.ContainsFunc(members, func(each *pb.Member) bool { return each.Name != "" })
	})
	if !m.Running() {
		if m.ExitCode() == 0 {
			return "exits with 0"
		}
		return rejected
	}
	var facts []string
	for _, each := range members {
		facts = append(facts, fmt.Sprint(each.Name, each.PeerURLs, each.ClientURLs))
	}
	for _, address := range listening() {
		_, port, _ := net.SplitHostPort(address)
		target := strings.Replace(address, "*", "127.0.0.1", 1)
		switch {
		case strings.HasSuffix(port, "0"): // a peer port, whose protocol differs
			facts = append(facts, address)
		case isTLS(port):
			facts = append(facts, fmt.Sprint(address, services(target, clientTLS(true, true)), " anonymous", services(target, clientTLS(true, false))))
		default:
			// A starting Balsa briefly listens on a loopback port, to warm up.
			if served := services(target, nil); len(served) > 0 || slices.Contains(listening(), address) {
				facts = append(facts, fmt.Sprint(address, served))
			}
		}
	}
	conn := dial("127.0.0.1:2379", clientTLS(isTLS("2379"), true))
	defer conn.Close()
	facts = append(facts, write(conn, 128, 1), write(conn, 129, 1))
	if in.also != nil {
		facts = append(facts, in.also(m, conn))
	}
	return strings.Replace(strings.Join(facts, " "), defaults, starts, 1)
}

// listening returns the sorted addresses of all listening sockets, with * for any host.
func listening() []string {
	var addresses []string
	normal := strings.NewReplacer("[::ffff:127.0.0.1]", "127.0.0.1", "[::ffff:192.0.2.1]", "192.0.2.1", "0.0.0.0", "*", "[::]", "*")
	for line := range strings.Lines(string(must(exec.Command("ss", "-Hltn").Output()))) {
		addresses = append(addresses, normal.Replace(strings.Fields(line)[3]))
	}
	slices.Sort(addresses)
	return addresses
}

func services(address string, security *tls.Config) []string {
	var served []string
	conn := dial(address, security)
	defer conn.Close()
	if _, err := pb.NewKVClient(conn).Range(context.Background(), &pb.RangeRequest{Key: []byte("k")}); err == nil {
		served = append(served, "grpc")
	} else if serves(address, security, "/balsa/status") { // only a port with gRPC may offer Balsa's own API
		served = append(served, "admin")
	}
	for _, path := range []string{"/livez", "/metrics", "/version", "/v3/maintenance/status"} {
		if serves(address, security, path) {
			served = append(served, strings.Split(path, "/")[1])
		}
	}
	return served
}

func serves(address string, security *tls.Config, path string) bool {
	scheme, method := "http://", http.MethodGet
	if security != nil {
		scheme = "https://"
	}
	if strings.HasPrefix(path, "/v3") {
		method = http.MethodPost
	}
	client := http.Client{Timeout: member.Timeout, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: security}}
	response, err := client.Do(must(http.NewRequest(method, scheme+address+path, nil)))
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// write reports whether a transaction with the given number of puts succeeds.
func write(conn *grpc.ClientConn, puts, valueBytes int) string {
	txn := &pb.TxnRequest{}
	for i := range puts {
		put := &pb.PutRequest{Key: fmt.Append(nil, i), Value: make([]byte, valueBytes)}
		txn.Success = append(txn.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: put}})
	}
	_, err := pb.NewKVClient(conn).Txn(context.Background(), txn)
	return fmt.Sprintf("%dx%d:%t", puts, valueBytes, err == nil)
}

func dial(address string, security *tls.Config) *grpc.ClientConn {
	transport := insecure.NewCredentials()
	if security != nil {
		transport = credentials.NewTLS(security)
	}
	bounded := func(ctx context.Context, method string, in, out any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
		ctx, cancel := context.WithTimeout(ctx, member.Timeout)
		defer cancel()
		return invoke(ctx, method, in, out, conn, options...)
	}
	return must(grpc.NewClient("passthrough:"+address, grpc.WithTransportCredentials(transport), grpc.WithUnaryInterceptor(bounded)))
}

func clientTLS(isTLS, hasCertificate bool) *tls.Config {
	if !isTLS {
		return nil
	}
	config := &tls.Config{InsecureSkipVerify: true} // the certificate matrix covers verification
	if hasCertificate {
		config.Certificates = []tls.Certificate{must(tls.X509KeyPair(keyFiles()["cert.pem"], keyFiles()["key.pem"]))}
	}
	return config
}

// keyFiles returns a self-signed certificate for all purposes, and a private key of each type.
var keyFiles = sync.OnceValue(func() map[string][]byte {
	encode := func(label string, der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}) }
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	certificate := &x509.Certificate{
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0), IsCA: true, BasicConstraintsValid: true,
		KeyUsage:    x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		IPAddresses: []net.IP{net.ParseIP("127.0.0.1"), net.ParseIP("192.0.2.1")},
	}
	certificate.Subject.CommonName = "member"
	return map[string][]byte{
		"cert.pem": encode("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, certificate, certificate, key.Public(), key))),
		"key.pem":  encode("EC PRIVATE KEY", must(x509.MarshalECPrivateKey(key))),
		"p521.pem": encode("EC PRIVATE KEY", must(x509.MarshalECPrivateKey(must(ecdsa.GenerateKey(elliptic.P521(), rand.Reader))))),
		"rsa.pem":  encode("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(must(rsa.GenerateKey(rand.Reader, 2048)))),
		"ed.pem":   encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))))),
	}
})

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
