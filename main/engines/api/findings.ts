// How a finding is declared. See docs/development/engine-reference.md.
import type { MessageCode } from "../../../contract/i18n/message";
import type { Consequence } from "../../../contract/model/consequence";
import type { FindingCode, FindingKind, HealthLevel } from "../../../contract/model/health";
import type { ThresholdName } from "../../../contract/model/thresholds";
import type { FindingTrait, TraitTable } from "../../../contract/model/traits";
import type { Check, Investigation, InvestigationTable } from "./investigation";
import type {
  ConfirmedLevel,
  ConfirmedOrSuspectedProblem,
  DetectedProblem,
  FindingRule,
  SuspectedProblem,
} from "./rules";

/** All that is known of a finding, apart from its rule and its text. */
export interface FindingProperties<S> {
  /** An occurrence may have another. `unknown` is for a finding that only says that some data could not be read. */
  readonly level: Exclude<HealthLevel, "ok">;
  /** Decides which views count the finding. The default is `other`. */
  readonly kind?: FindingKind;
  readonly traits?: readonly FindingTrait[];
  /** What it leads to. An empty list declares that it does no harm of its own. */
  readonly consequences: DeclaredConsequences;
  /** The thresholds that its rule passes as `measured`. The reference of findings shows them. */
  readonly thresholds?: readonly ThresholdName[];
  /** The findings that follow from this one. The UI nests them under their cause. */
  readonly explains?: readonly FindingCode[];
  /** Needed if the finding can be degraded or critical, unless its kind has a default. */
  readonly checks?: Investigation<S>;
  /** Set if it reports members that Evenkeel does not monitor. The UI then offers to add them. Every engine has one. */
  readonly findsUnmonitored?: true;
}

/** The second form is for a rule that raises its level when the harm sets in, or when the server is the leader. */
export type DeclaredConsequences =
  | readonly Consequence[]
  | { readonly usually: readonly Consequence[]; readonly ifCritical: readonly Consequence[] };

/** A finding with its rule. The level `unknown` is for exactly those rules that confirm nothing. */
export type FindingDeclaration<S, Problem = DetectedProblem> = FindingProperties<S> &
  (
    | { readonly level: ConfirmedLevel; readonly find: FindingRule<S, Problem> }
    | { readonly level: "unknown"; readonly find: FindingRule<S, SuspectedProblem> }
  );

/** The declaration of `Code`, held to the messages that exist for it among `Codes`. */
type DeclarationOf<Code extends string, Codes, S> = FindingDeclaration<S, ProblemOf<Code, Codes>> &
  ChecksOf<Code, Codes, S>;

/** A rule may report a suspicion only if its finding has `.doubt` messages, which advise no change to the cluster. */
type ProblemOf<Code extends string, Codes> = `${Code}.doubt` | `${Code}.doubt.remedy` extends Codes
  ? ConfirmedOrSuspectedProblem
  : DetectedProblem;

/**
 * A symptom, such as a replica's lag, has no remedy, because a repair belongs to a cause. So it must be investigated, if only
 * by the examination, which follows an empty list of checks too.
 */
type ChecksOf<Code extends string, Codes, S> = `${Code}.remedy` extends Codes
  ? unknown
  : { readonly checks: readonly Check<S>[] };

/** Selects `etcd/NoLeader` from `etcd/NoLeader.remedy`, and a symptom by its meaning. A finding has a capitalised name without a dot. */
export type FindingOf<Code> = FindingWith<Code, "remedy"> | FindingWith<Code, "meaning">;
type FindingWith<Code, Part extends string> = Code extends `${string}.${string}.${Part}`
  ? never
  : Code extends `${infer Finding}.${Part}`
    ? NameOf<Finding> extends Capitalize<NameOf<Finding>>
      ? Finding
      : never
    : never;
type NameOf<Code extends string> = Code extends `${string}/${infer Name}` ? Name : Code;
/** Computed once, before any prefix is applied. Filtering all messages for each prefix exceeds the type checker's limit. */
type AnyFinding = FindingOf<MessageCode>;
type FindingUnder<Prefix extends string> = Extract<AnyFinding, `${Prefix}/${string}`>;

/** The findings that belong to no engine. */
export type CommonFinding = FindingUnder<
  | "access"
  | "assess"
  | "backup"
  | "discover"
  | "investigate"
  | "limit"
  | "logs"
  | "platform"
  | "problem"
  | "safety"
  | "team"
  | "verify"
>;

/** Every engine has the messages of these, but need not raise them. */
type OptionalName = "KeepsRestarting" | "VersionsDiffer";
/** `withAddressCheck` and `withClientRouting` add these. */
type AddedName = "AdvertisedAddressUnreachable" | `ClientAddress${string}`;

/** Some of an engine's findings, in the order in which they are reported. Use it with `satisfies`, which keeps their codes. */
export type FindingGroup<Engine extends string, S> = {
  readonly [Code in FindingUnder<Engine> | "discover/MemberNotMonitored"]?: DeclarationOf<Code, MessageCode, S>;
};

/**
 * All findings in an engine's messages, apart from the names in `Unraised`. For a common finding, it may add the fields that
 * differ in this engine.
 */
export type EngineFindings<Engine extends string, S, Unraised extends string = never> = {
  readonly [Code in Exclude<FindingUnder<Engine>, `${Engine}/${OptionalName | AddedName | Unraised}`>]: DeclarationOf<
    Code,
    MessageCode,
    S
  >;
} & Pick<FindingGroup<Engine, S>, Extract<FindingUnder<Engine>, `${Engine}/${OptionalName}`>> & {
    readonly [Code in CommonFinding]?: FindingEntry<S>;
  };

/** Some of the findings that belong to no engine. `S` is what their rules read; their checks get any engine's snapshot. */
export type CommonFindingGroup<S> = {
  readonly [Code in CommonFinding]?: DeclarationOf<Code, MessageCode, S> & Pick<FindingProperties<unknown>, "checks">;
};

/** Findings of a shared message file, whose names lack the engine's prefix. `prefixFindings` adds it. */
export type SharedFindings<Codes, S> = { readonly [Name in FindingOf<Codes>]?: DeclarationOf<Name, Codes, S> };

/** Findings of a shared message file for which each engine writes its own rule. */
export type SharedProperties<Codes, S = unknown> = {
  readonly [Name in FindingOf<Codes>]?: FindingProperties<S> & ChecksOf<Name, Codes, S>;
};

/** A declaration, or the fields in which one differs. */
export interface FindingEntry<S> extends Partial<FindingProperties<S>> {
  readonly find?: FindingRule<S, ConfirmedOrSuspectedProblem>;
}

export type FindingTable<S> = Readonly<Record<FindingCode, FindingEntry<S>>>;

/** A declaration that has a rule, with its code. */
export interface HealthRule<S> extends Pick<FindingProperties<S>, "level" | "kind" | "explains" | "findsUnmonitored"> {
  readonly code: FindingCode;
  readonly find: FindingRule<S, ConfirmedOrSuspectedProblem>;
}

export function listRules<S>(findings: FindingTable<S>): readonly HealthRule<S>[] {
  return Object.entries(findings)
    .map(([code, entry]) => ({ code, ...entry }))
    .filter((entry): entry is HealthRule<S> => entry.find !== undefined);
}

export function prefixFindings<Engine extends string, Table extends object>(engine: Engine, findings: Table) {
  const entries = Object.entries(findings).map(([name, entry]: [string, unknown]) => [`${engine}/${name}`, entry]);
  return Object.fromEntries(entries) as { readonly [Name in keyof Table & string as `${Engine}/${Name}`]: Table[Name] };
}

/** A later table replaces only the fields that it has. A finding keeps the position of its first entry. */
export function mergeFindings<S>(...tables: readonly FindingTable<S>[]): FindingTable<S> {
  const merged: Record<string, FindingEntry<S>> = {};
  for (const [code, entry] of tables.flatMap((table) => Object.entries(table)))
    merged[code] = { ...merged[code], ...entry };
  return merged;
}

/** Adds shared findings after an engine's own. The fields that the engine gives for one of them take precedence. */
export function appendFindings<S>(own: FindingTable<S>, shared: FindingTable<S>): FindingTable<S> {
  const others = Object.entries(own).filter(([code]) => !(code in shared));
  return mergeFindings(Object.fromEntries(others), shared, own);
}

export function collectConsequences<S>(findings: FindingTable<S>): Readonly<Record<FindingCode, DeclaredConsequences>> {
  return collect(findings, ({ consequences }) => consequences);
}

export function collectTraits<S>(findings: FindingTable<S>): TraitTable {
  return collect(findings, ({ traits }) => traits && [...traits]);
}

export function collectInvestigations<S>(
  findings: Readonly<Record<FindingCode, Partial<FindingProperties<S>>>>,
): InvestigationTable<S> {
  return collect(findings, ({ checks }) => checks);
}

function collect<S, T>(
  findings: FindingTable<S>,
  pick: (entry: FindingEntry<S>) => T | undefined,
): Record<FindingCode, T> {
  return Object.fromEntries(
    Object.entries(findings).flatMap(([code, entry]) => {
      const value = pick(entry);
      return value === undefined ? [] : [[code, value] as const];
    }),
  );
}
