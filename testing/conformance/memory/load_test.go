package memory

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var allKeys = slices.Concat(field(1, []byte("a")), field(2, []byte("z")))

// A load is a set of clients that send legal requests until their context ends. The server may reject any of them.
type load struct {
	ctx     context.Context
	url     string
	clients sync.WaitGroup

	complete atomic.Bool // whether every phase has done its work

	puts, lists, watches, unread atomic.Int64 // the requests that the server has admitted
}

func startLoad(ctx context.Context, url string, connections int) *load {
	l := &load{ctx: ctx, url: url}
	// The collector rounds the second size up to twice as much.
	for _, size := range []int{200_000, 1_050_000, 1_500_000} {
		value := field(2, make([]byte, size))
		l.repeat(12, true, &l.puts, func(c *http.Client) bool {
			return l.put(c, value)
		})
	}
	l.clients.Go(func() {
		l.await(&l.puts, 40)
		l.startReaders()
		l.await(&l.unread, 250)
		l.await(&l.puts, 60)
		// These come last, because at the limit they replace the other connections.
		l.openWatches(connections)
		l.await(&l.unread, l.unread.Load()+100)
		l.complete.Store(ctx.Err() == nil)
	})
	return l
}

func (l *load) startReaders() {
	l.repeat(4, true, &l.lists, func(c *http.Client) bool { return succeeds(l.call(c, "KV/Range", allKeys)) })
	l.repeat(40, true, &l.unread, func(c *http.Client) bool { return l.hold(l.call(c, "KV/Range", allKeys)) })
	l.repeat(40, true, &l.unread, func(c *http.Client) bool { return l.hold(l.call(c, "Watch/Watch", field(1, allKeys))) })
	// With HTTP/1.1, an unread response also fills the socket's buffer.
	const allJSON = `{"key":"YQ==","range_end":"eg=="}`
	for path, body := range map[string]string{"/v3/kv/range": allJSON, "/v3/watch": `{"create_request":` + allJSON + `}`} {
		l.repeat(40, false, &l.unread, func(c *http.Client) bool {
			return l.hold(l.post(c, path, "application/json", strings.NewReader(body)))
		})
	}
}

// openWatches opens connections that each have an idle watcher.
func (l *load) openWatches(connections int) {
	opening := make(chan struct{}, 256)
	for i := range connections {
		opening <- struct{}{}
		l.clients.Go(func() {
			client := newClient(i, true)
			defer client.CloseIdleConnections()
			response, err := l.call(client, "Watch/Watch", field(1, field(1, []byte("idle"))))
			<-opening
			if err == nil {
				l.watches.Add(1)
				succeeds(response, err)
			}
		})
	}
}

func (l *load) await(admitted *atomic.Int64, goal int64) {
	for admitted.Load() < goal && l.ctx.Err() == nil {
		l.pause(20 * time.Millisecond)
	}
}

// newClient returns a client with its own connection. Several addresses can take more of the budget than one.
func newClient(number int, grpc bool) *http.Client {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(2+number%16))}}
	var protocols http.Protocols
	protocols.SetHTTP1(!grpc)
	protocols.SetHTTP2(grpc)
	protocols.SetUnencryptedHTTP2(grpc)
	return &http.Client{Transport: &http.Transport{
		DialContext: dialer.DialContext, Protocols: &protocols, DisableCompression: true,
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, // the certificate is from --auto-tls
		HTTP2:           &http.HTTP2Config{MaxReceiveBufferPerStream: 256 << 10},
	}}
}

func (l *load) repeat(clients int, grpc bool, admitted *atomic.Int64, request func(*http.Client) bool) {
	for i := range clients {
		l.clients.Go(func() {
			client := newClient(i, grpc)
			defer client.CloseIdleConnections()
			for l.ctx.Err() == nil {
				if request(client) {
					admitted.Add(1)
				}
				l.pause(100 * time.Millisecond)
			}
		})
	}
}

func (l *load) put(client *http.Client, value []byte) bool {
	return succeeds(l.call(client, "KV/Put", field(1, fmt.Append(nil, "key", rand.Int())), value))
}

// call sends the concatenated fields as a gRPC request.
func (l *load) call(client *http.Client, method string, fields ...[]byte) (*http.Response, error) {
	message := slices.Concat(fields...)
	header := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	body := io.MultiReader(bytes.NewReader(header), bytes.NewReader(message))
	return l.post(client, "/etcdserverpb."+method, "application/grpc", body)
}

func (l *load) post(client *http.Client, path, contentType string, body io.Reader) (*http.Response, error) {
	request, _ := http.NewRequestWithContext(l.ctx, http.MethodPost, l.url+path, body) // the URL is valid
	request.Header.Set("Content-Type", contentType)
	request.Header.Set("TE", "trailers")
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK || response.Header.Get("Grpc-Status") != "" {
		response.Body.Close()
		return nil, fmt.Errorf("the call was rejected: %s %v", response.Status, response.Header)
	}
	return response, nil
}

// hold leaves a response unread for a few seconds.
func (l *load) hold(response *http.Response, err error) bool {
	if err == nil {
		l.pause(2*time.Second + rand.N(6*time.Second))
		response.Body.Close()
	}
	return err == nil
}

func (l *load) pause(duration time.Duration) {
	select {
	case <-l.ctx.Done():
	case <-time.After(duration):
	}
}

func succeeds(response *http.Response, err error) bool { return finish(response, err) == nil }

// finish reads a gRPC response to its end.
func finish(response *http.Response, err error) error {
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err = io.Copy(io.Discard, response.Body); err == nil && response.Trailer.Get("Grpc-Status") != "0" {
		return fmt.Errorf("the call failed: %v", response.Trailer)
	}
	return err
}

// field encodes a length-delimited protobuf field.
func field(number byte, value []byte) []byte {
	return append(binary.AppendUvarint([]byte{number<<3 | 2}, uint64(len(value))), value...)
}
