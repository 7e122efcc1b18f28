// Package scale holds the clients of testing/conformance/suites/kubernetes-scale.sh, which starts the servers and runs these tests in order.
package scale

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	typed "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

const (
	secrets     = 3000
	secretBytes = 100_000
	timeout     = 2 * time.Minute
)

func name(n int) string { return fmt.Sprintf("secret-%04d", n) }

// payload returns incompressible data that depends only on the name.
func payload(name string) []byte {
	var seed [32]byte
	copy(seed[:], name)
	data := make([]byte, secretBytes)
	_, _ = rand.NewChaCha8(seed).Read(data) // never fails
	return data
}

// noRetries turns a response with an error status into an error. Otherwise, client-go would retry some of them silently.
type noRetries struct{ http.RoundTripper }

func (next noRetries) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := next.RoundTripper.RoundTrip(request)
	if err != nil || response.StatusCode < http.StatusBadRequest {
		return response, err
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body) // only for the message
	return nil, fmt.Errorf("%s: %q", response.Status, body)
}

func connect(t *testing.T) *typed.CoreV1Client {
	api, err := typed.NewForConfig(&rest.Config{
		Host: "https://127.0.0.1:6443", BearerToken: "secret", TLSClientConfig: rest.TLSClientConfig{Insecure: true},
		QPS: -1, DisableCompression: true, ContentConfig: rest.ContentConfig{ContentType: runtime.ContentTypeProtobuf},
		WrapTransport: func(next http.RoundTripper) http.RoundTripper { return noRetries{next} },
	})
	require.NoError(t, err)
	return api
}

// touch changes a Secret, which writes all of it again.
func touch(ctx context.Context, api typed.SecretInterface, n int) (*corev1.Secret, error) {
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {"touched": "%d"}}}`, rand.Int64())
	return api.Patch(ctx, name(n%secrets), types.MergePatchType, patch, metav1.PatchOptions{})
}

// next returns the resource version of the next change.
func next(events watch.Interface) (string, error) {
	select {
	case event := <-events.ResultChan():
		if event.Type != watch.Modified {
			return "", fmt.Errorf("the watch ended: %v", event)
		}
		return event.Object.(*corev1.Secret).ResourceVersion, nil
	case <-time.After(timeout):
		return "", fmt.Errorf("no event within %v", timeout)
	}
}

func TestCreateSecrets(t *testing.T) {
	api := connect(t).Secrets("default")
	writers, ctx := errgroup.WithContext(t.Context())
	writers.SetLimit(8)
	for n := range secrets {
		writers.Go(func() error {
			secret := corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name(n)}, Data: map[string][]byte{"data": payload(name(n))}}
			_, err := api.Create(ctx, &secret, metav1.CreateOptions{})
			return err
		})
	}
	require.NoError(t, writers.Wait())
}

func TestListAndWatch(t *testing.T) {
	api := connect(t).Secrets("default")
	list, err := api.List(t.Context(), metav1.ListOptions{})
	require.NoError(t, err)
	require.Equal(t, secrets, len(list.Items))
	for n, secret := range list.Items {
		require.True(t, slices.Equal(payload(name(n)), secret.Data["data"]), "the data of %s", name(n))
	}
	events, err := api.Watch(t.Context(), metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	require.NoError(t, err)
	defer events.Stop()
	changed, err := touch(t.Context(), api, 0)
	require.NoError(t, err)
	seen, err := next(events)
	require.NoError(t, err)
	require.Equal(t, changed.ResourceVersion, seen)
}

// inputEnded returns a channel that is closed when the suite has restarted all members.
var inputEnded = sync.OnceValue(func() <-chan struct{} {
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(os.Stderr, os.Stdin) // an error also ends the load
		close(ended)
	}()
	return ended
})

// A load is a kind of request that one client sends repeatedly, with a pause that keeps the history within the quota.
type load struct {
	name    string
	pause   time.Duration
	request func(ctx context.Context, n int) error
}

// apply runs the loads concurrently until the input ends. Every failed request fails the test.
func apply(t *testing.T, loads ...load) {
	var clients sync.WaitGroup
	for _, each := range loads {
		clients.Go(func() {
			var slowest time.Duration
			for n := 0; ; n++ {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				start := time.Now()
				if err := each.request(ctx, n); err != nil {
					t.Errorf("%s at %s: %v", each.name, start.Format(time.StampMilli), err)
				}
				slowest = max(slowest, time.Since(start))
				cancel()
				select {
				case <-time.After(each.pause):
				case <-inputEnded():
					t.Logf("%s: %d requests, the slowest in %v", each.name, n+1, slowest.Round(time.Millisecond))
					return
				}
			}
		})
	}
	clients.Wait()
}

func TestLoadThroughKubernetes(t *testing.T) {
	t.Parallel()
	core := connect(t)
	api, configMaps := core.Secrets("default"), core.ConfigMaps("default")
	first, err := api.List(t.Context(), metav1.ListOptions{Limit: 1})
	require.NoError(t, err)
	// Unlike an informer, this watch is never reopened. kube-apiserver ends it if it has to list again.
	events, err := api.Watch(t.Context(), metav1.ListOptions{ResourceVersion: first.ResourceVersion})
	require.NoError(t, err)
	defer events.Stop()
	apply(t,
		load{"change a Secret and see the event", 200 * time.Millisecond, func(ctx context.Context, n int) error {
			changed, err := touch(ctx, api, n)
			if err != nil {
				return err
			}
			seen, err := next(events)
			if err == nil && seen != changed.ResourceVersion {
				err = fmt.Errorf("wrote version %s, but the watch delivered %s", changed.ResourceVersion, seen)
			}
			return err
		}},
		load{"create a ConfigMap", 20 * time.Millisecond, func(ctx context.Context, n int) error {
			_, err := configMaps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name(n)}}, metav1.CreateOptions{})
			return err
		}},
		load{"get a Secret", 50 * time.Millisecond, func(ctx context.Context, n int) error {
			_, err := api.Get(ctx, name(n%secrets), metav1.GetOptions{})
			return err
		}},
		load{"list 20 Secrets", 500 * time.Millisecond, func(ctx context.Context, _ int) error {
			_, err := api.List(ctx, metav1.ListOptions{Limit: 20})
			return err
		}},
	)
}

func TestLoadThroughGoClient(t *testing.T) {
	t.Parallel()
	files := transport.TLSInfo{
		TrustedCAFile: os.Getenv("ETCDCTL_CACERT"), CertFile: os.Getenv("ETCDCTL_CERT"), KeyFile: os.Getenv("ETCDCTL_KEY"),
	}
	tls, err := files.ClientConfig()
	require.NoError(t, err)
	etcd, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("CONFORMANCE_ENDPOINTS"), ","), TLS: tls})
	require.NoError(t, err)
	defer etcd.Close()
	put := func(key string, value []byte) func(context.Context, int) error {
		return func(ctx context.Context, n int) error {
			if _, err := etcd.Put(ctx, key, string(value)); err != nil {
				return err
			}
			read, err := etcd.Get(ctx, key, clientv3.WithKeysOnly())
			if err == nil && assert.Len(t, read.Kvs, 1) {
				assert.EqualValues(t, n+1, read.Kvs[0].Version, "each put of %s takes effect once", key)
			}
			return err
		}
	}
	apply(t,
		load{"put and get a small value", 10 * time.Millisecond, put("small", nil)},
		load{"put and get a large value", 500 * time.Millisecond, put("large", payload("large"))},
		load{"get 100 Secrets", 500 * time.Millisecond, func(ctx context.Context, _ int) error {
			_, err := etcd.Get(ctx, "/registry/secrets/", clientv3.WithPrefix(), clientv3.WithLimit(100))
			return err
		}},
	)
}
