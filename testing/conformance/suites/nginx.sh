# Runs Lua code in nginx against the JSON gateway. Like APISIX, it holds revisions as Lua numbers and encodes them with lua-cjson,
# which writes only 14 digits. Run it with --migrated, because a restore raises the revision.

prepare() { packages nginx libnginx-mod-http-lua lua-cjson; }

lua() { curl -sS -m 300 --fail-with-body "http://127.0.0.1:9080/run/$1"; }

run() {
  start_cluster member || return
  cat >nginx.conf <<CONF
load_module /usr/lib/nginx/modules/ndk_http_module.so;
load_module /usr/lib/nginx/modules/ngx_http_lua_module.so;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  server {
    listen 127.0.0.1:9080;
    location ~ ^/run/(\w+)$ { content_by_lua_file $root/testing/conformance/suites/nginx/revisions.lua; }
  }
}
CONF
  nginx -p "$work" -c nginx.conf -e nginx.log || return
  check 'a compare-and-swap at the current revision succeeds' prints '^100 of 100$' lua current_swap_succeeds
  check 'a compare-and-swap at the previous revision fails' prints '^100 of 100$' lua stale_swap_fails
  check 'a watch from the next revision starts with the next write' prints '^100 of 100$' lua watch_sees_next_write
}
