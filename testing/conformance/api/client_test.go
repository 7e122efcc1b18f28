package api

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	_ "go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	_ "go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"balsa/conformance/member"
)

// A client sends requests in protobuf's text format, and describes responses without the values that vary between runs.
type client struct {
	t          *testing.T
	url        string
	connection *grpc.ClientConn
	headers    []string          // pairs of gRPC metadata
	timeout    time.Duration     // of one request
	base       int64             // revisions are described relative to this one
	names      map[string]string // placeholders such as $self, and their values
}

func connect(t *testing.T, m *member.Member) *client {
	connection, err := grpc.NewClient(strings.TrimPrefix(m.ClientURL, "http://"),
		grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(1<<30)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { connection.Close() })
	return &client{t: t, url: m.ClientURL, connection: connection, timeout: 30 * time.Second,
		names: map[string]string{"$peer": m.PeerURL, "$added": "5", "$host": "127.1.0.0"}}
}

func (c *client) with(headers ...string) *client {
	other := *c
	other.headers = headers
	return &other
}

// method returns the method with a name such as KV/Put.
func method(name string) protoreflect.MethodDescriptor {
	for _, prefix := range []string{"etcdserverpb.", "v3lockpb.", "v3electionpb."} {
		found, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(prefix + strings.Replace(name, "/", ".", 1)))
		if err == nil {
			return found.(protoreflect.MethodDescriptor)
		}
	}
	panic("unknown method " + name)
}

func (c *client) parse(m protoreflect.MethodDescriptor, text string) proto.Message {
	for offset := int64(-2); offset <= 9; offset++ {
		text = strings.ReplaceAll(text, fmt.Sprintf("$r%+d", offset), fmt.Sprint(c.base+offset))
	}
	for name, value := range c.names {
		text = strings.ReplaceAll(text, name, value)
	}
	request := dynamicpb.NewMessage(m.Input())
	if err := prototext.Unmarshal([]byte(repeat(text)), request); err != nil {
		c.t.Fatalf("%s: %v", text, err)
	}
	return request
}

// repeat expands each <<COUNT*TEXT>>, in which # is the number of the repetition.
func repeat(text string) string {
	before, rest, found := strings.Cut(text, "<<")
	if !found {
		return text
	}
	inner, after, _ := strings.Cut(rest, ">>")
	digits, part, _ := strings.Cut(inner, "*")
	count, _ := strconv.Atoi(digits)
	var all strings.Builder
	for i := range count {
		all.WriteString(strings.ReplaceAll(part, "#", strconv.Itoa(i)))
	}
	return before + all.String() + repeat(after)
}

type stream struct {
	grpc.ClientStream
	method protoreflect.MethodDescriptor
	cancel func()
}

func (c *client) open(m protoreflect.MethodDescriptor) (*stream, error) {
	ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), c.headers...), c.timeout)
	opened, err := c.connection.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true},
		fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name()))
	if err != nil {
		cancel()
	}
	return &stream{opened, m, cancel}, err
}

func (s *stream) receive() (proto.Message, error) {
	response := dynamicpb.NewMessage(s.method.Output())
	return response, s.RecvMsg(response)
}

// call returns the first response to a request.
func (c *client) call(name, text string) (proto.Message, error) {
	s, err := c.open(method(name))
	if err != nil {
		return nil, err
	}
	defer s.cancel()
	_ = s.SendMsg(c.parse(s.method, text)) // receive reports the failure
	if !s.method.IsStreamingClient() {
		_ = s.CloseSend()
	}
	return s.receive()
}

// must stores the response to a request that has to succeed.
func (c *client) must(name, text string, into proto.Message) {
	response, err := c.call(name, text)
	if err != nil {
		c.t.Fatalf("%s %s: %v", name, text, err)
	}
	if into != nil {
		encoded, _ := proto.Marshal(response)
		_ = proto.Unmarshal(encoded, into)
	}
}

// callJSON is like call, but uses the gateway. An error's text starts with the HTTP status.
func (c *client) callJSON(path, name, text string) (proto.Message, error) {
	body, _ := protojson.Marshal(c.parse(method(name), text))
	request, _ := http.NewRequest("POST", c.url+"/v3/"+path, bytes.NewReader(body))
	if len(c.headers) > 0 {
		request.Header.Set("Authorization", c.headers[1])
	}
	result, err := (&http.Client{Timeout: c.timeout}).Do(request)
	if err != nil {
		return nil, status.Error(codes.Unavailable, "no HTTP response")
	}
	defer result.Body.Close()
	body, _ = io.ReadAll(result.Body)
	if result.StatusCode != http.StatusOK {
		var failure struct {
			Code    codes.Code
			Message string
		}
		_ = json.Unmarshal(body, &failure) // any other body differs from etcd's
		return nil, status.Errorf(max(failure.Code, codes.Canceled), "HTTP %d %s", result.StatusCode, failure.Message)
	}
	response := dynamicpb.NewMessage(method(name).Output())
	return response, protojson.Unmarshal(body, response)
}

func (c *client) describe(response proto.Message, err error) string {
	if err != nil {
		s := status.Convert(err)
		return fmt.Sprintf("%s %q", s.Code(), c.anonymize(s.Message()))
	}
	text := "{" + c.fields(response.ProtoReflect()) + "}"
	if len(text) > 600 {
		return fmt.Sprintf("%.80s... with checksum %x", text, crc32.ChecksumIEEE([]byte(text)))
	}
	return text
}

func (c *client) anonymize(text string) string {
	text = strings.NewReplacer(c.names["$peer"], "$peer", c.url, "$client", c.names["$host"], "$host").Replace(text)
	return randomLease.ReplaceAllString(text, "/random")
}

var randomLease = regexp.MustCompile(`/[0-9a-f]{12,16}`)

// These fields describe a member or its storage. Only their presence is compared.
var varying = strings.Fields(`cluster_id member_id raft_term token hash dbSize dbSizeInUse dbSizeQuota raftIndex raftTerm
	raftAppliedIndex blob authRevision`)

func (c *client) fields(message protoreflect.Message) string {
	var parts []string
	all := message.Descriptor().Fields()
	for i := range all.Len() {
		field := all.Get(i)
		name := string(field.Name())
		switch {
		case !message.Has(field), name == "remaining_bytes":
		case slices.Contains(varying, name), name == "TTL" && message.Descriptor().Name() == "LeaseTimeToLiveResponse" && message.Get(field).Int() > 0:
			parts = append(parts, name)
		case field.IsList():
			var elements []string
			for list, j := message.Get(field).List(), 0; j < list.Len(); j++ {
				elements = append(elements, c.value(field, list.Get(j)))
			}
			if name == "members" || name == "keys" || name == "alarms" { // ordered by ID, or not at all
				slices.Sort(elements)
			}
			if len(elements) > 10 {
				elements = []string{fmt.Sprint(len(elements), " elements")}
			}
			parts = append(parts, name+":["+strings.Join(elements, " ")+"]")
		default:
			parts = append(parts, name+":"+c.value(field, message.Get(field)))
		}
	}
	return strings.Replace(strings.Join(parts, " "), "cluster_id member_id ", "ids ", 1)
}

func (c *client) value(field protoreflect.FieldDescriptor, value protoreflect.Value) string {
	name := string(field.Name())
	switch field.Kind() {
	case protoreflect.MessageKind:
		return "{" + c.fields(value.Message()) + "}"
	case protoreflect.BytesKind:
		if len(value.Bytes()) > 40 {
			return fmt.Sprint(len(value.Bytes()), " bytes")
		}
		return strconv.Quote(c.anonymize(string(value.Bytes())))
	case protoreflect.Uint64Kind:
		if value.String() == c.names["$self"] {
			return "$self"
		}
	case protoreflect.Int64Kind:
		if (strings.HasSuffix(name, "revision") || name == "rev") && value.Int() > 0 && value.Int() < 1e9 {
			return fmt.Sprintf("r%+d", value.Int()-c.base)
		}
	}
	text := c.anonymize(value.String())
	if name == "errors" {
		// Go's protobuf separates fields with one space or two, depending on the build of etcd.
		text = strings.Replace(text, "  alarm:", " alarm:", 1)
	}
	if _, err := strconv.ParseUint(text, 10, 64); err == nil && len(text) > 11 && (name == "ID" || name == "lease") && text != "9223372036854775807" {
		return "random"
	}
	return text
}

// identify defines $self.
func (c *client) identify() *client {
	var response pb.StatusResponse
	c.must("Maintenance/Status", "", &response)
	c.names["$self"] = fmt.Sprint(response.Header.MemberId)
	return c
}
