# Sends the same HTTP, WebSocket and gRPC inputs to etcd and to the server, and compares the responses.
prepare() { build_tests transport ./transport; }
run() { run_matrix transport; }
