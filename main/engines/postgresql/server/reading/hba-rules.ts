import { parseSqlRows } from "../../../../remote/probe/parse/rows";

/** A line of pg_hba.conf, for one of its databases and one of its users. Options are never read, since they may hold secrets. */
export interface HbaRule {
  readonly type: string;
  readonly database: string;
  readonly user: string;
  /** A network in CIDR form, a host name or a keyword. Empty for a Unix socket. */
  readonly address: string;
  /** For a network: its address family followed by the bits of its prefix. */
  readonly prefix: string | null;
  readonly method: string;
}

export const hbaRulesSql = `SELECT type, array_to_string(database, ',') AS databases, array_to_string(user_name, ',') AS users,
 address, netmask, auth_method FROM pg_hba_file_rules WHERE type IS NOT NULL`;

/** Parses rows such as `{"type":"host","databases":"all","users":"app","address":"10.0.0.0","netmask":"255.0.0.0","auth_method":"md5"}`. */
export function parseHbaRules(text: string): readonly HbaRule[] {
  return parseSqlRows("the rules of pg_hba.conf", text).flatMap((row) =>
    parseHbaFields(
      ["type", "databases", "users", "address", "netmask", "auth_method"].flatMap((name) => row.textOrNull(name) ?? []),
    ),
  );
}

/** Parses the fields of one line, such as `host sales,stock app 10.0.0.0/8 md5`. A netmask may be a field of its own. */
export function parseHbaFields([
  type = "",
  databases = "",
  users = "",
  ...rest
]: readonly string[]): readonly HbaRule[] {
  const [network = "", netmask = ""] = rest.slice(0, -1);
  const [host = "", length = String(toAddressBits(netmask)?.lastIndexOf("1"))] = network.split("/");
  const prefix = toAddressBits(host)?.slice(0, 1 + Math.max(0, Number(length))) ?? null;
  const address = prefix === null ? host : `${host}/${prefix.length - 1}`;
  const method = type === "local" && rest.at(-1) === "ident" ? "peer" : (rest.at(-1) ?? "");
  return databases
    .split(",")
    .flatMap((database) => users.split(",").map((user) => ({ type, database, user, address, prefix, method })));
}

/** Returns `4` or `6` followed by the bits of an IP address, or null for anything else. */
export function toAddressBits(address: string): string | null {
  const toBits = (groups: string): string =>
    groups.replace(/(\d+(?:\.\d+){3})|([\da-f]+)|:/gi, (_, dotted?: string, hex?: string) =>
      hex === undefined
        ? (dotted?.split(".") ?? []).map((byte) => Number(byte).toString(2).padStart(8, "0")).join("")
        : Number.parseInt(hex, 16).toString(2).padStart(16, "0"),
    );
  if (/^\d+(\.\d+){3}$/.test(address)) return `4${toBits(address)}`;
  if (!address.includes(":")) return null;
  const [head = "", tail = ""] = address.replace(/%.*/, "").split("::").map(toBits);
  return `6${head.padEnd(128 - tail.length, "0")}${tail}`;
}

export function formatHbaRule({ type, database, user, address, method }: HbaRule): string {
  return [type, database, user, address, method].filter((field) => field !== "").join(" ");
}
