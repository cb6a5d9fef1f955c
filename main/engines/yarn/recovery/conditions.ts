import { createMessage, type Message } from "../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import {
  createExcludeFileChecks,
  splitExcludeEntriesByHost,
  type ExcludeFileEntries,
  type ExcludedHostConditionParams,
} from "../../shared/hadoop/exclude-file";
import { createProcessStateConditionChecks } from "../../shared/process/member-process";
import { checkOnlyActive } from "../../shared/daemons/masters";
import {
  findActiveResourceManager,
  findDaemon,
  listActiveResourceManagers,
  listApplications,
  findNodeManagerReport,
  listKnownNodeManagers,
  findResourceManager,
  type YarnSnapshot,
} from "../snapshot";
import { listReadyStandbys } from "./safety/candidates";

/**
 * Reads a ResourceManager's exclude file entries, split into those for the NodeManager host `name` and those for all
 * other hosts. Returns null if the file could not be read.
 */
export function readNodeManagerExcludeEntries(
  now: YarnSnapshot,
  { member, name }: ExcludedHostConditionParams,
): ExcludeFileEntries | null {
  return splitExcludeEntriesByHost(findResourceManager(now, member)?.excluded ?? null, [name]);
}

function listNodeManagerStates(now: YarnSnapshot, host: string): readonly string[] {
  return (listKnownNodeManagers(now) ?? []).filter((one) => one.host === host).map(({ state }) => state);
}

export function explainUnlistedApplications(now: YarnSnapshot): Message {
  const active = findActiveResourceManager(now);
  return active === null
    ? createMessage("yarn/no-one-active")
    : createMessage("yarn/not-read", { member: active.member });
}

/** The preconditions and postconditions that YARN recoveries use. */
export const {
  conditions,
  checks,
  evaluators: yarnEvaluators,
} = defineRecoveryConditions<YarnSnapshot>("yarn")({
  ...createProcessStateConditionChecks("yarn", findDaemon),
  /**
   * Passes if the member is the only active ResourceManager. All other ResourceManagers must be readable, because an
   * unreadable one may also be active.
   */
  active: (now, { member }: MemberConditionParams) => checkOnlyActive("yarn", now.resourceManagers, member),
  /**
   * Passes if a standby ResourceManager other than this member is connected to ZooKeeper and so can take over
   * automatically.
   */
  succeeded: (now, { member }: MemberConditionParams): Message | null =>
    listReadyStandbys(now).some((one) => one !== member) ? null : createMessage("yarn/no-heir", { member }),
  serves: (now): Message | null =>
    findActiveResourceManager(now) === null ? createMessage("yarn/no-one-active") : null,
  /** These two judge only the ResourceManagers that can be read, because a takeover leaves one on a lost host. */
  noneActive: (now): Message | null => {
    const [active] = listActiveResourceManagers(now);
    return active === undefined ? null : createMessage("yarn/already-active", { member: active.member });
  },
  tookOver: (now, { member }: MemberConditionParams): Message | null =>
    findActiveResourceManager(now)?.member === member ? null : createMessage("yarn/not-taken-over", { member }),
  handedOver: (now, { member }: MemberConditionParams): Message | null => {
    const active = findActiveResourceManager(now);
    if (active === null) return createMessage("yarn/no-one-active");
    return active.member === member ? createMessage("yarn/is-active", { member }) : null;
  },
  runs: (now, { member }: MemberConditionParams): Message | null => {
    const kind = findDaemon(now, member)?.memberState.kind;
    return kind === "running" || kind === "active" || kind === "standby"
      ? null
      : createMessage("yarn/does-not-run", { member });
  },
  /**
   * Passes if no application is running or pending, so a ResourceManager without a state store can be restarted safely.
   */
  noApplications: (now, { member }: MemberConditionParams): Message | null => {
    const status = findResourceManager(now, member)?.answer;
    if (status?.kind !== "value") return createMessage("yarn/not-read", { member });
    const { running, waiting } = status.value.applications;
    return running + waiting === 0 ? null : createMessage("yarn/applications-not-kept", { member });
  },
  applicationEnded: (now, { id }: { readonly id: string }): Message | null => {
    const applications = listApplications(now);
    if (applications === null) return explainUnlistedApplications(now);
    return applications.some((one) => one.id === id) ? createMessage("yarn/still-listed", { id }) : null;
  },
  /** Passes if stopping the NodeManager would kill no containers. */
  idle: (now, { member }: MemberConditionParams): Message | null => {
    const daemon = findDaemon(now, member);
    if (daemon?.kind !== "nodemanager" || daemon.answer.kind !== "value")
      return createMessage("yarn/not-read", { member });
    const { containers } = daemon.answer.value;
    return containers === 0 || daemon.memberConfig.settings.keepsContainers
      ? null
      : createMessage("yarn/runs-containers", { member, containers });
  },
  /**
   * Passes if the active ResourceManager is receiving the NodeManager's heartbeats, even if the node is unhealthy or
   * decommissioning.
   */
  heard: (now, { member }: MemberConditionParams): Message | null => {
    const state = findNodeManagerReport(now, member)?.state;
    return state === "RUNNING" || state === "UNHEALTHY" || state === "DECOMMISSIONING"
      ? null
      : createMessage("yarn/not-heard", { member });
  },
  allRun: (now): Message | null => {
    const active = findActiveResourceManager(now);
    if (active === null) return createMessage("yarn/no-one-active");
    const down = now.daemons.find(({ memberState }) => !["running", "active", "standby"].includes(memberState.kind));
    if (down !== undefined) return createMessage("yarn/does-not-run", { member: down.member });
    const unfit = now.daemons.find(
      ({ kind, member }) => kind === "nodemanager" && findNodeManagerReport(now, member)?.state !== "RUNNING",
    );
    if (unfit !== undefined) return createMessage("yarn/not-in-service", { name: unfit.member });
    const hasCandidate = now.resourceManagers.length === 1 || listReadyStandbys(now).length > 0;
    return hasCandidate ? null : createMessage("yarn/no-heir", { member: active.member });
  },
  ...createExcludeFileChecks<YarnSnapshot>(
    "yarn",
    (now, member) => findResourceManager(now, member)?.excluded ?? null,
    readNodeManagerExcludeEntries,
  ),
  /** Passes if the host's NodeManagers are decommissioning or decommissioned, so they receive no new containers. */
  emptying: (now, { name }: { readonly name: string }): Message | null => {
    const states = listNodeManagerStates(now, name);
    return states.length > 0 && states.every((state) => state.startsWith("DECOMMISSION"))
      ? null
      : createMessage("yarn/not-emptying", { name });
  },
  inService: (now, { name }: { readonly name: string }): Message | null =>
    listNodeManagerStates(now, name).includes("RUNNING") ? null : createMessage("yarn/not-in-service", { name }),
});
