# The configuration matrix: every flag, environment variable and configuration file key of etcd, and the settings of popular wrappers.

prepare() { build_tests configuration ./configuration; }

run() {
  export BALSA_JAVA_OPTS=-Xmx1g # the limits that depend on the heap are the same on any machine
  mount --bind /dev/null /etc/resolv.conf # name lookups must fail instead of timing out on the route below
  # A member that listens on 0.0.0.0 advertises the address of the default route.
  ip address add 192.0.2.1/32 dev lo && ip route add default dev lo src 192.0.2.1 && run_matrix configuration
}
