# The pytest suite of python-etcd3. It expects three members named pifpaf0 to pifpaf2, and pauses two of them.

prepare() { packages procps python3-{etcd3,pytest,hypothesis,mock,tenacity} && sources python-etcd3; }

run() {
  cp -r "$cache/python-etcd3/tests" . && cp "$root/testing/conformance/suites/conftest.py" . && start_cluster pifpaf || return
  PYTHON_ETCD_HTTP_URL=$(client_url 0) TEST_ETCD_VERSION=v3.3 PYTHONPATH=/usr/lib/python3/dist-packages/etcd3 \
    run_pytest /usr/bin/python3 tests
}
