// The scripts only read. A script blocks its server, so each does a bounded amount of work.
// ARGV[1] is the database. A key travels as a word: `k` and its name, with `%XX` for each byte that is not printable ASCII.

const prelude = String.raw`local call, sha = redis.call, redis.sha1hex
if ARGV[1] ~= '0' then call('SELECT', ARGV[1]) end
local function byte(hex) return string.char(tonumber(hex, 16)) end
local function decode(word) local key = word:sub(2); if key:find('%', 1, true) then key = key:gsub('%%(%x%x)', byte) end; return key end`;

/** Takes a cursor and a count. Returns the next cursor and the keys. */
export const scanScript = String.raw`${prelude}
local function escape(char) return string.format('%%%02X', char:byte()) end
local found = call('SCAN', ARGV[2], 'COUNT', ARGV[3])
if #found[2] > 0 and table.concat(found[2]):find('^[!-$&-~]*$') then return found[1] .. ' k' .. table.concat(found[2], ' k') end
local words = {found[1]}
for at, key in ipairs(found[2]) do words[at + 1] = (key:gsub('[^!-$&-~]', escape)) end
return table.concat(words, ' k')`;

/** Takes keys and the server's mode, and returns the keys that do not exist. A cluster refuses one EXISTS for several slots. */
export const absentKeysScript = String.raw`${prelude}
if ARGV[3] == 'standalone' and not ARGV[2]:find('%', 1, true) then
  local keys, count = {}, 0
  for key in ARGV[2]:gmatch('k(%S*)') do count = count + 1; keys[count] = key end
  if count < 4000 and redis.pcall('EXISTS', unpack(keys)) == count then return '' end
end
local absent = {}
for word in ARGV[2]:gmatch('%S+') do if redis.pcall('EXISTS', decode(word)) ~= 1 then absent[#absent + 1] = word end end
return table.concat(absent, ' ')`;

/**
 * `page` hashes a part of a value, and returns the next position or false, a sum and the number of elements. Sums do not
 * depend on the order of a hash or set, which differs between servers, as does the output of DUMP. PFCOUNT caches its
 * result in a HyperLogLog's header, also on a replica. A score's text depends on the encoding and the version.
 */
const hashFunctions = String.raw`${prelude}
local salt, work = ARGV[2], 0
local lengths = {string = 'STRLEN', list = 'LLEN', set = 'SCARD', zset = 'ZCARD', hash = 'HLEN', stream = 'XLEN'}
local function page(key, kind, from)
  local sum = 0
  local function add(name, value)
    work = work + 1 + (#name + #value) / 256
    local hex = sha(salt .. ' ' .. #name .. ' ' .. name .. value)
    sum = (sum + tonumber(hex:sub(1, 6), 16) * 2^24 + tonumber(hex:sub(7, 12), 16)) % 2^48
  end
  if kind == 'string' then
    local text = call('GETRANGE', key, from, from + 131071)
    add(from, from == '0' and text:sub(1, 4) == 'HYLL' and text:sub(1, 8) .. text:sub(17) or text)
    return #text == 131072 and tostring(from + #text), sum, #text
  elseif kind == 'list' then
    local items = call('LRANGE', key, from, from + 255)
    for at, item in ipairs(items) do add(tostring(from + at), item) end
    return #items == 256 and tostring(from + 256), sum, #items
  elseif kind == 'zset' then
    local items = call('ZRANGE', key, from, from + 255, 'WITHSCORES')
    for at = 1, #items, 2 do add(items[at], string.format('%.17g', tonumber(items[at + 1]) + 0)) end
    return #items == 512 and tostring(from + 256), sum, #items / 2
  elseif kind == 'stream' then
    local items = call('XRANGE', key, from, '+', 'COUNT', 257)
    for at = 1, math.min(256, #items) do add(items[at][1], cjson.encode(items[at][2])) end
    return #items == 257 and items[257][1], sum, math.min(256, #items)
  end
  local step = kind == 'hash' and 2 or 1
  local found = call(step == 2 and 'HSCAN' or 'SSCAN', key, from, 'COUNT', 256)
  for at = 1, #found[2], step do add(found[2][at], step == 2 and found[2][at + 1] or '') end
  return found[1] ~= '0' and found[1], sum, #found[2] / step
end
local function describe(key, from)
  local reply = redis.pcall('TYPE', key)
  local kind = reply.ok
  if not kind and (reply.err:find('ACL') or reply.err:find('user')) then error(reply.err) end
  if not lengths[kind] then return kind == 'none' and 'none' or kind and 'module' or 'moved' end
  local expiry = ARGV[3] == 'exact' and call('PEXPIRETIME', key) or math.min(0, call('PTTL', key))
  if kind == 'string' and from == '0' then
    local text = call('GETRANGE', key, '0', '1023')
    if #text < 1024 and not text:find('^HYLL') then
      work = work + 1 + #text / 256
      return (expiry == -1 and '' or string.format('%.0f,', expiry)) .. sha(salt .. text):sub(1, 12)
    end
  end
  local following, sum, count = page(key, kind, from)
  local head = string.format('%s:%.0f,%.0f', kind, expiry, sum)
  if from == '0' and not following then return head end
  return table.concat({head, count, call(lengths[kind], key), following or 'end'}, ',')
end`;

/**
 * Takes a salt, the expiry mode, a position and keys. Returns a word for each of as many keys as it has time for:
 * `TYPE:EXPIRY,SUM`, and for a part of a value also `,COUNT,LENGTH,NEXT`. Most values are short strings, which take
 * the cheaper form `[EXPIRY,]HASH`.
 */
export const hashScript = String.raw`${hashFunctions}
local words = {}
for word in ARGV[5]:gmatch('%S+') do
  words[#words + 1] = describe(decode(word), ARGV[4])
  if work > 1500 then break end
end
return table.concat(words, ' ')`;
