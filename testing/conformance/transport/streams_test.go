package transport

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"

	"github.com/gorilla/websocket"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/net/http2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/status"

	"balsa/conformance/matrix"
)

// The steps of a WebSocket conversation. Any other step is sent as a text message.
const (
	receive = "receive"
	ping    = "ping"
	goodbye = "goodbye"
	binary  = "binary " // followed by the message
	put     = "put "    // followed by a request, which is sent on another connection
)

func (p port) converse(path string, header http.Header, steps ...string) string {
	// With this buffer, a message of more than 128 bytes is sent in fragments.
	dialer := websocket.Dialer{WriteBufferSize: 128, NetDial: func(_, _ string) (net.Conn, error) { return p.dial() }}
	conn, response, err := dialer.Dial("ws://localhost"+path, header)
	if response == nil {
		return "no response"
	} else if err != nil {
		return fmt.Sprint(response.StatusCode)
	}
	defer conn.Close()
	_ = conn.SetReadDeadline(deadline()) // a closed connection fails the next read
	words := []string{"101" + conn.Subprotocol()}
	conn.SetPongHandler(func(data string) error { words = append(words, "pong "+data); return nil })
	for _, step := range steps {
		// A failed write shows in the next read.
		if text, ok := strings.CutPrefix(step, binary); ok {
			_ = conn.WriteMessage(websocket.BinaryMessage, []byte(text))
		} else if text, ok := strings.CutPrefix(step, put); ok {
			p.post("/v3/kv/put", text)
		} else if step == ping {
			_ = conn.WriteMessage(websocket.PingMessage, []byte("a"))
		} else if step == goodbye {
			_ = conn.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""))
		} else if step != receive {
			_ = conn.WriteMessage(websocket.TextMessage, []byte(step))
		} else if kind, message, err := conn.ReadMessage(); err == nil {
			words = append(words, fmt.Sprint(kind, shapes(string(message)), bytes.Count(message, []byte("\n"))))
		} else if closed, ok := err.(*websocket.CloseError); ok {
			words = append(words, fmt.Sprint("closed ", closed.Code))
		} else {
			words = append(words, "failed")
		}
	}
	return strings.Join(words, ", ")
}

func probeWebSocket(v matrix.Verdicts, p port) {
	const w, x = `{"create_request":{"key":"dw==","watch_id":1}}`, `{"create_request":{"key":"eA==","watch_id":2}}`
	for name, steps := range map[string][]string{
		"add and cancel": {
			w, receive, x, receive, put + `{"key":"dw=="}`, receive, `{"cancel_request":{"watch_id":1}}`, receive,
			put + `{"key":"dw=="}`, put + `{"key":"eA=="}`, receive,
		},
		"two requests in a message": {w + x, receive, receive},
		"empty message":             {"", w, receive},
		"binary message":            {binary + w, receive},
		"fragments":                 {strings.Repeat(" ", 1000) + w, receive},
		"100 KiB request":           {strings.Repeat(" ", 100<<10) + w, receive},
		"large event":               {w, receive, put + `{"key":"dw==","value":"` + strings.Repeat("AAAA", 300_000) + `"}`, receive},
		"ping":                      {ping, w, receive},
		"close":                     {w, receive, goodbye, receive},
	} {
		v["WebSocket: "+name] = p.converse("/v3/watch", nil, steps...)
	}
	v["WebSocket: keepalive"] = p.converse("/v3/lease/keepalive", nil, `{"ID":7}`, receive, `{"ID":8}`, receive)
	v["WebSocket: v3beta"] = p.converse("/v3beta/watch?method=GET", nil, w, receive)
	v["WebSocket: /health"] = p.converse("/health", nil)
	v["WebSocket: handshake of a unary method"] = p.converse("/v3/kv/range", nil)
	for _, origin := range []string{"http://localhost", "http://other.example"} {
		v["WebSocket: Origin: "+origin] = p.converse("/v3/watch", http.Header{"Origin": {origin}})
	}
	for name, headers := range map[string]string{
		"version 13": "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
		"version 8":  "Sec-WebSocket-Version: 8\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
		"no key":     "Sec-WebSocket-Version: 13",
	} {
		v["WebSocket: "+name] = p.call("GET /v3/watch", "", "Connection: keep-alive, upgrade", "Upgrade: WebSocket", headers)
	}
}

// invoke calls a method with a request that is valid for KV/Range, and returns the status code.
func (p port) invoke(method string, options ...grpc.CallOption) string {
	conn, err := grpc.NewClient("passthrough:///localhost", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) { return p.dial("h2") }))
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	ctx, cancel := context.WithDeadline(context.Background(), deadline())
	defer cancel()
	return status.Code(conn.Invoke(ctx, method, &etcdserverpb.RangeRequest{Key: []byte("a")}, &etcdserverpb.RangeResponse{}, options...)).String()
}

func probeGrpc(v matrix.Verdicts, name string, p port) {
	for _, method := range strings.Fields(`/etcdserverpb.KV/Range /etcdserverpb.KV/Nothing /nothing.Nothing/Range
		/grpc.reflection.v1.ServerReflection/ServerReflectionInfo`) {
		v[name+": gRPC "+method] = p.invoke(method)
	}
	v[name+": gRPC with gzip"] = p.invoke("/etcdserverpb.KV/Range", grpc.UseCompressor(gzip.Name))
}

// http2 sends one request with prior knowledge. Headers are pairs of name and value.
func (p port) http2(protocols []string, line, body string, headers ...string) string {
	conn, err := p.dial(protocols...)
	if err != nil {
		return "no connection"
	}
	defer conn.Close()
	client, err := new(http2.Transport).NewClientConn(conn)
	if err != nil || client.Ping(context.Background()) != nil {
		return "no HTTP/2"
	}
	method, path, _ := strings.Cut(line, " ")
	call, _ := http.NewRequest(method, "https://localhost"+path, strings.NewReader(body)) // the URL is valid
	for i := 0; i < len(headers); i += 2 {
		call.Header.Set(headers[i], headers[i+1])
	}
	response, err := client.RoundTrip(call)
	if err != nil {
		return "reset"
	}
	if response.StatusCode != http.StatusOK || !strings.HasPrefix(response.Header.Get("Content-Type"), "application/grpc") {
		return describe(response, success)
	}
	message, _ := io.ReadAll(response.Body) // an error leaves the status empty
	return fmt.Sprintf("status %s%s, message %t, compressed %t",
		response.Header.Get("Grpc-Status"), response.Trailer.Get("Grpc-Status"), len(message) > 0, bytes.HasPrefix(message, []byte{1}))
}

func probeHTTP2(v matrix.Verdicts, plain, secure port) {
	const call, message, empty = "POST /etcdserverpb.KV/Range", "\x00\x00\x00\x00\x03\x0a\x01a", "\x00\x00\x00\x00\x00"
	h2 := []string{"h2"}
	rpc := func(line, body string, headers ...string) string {
		return plain.http2(nil, line, body, append([]string{"Content-Type", "application/grpc", "TE", "trailers"}, headers...)...)
	}
	for _, header := range []string{
		"Content-Type: application/grpc+proto", "Content-Type: application/grpc+json", "Content-Type: application/grpc;a=b",
		"Content-Type: application/grpc-web", "Content-Type: text/plain", "Grpc-Timeout: 100S", "Grpc-Timeout: 99999999H", "Grpc-Timeout: a",
		"Grpc-Encoding: identity", "Grpc-Encoding: gzip", "Grpc-Accept-Encoding: gzip", "A-Bin: AA",
	} {
		name, value, _ := strings.Cut(header, ": ")
		v["gRPC: "+header] = rpc(call, message, name, value)
	}
	for name, body := range map[string]string{
		"partial message": message[:6], "malformed message": message[:5] + "\x0a\x05a",
		"two messages": message + message, "compressed flag": "\x01" + message[1:], "4 GiB length": "\x00\xff\xff\xff\xff",
	} {
		v["gRPC: "+name] = rpc(call, body)
	}
	for _, size := range []int{20, 60, 100} {
		v[fmt.Sprintf("gRPC: %d KiB of metadata", size)] = rpc(call, message, "A", strings.Repeat("a", size<<10))
	}
	v["gRPC: no TE"] = plain.http2(nil, call, message, "Content-Type", "application/grpc")
	v["gRPC: GET"] = rpc("GET /etcdserverpb.KV/Range", "")
	v["gRPC: path without a method"] = rpc("POST /a", message)
	v["gRPC: Health/Check"] = rpc("POST /grpc.health.v1.Health/Check", empty)
	v["gRPC: Health/Check of an unknown service"] = rpc("POST /grpc.health.v1.Health/Check", message)
	v["gRPC: Health/List"] = rpc("POST /grpc.health.v1.Health/List", empty)
	v["gRPC: too many pings"] = plain.pings(10)
	v["HTTP/2: GET /health without TLS"] = plain.http2(nil, "GET /health", "")
	v["HTTP/2: large request"] = secure.http2(h2, "POST /v3/kv/put", largePut)
	v["HTTP/2: large response"] = secure.http2(h2, "POST /v3/kv/range", largeKey)
	v["HTTP/2: keepalive"] = secure.http2(h2, "POST /v3/lease/keepalive", `{"ID":1}{"ID":2}`)
	v["HTTP/2: Expect"] = secure.http2(h2, "POST /v3/kv/range", key, "Expect", "100-continue")
	for _, offered := range []string{"h2", "h2 http/1.1", "http/1.1", "http/1.0", ""} {
		conn, err := secure.dial(strings.Fields(offered)...)
		v["ALPN: ["+offered+"]"] = "failed"
		if err == nil && conn.(*tls.Conn).Handshake() == nil {
			v["ALPN: ["+offered+"]"] = cmp.Or(conn.(*tls.Conn).ConnectionState().NegotiatedProtocol, "http/1.1")
			conn.Close()
		}
	}
}

func probePathsOverHTTP2(v matrix.Verdicts, name string, p port) {
	h2 := []string{"h2", "http/1.1"}
	for _, line := range []string{"GET /health", "GET /readyz", "GET /version", "GET /metrics", "HEAD /metrics", "GET //health", "GET /nothing"} {
		v[name+": HTTP/2 "+line] = p.http2(h2, line, "")
	}
	v[name+": HTTP/2 POST /v3/kv/range"] = p.http2(h2, "POST /v3/kv/range", key)
}

// pings sends keepalive pings far more often than --grpc-keepalive-min-time allows, and describes the GOAWAY.
func (p port) pings(count int) string {
	conn, err := p.dial()
	if err != nil {
		return "no connection"
	}
	defer conn.Close()
	// A failed write shows in the next read.
	_, _ = io.WriteString(conn, http2.ClientPreface)
	frames := http2.NewFramer(conn, conn)
	_ = frames.WriteSettings()
	for range count {
		frame, err := frames.ReadFrame()
		if err != nil {
			return "closed"
		} else if goAway, ok := frame.(*http2.GoAwayFrame); ok {
			return fmt.Sprint(goAway.ErrCode, " ", string(goAway.DebugData()))
		}
		_ = frames.WritePing(false, [8]byte{})
	}
	return "tolerated"
}
