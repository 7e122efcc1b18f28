package transport

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

const (
	allowedOrigin = "http://allowed.example:80"
	key           = `{"key":"YQ=="}`
	watch         = `{"create_request":{"key":"YQ=="}}`
	largeKey      = `{"key":"Yw=="}`
)

var largePut = `{"key":"Yw==","value":"` + strings.Repeat("AAAA", 300_000) + `"}`

func TestTransport(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		v := matrix.Verdicts{}
		probeDefaults(t, program, v)
		probeRestricted(t, program, v)
		return v
	})
}

func probeDefaults(t *testing.T, program member.Program, v matrix.Verdicts) {
	m := member.New(t, program, "m")
	socket, shared := filepath.Join(m.Dir, "s"), member.FreeAddress(t)
	ports := map[string]string{
		"http": m.ClientURL, "https": "https://" + member.FreeAddress(t), "unix": "unix://" + socket, "unixs": "unixs://" + socket + "s",
		"shared http": "http://" + shared, "shared https": "https://" + shared,
	}
	var urls []string
	for _, url := range ports {
		urls = append(urls, url)
	}
	metrics, secureMetrics := "http://"+member.FreeAddress(t), "https://"+member.FreeAddress(t)
	m.Flags = []string{"--auto-tls", "--listen-client-urls=" + strings.Join(urls, ","), "--listen-metrics-urls=" + metrics + "," + secureMetrics}
	m.Start()
	m.AwaitHealthy()
	m.Stop(syscall.SIGKILL) // leaves the socket files behind
	m.Start()
	m.AwaitHealthy()

	client := port(m.ClientURL)
	client.post("/v3/kv/put", `{"key":"YQ==","value":"+/+/"}`)
	for name, url := range ports {
		probePaths(v, name, port(url))
		probeGrpc(v, name, port(url))
		v[name+": WebSocket"] = port(url).converse("/v3/watch", nil, watch, receive)
	}
	probePaths(v, "metrics", port(metrics))
	probePaths(v, "https metrics", port(secureMetrics))
	for _, path := range []string{"/version", "/members"} {
		v["peer: GET "+path] = strings.Fields(port(m.PeerURL).call("GET "+path, ""))[0]
	}
	probeMethods(v, client)
	probeSyntax(v, client)
	probeJSON(v, client)
	probeHTTP2(v, client, port(ports["https"]))
	for name, url := range map[string]string{"https": ports["https"], "unixs": ports["unixs"], "https metrics": secureMetrics} {
		probePathsOverHTTP2(v, name, port(url))
	}
	probeProxies(t, v, ports["https"])
	probeWebSocket(v, client)
	probeAuth(t, v, client)

	m.Stop(syscall.SIGTERM)
	_, err := os.Stat(socket)
	v["unix: file after SIGTERM"] = map[bool]string{true: "exists", false: "removed"}[err == nil]
}

func probeRestricted(t *testing.T, program member.Program, v matrix.Verdicts) {
	m := member.New(t, program, "m")
	rpc, web := m.ClientURL, "http://"+member.FreeAddress(t)
	m.ClientURL = web // for AwaitHealthy
	m.Flags = []string{
		"--listen-client-urls=" + rpc, "--advertise-client-urls=" + rpc, "--listen-client-http-urls=" + web,
		"--enable-grpc-gateway=false", "--cors=" + allowedOrigin, "--host-whitelist=127.0.0.1,localhost,allowed.example",
	}
	m.Start()
	m.AwaitHealthy()
	probePaths(v, "http only, no gateway", port(web))
	v["http only, no gateway: WebSocket"] = port(web).converse("/v3/watch", nil)
	v["http only, no gateway: gRPC"] = port(web).invoke("/etcdserverpb.KV/Range")
	v["gRPC only: gRPC"] = port(rpc).invoke("/etcdserverpb.KV/Range")
	v["gRPC only: GET /health"] = port(rpc).call("GET /health", "")
	for _, header := range []string{
		"Origin: " + allowedOrigin, "Origin: http://other.example", "Host: allowed.example", "Host: allowed.example:1", "Host: other.example", "Host: 10.0.0.1",
	} {
		v["restricted: GET with "+header] = port(web).call("GET /health", "", header)
		v["restricted: OPTIONS with "+header] = port(web).call("OPTIONS /health", "", header)
	}
}

func probePaths(v matrix.Verdicts, name string, p port) {
	for _, path := range strings.Fields(`/ /nothing /version /metrics /health /health?serializable=true /health?exclude=NOSPACE /livez
		/livez?verbose /livez/serializable_read /livez/nothing /readyz /readyz/data_corruption /readyz/linearizable_read
		/readyz/non_learner /debug/vars /debug/pprof/ /debug/requests /members /v2/keys /config/local/log /v3/nothing`) {
		v[name+": GET "+path] = p.call("GET "+path, "")
	}
	for _, prefix := range []string{"/v3", "/v3beta", "/v3alpha"} {
		v[name+": POST "+prefix+"/kv/range"] = p.call("POST "+prefix+"/kv/range", key)
	}
}

func probeMethods(v matrix.Verdicts, p port) {
	for _, method := range strings.Fields("GET HEAD POST PUT PATCH DELETE OPTIONS") {
		for _, path := range strings.Fields("/version /metrics /health /livez /readyz /nothing") {
			v["method: "+method+" "+path] = p.call(method+" "+path, "")
		}
		for _, path := range strings.Fields("/v3/kv/range /v3/nothing") {
			v["method: "+method+" "+path] = p.send(request(method+" "+path, key), 1, gateway)
		}
	}
	// A method that exists rejects this body, and so has no effect.
	for _, path := range strings.Fields(`auth/authenticate auth/disable auth/enable auth/status auth/role/add auth/role/delete
		auth/role/get auth/role/grant auth/role/list auth/role/revoke auth/user/add auth/user/changepw auth/user/delete auth/user/get
		auth/user/grant auth/user/list auth/user/revoke cluster/member/add cluster/member/list cluster/member/promote
		cluster/member/remove cluster/member/update kv/compaction kv/deleterange kv/lease/leases kv/lease/revoke kv/lease/timetolive
		kv/put kv/range kv/rangestream kv/txn lease/grant lease/leases lease/revoke lease/timetolive maintenance/alarm
		maintenance/defragment maintenance/downgrade maintenance/hash maintenance/hashkv maintenance/snapshot maintenance/status
		maintenance/transfer-leadership lock/lock lock/unlock election/campaign election/leader election/observe election/proclaim
		election/resign`) {
		v["path: "+path] = p.post("/v3/"+path, "{")
	}
}

func probeSyntax(v matrix.Verdicts, p port) {
	for _, target := range strings.Fields(`http://localhost/health HTTP://localhost:1/health?a=b http://localhost http://other.example/health
		/health? /health?a /health?a=%zz /health?a;b /health?serializable=true&serializable=false /health#a /health/ /HEALTH /%68ealth /%zz
		//health /./health /a/../health?a=b /../health /health/. /livez/ /livez%2Fserializable_read /v3 /v3/ health`) {
		v["target: GET "+target] = p.call("GET "+target, "")
	}
	for _, target := range strings.Fields(`http://localhost/v3/kv/range /v3/kv/range?key=Yg== /v3/kv/range/ //v3/kv/range /v3//kv/range
		/v3/kv/%72ange /v3/KV/range /v3/kv/range:a`) {
		v["target: POST "+target] = p.call("POST "+target, key)
	}
	for _, header := range []string{
		"Host: other.example", "Host: [::1]:2379", "Host:", "Origin: http://other.example", "Origin: http://localhost",
		"Content-Type: text/plain", "Content-Type: application/x-www-form-urlencoded", "Content-Type: application/grpc",
		"Content-Type: application/json; charset=utf-16", "Accept: application/xml", "Accept-Encoding: gzip", "Content-Encoding: gzip",
		"Content-Encoding: identity", "Expect: nothing", "Grpc-Timeout: 100S", "Grpc-Metadata-Hasleader: true", "TE: trailers",
		"Content-Length: 14", "Content-Length: 15", "A: b\r\n c", "A:", "A : b", "A: \xff", "Range: bytes=0-1",
		"Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABk",
	} {
		v["header: "+strings.ToValidUTF8(strings.ReplaceAll(header, "\r\n", " | "), "?")] = p.call("POST /v3/kv/range", key, header)
	}
	for _, encoding := range []string{"gzip", "deflate, GZIP", "br, gzip;q=0.5", "gzip;q=0", "identity", "br"} {
		v["metrics: Accept-Encoding: "+encoding] = p.call("GET /metrics", "", "Accept-Encoding: "+encoding)
	}
	v["metrics: OpenMetrics"] = p.call("GET /metrics", "", "Accept: application/openmetrics-text;version=1.0.0,text/plain;q=0.5")
	const post, chunks = "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\n", "7\r\n{\"key\":\r\n7\r\n\"YQ==\"}\r\n0\r\n"
	for name, raw := range map[string]string{
		"HTTP/1.0":             "GET /health HTTP/1.0\r\n\r\n",
		"HTTP/1.0 with a body": "POST /v3/kv/range HTTP/1.0\r\nContent-Length: 14\r\n\r\n" + key,
		"HTTP/1.2":             "GET /health HTTP/1.2\r\nHost: localhost\r\n\r\n",
		"HTTP/3.0":             "GET /health HTTP/3.0\r\nHost: localhost\r\n\r\n",
		"OPTIONS *":            request("OPTIONS *", ""),
		"no Host":              "GET /health HTTP/1.1\r\n\r\n",
		"two Hosts":            request("GET /health", "", "Host: localhost", "Host: localhost"),
		"line feeds":           "GET /health HTTP/1.1\nHost: localhost\n\n",
		"header case":          "POST /v3/kv/range HTTP/1.1\r\nhOST:localhost \r\ncontent-LENGTH:\t14\r\n\r\n" + key,
		"no length":            post + "\r\n",
		"chunks":               post + "Transfer-Encoding: chunked\r\n\r\n" + chunks + "\r\n",
		"chunks and trailer":   post + "Transfer-Encoding: Chunked\r\nTrailer: A\r\n\r\n" + chunks + "A: b\r\n\r\n",
		"chunk extension":      post + "Transfer-Encoding: chunked\r\n\r\ne;a=b\r\n" + key + "\r\n0\r\n\r\n",
		"chunks and length":    post + "Transfer-Encoding: chunked\r\nContent-Length: 3\r\n\r\n" + chunks + "\r\n",
		"8 KiB header":         request("GET /health", "", "A: "+strings.Repeat("a", 8<<10)),
		"64 KiB header":        request("GET /health", "", "A: "+strings.Repeat("a", 64<<10)),
		"200 headers":          request("GET /health", "", strings.Repeat("A: b\r\n", 199)+"A: b"),
	} {
		v["request: "+name] = p.send(raw, 1, success)
	}
	get := request("GET /health", "")
	v["request: pipelined"] = p.send(get+request("POST /v3/kv/range", key)+request("GET /nothing", "a")+get, 4, success)
	v["request: Connection: close"] = p.send(request("GET /health", "", "Connection: close")+get, 2, success)
	v["request: HTTP/1.0 keep-alive"] = p.send("GET /health HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"+get, 2, success)
	v["request: Expect: 100-continue"] = p.send(request("POST /v3/kv/range", key, "Expect: 100-continue"), 2, success)
	v["stream: watch"] = p.send(request("POST /v3/watch", watch), 1, oneLine)
	v["stream: two requests"] = p.send(request("POST /v3/watch", watch+"\n"+watch), 1, twoLines)
	v["stream: HTTP/1.0"] = p.send(strings.Replace(request("POST /v3/watch", watch), "1.1", "1.0", 1), 1, oneLine)
	v["stream: keepalive"] = p.post("/v3/lease/keepalive", `{"ID":1}{"ID":2}`)
	v["stream: empty keepalive"] = p.post("/v3/lease/keepalive", "")
	v["stream: malformed keepalive"] = p.post("/v3/lease/keepalive", "{")
}

func probeJSON(v matrix.Verdicts, p port) {
	for _, fields := range []string{
		`"keys_only":true`, `"keysOnly":true`, `"KeysOnly":true`, `"keys_only":"true"`, `"keys_only":1`, `"keys_only":null`,
		`"keys_only":true,"keysOnly":true`, `"key":"Yg=="`, `"unknown":[{"a":null}]`, `"unknown":1,"unknown":2`,
		`"limit":"1"`, `"limit":1.0`, `"limit":1e0`, `"limit":"1e0"`, `"limit":1.5`, `"limit":""`, `"limit":" 1"`, `"limit":"+1"`, `"limit":"01"`,
		`"limit":"0x1"`, `"limit":-1`, `"limit":true`, `"limit":[1]`, `"limit":9223372036854775807`, `"limit":"9223372036854775808"`, `"limit":1e999999999`,
		`"sort_order":"DESCEND"`, `"sort_order":"descend"`, `"sort_order":2`, `"sort_order":"2"`, `"sort_order":"9"`, `"sort_order":9`, `"sort_order":true`, `"sort_order":null`,
		`"range_end":"Yg"`, `"range_end":"Yg="`, `"range_end":"Y"`, `"range_end":"Yh=="`, `"range_end":"Yg==\n"`, `"range_end":"Y g=="`, `"range_end":"Yg==Yg=="`,
		`"range_end":"_-_-"`, `"range_end":"/+_-"`, `"range_end":"!"`, `"range_end":1234`, `"range_end":true`, `"range_end":""`, `"range_end":null`,
		`"revision":99999`,
	} {
		v["json: range with "+fields] = p.post("/v3/kv/range", `{"key":"YQ==",`+fields+"}")
	}
	for _, body := range []string{"", " ", "{}", "null", "[]", "1", `"a"`, key + key, key + " a", "\ufeff" + key, `{key:"YQ=="}`, `{"key":"YQ==",}`, `{"k\u0065y":"YQ=="}`} {
		name, _ := json.Marshal(body) // strings can always be encoded
		v["json: body "+strings.ReplaceAll(string(name), "\ufeff", "BOM")] = p.post("/v3/kv/range", body)
	}
	for _, call := range []string{
		`kv/txn {"compare":[{"key":"YQ==","target":"VALUE","value":"+/+/"}],"success":[{"requestRange":{"key":"YQ=="}}]}`,
		`kv/txn {"compare":[{"key":"YQ==","target":"value","value":"+/+/"}]}`,
		`kv/txn {"compare":[{"key":"YQ==","version":1,"value":""}]}`, `kv/txn {"compare":[{"key":"YQ==","version":null,"value":""}]}`,
		`kv/txn {"compare":null}`, `kv/txn {"compare":[null]}`, `kv/txn {"compare":{}}`, `kv/txn {"success":[{}]}`,
		`lease/grant {"ID":"7","TTL":600}`, `lease/grant {"ID":7,"TTL":600}`, `lease/timetolive {"ID":7,"keys":true}`, `lease/timetolive {"id":7}`,
		`lease/revoke {"ID":8}`, `auth/role/add {"name":1}`, `auth/role/add {"name":"é<\u2028"}`, `auth/role/list {}`, `auth/role/add {"name":"\ud800"}`,
		`auth/role/get {"role":"none"}`, `cluster/member/remove {"ID":-1}`, `cluster/member/remove {"ID":"18446744073709551615"}`,
		`election/leader {"name":"YQ=="}`, `maintenance/snapshot {}`,
	} {
		path, body, _ := strings.Cut(call, " ")
		if path == "maintenance/snapshot" {
			v["json: "+call] = p.send(request("POST /v3/"+path, body), 1, oneLine)
		} else {
			v["json: "+call] = p.post("/v3/"+path, body)
		}
	}
	for name, size := range map[string]int{"1 MiB": 1 << 20, "1.6 MiB": 1600 << 10, "3 MiB": 3 << 20} {
		v["json: put of "+name] = p.post("/v3/kv/put", `{"key":"Yw==","value":"`+strings.Repeat("AAAA", size/3)+`"}`)
	}
	v["json: large response"] = p.post("/v3/kv/range", `{"key":"Yw=="}`)
}

func probeAuth(t *testing.T, v matrix.Verdicts, p port) {
	const root = `{"name":"root","user":"root","role":"root","password":"a"}`
	for _, path := range strings.Fields("user/add role/add user/grant enable") {
		v["auth: "+path] = p.post("/v3/auth/"+path, root)
	}
	var failure map[string]any
	p.decode(t, "/v3/kv/range", key, &failure)
	v["json: fields of an error"] = fmt.Sprint(slices.Sorted(maps.Keys(failure)))
	var login struct{ Token string }
	p.decode(t, "/v3/auth/authenticate", root, &login)
	for _, header := range []string{"A: b", "Authorization: TOKEN", "Authorization: Bearer TOKEN", "Authorization: a.1", "Grpc-Metadata-Token: TOKEN", "Token: TOKEN"} {
		v["auth: range with "+header] = p.post("/v3/kv/range", key, strings.Replace(header, "TOKEN", login.Token, 1))
	}
	v["auth: error before the first message"] = p.post("/v3/maintenance/snapshot", "{}")
	v["auth: watch"] = p.send(request("POST /v3/watch", watch), 1, oneLine)
	for _, header := range []string{"A: b", "Sec-WebSocket-Protocol: Bearer, TOKEN", "Sec-WebSocket-Protocol: Bearer, a.1", "Cookie: a=b; token=TOKEN", "Authorization: TOKEN"} {
		name, value, _ := strings.Cut(strings.Replace(header, "TOKEN", login.Token, 1), ": ")
		v["auth: WebSocket with "+header] = p.converse("/v3/watch", http.Header{name: {value}}, watch, receive)
	}
}

func (p port) decode(t *testing.T, path, body string, into any) {
	response, err := http.Post(string(p)+path, "", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(into); err != nil {
		t.Fatal(err)
	}
}
