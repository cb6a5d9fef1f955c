import { groupBy } from "../../../contract/logic/lists";
import type { RecoveryOptionValues } from "../../../contract/model/recovery";
import type { EvidenceId } from "../../../contract/model/metric";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { RecoveryTrait } from "../../../contract/model/traits";
import type { CommonFindingGroup } from "../api/findings";

/**
 * An inclusive range of versions. Each bound covers all of its sub-versions: `["3.4", "3.6"]` contains 3.6.12, and
 * `["10", "18"]` contains 18.4.
 */
export type VersionRange = readonly [oldest: string, newest: string];

export interface SupportedVersionRanges {
  readonly reads: VersionRange;
  readonly recovers: VersionRange;
}

export interface ReportedVersion {
  readonly member: string;
  /** The product name, such as `Redis`. It must be a key of `EngineVersionPolicy.products`. */
  readonly product: string;
  /** The version as the server reports it, for example `3.5.21` or `17.2 (Debian)`. */
  readonly version: string;
  /** Set if `version` is only the major version. */
  readonly exactVersion?: string | undefined;
  readonly evidence: EvidenceId;
}

/** The versions an engine supports. `defineEngine` applies them to the engine's health rules and recoveries. */
export interface EngineVersionPolicy<S> {
  /** The supported version ranges by product name, such as `Redis` and `Valkey`. */
  readonly products: Readonly<Record<string, SupportedVersionRanges>>;
  /**
   * Lists the version that each member reports. Members with an unknown version are omitted, so that one member being
   * down does not prevent the version check.
   */
  reported(snapshot: S): readonly ReportedVersion[];
  /** Returns true if the recovery works the same on every version, such as starting a stopped server. */
  isVersionIndependent(action: string, target: string, snapshot: S): boolean;
}

/** Parses the leading numbers of a version string. Returns null if it does not start with a number. */
function parseVersion(version: string): readonly number[] | null {
  return /^v?(\d+(?:\.\d+)*)/.exec(version.trim())?.[1]?.split(".").map(Number) ?? null;
}

/**
 * Compares a version with a bound, using only as many components as the bound has, so 3.6.12 equals 3.6. Returns -1, 0
 * or 1, or null if the version is invalid or has too few components.
 */
export function compareVersionToBound(version: string, bound: string): number | null {
  const numbers = parseVersion(version);
  for (const [at, limit] of (parseVersion(bound) ?? []).entries()) {
    const number = numbers?.[at];
    if (number === undefined) return null;
    if (number !== limit) return Math.sign(number - limit);
  }
  return 0;
}

export function isProductVersionInRange(version: string, [oldest, newest]: VersionRange): boolean {
  return (compareVersionToBound(version, oldest) ?? -1) >= 0 && (compareVersionToBound(version, newest) ?? 1) <= 0;
}

/** Lists each unsupported product version in the cluster, with the members that run it. */
function findOutOfRange<S>(support: EngineVersionPolicy<S>, snapshot: S, use: keyof SupportedVersionRanges) {
  return groupBy(support.reported(snapshot), ({ product, version }) => `${product} ${version}`).flatMap((group) => {
    const [{ product, version }] = group;
    const range = support.products[product]?.[use];
    if (range !== undefined && isProductVersionInRange(version, range)) return [];
    const [oldest, newest] = range ?? ["?", "?"];
    const members = group.map(({ member }) => member).join(", ");
    return [{ facts: { members, product, version, oldest, newest }, evidence: group.map(({ evidence }) => evidence) }];
  });
}

/** Returns the reasons why version-dependent recoveries cannot be planned; empty if the versions are supported. */
export function listVersionBlockers<S>(support: EngineVersionPolicy<S>, snapshot: S): readonly Message[] {
  if (support.reported(snapshot).length === 0) return [createMessage("discover/version-unknown")];
  return findOutOfRange(support, snapshot, "recovers").map(({ facts }) =>
    createMessage("discover/version-not-recovered", facts),
  );
}

/**
 * Declares the finding about server versions that Evenkeel cannot monitor. A version that can be monitored is
 * not reported, even if Evenkeel cannot run recoveries on it.
 */
export function declareVersionFindings<S>(support: EngineVersionPolicy<S>) {
  return {
    "discover/VersionUnsupported": {
      level: "watch",
      consequences: [],
      find: (snapshot: S) =>
        findOutOfRange(support, snapshot, "reads").map(({ facts, evidence }) => ({
          subject: { kind: "object", object: `${facts.product} ${facts.version}`, member: facts.members } as const,
          facts,
          evidence,
        })),
    },
  } satisfies CommonFindingGroup<S>;
}

interface GatedRecovery<S> {
  readonly ordersStarts?: true;
  readonly action: string;
  readonly traits?: readonly RecoveryTrait[];
  targets(snapshot: S): readonly { readonly target: string; readonly blockers: readonly Message[] }[];
  blockers(snapshot: S, options?: RecoveryOptionValues): readonly Message[];
}

/**
 * Wraps a recovery so that it is blocked if the server versions are unsupported or unknown, except on targets for which
 * the version does not matter. "Version unknown" is shown only if nothing else blocks the recovery, because it usually
 * just means that servers are down.
 */
export function addVersionChecksToRecovery<S, R extends GatedRecovery<S>>(
  support: EngineVersionPolicy<S>,
  recovery: R,
): R {
  // A start is the same in every version, and servers without a quorum may report none.
  if (recovery.traits?.includes("cluster-start") === true) return recovery;
  const isDependent = (snapshot: S, { target }: { readonly target: string }): boolean =>
    !(recovery.ordersStarts && isUnknown(snapshot)) && !support.isVersionIndependent(recovery.action, target, snapshot);
  const isUnknown = (snapshot: S): boolean => support.reported(snapshot).length === 0;
  return {
    ...recovery,
    blockers: (snapshot: S, options?: RecoveryOptionValues) => {
      const blockers = isUnknown(snapshot) ? [] : listVersionBlockers(support, snapshot);
      const targets = blockers.length === 0 ? [] : recovery.targets(snapshot);
      const blocksAll = targets.length > 0 && targets.every((target) => isDependent(snapshot, target));
      return [...(blocksAll ? blockers : []), ...recovery.blockers(snapshot, options)];
    },
    targets: (snapshot: S) => {
      const blockers = listVersionBlockers(support, snapshot);
      const targets = recovery.targets(snapshot);
      if (blockers.length === 0) return targets;
      const unknown = isUnknown(snapshot);
      const isRefusedAsWhole = unknown
        ? recovery.blockers(snapshot).length > 0
        : targets.every((target) => isDependent(snapshot, target));
      if (isRefusedAsWhole) return targets;
      return targets.map((target) =>
        isDependent(snapshot, target) && !(unknown && target.blockers.length > 0)
          ? { ...target, blockers: [...blockers, ...target.blockers] }
          : target,
      );
    },
  };
}
