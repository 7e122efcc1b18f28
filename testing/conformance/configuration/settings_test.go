package configuration

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

// everyKey has the keys that are lists or sections, or that are missing from embed.Config.
const everyKey = `
Name: a
listen-peer-urls: https://127.0.0.1:2380
initial-advertise-peer-urls: https://127.0.0.1:2380
listen-client-urls: https://127.0.0.1:2379
advertise-client-urls: https://127.0.0.1:2379
listen-client-http-urls:
enable-grpc-gateway: false # etcd's gateway fails with allowed-hostname
cors: '*'
host-whitelist: '*'
feature-gates: InitialCorruptCheck=true
log-outputs: [stderr]
cipher-suites: [TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256]
quota-backend-bytes: 8.589934592e+09
auto-compaction-retention: '1'
unknown-key: {a: b}
socket-options: {reuse-port: true, reuse-address: true}
discovery-config: {token: '', endpoints: []}
client-transport-security: &tls
  cert-file: cert.pem
  key-file: key.pem
  client-cert-file: cert.pem
  client-key-file: key.pem
  client-cert-auth: yes
  trusted-ca-file: cert.pem
  auto-tls: false
  allowed-cn:
  allowed-hostname: [127.0.0.1]
  skip-client-san-verification: false
peer-transport-security: *tls
`

const (
	advertised = " --advertise-client-urls=http://127.0.0.1:2379"
	mutualTLS  = " --advertise-client-urls=https://127.0.0.1:2379 --cert-file=cert.pem --key-file=key.pem --trusted-ca-file=cert.pem --client-cert-auth"
	moved      = "--name=a --listen-peer-urls=http://127.0.0.1:2390 --initial-advertise-peer-urls=http://127.0.0.1:2390"
)

// line returns an input from words, of which those that start with a capital letter are variables.
func line(name, words string) input {
	in := input{name: name}
	for word := range strings.FieldsSeq(words) {
		if word[0] >= 'A' && word[0] <= 'Z' {
			in.env = append(in.env, word)
		} else {
			in.args = append(in.args, word)
		}
	}
	return in
}

func (in input) then(also func(*member.Member, *grpc.ClientConn) string) input {
	in.also = also
	return in
}

func (in input) after(words string) input {
	in.before = strings.Fields(words)
	return in
}

func TestSettings(t *testing.T) {
	compare(t,
		line("unknown flag", "--backend-batch-limt=1"),
		line("boolean as two words", "--pre-vote false"),
		line("repeated, bare and obsolete flags", "--name=a -name b --unsafe-no-fsync -v --force --"),
		line("flag of etcd 3.5", "--experimental-initial-corrupt-check --enable-v2=false"),
		line("size with a unit", "--quota-backend-bytes=100MiB"),
		line("flag and variable", "ETCD_NAME=a --name=b"),
		line("election timeout below 5 heartbeats", "--election-timeout=499"),
		line("revisions as a duration", "--auto-compaction-mode=revision --auto-compaction-retention=1h --election-timeout=50 --heartbeat-interval=10"),
		line("several URLs", `--listen-client-urls=http://192.0.2.1:2379,http://127.0.0.1:2379,http://[::1]:2381 --listen-metrics-urls=http://0.0.0.0:2382
			--advertise-client-urls=http://b_b:2379,http://a:2379,https://[::1]:1 --name=a --listen-peer-urls=http://127.0.0.1:2390,http://127.0.0.1:2380
			--initial-advertise-peer-urls=http://127.0.0.1:2390,http://127.0.0.1:2380`),
		line("peers on any address", "--name=a --listen-peer-urls=http://0.0.0.0:2390"),
		line("clients without advertised URLs", "--listen-client-urls=http://127.0.0.1:2379"),
		line("initial cluster without advertised URLs", "--initial-cluster=default=http://192.0.2.1:2380"),
		line("initial cluster at another host", "--initial-cluster=default=http://192.0.2.1:2380 --initial-advertise-peer-urls=http://127.0.0.1:2380"),
		line("initial cluster with a duplicate URL", "--initial-cluster=default=http://localhost:2380,b=http://localhost:2380"),
		line("http and https on one port", "--listen-client-urls=https://127.0.0.1:2379,http://127.0.0.1:2379"+mutualTLS).then(func(*member.Member, *grpc.ClientConn) string {
			return fmt.Sprint("plain", services("127.0.0.1:2379", nil))
		}),
		line("HTTP port", "--listen-client-http-urls=http://127.0.0.1:2381"+advertised),
		line("probe port beside mutual TLS", `--listen-client-urls=https://127.0.0.1:2379 --listen-client-http-urls=http://127.0.0.1:2381
			--enable-grpc-gateway=false --listen-metrics-urls=https://127.0.0.1:2382`+mutualTLS),
		line("separate client certificates", `--peer-cert-file=cert.pem --peer-key-file=key.pem --peer-client-cert-file=cert.pem --peer-client-key-file=key.pem
			--client-cert-file=cert.pem --client-key-file=key.pem --auto-tls --listen-client-urls=https://127.0.0.1:2379 --advertise-client-urls=https://127.0.0.1:2379
			--enable-grpc-gateway=false`),
		line("request of 48 MiB", "--max-request-bytes=104857600").then(func(_ *member.Member, conn *grpc.ClientConn) string { return write(conn, 1, 48<<20) }),
		line("SIGTERM", "").then(func(m *member.Member, _ *grpc.ClientConn) string {
			m.Stop(syscall.SIGTERM)
			return fmt.Sprint("exit:", m.ExitCode())
		}),
		line("profiling", "--enable-pprof").then(func(*member.Member, *grpc.ClientConn) string {
			return fmt.Sprint("pprof:", serves("127.0.0.1:2379", nil, "/debug/pprof/"))
		}),
		line("JWT with an EC key", "--auth-token=jwt,priv-key=p521.pem,sign-method=ES512,unknown=1 --bcrypt-cost=4").then(logIn),
		line("JWT with an Edwards key", "--auth-token=jwt,priv-key=ed.pem,sign-method=EdDSA --bcrypt-cost=4").then(logIn),
		line("forced cluster without peer flags", "--name=a --force-new-cluster").after(moved),
		line("forced cluster with another peer URL", "--name=a --force-new-cluster --initial-advertise-peer-urls=http://192.0.2.1:2380").after(moved),
		line("restart with other initial flags", "--name=b --data-dir=a.etcd --initial-cluster-state=existing --discovery-srv=not..valid").after(moved),
		input{name: "file replaces flags", file: "# nothing\n", args: []string{"--name=a"}, env: []string{"ETCD_MAX_TXN_OPS=x"}},
		input{name: "file in JSON", file: `{"name": "a", "listen-client-urls": "http://0.0.0.0:2379", "max-txn-ops": 1e+06}`},
		input{name: "file with quoted values", file: "snapshot-count: '10000'\nwatch-progress-notify-interval: 5s\n"},
		input{name: "file with a misspelled TLS key", file: "client-transport-security: {trusted-ca: cert.pem}\n"},
		input{name: "file with discovery", file: "discovery-config: {token: a}\n"},
		input{name: "file with a syntax error", file: "a: b\n c: ["},
	)
}

// TestWrappers has the settings that other projects pass, for a cluster of one member. etcd must accept all of them.
func TestWrappers(t *testing.T) {
	const bitnami = `ETCD_NAME= ETCD_DATA_DIR=data ETCD_LOG_LEVEL=info ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 ETCD_ADVERTISE_CLIENT_URLS=http://127.0.0.1:2379
		ETCD_INITIAL_CLUSTER= ETCD_LISTEN_PEER_URLS= ETCD_AUTO_TLS=false ETCD_CERT_FILE= ETCD_CLIENT_CERT_AUTH=false ETCD_ON_K8S=yes ETCD_CLUSTER_DOMAIN=local
		ETCD_SNAPSHOTS_DIR=/snapshots ETCD_CONF_FILE=etcd.yaml ETCD_DISASTER_RECOVERY=no ETCD_PORT=tcp://10.0.0.1:2379 ETCD_VERSION=3.7.4 `
	const ansible = `ETCD_NAME=a ETCD_DATA_DIR=data ETCD_ADVERTISE_CLIENT_URLS=https://192.0.2.1:2379 ETCD_LISTEN_PEER_URLS=https://192.0.2.1:2380
		ETCD_LISTEN_CLIENT_URLS=https://192.0.2.1:2379,https://127.0.0.1:2379 ETCD_INITIAL_ADVERTISE_PEER_URLS=https://192.0.2.1:2380
		ETCD_INITIAL_CLUSTER=a=https://192.0.2.1:2380 ETCD_INITIAL_CLUSTER_STATE=new ETCD_INITIAL_CLUSTER_TOKEN=k8s_etcd ETCD_ELECTION_TIMEOUT=5000
		ETCD_TRUSTED_CA_FILE=cert.pem ETCD_CERT_FILE=cert.pem ETCD_KEY_FILE=key.pem ETCD_CLIENT_CERT_AUTH=true
		ETCD_PEER_TRUSTED_CA_FILE=cert.pem ETCD_PEER_CERT_FILE=cert.pem ETCD_PEER_KEY_FILE=key.pem ETCD_PEER_CLIENT_CERT_AUTH=True `
	compare(t,
		line("Bitnami, Mayastor and APISIX", bitnami+`ETCD_AUTH_TOKEN=jwt,priv-key=rsa.pem,sign-method=RS256,ttl=10m ETCD_ENABLE_V2=true
			ETCD_QUOTA_BACKEND_BYTES=8589934592 ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=100`).then(logIn),
		line("Kubespray", ansible+"ETCD_METRICS=basic ETCD_HEARTBEAT_INTERVAL=250 ETCD_PROXY=off ETCD_AUTO_COMPACTION_RETENTION=8 ETCD_SNAPSHOT_COUNT=100000"),
		line("Autobase", ansible+"ETCD_HEARTBEAT_INTERVAL=1000 ETCD_INITIAL_ELECTION_TICK_ADVANCE=false ETCD_AUTO_COMPACTION_RETENTION=1 ETCD_TLS_MIN_VERSION=TLS1.2"),
		line("Milvus", `ETCD_AUTO_COMPACTION_MODE=revision ETCD_AUTO_COMPACTION_RETENTION=1000 ETCD_QUOTA_BACKEND_BYTES=4294967296 ETCD_SNAPSHOT_COUNT=50000
			-advertise-client-urls=http://127.0.0.1:2379 -listen-client-urls http://0.0.0.0:2379 --data-dir etcd`),
		line("Debian", "ETCD_NAME=host ETCD_DATA_DIR=default DAEMON_ARGS="),
		line("Vitastor", `-name etcd0 --initial-cluster etcd0=http://localhost:2380 --initial-cluster-state new --max-txn-ops=100000 --max-request-bytes=104857600
			--auto-compaction-retention=10 --auto-compaction-mode=revision`).then(func(_ *member.Member, conn *grpc.ClientConn) string {
			return write(conn, 20_000, 1) + " " + write(conn, 1, 8<<20)
		}),
		line("kubeadm", `--name=a --data-dir=data --listen-client-urls=https://127.0.0.1:2379,https://192.0.2.1:2379 --listen-metrics-urls=http://127.0.0.1:2381
			--listen-peer-urls=https://192.0.2.1:2380 --initial-advertise-peer-urls=https://192.0.2.1:2380 --initial-cluster=a=https://192.0.2.1:2380
			--peer-cert-file=cert.pem --peer-key-file=key.pem --peer-trusted-ca-file=cert.pem --peer-client-cert-auth=true --snapshot-count=10000
			--feature-gates=InitialCorruptCheck=true --watch-progress-notify-interval=5s`+mutualTLS),
		input{name: "file with every key", file: everyKey},
		input{name: "k3s and RKE2", file: `{name: a-1b2c, data-dir: db, advertise-client-urls: 'https://192.0.2.1:2379', listen-metrics-urls: 'http://127.0.0.1:2381',
 listen-client-urls: 'https://127.0.0.1:2379,https://192.0.2.1:2379', listen-client-http-urls: 'https://127.0.0.1:2382',
 listen-peer-urls: 'https://127.0.0.1:2380,https://192.0.2.1:2380', initial-advertise-peer-urls: 'https://192.0.2.1:2380',
 initial-cluster: 'a-1b2c=https://192.0.2.1:2380', initial-cluster-state: new, election-timeout: 5000, heartbeat-interval: 500, snapshot-count: 10000,
 client-transport-security: &tls {cert-file: cert.pem, key-file: key.pem, client-cert-auth: true, trusted-ca-file: cert.pem}, peer-transport-security: *tls,
 logger: zap, log-outputs: [stderr], socket-options: {reuse-address: true, reuse-port: true},
 experimental-initial-corrupt-check: true, experimental-watch-progress-notify-interval: 5000000000}`},
	)
}

func compare(t *testing.T, inputs ...input) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		verdicts := matrix.Verdicts{}
		for _, in := range inputs {
			verdict, log := run(t, program, in)
			if verdicts[in.name] = verdict; verdict == rejected && t.Name() == "TestWrappers/oracle" {
				t.Errorf("etcd rejects %s:\n%s", in.name, log)
			}
		}
		return verdicts
	})
}

// logIn turns authentication on, and reports whether a token is accepted.
func logIn(_ *member.Member, conn *grpc.ClientConn) string {
	ctx, auth := context.Background(), pb.NewAuthClient(conn)
	must(auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: "root", Password: "secret"}))
	must(auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: "root", Role: "root"}))
	must(auth.AuthEnable(ctx, &pb.AuthEnableRequest{}))
	token := must(auth.Authenticate(ctx, &pb.AuthenticateRequest{Name: "root", Password: "secret"})).Token
	_, err := auth.UserList(metadata.AppendToOutgoingContext(ctx, "token", token), &pb.AuthUserListRequest{})
	return fmt.Sprint("token parts:", strings.Count(token, ".")+1, " error:", err)
}

// TestCluster replaces a cluster member by member, and waits for the log lines that Bitnami's scripts wait for.
func TestCluster(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		members := member.StartCluster(t, program, 3)
		a, b := members[0], members[1]
		logs := func(m *member.Member, text string) string {
			member.Await(t, text, func() bool { return !m.Running() || strings.Contains(m.Log(), text) })
			return fmt.Sprint(strings.Contains(m.Log(), text))
		}
		wipe := func(m *member.Member, flags ...string) {
			m.Stop(syscall.SIGTERM)
			must(0, os.RemoveAll(filepath.Join(m.Dir, "data")))
			must(0, os.Remove(filepath.Join(m.Dir, "log")))
			m.Flags = append(m.Flags, flags...)
			m.Start()
		}
		verdicts := matrix.Verdicts{"log of a member": logs(a, "established TCP streaming connection with remote peer")}
		wipe(a)
		verdicts["empty member with the old token"] = logs(a, "has already been bootstrapped")
		wipe(a, "--initial-cluster-token=new")
		verdicts["empty member with a new token"] = logs(a, "cluster ID mismatch")
		wipe(b, "--initial-cluster-token=new")
		a.AwaitHealthy()
		wipe(members[2], "--initial-cluster-token=new")
		members[2].AwaitHealthy()

		conn := dial(strings.TrimPrefix(a.ClientURL, "http://"), nil)
		defer conn.Close()
		for _, each := range must(pb.NewClusterClient(conn).MemberList(t.Context(), &pb.MemberListRequest{Linearizable: true})).Members {
			// etcd rejects a removal during the first seconds of a connection.
			member.Await(t, "the removal", func() bool {
				if each.PeerURLs[0] != b.PeerURL || !b.Running() {
					return true
				}
				_, err := pb.NewClusterClient(conn).MemberRemove(t.Context(), &pb.MemberRemoveRequest{ID: each.ID})
				return err == nil
			})
		}
		verdicts["log of a removed member"] = logs(b, "the member has been permanently removed from the cluster")
		verdicts["exit code of a removed member"] = fmt.Sprint(b.ExitCode())
		return verdicts
	})
}

func TestDiscovery(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		service := member.StartCluster(t, member.Oracle(t), 1)[0]
		conn := dial(strings.TrimPrefix(service.ClientURL, "http://"), nil)
		defer conn.Close()
		must(pb.NewKVClient(conn).Put(t.Context(), &pb.PutRequest{Key: []byte("/_etcd/registry/a/_config/size"), Value: []byte("1")}))
		m := member.New(t, program, "a", "--discovery-token=a", "--discovery-endpoints="+service.ClientURL)
		m.Start()
		member.Await(t, "a start or an exit", func() bool { return !m.Running() || strings.Contains(m.Log(), "ready to serve") })
		return matrix.Verdicts{"discovery service": fmt.Sprint("running:", m.Running())}
	})
}
