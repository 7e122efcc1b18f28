# Sends the same HTTP, WebSocket and gRPC inputs to etcd and to the server, directly and through proxies, and compares the responses.
prepare() { packages haproxy nginx && build_tests transport ./transport; }
run() { run_matrix transport; }
