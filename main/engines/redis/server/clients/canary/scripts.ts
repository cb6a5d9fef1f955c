// The canary's key is one line of text: `evenkeel RUN SAVE OWN DURING CLIENTS TOKEN…`. A script checks the role and writes
// in one step, because a replica may be writable. It uses SUBSTR, which no client library sends, and SETRANGE, which few
// do, so that its calls can be told from the clients' in the command statistics.
import { canaryName, canarySlotCount } from "../../../../api/clients";

/** In Redis Cluster, each shard has a key with a hash tag. */
export function isCanaryKey(key: string): boolean {
  return key.startsWith(canaryName) && /^(?::\{\d+\})?$/.test(key.slice(canaryName.length));
}

export const foreignValueError = "WRONGTYPE";

/** An error is returned as a value, so that the server does not count a failed script. */
const prelude = String.raw`local text = redis.pcall('SUBSTR', KEYS[1], 0, 511)
if type(text) ~= 'string' then return {'error', text.err} end
local line, words = text:match('^evenkeel ([^\n]*)\n'), {}
if text ~= '' and not line then return {'error', '${foreignValueError}'} end
for word in (line or ''):gmatch('%S+') do words[#words + 1] = word end
local info = redis.call('INFO')
local function field(name) local at = info:find('\n' .. name .. ':', 1, true); return info:match('^[^\r]*', at + #name + 2) end
local run, at = field('run_id'):sub(1, 8), 6 + ARGV[1]`;

/** Takes a slot. Returns the role, the start of the run ID, and the token or a dot. */
export const readScript = String.raw`${prelude}
return {field('role'), run, words[at] or '.'}`;

/**
 * Takes a slot, a token, and the run that the last read saw. Only the installation names no run, and may create the key.
 * OWN counts the canary's share of the unsaved changes, and DURING those of its writes that a running snapshot will not hold.
 */
export const writeScript = String.raw`${prelude}
if field('role') ~= 'master' or (ARGV[3] ~= '' and run ~= ARGV[3]) then return {'refused'} end
if text == '' and ARGV[3] ~= '' then return {'missing'} end
local save, changes = field('rdb_last_save_time'), tonumber(field('rdb_changes_since_last_save'))
local isSameRun = words[1] == run
local own = math.min(changes, isSameRun and tonumber(words[words[2] == save and 3 or 4]) or 0)
local during = field('rdb_bgsave_in_progress') == '0' and 0 or 1 + (isSameRun and words[2] == save and words[4] or 0)
words[1], words[2], words[3], words[4], words[5] = run, save, own + 1, during, changes - own
for n = 6, ${5 + canarySlotCount} do words[n] = words[n] or '.' end
if ARGV[2] ~= '' then words[at] = ARGV[2] end
local reply = redis.pcall('SETRANGE', KEYS[1], 0, 'evenkeel ' .. table.concat(words, ' ') .. '\n')
return type(reply) == 'table' and {'error', reply.err} or {'written'}`;

/** Takes keys, and returns those that are the canary's. A cluster refuses one command for several slots. */
export const listScript = String.raw`local found = {}
for _, key in ipairs(ARGV) do
  if redis.call('TYPE', key).ok == 'string' and redis.call('GETRANGE', key, 0, 8) == 'evenkeel ' then found[#found + 1] = key end
end
return found`;
