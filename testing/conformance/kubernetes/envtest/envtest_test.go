package envtest

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

func TestStartChangeWatchAndStop(t *testing.T) {
	environment := envtest.Environment{ControlPlane: envtest.ControlPlane{Etcd: &envtest.Etcd{Err: os.Stderr}}}
	config, err := environment.Start()
	require.NoError(t, err)
	defer func() { require.NoError(t, environment.Stop()) }()
	api, err := client.NewWithWatch(config, client.Options{})
	require.NoError(t, err)
	ctx := t.Context()
	require.NoError(t, api.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "suite"}}))

	object := &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "suite", Name: "first"},
		Data:       map[string]string{"n": "1"},
	}
	key := client.ObjectKeyFromObject(object)
	events, err := api.Watch(ctx, &corev1.ConfigMapList{}, client.InNamespace("suite"),
		&client.ListOptions{Raw: &metav1.ListOptions{TimeoutSeconds: new(int64(120))}})
	require.NoError(t, err)
	defer events.Stop()
	expect := func(change watch.EventType, n string) {
		t.Helper()
		event := <-events.ResultChan()
		require.Equal(t, change, event.Type)
		require.Equal(t, n, event.Object.(*corev1.ConfigMap).Data["n"])
	}

	require.NoError(t, api.Create(ctx, object))
	expect(watch.Added, "1")

	stale := object.DeepCopy()
	object.Data["n"] = "2"
	require.NoError(t, api.Update(ctx, object))
	expect(watch.Modified, "2")
	require.True(t, errors.IsConflict(api.Update(ctx, stale)))

	var read corev1.ConfigMap
	require.NoError(t, api.Get(ctx, key, &read))
	require.Equal(t, object.Data, read.Data)

	require.NoError(t, api.Delete(ctx, object))
	expect(watch.Deleted, "2")
	require.True(t, errors.IsNotFound(api.Get(ctx, key, &read)))
}
