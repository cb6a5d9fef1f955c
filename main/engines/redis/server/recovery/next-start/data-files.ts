import { parseUnmountedData } from "../../../../shared/start/next-start/mounts";

export interface RedisDataFile {
  readonly ageSeconds: number | null;
  /** By the clock of its host. */
  readonly writtenAtMs?: number;
  readonly hasKeys: boolean;
}

export interface RedisDataFiles {
  /** `offsetBytes` is the replication offset at which the snapshot was taken, if it records one. */
  readonly snapshot: (RedisDataFile & { readonly offsetBytes: number | null; readonly replicationId?: string }) | null;
  readonly appendOnly: RedisDataFile | null;
  /** Set if the append-only file is a directory of parts, as from Redis 7. */
  readonly hasManifest?: true;
  /** The node's own line of nodes.conf. */
  readonly clusterNode: { readonly id: string; readonly masterId: string | null } | null;
  /** Set if that line gives the node slots. */
  readonly slotClaim?: { readonly epoch: number; readonly firstSlot: number };
  readonly unmounted: ReturnType<typeof parseUnmountedData>;
}

const toHex = (text: string): string => Buffer.from(text).toString("hex");

/**
 * The end of the configuration scan, which supplies `$data` and `last`. An RDB header ends with the field `aof-base`, or
 * `aof-preamble` before Redis 7, and the byte ff after it ends a file without keys. The 16 bytes that are printed after
 * `repl-offset` end before the first key.
 */
export const dataFilesScript = String.raw`header() { od -An -v -tx1 -N400 "$1" 2>/dev/null | tr -d ' \n'; }
describe() { kind=$1 newest=0 keys=; shift
 for one; do [ -s "$one" ] || continue
  time=$(date -r "$one" '+%s %N'); echo "written $kind $time"; time=${"${time% *}"}; [ "$time" -lt "$newest" ] || newest=$time
  header "$one" | grep -Eq '(${toHex("aof-base")}|${toHex("aof-preamble")})c00[01]ff.{16}$' || keys=1
 done; echo "$kind $(($(date +%s) - newest))"; [ "$keys" ] || echo "no-keys $kind"; }
if [ -n "$data" ] && cd "$data" 2>/dev/null; then echo data
 rdb=$(last dbfilename dump.rdb) aof=$(last appendfilename appendonly.aof); parts=$(last appenddirname appendonlydir)/$aof
 if [ -s "$rdb" ]; then describe snapshot "$rdb"; echo "offset $(header "$rdb" | sed -n 's/.*fa0b${toHex("repl-offset")}\(.\{32\}\).*/\1/p')"
  echo "history $(header "$rdb" | sed -n 's/.*fa07${toHex("repl-id")}28\(.\{80\}\).*/\1/p')"; fi
 if [ -s "$parts.manifest" ]; then echo manifest; describe append-only "$parts" "$parts".*.rdb "$parts".*.aof; elif [ -e "$aof" ]; then describe append-only "$aof"; fi
 awk '$3 ~ /myself/ { print "node", $1, $4; print "claim", $7, $9 }' "$(last cluster-config-file nodes.conf)" 2>/dev/null
fi`;

/**
 * Parses lines such as these. Returns null if the directory could not be entered, unless a missing mount explains that.
 * ```
 * data
 * written snapshot 1798428705 120731455
 * snapshot 512
 * offset c1ab0efa08616f662d62617365c000fe
 * append-only 3
 * no-keys append-only
 * ```
 */
export function parseDataFiles(text: string): RedisDataFiles | null {
  const unmounted = parseUnmountedData(text);
  if (!/^data$/m.test(text) && unmounted === null) return null;
  const parseFile = (kind: string): RedisDataFile | null => {
    const found = new RegExp(`^${kind}(?: (-?\\d+))?$`, "m").exec(text);
    // BusyBox prints no nanoseconds.
    const times = [...text.matchAll(new RegExp(`^written ${kind} (\\d+) (\\d{3})?`, "gm"))].map(
      ([, seconds, ms = "000"]) => Number(`${seconds}${ms}`),
    );
    return (
      found && {
        ...(times.length > 0 && { writtenAtMs: Math.max(...times) }),
        ageSeconds: found[1] === undefined ? null : Number(found[1]),
        hasKeys: !text.includes(`\nno-keys ${kind}\n`),
      }
    );
  };
  const snapshot = parseFile("snapshot");
  const offset = /^offset ([0-9a-f]{32})$/m.exec(text)?.[1];
  const [, id, masterId = "-"] = /^node (\w+) (\S+)$/m.exec(text) ?? [];
  const history = /^history ([0-9a-f]{80})$/m.exec(text)?.[1];
  const [, epoch, firstSlot] = /^claim (\d+) (\d+)/m.exec(text) ?? [];
  return {
    ...(firstSlot !== undefined && { slotClaim: { epoch: Number(epoch), firstSlot: Number(firstSlot) } }),
    snapshot: snapshot && {
      ...snapshot,
      ...(history !== undefined && { replicationId: Buffer.from(history, "hex").toString() }),
      offsetBytes: offset === undefined ? null : decodeRdbNumber(Buffer.from(offset, "hex")),
    },
    appendOnly: parseFile("append-only"),
    ...(/^manifest$/m.test(text) && { hasManifest: true }),
    clusterNode: id === undefined ? null : { id, masterId: masterId === "-" ? null : masterId },
    unmounted,
  };
}

/** The bytes c0 to c2 introduce an integer of 1, 2 or 4 bytes. A larger number is a string after its length. */
function decodeRdbNumber(bytes: Buffer): number | null {
  const first = bytes.readUInt8(0);
  if (first >= 0xc0 && first <= 0xc2) return bytes.readIntLE(1, 2 ** (first - 0xc0));
  const digits = bytes.toString("latin1", 1, 1 + first);
  return digits.length === first && /^\d+$/.test(digits) ? Number(digits) : null;
}
