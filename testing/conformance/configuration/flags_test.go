package configuration

import (
	"flag"
	"fmt"
	"maps"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

// texts has values for each flag that is not a number, a duration or a boolean. The first is valid.
// TestSettings has the values that depend on other flags.
var texts = map[string][]string{
	"name": {"default"}, "data-dir": {"data", "a b/ü/", ""}, "wal-dir": {"wal", ""},
	"listen-peer-urls":            {"http://localhost:2380", "", "http://127.0.0.1:2380", "localhost:2380"},
	"listen-client-urls":          {"http://localhost:2379", ""},
	"listen-client-http-urls":     {"", "http://localhost:2379"},
	"listen-metrics-urls":         {"", "http://localhost:2379"},
	"initial-advertise-peer-urls": {"http://localhost:2380", ""},
	"advertise-client-urls":       {"http://localhost:2379", "", "http://localhost:2379, http://localhost:2379", "http://localhost"},
	"initial-cluster":             {"default=http://localhost:2380", ",default=http://localhost:2380,,", "other=http://localhost:2380"},
	"initial-cluster-state":       {"new", "existing", "old"}, "initial-cluster-token": {"token", ""},
	"auto-compaction-mode":      {"periodic", "revision", "hourly"},
	"auto-compaction-retention": {"1", "5m", "", "0", "1000000", "1ns", "1d", "-1"},
	"auth-token":                {"simple", "simple,ttl=1m", "jwt", ""}, "metrics": {"extensive", "", "all"},
	"cors": {"*", "http://example.org:80"}, "host-whitelist": {"*", "127.0.0.1,example.org"},
	"logger": {"zap", "capnslog"}, "log-level": {"warn", "debug", "ERROR", "dpanic", "", "warning"},
	"log-format": {"json", "console", "", "xml"}, "log-outputs": {"stderr", "stdout,file.log", "default", "/missing/file.log"},
	"log-rotation-config-json": {"{}"}, "feature-gates": {"InitialCorruptCheck=true", "AllBeta=false", "", "Unknown=true"},
	"backend-bbolt-freelist-type": {"array", ""}, "v2-deprecation": {"write-only"},
	"distributed-tracing-address": {"localhost:4317"}, "distributed-tracing-service-name": {"etcd"}, "distributed-tracing-instance-id": {"a"},
	"discovery": {"", "http://localhost:1"}, "discovery-proxy": {""}, "discovery-fallback": {"exit"},
	"discovery-srv": {"", "not..valid"}, "discovery-srv-name": {""}, "discovery-token": {"", "token"}, "discovery-endpoints": {"localhost:1"},
	"discovery-cert": {"cert.pem"}, "discovery-key": {"key.pem"}, "discovery-cacert": {"cert.pem"}, "discovery-user": {"a"}, "discovery-password": {"a"},
	"cert-file": {""}, "key-file": {""}, "client-cert-file": {""}, "client-key-file": {""}, "trusted-ca-file": {"cert.pem", ""},
	"peer-cert-file": {""}, "peer-key-file": {""}, "peer-client-cert-file": {""}, "peer-client-key-file": {""}, "peer-trusted-ca-file": {"cert.pem", ""},
	"client-crl-file": {""}, "peer-crl-file": {""}, "client-cert-allowed-hostname": {"a"}, "peer-cert-allowed-cn": {"a", ""}, "peer-cert-allowed-hostname": {""},
	"cipher-suites": {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"}, "tls-min-version": {"TLS1.2", "", "TLS1.1"}, "tls-max-version": {"TLS1.3", ""},
}

// A spelling turns a flag and a value into an input.
type spelling func(name, value string) input

func argument(name, value string) input {
	return input{name: "--" + name + "=" + value, flag: name, args: []string{"--" + name + "=" + value}}
}

func twoWords(name, value string) input {
	return input{name: "-" + name + " " + value, flag: name, args: []string{"-" + name, value}}
}

func variable(name, value string) input {
	setting := "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_")) + "=" + value
	return input{name: setting, flag: name, env: []string{setting}}
}

func fileKey(name, value string) input {
	return input{name: "file " + name + ":" + value, flag: name, file: name + ": " + value + "\n"}
}

// groups returns inputs for all of the oracle's flags and keys. A group sets each flag at most once.
func groups(t *testing.T) map[string][]input {
	all := map[string][]input{}
	flags := flag.NewFlagSet("etcd", flag.PanicOnError)
	embed.NewConfig().AddFlags(flags)
	help := must(exec.Command(string(member.Oracle(t)), "--help").Output())
	for _, match := range regexp.MustCompile(`(?m)^ +--([a-z0-9-]+)`).FindAllSubmatch(help, -1) {
		if name := string(match[1]); flags.Lookup(name) == nil {
			flags.String(name, "", "")
		}
	}
	keys := map[string]bool{}
	for field := range reflect.TypeFor[embed.Config]().Fields() {
		key := field.Tag.Get("json")
		keys[key] = true
		if flags.Lookup(key) == nil && !slices.Contains([]string{"", "-", "grpc-additional-server-options"}, key) && !strings.Contains(everyKey, key+":") {
			t.Errorf("no input has the key %s", key)
		}
	}
	flags.VisitAll(func(f *flag.Flag) {
		add := func(kind string, spell spelling, values ...string) {
			for i, value := range values {
				// The oracle has no verdict for a request size of 0.
				if in := spell(f.Name, value); (in.file == "" || keys[f.Name]) && !(f.Name == "max-request-bytes" && value == "0") {
					all[fmt.Sprint(kind, i)] = append(all[fmt.Sprint(kind, i)], in)
				}
			}
		}
		add("empty variable", variable, "")
		add("null", fileKey, "~")
		switch kind := reflect.TypeOf(f.Value).String(); {
		case strings.Contains(kind, "int"):
			n := must(strconv.ParseUint(f.DefValue, 10, 64))
			if n == 0 {
				n = 1 << 24
			}
			decimal, hex, octal, float := fmt.Sprint(n), fmt.Sprintf("%#x", n), fmt.Sprintf("%#o", n), strconv.FormatFloat(float64(n), 'e', -1, 64)
			add("argument", argument, hex, octal, fmt.Sprintf("0x_%X", n), "0", "-1", fmt.Sprint(int64(1)<<40), "", float, "18446744073709551616")
			add("words", twoWords, decimal)
			add("variable", variable, decimal, float)
			add("file", fileKey, decimal, float, hex, octal+"_", "1.5")
		case kind == "*flag.durationValue":
			d := max(must(time.ParseDuration(f.DefValue)), 100*time.Millisecond)
			add("argument", argument, d.String(), "+1h0.5m", "1500000µs", "0", "-1s", "2562047h", "", "5", "2562048h")
			add("words", twoWords, d.String())
			add("variable", variable, d.String(), "1e+09")
			add("file", fileKey, fmt.Sprint(int64(d)), fmt.Sprintf("%e", float64(d)), fmt.Sprintf("%#x", int64(d)), "1_000_000_000", "soon")
		case kind == "*flag.boolValue":
			same, other := []string{"false", "F", "0", "False", "no", "Off"}, "true"
			if f.DefValue == "true" {
				same, other = []string{"true", "T", "1", "True", "yes", "On"}, "false"
			}
			add("argument", argument, same[0], same[1], same[2], other, same[3], strings.ToUpper(same[0]), "", same[4])
			add("variable", variable, same[3], same[4])
			add("file", fileKey, same[0], same[4], same[5], same[4][:1], "maybe")
		case texts[f.Name] == nil:
			t.Errorf("no input has the flag --%s", f.Name)
		default:
			add("text", argument, texts[f.Name]...)
			if valid := texts[f.Name][0]; valid != "" {
				add("words", twoWords, valid)
				add("variable", variable, valid)
				if !slices.Contains([]string{"log-outputs", "cipher-suites"}, f.Name) { // lists, which everyKey has
					add("file", fileKey, strconv.Quote(valid))
				}
			}
		}
	})
	return all
}

// TestFlags starts a member with many inputs at once, because most of them must not change anything.
func TestFlags(t *testing.T) {
	all := groups(t)
	for _, group := range slices.Sorted(maps.Keys(all)) {
		t.Run(group, func(t *testing.T) {
			var expected matrix.Verdicts
			matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
				// Inputs with the same verdict from etcd are likely to need only one start of Balsa.
				batches := map[string][]input{}
				for _, in := range all[group] {
					if verdict, ok := expected[in.name]; ok || expected == nil {
						batches[verdict] = append(batches[verdict], in)
					}
				}
				verdicts := matrix.Verdicts{}
				for _, batch := range batches {
					bisect(t, program, batch, verdicts)
				}
				if expected == nil {
					maps.DeleteFunc(verdicts, func(_, verdict string) bool { return verdict == crashed })
					expected = verdicts
				}
				return verdicts
			})
		})
	}
}

// bisect splits a batch until the verdict of each input is known.
func bisect(t *testing.T, program member.Program, batch []input, verdicts matrix.Verdicts) {
	if len(batch) == 0 {
		return
	}
	combined := input{name: fmt.Sprintf("%s (%d)", batch[0].name, len(batch))}
	for _, in := range batch {
		combined.args, combined.env, combined.file = append(combined.args, in.args...), append(combined.env, in.env...), combined.file+in.file
	}
	verdict, log := run(t, program, combined)
	var rest []input
	for _, in := range batch {
		// Balsa reports all malformed values together, and etcd reports one.
		malformed := fmt.Sprintf(`--%[1]s is [^;\n]*; it must be|value "[^"]*" for (flag )?-%[1]s: |Config\.%[1]s of type`, in.flag)
		isNamed := verdict == rejected && regexp.MustCompile(malformed).MatchString(log)
		if verdict == starts || len(batch) == 1 || isNamed {
			verdicts[in.name] = verdict
		} else {
			rest = append(rest, in)
		}
	}
	if len(rest) == len(batch) {
		bisect(t, program, rest[:len(rest)/2], verdicts)
		rest = rest[len(rest)/2:]
	}
	bisect(t, program, rest, verdicts)
}
