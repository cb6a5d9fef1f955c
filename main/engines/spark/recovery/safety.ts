import { type Message, createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { type PartialRecoveryPlan, stateEffect } from "../../api/plan-parts";
import type { HostPrerequisite, PlanLookup } from "../../api/recovery";
import type { EngineSafetyFacts, Shortfall, StartFacts, TakeoverGroup } from "../../api/safety";
import { buildHostOrContainerCommand } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import { classifyNonStandby, findActiveMaster } from "../../shared/daemons/masters";
import { splitCommaList } from "../../shared/hadoop/configuration";
import { createValidatorCheck, listEditedFileChecks } from "../../shared/start/next-start/checks";
import { toShortfalls } from "../../shared/safety/takeover";
import { startupMs } from "../model/application-state";
import { getValue } from "../reading/probes";
import { type RecoveryStore, formatStore, readRecoveryStore, toLocalDirectory } from "../reading/configuration";
import { type SparkMember, type SparkSnapshot, findMember, getUptimeMs } from "../snapshot";

// The facts on which the shared safety rules decide.

export function getMasterGroup({ masters }: SparkSnapshot): TakeoverGroup {
  const active = findActiveMaster(masters);
  return {
    leader: active?.member ?? null,
    candidates: masters
      .filter((one) => one !== active)
      .map((one) => ({ member: one.member, shortfalls: listStandbyShortfalls(one, active) })),
    evidence: masters.flatMap(({ answer, readings }) =>
      [answer, readings.configuration, readings.store].flatMap((one) => one?.evidence.id ?? []),
    ),
  };
}

const comparedDefaults = [
  ["spark.worker.timeout", "60"],
  ["spark.deploy.defaultCores", "2147483647"],
] as const;

function listStandbyShortfalls(standby: SparkMember, active: SparkMember | null): readonly Shortfall[] {
  const { member } = standby;
  if (standby.memberState.kind !== "standby")
    return toShortfalls(classifyNonStandby(standby), createMessage("spark/not-standby", { member }));
  const election = getValue(standby.readings.store);
  if (election === null) return toShortfalls("unread", createMessage("spark/store-unread", { member }));
  const outsideElection = createMessage("spark/not-in-election", { member });
  if (election.kind === "outage")
    return [{ kind: "cannot-lead", message: outsideElection, reportedAs: "spark/NoZooKeeper" }];
  if (active === null) return [];
  const differences = comparedDefaults.map(([setting, usual]) => {
    const [value, wanted] = [standby, active].map(
      ({ configuration }) => configuration && (configuration.current[setting] ?? usual),
    );
    return value && wanted && value !== wanted
      ? createMessage("spark/option-differs", { member, leader: active.member, setting, value, wanted })
      : null;
  });
  return [
    ...toShortfalls("other-cluster", compareStores(member, standby.store, active)),
    ...toShortfalls(
      getUptimeMs(standby) < startupMs ? "down" : "cannot-lead",
      election.value.candidateCount < 2 ? outsideElection : null,
    ),
    ...toShortfalls("differs", ...differences),
  ];
}

/** Only ZooKeeper holds an election. In every other mode, a master leads as soon as it starts. */
function compareStores(
  member: string,
  own: RecoveryStore | null,
  { member: leader, store }: SparkMember,
): Message | null {
  if (own === null || store === null || (own.mode === "ZOOKEEPER" && formatStore(own) === formatStore(store)))
    return null;
  return createMessage("spark/no-common-election", {
    member,
    leader,
    value: formatStore(own),
    wanted: formatStore(store),
  });
}

function describeStart({ masters }: SparkSnapshot, member: string): StartFacts | null {
  const options = masters.find((one) => one.member === member)?.configuration?.next;
  if (options === undefined) return null;
  const compare = (other: SparkMember) => compareStores(member, readRecoveryStore(options), other);
  const rivals = masters.filter(
    (one) => one.member !== member && one.memberState.kind !== "stopped" && compare(one) !== null,
  );
  if (rivals.length === 0) return null;
  const data = { kind: "present" } as const;
  return {
    member,
    data,
    role: { kind: "leader" },
    peers: rivals.map((one) => ({ member: one.member, state: "leading", data })),
    explain: () => rivals.flatMap((one) => compare(one) ?? []),
  };
}

/**
 * States what stopping an active master does to the applications. The store itself is listed, because a master does not report
 * its recovery mode, and its files may have been edited since it started.
 */
export function describeApplicationLoss(
  master: SparkMember,
  successorStore: RecoveryStore | null,
  lookUp: PlanLookup | undefined,
): PartialRecoveryPlan {
  const status = getValue(master.readings.master);
  if (master.memberState.kind !== "active" || status === null) return {};
  const ids = [...status.applications, ...status.drivers].map(({ id }) => id);
  const names = successorStore && listStoredNames(master, successorStore, lookUp);
  const known = new Set([...ids, ...status.workers.map(({ id }) => id)]);
  if (names?.some((name) => known.has(name.slice(name.indexOf("_") + 1))) === true) return {};
  const { member } = master;
  if (ids.length === 0) return { assumptions: [createMessage("spark/holds.no-applications", { member })] };
  return stateEffect(
    "possible-loss",
    createMessage(names === null ? "spark/warning.store-unchecked" : "spark/warning.not-stored", { member }),
  );
}

function listStoredNames(
  { node, memberConfig: { settings }, readings, store: current }: SparkMember,
  store: RecoveryStore,
  lookUp: PlanLookup | undefined,
): readonly string[] | null {
  if (store.mode === "NONE" || (current !== null && formatStore(current) !== formatStore(store))) return [];
  const election = getValue(readings.store);
  if (election?.kind === "read") return election.value.names;
  if (store.mode !== "FILESYSTEM" || !store.directory.startsWith("/")) return null;
  const argv = ["/bin/sh", "-c", '{ [ ! -e "$1" ] || ls "$1"; } && echo listed', "sh", store.directory] as const;
  const command = buildHostOrContainerCommand(parseServiceControl(settings.control), settings.account, argv, "running");
  return getValue(
    lookUp?.(node, {
      ask: { kind: "run", command },
      parse: (text) => (/^listed$/m.test(text) ? text.split("\n") : null),
    }) ?? undefined,
  );
}

/** Lists the options with which the daemon would exit at its next start. */
export function listRejectedOptions({ kind, configuration }: SparkMember): readonly string[] {
  if (configuration === null || kind === "history") return [];
  const { mode, zooKeepers } = readRecoveryStore(configuration.next);
  return [
    ...(/^\d+$/.test(configuration.next["spark.worker.timeout"] ?? "60") ? [] : ["spark.worker.timeout"]),
    ...(kind === "master" && mode === "ZOOKEEPER" && zooKeepers === "" ? ["spark.deploy.zookeeper.url"] : []),
  ];
}

/** Checks spark-env.sh without running it, then the properties file, the work directory and the event log directory. */
const validateScript = String.raw`fail() { echo "invalid $*"; exit; }
if [ -e "$1" ]; then
  said=$(bash -n "$1" 2>&1) || fail "$(echo "$said" | head -n 1)"
  java=$(sed -En 's/^(export +)?JAVA_HOME="?([^" ]*).*/\2/p' "$1" | tail -n 1)
  case $java in *[!A-Za-z0-9_./-]*) ;; /*) [ -x "$java/bin/java" ] || fail "JAVA_HOME=$java";; esac
fi
[ ! -e "$2" ] || [ -r "$2" ] || fail "$2: Permission denied"
work=$3; while [ "$work" ] && [ ! -e "$work" ]; do work=$(dirname "$work"); done
[ -z "$work" ] || [ -w "$work" ] || fail "$work: Permission denied"
[ -z "$4" ] || [ -d "$4" ] || fail "$4: No such file or directory"`;

function listStartChecks(snapshot: SparkSnapshot, member: string): readonly HostPrerequisite[] {
  const daemon = findMember(snapshot, member);
  if (daemon === null) return [];
  const { configurationDirectory, configFile, workDirectories } = daemon.memberConfig.settings;
  const files = [`${configurationDirectory}/spark-env.sh`, configFile];
  const events = daemon.kind === "history" ? (daemon.configuration?.next["spark.history.fs.logDirectory"] ?? "") : "";
  // A path without a scheme is on Hadoop's default file system.
  const directories = [
    splitCommaList(workDirectories)[0] ?? "",
    (/^file:[^,]*$/.test(events) && toLocalDirectory(events)) || "",
  ];
  return [
    createValidatorCheck(daemon, {
      argv: ["/bin/sh", "-c", validateScript, "sh", ...files, ...directories],
      complaint: /^invalid (.+)/m,
    }),
    ...listEditedFileChecks(daemon, files),
  ];
}

export const sparkSafetyFacts: EngineSafetyFacts<SparkSnapshot> = {
  listTakeoverGroups: (snapshot) => (snapshot.masters.length === 0 ? [] : [getMasterGroup(snapshot)]),
  // The plans name the drivers and executors themselves.
  readWorkInFlight: () => [],
  describeStart,
  listStartChecks,
  inspectConfiguration: (snapshot, member) => {
    const daemon = findMember(snapshot, member);
    if (!daemon?.configuration)
      return { warnings: [createWarning("spark/warning.files-unchecked", ["start-fails unchecked"], { member })] };
    return {
      blockers: listRejectedOptions(daemon).map((setting) =>
        createMessage("spark/ConfigurationInvalid", { member, setting }),
      ),
    };
  },
};

/** Lists the masters that would each lead if all were started. */
export function listElectionConflicts({ masters }: SparkSnapshot): readonly Message[] {
  const [first, ...others] = masters.map((one) => ({
    ...one,
    store: one.configuration && readRecoveryStore(one.configuration.next),
  }));
  return others.flatMap(({ member, store }) => (first && compareStores(member, store, first)) ?? []);
}
