# shellcheck shell=sh
# Defines `list_keys FIRST EXPIRY CLIENT...`, which prints each key with its type, its expiry and a hash of its value.
# FIRST is a command for the start of each connection. EXPIRY is PEXPIRETIME, or PTTL to tell only whether a key expires.
list_keys() (
  first=$1 expiry=$2 cursor=0
  shift 2
  script='local read = {string = {"GET"}, list = {"LRANGE", 0, -1}, set = {"SMEMBERS"}, hash = {"HGETALL"}, zset = {"ZRANGE", 0, -1, "WITHSCORES"}, stream = {"XRANGE", "-", "+"}}
  local page = redis.call("SCAN", ARGV[1], "COUNT", 100)
  local lines = {page[1]}
  for _, key in ipairs(page[2]) do
    local kind, ends = redis.call("TYPE", key).ok, redis.call(ARGV[2], key)
    local value = read[kind] and redis.call(read[kind][1], key, unpack(read[kind], 2)) or ""
    if kind == "hash" then for n = 2, #value, 2 do value[n] = value[n - 1] .. "=" .. value[n] end end
    if kind == "zset" then for n = 2, #value, 2 do value[n] = string.format("%.17g", value[n]) end end
    if kind == "hash" or kind == "set" then for n, item in ipairs(value) do value[n] = redis.sha1hex(item) end table.sort(value) end
    if kind == "string" and value:sub(1, 4) == "HYLL" then value = value:sub(17) end
    if key ~= "evenkeel_canary" and not key:find("^evenkeel_canary:{%d+}$") then
      lines[#lines + 1] = string.format("%s %s %.0f %s", cjson.encode(key), kind, ARGV[2] == "PTTL" and math.min(0, ends) or ends, redis.sha1hex(cjson.encode(value)))
    end
  end
  return lines'
  sha=$("$@" SCRIPT LOAD "$script")
  while page=$(printf '%s\n' "$first" "EVALSHA $sha 0 $cursor $expiry" | "$@"); do
    cursor=$(printf '%s\n' "$page" | LC_ALL=C sed -n 2p)
    case $cursor in '' | *[!0-9]*) printf '%s\n' "$sha" "$page" >&2 && break ;; esac
    printf '%s\n' "$page" | LC_ALL=C sed 1,2d
    [ "$cursor" != 0 ] || break
  done | LC_ALL=C sort -u
)
