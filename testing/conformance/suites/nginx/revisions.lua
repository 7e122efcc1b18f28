-- Repeats the case that the URL names, and prints how often it held.
local cjson = require "cjson"

local ROUNDS = 100
local KEY = ngx.encode_base64("/routes/1")

-- Sends a request to the first member. Returns the socket, positioned at the body of the response.
local function post(path, request)
  local body = cjson.encode(request)
  local socket = ngx.socket.tcp()
  socket:settimeout(30000)
  assert(socket:connect("127.0.0.1", 2379))
  assert(socket:send("POST /v3/" .. path .. " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
    .. "Content-Length: " .. #body .. "\r\n\r\n" .. body))
  assert(socket:receiveuntil("\r\n\r\n")())
  return socket
end

local function call(path, request)
  local socket = post(path, request)
  local response = cjson.decode(assert(socket:receive("*a")):match("{.*}"))
  socket:close()
  assert(response.header, response.message)
  return response
end

local function put(value)
  return tonumber(call("kv/put", {key = KEY, value = ngx.encode_base64(value)}).header.revision)
end

local function swap(revision)
  return call("kv/txn", {
    compare = {{key = KEY, target = "MOD", result = "EQUAL", mod_revision = revision}},
    success = {{request_put = {key = KEY, value = ngx.encode_base64("swapped")}}},
  }).succeeded
end

-- Reads one chunk of a watch.
local function next_result(socket)
  local size = tonumber(assert(socket:receive()), 16)
  return cjson.decode(assert(socket:receive(size + 2))).result
end

local cases = {}

function cases.current_swap_succeeds()
  return swap(put("current"))
end

function cases.stale_swap_fails()
  local stale = put("stale")
  put("current")
  return not swap(stale)
end

function cases.watch_sees_next_write()
  local socket = post("watch", {create_request = {key = KEY, start_revision = put("before") + 1}})
  assert(next_result(socket).created)
  local revision = put("after")
  local events = next_result(socket).events
  socket:close()
  return events and tonumber(events[1].kv.mod_revision) == revision
end

local held = 0
for _ = 1, ROUNDS do
  if cases[ngx.var[1]]() then held = held + 1 end
end
ngx.say(held, " of ", ROUNDS)
