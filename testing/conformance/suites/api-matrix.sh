# The API matrix: valid, invalid and extreme requests, over gRPC and JSON, in every state of a member.

prepare() { build_tests api ./api; }

run() { CONFORMANCE_SOURCES=$root/testing/conformance run_matrix api; }
