package transport

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

// The arguments are the proxy's address, the member's address, and the protocols that the proxy offers to the member.
const haproxy = `
listen members
  mode http
  timeout connect 2m
  timeout client 2m
  timeout server 2m
  bind %s
  server m %s ssl verify none alpn %s
`

// Without TLS, nginx needs one address for HTTP/2 and one for HTTP/1.1. The third argument is the member's address.
const nginx = `
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  client_max_body_size 0;
  server {
    listen %s http2;
    listen %s;
    location ~ ^/[\w.]+\.\w+/\w+$ { grpc_pass grpcs://%[3]s; }
    location / {
      proxy_pass https://%[3]s;
      proxy_http_version 1.1;
      proxy_buffering off;
      proxy_set_header Upgrade $http_upgrade;
      proxy_set_header Connection $http_connection;
    }
  }
}
`

// probeProxies reaches a TLS port through each proxy.
func probeProxies(t *testing.T, v matrix.Verdicts, secure string) {
	backend := strings.TrimPrefix(secure, "https://")
	for _, alpn := range []string{"h2,http/1.1", "h2"} {
		address := member.FreeAddress(t)
		proxy := startProxy(t, "haproxy", address, fmt.Sprintf(haproxy, address, backend, alpn), "-f")
		probeProxy(t, v, "HAProxy with alpn "+alpn, port(proxy.ClientURL), port(proxy.ClientURL))
		proxy.Stop(syscall.SIGKILL)
	}
	h2, h1 := member.FreeAddress(t), member.FreeAddress(t)
	proxy := startProxy(t, "nginx", h1, fmt.Sprintf(nginx, h2, h1, backend), "-p", ".", "-e", "stderr", "-c")
	probeProxy(t, v, "nginx", port(proxy.ClientURL), port("http://"+h2))
	proxy.Stop(syscall.SIGKILL)
}

// startProxy passes the path of the configuration as the last argument.
func startProxy(t *testing.T, program, address, configuration string, arguments ...string) *member.Member {
	proxy := member.New(t, member.Program(program), program)
	proxy.ClientURL = "http://" + address
	file := filepath.Join(proxy.Dir, "configuration")
	if err := os.WriteFile(file, []byte(configuration), 0o600); err != nil {
		t.Fatal(err)
	}
	proxy.StartWith(append(arguments, file)...)
	proxy.AwaitHealthy()
	return proxy
}

func probeProxy(t *testing.T, v matrix.Verdicts, name string, h1, h2 port) {
	v[name+": gRPC"] = h2.invoke("/etcdserverpb.KV/Range")
	// A misconfigured proxy would give both servers the same verdicts.
	if code := v[name+": gRPC"]; code != "OK" {
		t.Errorf("%s: a range failed with %s", name, code)
	}
	// A proxy may or may not forward a response that precedes the end of its request, so no input provokes one.
	for _, path := range strings.Fields("/health /livez /readyz /version /metrics /nothing") {
		v[name+": GET "+path] = h1.call("GET "+path, "")
	}
	v[name+": range"] = h1.post("/v3/kv/range", key)
	v[name+": watch"] = h1.send(request("POST /v3/watch", watch), 1, oneLine)
	v[name+": WebSocket"] = h1.converse("/v3/watch", nil, watch, receive)
	v[name+": large request"] = h1.post("/v3/kv/put", largePut)
	v[name+": large response"] = h1.post("/v3/kv/range", largeKey)
}
