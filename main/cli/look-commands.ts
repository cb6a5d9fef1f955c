import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { Damage } from "../../contract/damage";
import { saidOf, worstFirst } from "../../contract/findings";
import type { Finding, Level } from "../../contract/health";
import { ifHostStops, verdictOf, type Verdict } from "../../contract/host-stop";
import { reportFormatSchema } from "../../contract/report";
import { sentence } from "../../contract/sentence";
import { catalogues } from "../core/catalogue";
import { ask, assessed, joined, notUnderstood, type Context } from "./context";

/** As monitoring plugins end: 0 ok, 1 warning, 2 critical, 3 unknown. */
const exitCodes: Readonly<Record<Level, number>> = { ok: 0, watch: 1, degraded: 1, critical: 2, unknown: 3 };
const words: Readonly<Record<number, string>> = { 0: "OK", 1: "WARNING", 2: "CRITICAL", 3: "UNKNOWN" };

export async function check(context: Context, name: string | undefined): Promise<number> {
  const { parts, tell } = context;
  if (name === undefined) return notUnderstood(context.parts, context.tell);
  const { level, unknowns, findings, members } = await assessed(context, name);
  const code = exitCodes[level];
  const lines = worstFirst(findings).map((finding) => ({
    level: finding.level,
    text: joined(tell(saidOf(finding, has)), whatToDo(finding, tell)),
  }));
  const first = lines[0]?.text ?? tell(sentence("cli/all-well", { name, count: members.length }));
  const doubts = unknowns === 0 ? "" : ` (${tell(sentence("assess/unknowns", { count: unknowns }))})`;
  // A monitoring plugin's figures begin at the first bar, and there are none.
  const out = (line: string): void => parts.out(line.replaceAll("|", "\u00a6"));
  out(`EVENKEEL ${words[code] ?? ""} - ${name}: ${first}${doubts}`);
  for (const { level: ofLine, text } of lines) out(`[${ofLine}] ${text}`);
  return code;
}

/** As monitoring plugins end; 1 where something has to be done first or at once. */
const verdictCodes: Readonly<Record<Verdict, number>> = { ok: 0, after: 1, watch: 1, critical: 2, unknown: 3 };

/** What the stop of a host would mean for every kept cluster that has servers there; for scripts that reboot hosts one by one. */
export async function mayStop(context: Context, node: string | undefined): Promise<number> {
  const { parts, tell } = context;
  if (node === undefined) return notUnderstood(parts, tell);
  const fleet = await ask(context, "fleet:read", undefined);
  // At once: the first reading must not be old when the last one is there.
  const read = await Promise.all(
    fleet.filter(({ nodes }) => nodes.includes(node)).map(({ clusterId }) => assessed(context, clusterId)),
  );
  if (read.length === 0) {
    parts.out(`EVENKEEL UNKNOWN - ${tell(sentence("cli/host-unknown", { host: node }))}`);
    return 3;
  }
  const stops = ifHostStops(read, node, Math.max(...read.map(({ takenAt }) => takenAt)));
  const verdict = verdictOf(stops);
  const code = verdictCodes[verdict];
  parts.out(`EVENKEEL ${words[code] ?? ""} - ${node}: ${tell(sentence(`assess/may-stop.${verdict}`))}`);
  for (const { name, members, first } of stops) {
    for (const { action, target } of first)
      parts.out(`${name}: ${tell(sentence("cli/may-stop.first", { act: `${action}.on`, target }))}`);
    for (const { member, level, outcome } of members) parts.out(`[${level}] ${name}: ${member}: ${tell(outcome)}`);
  }
  parts.out(tell(sentence("assess/may-stop.by-name")));
  return code;
}

const has = (code: string): boolean => Object.hasOwn(catalogues.en, code);

/** Why it cannot be told says what to do as well; what is seen for certain has its remedy. */
function whatToDo(finding: Finding, tell: Context["tell"]): string {
  return tell(finding.reason ?? saidOf(finding, has, "remedy"));
}

/** `7d` or `2h`; not a number for anything else. */
export function spanMs(text: string): number {
  const [, count, unit] = /^([1-9]\d{0,3})([hd])$/.exec(text) ?? [];
  return Number(count) * (unit === "h" ? 3_600_000 : 86_400_000);
}

/** Thirteen months are kept. */
const mostPeriodMs = 400 * 86_400_000;

export async function report(
  context: Context,
  name: string | undefined,
  given: { readonly format: string; readonly since: string; readonly anonymous: boolean; readonly schema: string },
  path: string,
): Promise<number> {
  const { parts, tell, language } = context;
  const format = reportFormatSchema.safeParse(given.format);
  const periodMs: number | "last" = given.since === "last" ? "last" : spanMs(given.since);
  const isPeriod = periodMs === "last" || periodMs <= mostPeriodMs;
  const schemaVersion = ([1, 2] as const).find((one) => String(one) === given.schema);
  if (!format.success || !isPeriod || schemaVersion === undefined) return notUnderstood(context.parts, context.tell);
  if (!existsSync(dirname(path))) {
    parts.err(tell(sentence("cli/no-directory", { directory: dirname(path) })));
    return 3;
  }
  const clusterId = name === undefined ? await allRead(context) : (await assessed(context, name)).clusterId;
  const asked = { clusterId, format: format.data, language, periodMs, isAnonymous: given.anonymous, schemaVersion };
  const written = await ask(context, "report:export", asked);
  parts.out(tell(sentence("cli/written", { path: written?.path ?? "" })));
  return 0;
}

/** What cannot be read must not keep the others from being told of. */
async function allRead(context: Context): Promise<null> {
  const fleet = await ask(context, "fleet:read", undefined);
  await Promise.all(fleet.map(({ clusterId }) => context.core.handle("cluster:refresh", { clusterId })));
  return null;
}

export async function list(context: Context, seen: readonly Damage[]): Promise<number> {
  for (const { damageId } of seen) await ask(context, "damage:acknowledge", { damageId });
  for (const cluster of await ask(context, "fleet:read", undefined))
    context.parts.out(`${cluster.name}\t${cluster.engine}\t${cluster.memberCount}`);
  return 0;
}
