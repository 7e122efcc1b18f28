// Package api compares the responses to valid, invalid and extreme requests, in every state of a member.
package api

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/reflect/protoreflect"

	"balsa/conformance/matrix"
	"balsa/conformance/member"
)

var flags = []string{"--bcrypt-cost=4"}

// A sample is a valid request for a method.
type sample struct{ method, path, text string }

func lines(t *testing.T, file string) (all []string) {
	text, err := os.ReadFile(os.Getenv("CONFORMANCE_SOURCES") + "/api/testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if line = strings.Join(strings.Fields(line), " "); line != "" && line[0] != '#' {
			all = append(all, line)
		}
	}
	return all
}

func samples(t *testing.T) (all []sample) {
	for _, line := range lines(t, "methods.txt") {
		words := strings.SplitN(line+" ", " ", 3)
		all = append(all, sample{words[0], words[1], strings.TrimSpace(words[2])})
	}
	return all
}

// reset restores the state that testdata/methods.txt describes, so that one difference does not cause others.
func (c *client) reset(service string) {
	var list pb.LeaseLeasesResponse
	var members pb.MemberListResponse
	var alarms pb.AlarmResponse
	var users pb.AuthUserListResponse
	var roles pb.AuthRoleListResponse
	c.must("Maintenance/Alarm", "", &alarms)
	for _, alarm := range alarms.Alarms {
		c.must("Maintenance/Alarm", fmt.Sprintf("action:DEACTIVATE memberID:%d alarm:%d", alarm.MemberID, alarm.Alarm), nil)
	}
	c.must("Lease/LeaseLeases", "", &list)
	for _, lease := range list.Leases {
		_, _ = c.call("Lease/LeaseRevoke", fmt.Sprint("ID:", lease.ID)) // it may have expired
	}
	switch service {
	case "Auth":
		c.must("Auth/UserList", "", &users)
		c.must("Auth/RoleList", "", &roles)
		for _, name := range users.Users {
			c.must("Auth/UserDelete", fmt.Sprintf("name:%q", name), nil)
		}
		for _, name := range roles.Roles {
			c.must("Auth/RoleDelete", fmt.Sprintf("role:%q", name), nil)
		}
		c.addUser("u", "r")
	case "Cluster":
		c.must("Cluster/MemberList", "linearizable:true", &members)
		for _, m := range members.Members {
			if m.IsLearner {
				c.must("Cluster/MemberRemove", fmt.Sprint("ID:", m.ID), nil)
			}
		}
	}
	var deleted pb.DeleteRangeResponse
	c.must("KV/DeleteRange", `key:'\0' range_end:'\0'`, &deleted)
	c.base = deleted.Header.Revision + 1
	// etcd cannot add a member at the URL of one that it removed in the same second.
	c.names["$host"] = fmt.Sprintf("127.1.%d.%d", c.base/256, c.base%256)
	c.must("Lease/LeaseGrant", "ID:7 TTL:600", nil)
	c.must("KV/Put", "key:'a' value:'1'", nil)
	c.must("KV/Put", "key:'b' value:'3' lease:7", nil)
	c.must("KV/Put", "key:'a' value:'2'", nil)
	c.must("KV/Compact", "revision:$r+0 physical:true", nil)
}

func (c *client) addUser(user, role string) {
	c.must("Auth/RoleAdd", "name:'"+role+"'", nil)
	c.must("Auth/RoleGrantPermission", "name:'"+role+"' perm{permType:READ key:'a'}", nil)
	c.must("Auth/UserAdd", "name:'"+user+"' password:'p'", nil)
	c.must("Auth/UserGrantRole", "user:'"+user+"' role:'"+role+"'", nil)
}

// isolated compares the verdicts of inputs, each of which runs in the same initial state. An input is left out if the
// oracle has no verdict for it, but must not stop the server under test.
func isolated(t *testing.T, inputs []string, run func(*client, string) string) {
	uncompared := map[string]bool{}
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		verdicts := matrix.Verdicts{}
		m := member.StartCluster(t, program, 1, flags...)[0]
		c := connect(t, m).identify()
		for _, input := range inputs {
			c.reset(input[:strings.Index(input, "/")])
			verdict := run(c, input)
			if _, err := c.call("Maintenance/Status", ""); err != nil {
				if program != member.Oracle(t) {
					t.Fatalf("%s stopped the server: %v", input, err)
				}
				uncompared[input] = true
				m = member.StartCluster(t, program, 1, flags...)[0]
				c = connect(t, m).identify()
			}
			if !uncompared[input] {
				verdicts[strings.TrimPrefix(t.Name()[:strings.Index(t.Name(), "/")], "Test")+": "+input] = verdict
			}
		}
		return verdicts
	})
}

// script runs steps separated by " | ". A step is a request, "send REQUEST" for the last stream opened, or "receive".
// The verdict is the response to the last request and to each "receive".
func script(c *client, input string) string {
	var verdicts []string
	var open *stream
	steps := strings.Split(input, " | ")
	for i, step := range steps {
		name, text, _ := strings.Cut(step, " ")
		switch {
		case name == "receive":
			verdicts = append(verdicts, c.describe(open.receive()))
		case name == "close":
			_ = open.CloseSend()
		case name == "send":
			_ = open.SendMsg(c.parse(open.method, text))
		case i == len(steps)-1:
			verdicts = append(verdicts, c.describe(c.call(name, text)))
		case method(name).IsStreamingServer():
			open, _ = c.open(method(name))
			defer open.cancel()
			_ = open.SendMsg(c.parse(open.method, text))
		default:
			response, err := c.call(name, text)
			if err != nil {
				verdicts = append(verdicts, c.describe(nil, err))
			} else if added := response.ProtoReflect(); name == "Cluster/MemberAdd" {
				m := added.Get(added.Descriptor().Fields().ByName("member")).Message()
				c.names["$added"] = m.Get(m.Descriptor().Fields().ByName("ID")).String()
			}
		}
	}
	return strings.Join(verdicts, " ")
}

func TestScript(t *testing.T) { isolated(t, lines(t, "scripts.txt"), script) }

// extremes returns the sample, and variants of it in which one field has an extreme value.
func extremes(s sample) []string {
	all := []string{strings.TrimSpace(s.method + " " + s.text)}
	if s.text != "" && s.method != "Watch/Watch" { // an empty watch request has no response
		all = append(all, s.method)
	}
	words := strings.Fields(s.text)
	fields := method(s.method).Input().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		values := map[protoreflect.Kind][]string{
			protoreflect.Int64Kind:  {"0", "-1", "1", "-9223372036854775808", "9223372036854775807"},
			protoreflect.Uint64Kind: {"0", "18446744073709551615"},
			protoreflect.EnumKind:   {"0", "1", "2", "99", "-1"},
			protoreflect.BoolKind:   {"true"},
			protoreflect.BytesKind:  {`''`, `'\0'`, `'\377'`},
			protoreflect.StringKind: {`''`, `'\0'`, `'é/'`, `'<<100*x>>'`},
		}[field.Kind()]
		for _, value := range values {
			variant := []string{s.method}
			for _, word := range words {
				if !strings.HasPrefix(word, string(field.Name())+":") {
					variant = append(variant, word)
				}
			}
			all = append(all, strings.Join(append(variant, fmt.Sprint(field.Name(), ":", value)), " "))
		}
	}
	return all
}

func TestExtreme(t *testing.T) {
	var inputs []string
	for _, s := range samples(t) {
		inputs = append(inputs, extremes(s)...)
	}
	isolated(t, inputs, script)
}

func TestGateway(t *testing.T) {
	var inputs []string
	paths := map[string]string{}
	for _, s := range samples(t) {
		if paths[s.method] = s.path; !method(s.method).IsStreamingServer() {
			inputs = append(inputs, extremes(s)[:min(2, len(extremes(s)))]...)
		}
	}
	isolated(t, inputs, func(c *client, input string) string {
		name, text, _ := strings.Cut(input, " ")
		return c.describe(c.callJSON(paths[name], name, text))
	})
}

// outcome describes only whether a request succeeds, since the requests in one state may affect each other.
func outcome(c *client, s sample) string {
	response, err := c.call(s.method, s.text)
	if err != nil {
		return c.describe(nil, err)
	}
	if _, reason, canceled := strings.Cut(c.describe(response, nil), "cancel_reason:"); canceled {
		return reason
	}
	return "OK"
}

func TestRestricted(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		verdicts := matrix.Verdicts{}
		for _, alarm := range []string{"NOSPACE", "CORRUPT"} {
			c := connect(t, member.StartCluster(t, program, 1, flags...)[0]).identify()
			c.reset("Auth")
			c.must("Maintenance/Alarm", "action:ACTIVATE memberID:$self alarm:"+alarm, nil)
			for _, s := range samples(t) {
				verdicts["Alarm "+alarm+": "+s.method] = outcome(c, s)
			}
		}
		c := connect(t, member.StartCluster(t, program, 1, flags...)[0]).identify()
		c.reset("Auth")
		c.addUser("root", "root")
		c.must("Auth/AuthEnable", "", nil)
		var login pb.AuthenticateResponse
		c.must("Auth/Authenticate", "name:'u' password:'p'", &login)
		for _, s := range samples(t) {
			verdicts["Anonymous: "+s.method] = outcome(c, s)
			verdicts["Invalid token: "+s.method] = outcome(c.with("token", "x.1"), s)
			verdicts["Reader: "+s.method] = outcome(c.with("token", login.Token), s)
		}
		return verdicts
	})
}

func TestLearner(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		leader := member.StartCluster(t, program, 1, flags...)[0]
		learner := member.New(t, program, "learner", flags...)
		first := connect(t, leader)
		first.reset("Auth")
		first.must("Cluster/MemberAdd", "isLearner:true peerURLs:'"+learner.PeerURL+"'", nil)
		learner.Flags = append(learner.Flags, "--initial-cluster-state=existing", "--initial-cluster=m0="+leader.PeerURL+",learner="+learner.PeerURL)
		learner.Start()
		learner.AwaitHealthy()
		c := connect(t, learner).identify()
		c.base = first.base
		verdicts := matrix.Verdicts{"Learner: serializable KV/Range": outcome(c, sample{"KV/Range", "", "key:'a' serializable:true"})}
		for _, s := range samples(t) {
			verdicts["Learner: "+s.method] = outcome(c, s)
		}
		return verdicts
	})
}

var unavailable = regexp.MustCompile(`^Unavailable|^DeadlineExceeded|request timed out`)

func TestNoQuorum(t *testing.T) {
	matrix.Compare(t, func(t *testing.T, program member.Program) matrix.Verdicts {
		members := member.StartCluster(t, program, 3, flags...)
		c := connect(t, members[0]).identify()
		c.reset("Auth")
		members[1].Stop(syscall.SIGKILL)
		members[2].Stop(syscall.SIGKILL)
		member.Await(t, "the member to have no leader", func() bool {
			response, err := c.call("Maintenance/Status", "")
			return err == nil && strings.Contains(c.describe(response, nil), "no leader")
		})
		c.timeout = 15 * time.Second
		verdicts, lock := matrix.Verdicts{}, sync.Mutex{}
		probe := func(state string, c *client) {
			var calls sync.WaitGroup
			for _, s := range append(samples(t), sample{"KV/Range", "serializable", "key:'a' serializable:true"}) {
				calls.Go(func() {
					verdict := outcome(c, s)
					lock.Lock()
					defer lock.Unlock()
					verdicts[state+": "+s.path] = verdict
				})
			}
			calls.Wait()
		}
		probe("No leader, required", c.with("hasleader", "true"))
		probe("No leader", c)

		members[0].Stop(syscall.SIGKILL)
		members[0].Start()
		member.Await(t, "the client port", members[0].Listening)
		starting := connect(t, members[0])
		starting.names, starting.timeout = c.names, 10*time.Second
		probe("Starting", starting)
		for name, verdict := range verdicts {
			// Whether a request times out in the client or in the server is a matter of timing.
			if !strings.Contains(name, "required") && unavailable.MatchString(verdict) {
				verdicts[name] = "unavailable"
			}
		}
		return verdicts
	})
}
