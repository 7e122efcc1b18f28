# Lets controller-runtime's envtest start the server and kube-apiserver, as the tests of Kubernetes operators do.

prepare() { install_kubernetes && build_kubernetes_tests ./envtest; }

run() {
  ip address add 192.0.2.1 dev lo && ip route add default dev lo || return # kube-apiserver advertises the address of the default route
  export KUBEBUILDER_ASSETS=$kubernetes TEST_ASSET_ETCD=$server
  export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT=3m KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT=3m
  run_kubernetes_tests envtest .
}
