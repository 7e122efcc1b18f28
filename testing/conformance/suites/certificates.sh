# The certificate matrix: compares which certificates etcd and the server accept, in every role.

# openssl_recipe NAME KEY-TYPE EXTENSIONS [SIGNING-OPTION ...]: without extensions, the certificate has version 1.
openssl_recipe() (
  mkdir -p "recipes/$1" && cd "recipes/$1" &&
    openssl req -x509 -newkey "$2" -nodes -keyout ca.key -subj "/CN=$1" -out ca.crt &&
    openssl req -newkey rsa:2048 -nodes -keyout leaf.key -subj /CN=127.0.0.1 -out leaf.csr &&
    printf '%b' "$3" >extensions &&
    openssl x509 -req -in leaf.csr -CA ca.crt -CAkey ca.key -out leaf.crt ${3:+-extfile extensions} "${@:4}"
)

# The leaf names its CA's serial number, as with easy-rsa. The CA is then renewed with the same name and key.
renewed_recipe() {
  openssl_recipe renewed-ca rsa:2048 'subjectAltName=IP:127.0.0.1\nauthorityKeyIdentifier=keyid,issuer:always\n' &&
    openssl req -x509 -key recipes/renewed-ca/ca.key -subj /CN=renewed-ca -out recipes/renewed-ca/ca.crt
}

cfssl_recipe() (
  mkdir -p recipes/cfssl && cd recipes/cfssl &&
    echo '{"CN":"cfssl","key":{"algo":"ecdsa","size":256}}' | cfssl gencert -initca - | cfssljson -bare ca &&
    echo '{"CN":"peer","hosts":["127.0.0.1"],"key":{"algo":"rsa","size":2048}}' |
    cfssl gencert -ca ca.pem -ca-key ca-key.pem - | cfssljson -bare leaf &&
    mv ca.pem ca.crt && mv leaf.pem leaf.crt && mv leaf-key.pem leaf.key
)

kubeadm_recipes() {
  local name pki=$work/node/etc/kubernetes/pki
  kubeadm_etcd "$work/node" node 10.0.0.9 || return
  for name in server peer healthcheck-client; do
    mkdir -p "recipes/kubeadm-$name" && cp "$pki/etcd/ca.crt" "recipes/kubeadm-$name" &&
      cp "$pki/etcd/$name.crt" "recipes/kubeadm-$name/leaf.crt" && cp "$pki/etcd/$name.key" "recipes/kubeadm-$name/leaf.key" || return
  done
}

prepare() {
  local names='subjectAltName=IP:127.0.0.1\n'
  packages openssl golang-cfssl && install_kubernetes && build_tests certificates ./certificates &&
    openssl_recipe kubernetes rsa:2048 \
      "${names}basicConstraints=CA:FALSE\nkeyUsage=keyEncipherment,dataEncipherment\nextendedKeyUsage=serverAuth,clientAuth\n" &&
    openssl_recipe version-1 rsa:2048 '' &&
    openssl_recipe negative-serial rsa:2048 "$names" -set_serial -5 &&
    openssl_recipe md5 rsa:2048 "$names" -md5 &&
    openssl_recipe sha224 rsa:2048 "$names" -sha224 &&
    openssl_recipe pss-with-long-salt rsa:2048 "$names" -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:64 &&
    openssl_recipe rsa-512 rsa:512 "$names" &&
    openssl_recipe ed448 ed448 "$names" &&
    renewed_recipe && cfssl_recipe && kubeadm_recipes
}

run() {
  # The suite has its own mount namespace.
  printf '127.0.0.1 m1.peers.test localhost under_score.test\n::1 six.test\n10.0.0.9 far.test\n' >hosts
  mount --bind hosts /etc/hosts && CONFORMANCE_RECIPES=$work/recipes run_matrix certificates
}
