# Compares the names, types and labels of etcd's metrics with the server's.

prepare() { build_tests metrics ./metrics; }

run() { run_matrix metrics; }
