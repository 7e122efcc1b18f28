# The tests of OpenStack's etcd3gw (a client of the JSON gateway) and tooz (locks and groups on it) that use a server.
# Their wheels contain them. tooz's tests also import its other drivers.

prepare() {
  packages python3-venv && /usr/bin/python3 -m venv "$cache/openstack" &&
    "$cache/openstack/bin/pip" install -q etcd3gw==2.8.0 fixtures==4.3.2 oslotest==6.2.0 pytest==9.2.0 \
      pymemcache==4.0.0 redis==8.2.1 sysv_ipc==1.2.0 testtools==2.9.2 tooz==9.2.0
}

run() {
  start_member member 0 && await_member 0 || return
  TOOZ_TEST_URL=etcd3+$(client_url 0) run_pytest "$cache/openstack/bin/python" --pyargs \
    etcd3gw.tests.test_etcd3gw tooz.tests.test_coordination tooz.tests.test_partitioner::TestPartitioner
}
