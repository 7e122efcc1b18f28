// Package transport compares how etcd and Balsa speak HTTP, WebSocket and gRPC.
package transport

import (
	"bufio"
	"compress/gzip"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"balsa/conformance/member"
)

// A port is a URL on which a server listens.
type port string

func (p port) dial(protocols ...string) (net.Conn, error) {
	scheme, address, _ := strings.Cut(string(p), "://")
	network := "tcp"
	if strings.HasPrefix(scheme, "unix") {
		network = "unix"
	}
	conn, err := net.Dial(network, address)
	if err != nil {
		return nil, err
	}
	if strings.HasSuffix(scheme, "s") {
		conn = tls.Client(conn, &tls.Config{InsecureSkipVerify: true, NextProtos: protocols})
	}
	return conn, conn.SetDeadline(deadline())
}

func deadline() time.Time { return time.Now().Add(member.Timeout) }

// request returns an HTTP/1.1 request. The line has no version, as in "GET /health".
func request(line, body string, headers ...string) string {
	if !slices.ContainsFunc(headers, func(each string) bool { return strings.HasPrefix(each, "Host:") }) {
		headers = append(headers, "Host: localhost")
	}
	return fmt.Sprintf("%s HTTP/1.1\r\n%s\r\nContent-Length: %d\r\n\r\n%s", line, strings.Join(headers, "\r\n"), len(body), body)
}

// A detail says how much of a response is compared.
type detail int

const (
	success  detail = iota // the body only if the request succeeded, because other bodies are for people
	gateway                // also the body of an error
	oneLine                // only the first line of a stream that stays open
	twoLines               // the first two
)

// send writes raw bytes and describes the given number of responses.
func (p port) send(raw string, responses int, how detail) string {
	conn, err := p.dial()
	if err != nil {
		return "no connection"
	}
	defer conn.Close()
	go func() { _, _ = io.WriteString(conn, raw) }() // the server may respond and close before it has read everything
	in := bufio.NewReader(conn)
	var verdicts []string
	for range responses {
		method, _, _ := strings.Cut(raw, " ")
		response, err := http.ReadResponse(in, &http.Request{Method: method})
		if err != nil {
			return strings.Join(append(verdicts, "no response"), ", then ")
		}
		verdicts = append(verdicts, describe(response, how))
	}
	return strings.Join(verdicts, ", then ")
}

func (p port) call(line, body string, headers ...string) string {
	return p.send(request(line, body, headers...), 1, success)
}

func (p port) post(path, body string, headers ...string) string {
	return p.send(request("POST "+path, body, headers...), 1, gateway)
}

func describe(response *http.Response, how detail) string {
	words := []string{fmt.Sprint(response.StatusCode)}
	for _, name := range []string{"Location", "Content-Encoding", "WWW-Authenticate"} {
		if value := response.Header.Get(name); value != "" {
			words = append(words, name+"="+value)
		}
	}
	if response.Header.Get("Access-Control-Allow-Origin") == allowedOrigin {
		words = append(words, response.Header.Get("Access-Control-Allow-Methods"), response.Header.Get("Access-Control-Allow-Headers"))
	}
	var in io.Reader = response.Body
	if response.Header.Get("Content-Encoding") == "gzip" {
		in, _ = gzip.NewReader(in) // a nil reader fails the run
	}
	var body []byte
	if how >= oneLine {
		words = append(words, fmt.Sprint(response.TransferEncoding))
		lines := bufio.NewReader(in)
		for range how - oneLine + 1 {
			line, _ := lines.ReadBytes('\n') // a missing line changes the verdict
			body = append(body, line...)
		}
	} else if all, err := io.ReadAll(in); err == nil {
		body = all
	} else {
		words = append(words, "truncated")
	}
	if len(body) > 0 && (response.StatusCode == http.StatusOK || how != success) {
		media, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";")
		words = append(words, media, shapes(string(body)))
	}
	return strings.Join(words, " ")
}

// shapes describes a sequence of JSON values, or other text.
func shapes(text string) string {
	if strings.Contains(text, "\netcd_server_has_leader ") {
		return "metrics"
	}
	var all []string
	for in := json.NewDecoder(strings.NewReader(text)); in.More(); {
		var value any
		if in.Decode(&value) != nil {
			return fmt.Sprintf("%.40q", text)
		}
		all = append(all, shape("", value))
	}
	return strings.Join(slices.Compact(all), " ")
}

// varying lists the fields whose values differ between servers or runs. Only their types are compared.
var varying = strings.Fields(`cluster_id member_id revision raft_term create_revision mod_revision version
	ID TTL token hash blob etcdserver etcdcluster storage file_descriptor_limit`)

// opaque lists the fields that describe the implementation. They are not compared.
var opaque = strings.Fields("balsa cmdline memstats raft.status remaining_bytes")

// isFromEtcd34 reports whether a field of an error is one that only etcd 3.4 had. One input covers these.
func isFromEtcd34(name string, value any) bool {
	_, isText := value.(string)
	return name == "grpc_code" || name == "http_code" || name == "error" && isText
}

func shape(name string, value any) string {
	var parts []string
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if key == "header" {
				parts = append(parts, key)
			} else if !slices.Contains(opaque, key) && !isFromEtcd34(key, value[key]) {
				parts = append(parts, key+":"+shape(key, value[key]))
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case []any:
		for _, each := range value {
			parts = append(parts, shape(name, each))
		}
		return "[" + strings.Join(parts, " ") + "]"
	case string:
		// Clients match etcd's own messages, but not those of its libraries.
		if name == "message" && !strings.HasPrefix(value, "etcdserver:") {
			return "text"
		}
	}
	if slices.Contains(varying, name) {
		return fmt.Sprintf("%T", value)
	}
	text, _ := json.Marshal(value) // it was decoded from JSON
	return fmt.Sprintf("%.80s", text)
}
