// Works out which other units systemd stops or starts together with a server's unit.
import type { Message, MessageCode } from "../../../../../contract/i18n/message";
import { warnFromHost, type HostCheckResult } from "../../../api/start-checks";
import type { PlannedStopOrStart } from "../../control/unit-check";

/** A property has several values if `systemctl show` prints it on several lines. */
export type UnitProperties = ReadonlyMap<string, readonly string[]>;
export type UnitGraph = ReadonlyMap<string, UnitProperties>;

const stopLinks = ["RequiredBy", "RequisiteOf", "BoundBy", "ConsistsOf", "PropagatesStopTo"];
const startLinks = ["Wants", "Requires", "BindsTo", "Upholds"];
const neededLinks = ["RequiredBy", "RequisiteOf", "BoundBy", "WantedBy", "UpheldBy"];
const conflictLinks = ["Conflicts", "ConflictedBy"];

/** Every service refers to these, and following them would read the whole system. */
const systemUnitPattern = /\.(slice|mount|device)$|^(sysinit|basic|shutdown|network(-online)?)\.target$/;
const monitorPattern = /exporter|telegraf|(file|metric)beat|collectd|datadog|zabbix|netdata|pmm-|promtail|fluent/;
/** These take writes as soon as they run. The members of a quorum wait for an election. */
const databasePattern =
  /\b(postgres|postmaster|pg_ctl|pg_ctlcluster|mysqld|mysqld_safe|mariadbd|(redis|valkey)-server) /;

/** Parses `systemctl show` for several units, which it prints in the order given. */
export function parseUnitGraph(names: readonly string[], text: string): UnitGraph {
  const blocks = text.trim().split("\n\n");
  return new Map(
    names.map((name, at) => {
      const properties = new Map<string, readonly string[]>();
      for (const [, key = "", value = ""] of (blocks[at] ?? "").matchAll(/^(\w+)=(.+)$/gm))
        properties.set(key, [...(properties.get(key) ?? []), value]);
      return [name, properties];
    }),
  );
}

interface UnitEffects {
  readonly stopped: readonly string[];
  readonly started: readonly string[];
  readonly conflicting: readonly string[];
  readonly upholders: readonly string[];
  /** The units that must be read before the other lists are complete. */
  readonly unread: readonly string[];
}

/** A job for a unit that is already in the wanted state is dropped together with the jobs that it would cause. */
export function followUnitLinks(graph: UnitGraph, unit: string): UnitEffects {
  const unread = new Set<string>();
  const get = (name: string, property: string): string => {
    if (!graph.has(name)) unread.add(name);
    return getProperty(graph, name, property);
  };
  const follow = (name: string, links: readonly string[]): readonly string[] =>
    links
      .flatMap((link) => get(name, link).split(" "))
      .filter((other) => other !== "" && !systemUnitPattern.test(other));
  const isUp = (name: string): boolean => /^(active|activating|reloading)$/.test(get(name, "ActiveState"));
  const propagateStop = (first: readonly string[]): ReadonlySet<string> => {
    const all = new Set(first);
    const isUnneeded = (name: string): boolean =>
      get(name, "StopWhenUnneeded") === "yes" &&
      follow(name, neededLinks).every((user) => all.has(user) || !isUp(user));
    for (const name of all)
      for (const other of [...follow(name, stopLinks), ...follow(name, startLinks).filter(isUnneeded)])
        if (isUp(other)) all.add(other);
    return all;
  };
  const started = new Set([unit]);
  for (const name of started)
    for (const other of follow(name, startLinks))
      if (!isUp(other) && get(other, "LoadState") === "loaded") started.add(other);
  const stopped = propagateStop([unit]);
  const isOther = (name: string): boolean => name !== unit && name !== get(unit, "Id");
  // Targets and umbrella services, such as Debian's postgresql.service, have no process.
  const isOtherProcess = (name: string): boolean =>
    isOther(name) &&
    name.endsWith(".service") &&
    (get(name, "SubState") !== "exited" || /^[1-9]\d{0,8}$/.test(get(name, "TasksCurrent")));
  return {
    stopped: [...stopped].filter(isOtherProcess),
    started: [...started].filter(isOther),
    conflicting: [...propagateStop([...started].flatMap((name) => follow(name, conflictLinks)).filter(isUp))].filter(
      isOtherProcess,
    ),
    upholders: follow(unit, ["UpheldBy"]).filter((name) => isUp(name) && !stopped.has(name)),
    unread: [...unread],
  };
}

/**
 * `systemctl --job-mode=ignore-dependencies` is no way around a refusal: BindsTo= and StopWhenUnneeded= act on the unit's
 * state regardless. `alsoStarted` lists the other units that the plan starts itself.
 */
export function assessUnitGraph(
  graph: UnitGraph,
  unit: string,
  { node, stops, needsStart, isOnlyFenced = false }: PlannedStopOrStart,
  alsoStarted: readonly string[],
): readonly HostCheckResult[] {
  const { stopped, started, conflicting, upholders } = followUnitLinks(graph, unit);
  const getCommand = (name: string): string => getProperty(graph, name, "ExecStart");
  const isMonitor = (name: string): boolean =>
    monitorPattern.test(`${name} ${/path=(\S+)/.exec(getCommand(name))?.[1] ?? ""}`);
  const isDatabase = (name: string): boolean =>
    databasePattern.test(getCommand(name)) && !getCommand(name).includes("--sentinel") && !isMonitor(name);
  const report = (
    code: MessageCode,
    names: readonly string[],
    isWarning = isOnlyFenced,
  ): readonly HostCheckResult[] => {
    const message: Message = { code, facts: { node, unit, dependents: names.toSorted().join(", ") } };
    if (names.length === 0) return [];
    // The other units are no part of the cluster.
    return [isWarning ? warnFromHost(message) : message];
  };
  const wanted = startLinks.flatMap((link) => getProperty(graph, unit, link).split(" "));
  const atStop = [
    ...report(
      "control/unit-required",
      stopped.filter((name) => !isOnlyFenced && !isMonitor(name)),
    ),
    ...report(
      "control/unit-stops-others",
      stopped.filter((name) => isOnlyFenced || (isMonitor(name) && !wanted.includes(name))),
      true,
    ),
    ...report("control/unit-upheld", upholders),
  ];
  const atStart = [
    ...report("control/unit-conflicts", conflicting),
    ...report(
      "control/unit-starts-others",
      started.filter((name) => isDatabase(name) && !alsoStarted.includes(name)),
    ),
    ...report(
      "control/next-start.unit-edited",
      getProperty(graph, unit, "NeedDaemonReload") === "yes" ? [unit] : [],
      true,
    ),
  ];
  return [...(stops ? atStop : []), ...(needsStart && !isOnlyFenced ? atStart : [])];
}

function getProperty(graph: UnitGraph, unit: string, property: string): string {
  return graph.get(unit)?.get(property)?.join(" ") ?? "";
}
