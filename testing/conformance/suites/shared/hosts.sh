# Gives each node of a suite its own network, mount and host name namespaces, connected by a bridge.

address() { echo "192.0.2.$1"; }

add_bridge() { ip link add switch up type bridge && ip address add "$(address 254)/24" dev switch; }

# on N COMMAND ...: runs a command on node N.
on() { PATH=$work/bin:$kubernetes:$PATH nsenter --target "${nodes[$1]}" --net --mount --uts --wd="$PWD" "${@:2}"; }

# add_node N DIRECTORY ...: creates node N. Each directory is private to it, and is visible to the suite under $work/nodeN.
add_node() {
  local directory
  unshare --net --mount --uts sleep infinity &
  nodes[$1]=$!
  within 30 prints '^sleep$' cat "/proc/$!/comm" || return
  for directory in "${@:2}"; do
    mkdir -p "$work/node$1$directory" && on "$1" mount --bind "$work/node$1$directory" "$directory" || return
  done
  on "$1" hostname "node$1" && ip link add "node$1" up master switch type veth peer eth0 netns "${nodes[$1]}" &&
    on "$1" ip -batch - <<IP
link set lo up
link set eth0 up
address add $(address "$1")/24 dev eth0
route add default via $(address 254)
IP
}

# share_certificates N: copies the certificates of the first node, as kubeadm's guide to high availability describes.
share_certificates() (
  cd "$work/node1/etc/kubernetes" && cp --parents pki/{ca,front-proxy-ca,etcd/ca}.{crt,key} pki/sa.{key,pub} "$work/node$1/etc/kubernetes"
)
