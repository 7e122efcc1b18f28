"""Runs a command under etcd's lock recipe: NAME COMMAND ...

python-etcd3 has its own Lock, but it uses a single key under /locks/ and does not exclude other clients.
"""
import subprocess
import sys
import threading
import time

import etcd3

client = etcd3.client(port=2381, timeout=3)
prefix = sys.argv[1] + "/"


def retry(call):
    """Retries a call while the cluster elects a leader."""
    while True:
        try:
            return call()
        except etcd3.Etcd3Exception:
            time.sleep(0.2)


def keep_alive():
    while retry(lease.refresh)[0].TTL > 0:
        time.sleep(2)


lease = retry(lambda: client.lease(10))
key = f"{prefix}{lease.id:x}"
threading.Thread(target=keep_alive, daemon=True).start()
retry(lambda: client.put(key, "python", lease))
token = retry(lambda: client.get(key))[1].create_revision
while True:
    queue = retry(lambda: client.get_prefix_response(prefix, sort_target="create", sort_order="ascend"))
    place = [pair.create_revision for pair in queue.kvs].index(token)  # fails if the lease has expired
    if place == 0:
        break
    client.watch_once(queue.kvs[place - 1].key, start_revision=queue.header.revision + 1)

subprocess.run(sys.argv[2:], check=True)
if client.transaction([client.transactions.create(key) == token], [client.transactions.put("written", "python")], [])[0]:
    lease.revoke()
else:
    print("write rejected")
