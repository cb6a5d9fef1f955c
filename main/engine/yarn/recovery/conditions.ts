import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { conditionsOf, type OfMember } from "../../shared/conditions";
import { excludeFileChecks, readList, type ListRead, type OfListed } from "../../shared/hadoop/exclude-file";
import { isUnknown, processChecks } from "../../shared/member-process";
import {
  activeAmong,
  activeOf,
  daemonIn,
  heirsIn,
  listedAs,
  listedIn,
  resourceManagerIn,
  type YarnSnapshot,
} from "../snapshot";

/**
 * Returns the entries of a ResourceManager's exclude file for this NodeManager's host and for the others; null if the
 * file could not be read.
 */
export function listOf(now: YarnSnapshot, { member, name }: OfListed): ListRead | null {
  return readList(resourceManagerIn(now, member)?.excluded ?? null, [name]);
}

function statesOf(now: YarnSnapshot, host: string): readonly string[] {
  return (listedIn(now) ?? []).filter((one) => one.host === host).map(({ state }) => state);
}

/** The preconditions and postconditions that YARN recoveries use. */
export const {
  holds,
  checks,
  judges: yarnJudges,
} = conditionsOf<YarnSnapshot>("yarn")({
  ...processChecks("yarn", daemonIn),
  /**
   * Passes if the member is the only active ResourceManager. All other ResourceManagers must be readable, because an
   * unreadable one may also be active.
   */
  active: (now, { member }: OfMember): Sentence | null => {
    const unseen = now.resourceManagers.filter(({ standing }) => isUnknown(standing)).map((one) => one.member);
    if (unseen.length > 0) return sentence("yarn/not-all-seen", { members: unseen.join(", ") });
    const active = activeAmong(now).map((one) => one.member);
    return activeOf(now)?.member === member
      ? null
      : sentence("yarn/not-the-one-active", { member, active: active.join(", ") });
  },
  /**
   * Passes if another ResourceManager is in the election and can take over. It recovers the applications from the state
   * store.
   */
  succeeded: (now, { member }: OfMember): Sentence | null =>
    heirsIn(now).some((one) => one.member !== member) ? null : sentence("yarn/no-heir", { member }),
  handedOver: (now, { member }: OfMember): Sentence | null => {
    const active = activeOf(now);
    if (active === null) return sentence("yarn/no-one-active");
    return active.member === member ? sentence("yarn/is-active", { member }) : null;
  },
  runs: (now, { member }: OfMember): Sentence | null => {
    const kind = daemonIn(now, member)?.standing.kind;
    return kind === "running" || kind === "active" || kind === "standby"
      ? null
      : sentence("yarn/does-not-run", { member });
  },
  /**
   * Passes if no application is running or pending, so a ResourceManager without a state store can be restarted safely.
   */
  noApplications: (now, { member }: OfMember): Sentence | null => {
    const answer = resourceManagerIn(now, member)?.answer;
    if (answer?.kind !== "value") return sentence("yarn/not-read", { member });
    const { running, waiting } = answer.value.applications;
    return running + waiting === 0 ? null : sentence("yarn/applications-not-kept", { member });
  },
  /** Passes if stopping the NodeManager would kill no containers. */
  idle: (now, { member }: OfMember): Sentence | null => {
    const daemon = daemonIn(now, member);
    if (daemon?.kind !== "nodemanager" || daemon.answer.kind !== "value") return sentence("yarn/not-read", { member });
    const { containers } = daemon.answer.value;
    return containers === 0 || daemon.site.settings.keepsContainers
      ? null
      : sentence("yarn/runs-containers", { member, containers });
  },
  /**
   * Passes if the active ResourceManager is receiving the NodeManager's heartbeats, even if the node is unhealthy or
   * decommissioning.
   */
  heard: (now, { member }: OfMember): Sentence | null => {
    const state = listedAs(now, member)?.state;
    return state === "RUNNING" || state === "UNHEALTHY" || state === "DECOMMISSIONING"
      ? null
      : sentence("yarn/not-heard", { member });
  },
  allRun: (now): Sentence | null => {
    const active = activeOf(now);
    if (active === null) return sentence("yarn/no-one-active");
    const down = now.daemons.find(({ standing }) => !["running", "active", "standby"].includes(standing.kind));
    if (down !== undefined) return sentence("yarn/does-not-run", { member: down.member });
    const unfit = now.daemons.find(
      ({ kind, member }) => kind === "nodemanager" && listedAs(now, member)?.state !== "RUNNING",
    );
    if (unfit !== undefined) return sentence("yarn/not-in-service", { name: unfit.member });
    const hasHeir = now.resourceManagers.length === 1 || heirsIn(now).length > 0;
    return hasHeir ? null : sentence("yarn/no-heir", { member: active.member });
  },
  ...excludeFileChecks<YarnSnapshot>("yarn", (now, member) => resourceManagerIn(now, member)?.excluded ?? null, listOf),
  /** Passes if the host's NodeManagers are decommissioning or decommissioned, so they receive no new containers. */
  emptying: (now, { name }: { readonly name: string }): Sentence | null => {
    const states = statesOf(now, name);
    return states.length > 0 && states.every((state) => state.startsWith("DECOMMISSION"))
      ? null
      : sentence("yarn/not-emptying", { name });
  },
  inService: (now, { name }: { readonly name: string }): Sentence | null =>
    statesOf(now, name).includes("RUNNING") ? null : sentence("yarn/not-in-service", { name }),
});
