// Compares whom two servers admit, so the order, grouping and notation of their rules do not matter.
import { removeDuplicates } from "../../../api/plan-parts";
import { isLoopback } from "../../../shared/network/loopback";
import { type HbaRule, formatHbaRule, toAddressBits } from "../reading/hba-rules";
import { memoizeByObject } from "../../../shared/memoize";

export interface ServerAccess {
  readonly rules: readonly HbaRule[];
  /** The names and addresses under which other servers may know this one. */
  readonly addresses: readonly string[];
}

/** Lists the groups of clients that the leader admits and the candidate does not, each as the rule that would admit it. */
export function listRefusedClients(leader: ServerAccess, candidate: ServerAccess): readonly HbaRule[] {
  const pair = [...leader.addresses, ...candidate.addresses].filter((address) => !isLoopback(address));
  const namesPair = (rule: HbaRule): boolean =>
    pair.some(
      (address) => address === rule.address || (rule.prefix !== null && toAddressBits(address) === rule.prefix),
    );
  const mirrors = compareRules(candidate.rules)(leader.rules).filter((rule) => !namesPair(rule));
  // Servers often list each other, so each lacks the line for itself. It may use a name or an address that is not known here.
  const isLineForPeer = (rule: HbaRule): boolean =>
    namesPair(rule) ||
    ((rule.prefix === null || rule.database === "replication") &&
      mirrors.some((mirror) => isOneHost(mirror) && mirror.database === rule.database));
  return compareRules(leader.rules)(candidate.rules).filter((rule) =>
    // A network's replication line may be narrowed to the members, for which there is `mayAdmitReplication`.
    isOneHost(rule) ? !isLineForPeer(rule) : rule.database !== "replication",
  );
}

/** Returns false only if no rule can let a standby with these addresses connect. */
export function mayAdmitReplication(rules: readonly HbaRule[], addresses: readonly string[]): boolean {
  const own = addresses.filter((address) => !isLoopback(address)).map(toAddressBits);
  return rules.some(
    ({ type, database, address, prefix, method }) =>
      type !== "local" &&
      database === "replication" &&
      method !== "reject" &&
      (prefix === null ? !isLoopback(address) : own.some((bits) => bits?.startsWith(prefix))),
  );
}

/**
 * Says how a role with a password can log in from one of these addresses. It is `unknown` if that depends on a host name,
 * a group or a file.
 */
export function findPasswordLogin(
  rules: readonly HbaRule[],
  { user, database }: Pick<HbaRule, "user" | "database">,
  addresses: readonly string[],
): "plain" | "tls" | "refused" | "unknown" {
  const known = addresses.filter((address) => !isLoopback(address) && toAddressBits(address) !== null);
  const isAdmitted = (type: string): boolean =>
    known.some((address) => {
      const method = findMethod(rules, { type, user, database, address, prefix: toAddressBits(address), method: "" });
      return acceptsSameLogin(method, "password");
    });
  if (isAdmitted("hostnossl")) return "plain";
  if (isAdmitted("hostssl")) return "tls";
  const isUnclear = (rule: HbaRule): boolean =>
    rule.type !== "local" &&
    (/^[@/]/.test(rule.user) || ["all", user].includes(rule.user)) &&
    (/^[@/]/.test(rule.user) ||
      /^[@/]/.test(rule.database) ||
      (rule.prefix === null && !isLoopback(rule.address) && rule.address !== "all"));
  return known.length === 0 || rules.some(isUnclear) ? "unknown" : "refused";
}

/** A comparison takes quadratic time, and a reading of the rules serves many polls. */
const compareRules = memoizeByObject((before: readonly HbaRule[]) =>
  memoizeByObject((after: readonly HbaRule[]): readonly HbaRule[] =>
    // The rules of `after` are tried too, because a narrow one may shadow a wide one.
    removeDuplicates([...before, ...after, ...listOverlaps(before, after)]).flatMap((clients) => {
      const method = findMethod(before, clients);
      return method === "reject" || acceptsSameLogin(findMethod(after, clients), method)
        ? []
        : [{ ...clients, method }];
    }),
  ),
);

/**
 * Lists the clients that a new rule shares with an old one if neither contains the other, as when one user is rejected
 * from everywhere and all users were admitted from one network.
 */
function listOverlaps(before: readonly HbaRule[], after: readonly HbaRule[]): readonly HbaRule[] {
  const known = new Set(before.map(formatHbaRule));
  return after
    .filter((added) => !known.has(formatHbaRule(added)))
    .flatMap((added) =>
      before
        .filter((old) => !acceptsSameLogin(added.method, old.method) && !matches(old, added) && !matches(added, old))
        .flatMap((old) => findOverlap(old, added) ?? []),
    );
}

function findOverlap(old: HbaRule, added: HbaRule): HbaRule | null {
  const overlap = {
    ...(coversAddress(old, added) ? added : old),
    type: old.type === "host" ? added.type : old.type,
    database: old.database === "all" ? added.database : old.database,
    user: old.user === "all" ? added.user : old.user,
  };
  return matches(old, overlap) && matches(added, overlap) ? overlap : null;
}

/** As in PostgreSQL, the first matching rule decides. */
function findMethod(rules: readonly HbaRule[], clients: HbaRule): string {
  return rules.find((rule) => matches(rule, clients))?.method ?? "reject";
}

function matches(rule: HbaRule, clients: HbaRule): boolean {
  return (
    (rule.type === clients.type || (rule.type === "host" && clients.type !== "local")) &&
    (rule.database === clients.database || (rule.database === "all" && clients.database !== "replication")) &&
    (rule.user === clients.user || rule.user === "all") &&
    coversAddress(rule, clients)
  );
}

function coversAddress({ address, prefix }: HbaRule, clients: HbaRule): boolean {
  if (address === "all" || address === clients.address) return true;
  return prefix !== null && (clients.prefix?.startsWith(prefix) ?? address === "0.0.0.0/0");
}

const passwordMethods = ["password", "md5", "scram-sha-256"];

function acceptsSameLogin(method: string, before: string): boolean {
  return method === before || method === "trust" || [method, before].every((one) => passwordMethods.includes(one));
}

function isOneHost({ address, prefix }: HbaRule): boolean {
  if (prefix === null) return !/^(|all|samenet|samehost|\..*)$/.test(address);
  return prefix.length - 1 === (prefix.startsWith("4") ? 32 : 128);
}
