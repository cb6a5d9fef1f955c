// A cluster's `accepted`. The file names a subject as `evenkeel accept` does, without the facts that it rests on.
import { readSubject } from "../../../contract/i18n/facts";
import { createMessage } from "../../../contract/i18n/message";
import type { ConfigRemark } from "../../../contract/ipc/requests/config";
import { getSubjectKind } from "../../../contract/logic/acceptance";
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import { readinessQuestions } from "../../../contract/model/choices";
import type { AffectedResource } from "../../../contract/model/health";
import { showValue, type ItemChange } from "./item";
import type { ClusterEntry } from "./match-clusters";
import type { AcceptanceConfig } from "./schema";

export type Subject = Pick<Acceptance, "key" | "code" | "title">;
type SubjectName = Omit<AcceptanceConfig, "reason" | "until">;

/** An event happened once, so its acceptance is no part of the configuration. */
const isLasting = ({ key }: Subject): boolean => getSubjectKind(key) !== "event";
const dropPrefix = (code: string): string => code.slice(code.indexOf("/") + 1);

function nameSubject({ key, code, title }: Subject): SubjectName {
  const kind = getSubjectKind(key);
  if (kind === "risk") return { risk: code };
  if (kind === "difference") return { difference: String(readSubject(title?.facts).setting ?? code) };
  const [, resource] = JSON.parse(key) as [string, AffectedResource];
  return { warning: dropPrefix(code), ...nameResource(resource) };
}

function nameResource(resource: AffectedResource): Pick<SubjectName, "about"> {
  if (resource.kind === "cluster") return {};
  if (resource.kind === "node") return { about: resource.node };
  return { about: resource.kind === "member" ? resource.member : `${resource.member} ${resource.object}`.trim() };
}

function isNamed(given: SubjectName, subject: Subject): boolean {
  const { warning, risk, difference, about } = nameSubject(subject);
  if (given.risk !== undefined) return risk === given.risk || risk?.startsWith(`${given.risk}-`) === true;
  if (given.warning === undefined)
    return difference !== undefined && [difference, subject.code].includes(given.difference ?? "");
  return warning === dropPrefix(given.warning) && (given.about === undefined || given.about === about);
}

function formatUntil(untilMs: number): string {
  return new Date(untilMs)
    .toISOString()
    .replace(/T00:00:00\.\d+Z$/, "")
    .replace(/\.\d+Z$/, "Z");
}

/** `drift` accepts a difference without a reason. */
function describeTerms({ reason, untilMs }: Pick<Acceptance, "reason" | "untilMs">): {
  reason: string;
  until?: string;
} {
  return { reason: reason.trim() || "-", ...(untilMs !== null && { until: formatUntil(untilMs) }) };
}

function getTerms({ reason, until }: AcceptanceConfig): Pick<Acceptance, "reason" | "untilMs"> {
  return { reason, untilMs: until === undefined ? null : Date.parse(until) };
}

function showTerms(terms: Pick<Acceptance, "reason" | "untilMs">): string | null {
  return showValue({ value: describeTerms(terms) });
}

function nameItem(cluster: string, { warning, risk, difference, about }: SubjectName): string {
  return `clusters.${cluster}.accepted (${[warning ?? risk ?? difference, about ?? []].flat().join(" ")})`;
}

export function describeAcceptances(saved: readonly Acceptance[]): AcceptanceConfig[] {
  const all = saved.filter(isLasting).map((one) => ({ ...nameSubject(one), ...describeTerms(one) }));
  const byName = new Map(all.map((one) => [nameItem("", one), one]));
  return [...byName].sort(([one], [other]) => one.localeCompare(other, "en")).map(([, one]) => one);
}

/** `messageCodes` has the codes of all findings. */
export function listAcceptanceMistakes({ path, given }: ClusterEntry, messageCodes: readonly string[]): ConfigRemark[] {
  return (given.accepted ?? []).flatMap(({ warning, risk, about }, at): ConfigRemark[] => {
    const expect = (key: string, expected: string): ConfigRemark[] => [
      { path: [...path, "accepted", at, key], message: createMessage("config/invalid", { expected }) },
    ];
    if (warning !== undefined) {
      const isKnown = messageCodes.some((code) => `${dropPrefix(code)}.`.startsWith(`${dropPrefix(warning)}.`));
      return isKnown ? [] : expect("warning", "config/expected.warning");
    }
    if (about !== undefined) return expect("about", "config/expected.beside-warning");
    const isQuestion = readinessQuestions.some((question) => question === risk?.replace(/-[\da-f]{6}$/, ""));
    return risk === undefined || isQuestion ? [] : expect("risk", readinessQuestions.join(" | "));
  });
}

/** A subject that two lines name belongs to the first. */
function selectOwn<S extends Subject>(
  { given }: ClusterEntry,
  line: AcceptanceConfig | undefined,
  subjects: readonly S[],
): S[] {
  return subjects.filter(isLasting).filter((subject) => given.accepted?.find((one) => isNamed(one, subject)) === line);
}

/** A line that is saved is not renewed, so a warning whose facts have changed counts again until the line is changed. */
export function listUnsavedLines(entry: ClusterEntry, nowMs: number): AcceptanceConfig[] {
  return (entry.given.accepted ?? []).filter((line) => {
    const terms = getTerms(line);
    const saved = selectOwn(entry, line, entry.saved?.acceptedWarnings ?? []);
    if ((terms.untilMs ?? Infinity) <= nowMs) return saved.length > 0;
    return !saved.some((one) => showTerms(one) === showTerms(terms));
  });
}

/** Returns a note if the cluster has nothing that the line names. */
export function planAcceptance(
  entry: ClusterEntry,
  line: AcceptanceConfig,
  current: readonly Subject[],
): ItemChange | ConfigRemark {
  const path = [...entry.path, "accepted", entry.given.accepted?.indexOf(line) ?? 0];
  const keys = selectOwn(entry, line, current).map(({ key }) => key);
  if (keys.length === 0) return { path, message: createMessage("config/nothing-to-accept") };
  const [saved] = selectOwn(entry, line, entry.saved?.acceptedWarnings ?? []);
  return {
    path,
    change: {
      item: nameItem(entry.name, line),
      before: saved ? showTerms(saved) : null,
      after: showTerms(getTerms(line)),
    },
    build: ({ getClusterId }) => ["warning:accept", { clusterId: getClusterId(entry.name), keys, ...getTerms(line) }],
  };
}

export function listAcceptanceRemovals(entry: ClusterEntry): ItemChange[] {
  return selectOwn(entry, undefined, entry.saved?.acceptedWarnings ?? []).map((saved) => ({
    path: [],
    change: { item: nameItem(entry.name, nameSubject(saved)), before: showTerms(saved), after: null },
    build: ({ getClusterId }) => ["warning:revoke", { clusterId: getClusterId(entry.name), keys: [saved.key] }],
  }));
}
