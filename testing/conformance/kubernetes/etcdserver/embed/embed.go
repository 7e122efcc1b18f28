// Package embed replaces etcd's package of the same name in Kubernetes' tests, and declares only what they use.
// Instead of running etcd in the test's process, it starts a member of the server under test.
package embed

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/client/pkg/v3/types"
)

// Config holds the settings of a member. Each field but the logger becomes a flag.
type Config struct {
	Name                        string
	Dir                         string
	InitialCluster              string
	ListenPeerUrls              []url.URL
	AdvertisePeerUrls           []url.URL
	ListenClientUrls            []url.URL
	AdvertiseClientUrls         []url.URL
	ClientTLSInfo               transport.TLSInfo
	QuotaBackendBytes           int64
	WatchProgressNotifyInterval time.Duration
	UnsafeNoFsync               bool
	ZapLoggerBuilder            any
}

func NewConfig() *Config { return &Config{Name: "default"} }

// NewZapLoggerBuilder discards the logger, because the member runs in another process.
func NewZapLoggerBuilder(any) any { return nil }

func (c *Config) InitialClusterFromName(name string) string {
	return types.URLsMap{name: c.AdvertisePeerUrls}.String()
}

// flags omits fields that have their zero value.
func (c *Config) flags() (flags []string) {
	for name, value := range map[string]any{
		"name":                           c.Name,
		"data-dir":                       c.Dir,
		"initial-cluster":                c.InitialCluster,
		"listen-peer-urls":               types.URLs(c.ListenPeerUrls).String(),
		"initial-advertise-peer-urls":    types.URLs(c.AdvertisePeerUrls).String(),
		"listen-client-urls":             types.URLs(c.ListenClientUrls).String(),
		"advertise-client-urls":          types.URLs(c.AdvertiseClientUrls).String(),
		"cert-file":                      c.ClientTLSInfo.CertFile,
		"key-file":                       c.ClientTLSInfo.KeyFile,
		"trusted-ca-file":                c.ClientTLSInfo.TrustedCAFile,
		"quota-backend-bytes":            c.QuotaBackendBytes,
		"watch-progress-notify-interval": c.WatchProgressNotifyInterval,
		"unsafe-no-fsync":                c.UnsafeNoFsync,
	} {
		switch value {
		case "", int64(0), time.Duration(0), false:
		default:
			flags = append(flags, fmt.Sprint("--", name, "=", value))
		}
	}
	return flags
}

// Etcd is a running member. It also plays the parts of etcd's server and cluster types.
type Etcd struct {
	Server     *Etcd
	clientURLs []string
	ready      chan struct{}
	failure    chan error
	stop       func()
}

// StartEtcd returns a member that is ready. The member runs in the JVM that listens on the Unix socket
// CONFORMANCE_HOST or, if that variable is empty, in a new process of CONFORMANCE_SERVER.
func StartEtcd(c *Config) (*Etcd, error) {
	start := startProcess
	if os.Getenv("CONFORMANCE_HOST") != "" {
		start = startInHost
	}
	output, interrupt, err := start(c.flags())
	if err != nil {
		return nil, err
	}
	e := &Etcd{
		clientURLs: types.URLs(c.AdvertiseClientUrls).StringSlice(),
		ready:      make(chan struct{}),
		failure:    make(chan error, 1),
	}
	e.Server = e
	ended := make(chan struct{})
	stopping := make(chan struct{})
	e.stop = sync.OnceFunc(func() {
		close(stopping)
		interrupt()
		<-ended
	})
	go func() {
		log := e.follow(output)
		select {
		case <-stopping:
		default:
			err := errors.New("the member stopped:\n" + log)
			if strings.Contains(log, "another process is listening on") {
				err = errors.Join(err, syscall.EADDRINUSE) // as from etcd; Kubernetes then tries other ports
			}
			e.failure <- err
		}
		close(e.failure)
		close(ended)
	}()
	select {
	case <-e.ready:
		return e, nil
	case err := <-e.failure:
		e.stop()
		return nil, err
	}
}

// follow reports readiness, and returns the member's output once the member has stopped.
func (e *Etcd) follow(output io.ReadCloser) string {
	defer output.Close()
	announce := sync.OnceFunc(func() { close(e.ready) })
	var log strings.Builder
	for lines := bufio.NewReader(output); ; {
		line, err := lines.ReadString('\n')
		log.WriteString(line)
		if err != nil {
			return log.String()
		}
		if strings.Contains(line, "ready to serve client requests") {
			announce()
		}
	}
}

func startProcess(flags []string) (output io.ReadCloser, interrupt func(), err error) {
	reader, writer := io.Pipe()
	command := exec.Command(os.Getenv("CONFORMANCE_SERVER"), flags...)
	command.Stderr = writer
	if err := command.Start(); err != nil {
		return nil, nil, err
	}
	go func() { writer.CloseWithError(command.Wait()) }()
	return reader, func() { _ = command.Process.Kill() }, nil // fails only if the process has exited
}

// startInHost speaks the protocol of MemberHost.java.
func startInHost(flags []string) (output io.ReadCloser, interrupt func(), err error) {
	host, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: os.Getenv("CONFORMANCE_HOST")})
	if err != nil {
		return nil, nil, err
	}
	_, err = fmt.Fprint(host, strings.Join(flags, "\n"), "\n\n")
	return host, func() { _ = host.CloseWrite() }, err // fails only if the host has closed the connection
}

func (e *Etcd) Cluster() *Etcd               { return e }
func (e *Etcd) ClientURLs() []string         { return e.clientURLs }
func (e *Etcd) ReadyNotify() <-chan struct{} { return e.ready }
func (e *Etcd) Stop()                        { e.stop() }
func (e *Etcd) Close()                       { e.stop() }

// Err delivers an error if the member stops before Stop or Close is called, and is closed when the member has stopped.
func (e *Etcd) Err() <-chan error { return e.failure }
