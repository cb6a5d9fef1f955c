import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings as yarnFindings } from "../../../../main/engines/yarn/health/findings";
import { createYarnProbes, type YarnProbes } from "../../../../main/engines/yarn/reading/probes";
import { decommissionNodeManager, recommissionNodeManager } from "../../../../main/engines/yarn/recovery/decommission";
import { failover } from "../../../../main/engines/yarn/recovery/failover";
import { checks } from "../../../../main/engines/yarn/recovery/conditions";
import { killApplication } from "../../../../main/engines/yarn/recovery/kill-application";
import { restartDaemon } from "../../../../main/engines/yarn/recovery/restart";
import {
  parseResourceManagerStatus,
  type YarnClusterInfo,
  type NodeManagerReport,
  type ResourceManagerStatus,
  type PendingApplication,
} from "../../../../main/engines/yarn/reading/resource-manager";
import { yarnSettings } from "../../../../main/engines/yarn/settings";
import { buildYarnSnapshot, type YarnSnapshot } from "../../../../main/engines/yarn/snapshot";
import { countSpareServers } from "../../../../main/engines/shared/views/spare-capacity";
import { assessYarnFaultTolerance } from "../../../../main/engines/yarn/model/tolerance";
import { ValueUnavailableError, type Reading, type Readings } from "../../../../main/remote/probe/probe";
import { readResponse, replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof yarnSettings, YarnProbes>[];

const parts = { id: "yarn", settings: yarnSettings, reading: { probes: createYarnProbes } };
const recorded = (name = "healthy"): Members =>
  replayCase(parts as unknown as Engine<typeof yarnSettings, YarnProbes, unknown>, name);

interface Responses {
  readonly resourceManager: ResourceManagerStatus;
  readonly info: YarnClusterInfo;
  readonly gone: readonly NodeManagerReport[];
  readonly waiting: readonly PendingApplication[];
  readonly excluded: readonly string[];
  readonly zooKeepers: readonly string[];
}

/** Returns the healthy recording with one reading of some members changed. Readings that a member lacks stay absent. */
function withResponse<N extends keyof Responses>(
  name: N,
  change: (value: Responses[N]) => Responses[N],
  whose: (member: string) => boolean = () => true,
  members: Members = recorded(),
): Members {
  return members.map((one): Members[number] => {
    const reading = one.readings[name] as Reading<Responses[N]> | undefined;
    if (reading?.kind !== "value" || !whose(one.memberConfig.member)) return one;
    const changed = { ...one.readings, [name]: { ...reading, value: change(reading.value) } } as Readings<YarnProbes>;
    return { ...one, readings: changed };
  });
}

/** Simulates a stopped member: its host shows no process, and the member does not respond. */
function stopped(gone: string, members: Members = recorded()): Members {
  return members.map((one): Members[number] => {
    if (one.memberConfig.member !== gone) return one;
    const reason = { code: "ssh/dial-refused", facts: {} } as const;
    const silent = Object.entries(one.readings).map(([name, { evidence }]) => [
      name,
      { kind: "failed", reason, evidence },
    ]);
    const { evidence } = one.readings.liveness;
    const liveness = { kind: "value", value: { kind: "not-running" }, evidence };
    return { ...one, readings: { ...Object.fromEntries(silent), liveness } as Readings<YarnProbes> };
  });
}

function found(snapshot: YarnSnapshot): readonly string[] {
  return listRules(yarnFindings).flatMap((rule) =>
    rule.find(snapshot).map(({ subject }) => `${rule.code}${subject.kind === "member" ? ` ${subject.member}` : ""}`),
  );
}

const y3: NodeManagerReport = {
  name: "y3:8041",
  host: "y3",
  rack: "/default-rack",
  state: "LOST",
  report: "",
  containers: 0,
  usedMb: 0,
  availableMb: 0,
};
const withoutY3 = (view: ResourceManagerStatus): ResourceManagerStatus => ({
  ...view,
  nodeManagers: view.nodeManagers.filter(({ host }) => host !== y3.host),
});

describe("a NodeManager", () => {
  it("that is lost is reported once, as stopped if its host shows no process", () => {
    const lost = withResponse("gone", () => [y3], undefined, withResponse("resourceManager", withoutY3));
    expect(found(buildYarnSnapshot(lost))).toEqual(["yarn/NodeManagerLost y3:nodemanager"]);
    expect(found(buildYarnSnapshot(stopped("y3:nodemanager", lost)))).toEqual([
      "yarn/NodeManagerStopped y3:nodemanager",
    ]);
  });

  it("that came back on another port is not reported as lost", () => {
    expect(found(buildYarnSnapshot(withResponse("gone", () => [y3])))).toEqual([]);
  });

  it("that was decommissioned before a failover is recognized from the exclude file and can be recommissioned", () => {
    const emptied = withResponse("excluded", () => ["y3"], undefined, withResponse("resourceManager", withoutY3));
    const snapshot = buildYarnSnapshot(stopped("y3:nodemanager", emptied));
    expect(found(snapshot)).toEqual([]);
    expect(recommissionNodeManager.targets(snapshot)).toEqual([{ target: "y3:nodemanager", blockers: [] }]);
    const steps = recommissionNodeManager.plan(snapshot, "y3:nodemanager").steps.map(({ title }) => title.code);
    expect(steps).toEqual(["yarn/step.include", "yarn/step.include", "yarn/step.refreshNodes", "yarn/step.start"]);
  });

  it("that is unhealthy or decommissioning is reported as such", () => {
    const as = (state: string): Members =>
      withResponse("resourceManager", (view) => ({
        ...view,
        nodeManagers: view.nodeManagers.map((one) => (one.host === y3.host ? { ...one, state } : one)),
      }));
    expect(found(buildYarnSnapshot(as("UNHEALTHY")))).toEqual(["yarn/NodeManagerUnhealthy y3:nodemanager"]);
    expect(found(buildYarnSnapshot(as("DECOMMISSIONING")))).toEqual(["yarn/NodeManagerEmptying y3:nodemanager"]);
  });
});

describe("a ResourceManager", () => {
  const standby = (): string =>
    buildYarnSnapshot(recorded()).resourceManagers.find(({ memberState }) => memberState.kind === "standby")?.member ??
    "";

  it("that is stopped leaves no standby, and can be started", () => {
    const snapshot = buildYarnSnapshot(stopped(standby()));
    expect(found(snapshot)).toEqual([`yarn/ResourceManagerStopped ${standby()}`]);
    expect(assessYarnFaultTolerance(snapshot)[0]).toMatchObject({ has: 1, tolerates: 0 });
    expect(restartDaemon.targets(snapshot).find(({ target }) => target === standby())?.blockers).toEqual([]);
  });

  it("that reports a terminated session is believed only if its host has no ZooKeeper connection", () => {
    const terminated = withResponse(
      "info",
      (info) => ({ ...info, zooKeeper: "TERMINATED" }),
      (member) => member === standby(),
    );
    expect(found(buildYarnSnapshot(terminated))).toEqual([]);
    const cutOff = withResponse("zooKeepers", () => [], undefined, terminated);
    expect(found(buildYarnSnapshot(cutOff))).toEqual([`yarn/NoZooKeeper ${standby()}`]);
    expect(assessYarnFaultTolerance(buildYarnSnapshot(cutOff))[0]).toMatchObject({ tolerates: 0 });
  });

  it("is not reported as disconnected, nor is a NodeManager, based on a truncated connection table", () => {
    const y3 = recorded().find(({ memberConfig }) => memberConfig.member === "y3:nodemanager")!.memberConfig;
    const { follows } = createYarnProbes(y3);
    const here = "to 0100007F\n";
    expect(follows?.parse("read 7999\n")).toEqual([]);
    expect(follows?.parse(`${here}read 8000\n`)).toEqual(["127.0.0.1"]);
    for (const text of ["read 8000\n", "read 0\n"]) expect(() => follows?.parse(text)).toThrow(ValueUnavailableError);
  });

  it("does not get plain-text lines in an exclude file that it parses as XML", () => {
    const objections = (excludeFile: string): readonly string[] => {
      const members = recorded().map((one): Members[number] => {
        const settings = { ...one.memberConfig.settings, excludeFile };
        return { ...one, memberConfig: { ...one.memberConfig, settings } };
      });
      return [decommissionNodeManager, recommissionNodeManager].flatMap((action) =>
        action.blockers(buildYarnSnapshot(members)).map(({ code }) => code),
      );
    };
    expect(objections("/etc/hadoop/exclude")).toEqual([]);
    expect(new Set(objections("/etc/hadoop/exclude.XML"))).toEqual(new Set(["yarn/exclude-file-xml"]));
  });
});

describe("a queue", () => {
  const queues = (usedMb: number, pendingMb: number): YarnSnapshot =>
    buildYarnSnapshot(
      withResponse("resourceManager", (view) => ({
        ...view,
        queues: [
          { name: "root.default", usedMb, pendingMb, shareMb: 768, maxMb: 1_536 },
          { name: "root.reports", usedMb: 0, pendingMb: 512, shareMb: 768, maxMb: 1_536 },
        ],
      })),
    );

  it("at its maximum capacity is reported as full, and waiting queues below their share as starved", () => {
    expect(found(queues(1_536, 128))).toEqual(["yarn/QueueFull", "yarn/QueueStarved"]);
    expect(found(queues(1_024, 0))).toEqual(["yarn/QueueStarved"]);
    expect(found(queues(512, 0))).toEqual([]);
  });
});

it("reports an application that has waited for 30 seconds, and what it is waiting for", () => {
  const waiting = (waitMs: number): readonly string[] => {
    const one = { id: "application_1_0002", name: "monthly", user: "ops", queue: "reports", waitMs, said: "no room" };
    return found(buildYarnSnapshot(withResponse("waiting", () => [one])));
  };
  expect(waiting(10_000)).toEqual([]);
  expect(waiting(40_000)).toEqual(["yarn/ApplicationsWait"]);
});

it("counts how many NodeManagers can fail, largest first, while leaving capacity for running containers", () => {
  expect(countSpareServers([512, 512, 512], 0)).toBe(2);
  expect(countSpareServers([512, 512, 512], 600)).toBe(1);
  expect(countSpareServers([256, 512, 1_024], 700)).toBe(1);
  expect(countSpareServers([512], 600)).toBe(-1);
  expect(countSpareServers([], 0)).toBe(-1);
});

it("recognizes a formerly active ResourceManager as a standby although it has no RPC metrics", () => {
  const response = readResponse("yarn", "healthy", "y2:resourcemanager", "resourceManager");
  // Reproduces the response of a ResourceManager that resumed after hanging for a minute. Its other beans were
  // unchanged.
  const text = response.replaceAll("name=RpcActivityForPort", "name=Gone");
  expect(parseResourceManagerStatus(text)).toMatchObject({ state: "standby", calls: null });
});

it("does not decommission a NodeManager if the exclude file would also decommission another", () => {
  const objections = (names: readonly string[]) =>
    decommissionNodeManager.plan(buildYarnSnapshot(withResponse("excluded", () => names)), "y3:nodemanager").blockers;
  expect(objections([])).toEqual([]);
  expect(objections(["y2"])).toEqual([{ code: "yarn/others-would-change", facts: { names: "y2" } }]);
});

it("warns that a failover kills the containers of a decommissioning NodeManager", () => {
  const warnings = (members: Members): readonly string[] => {
    const snapshot = buildYarnSnapshot(members);
    return failover.plan(snapshot, failover.targets(snapshot)[0]?.target ?? "").warnings.map(({ code }) => code);
  };
  expect(warnings(recorded())).toEqual(["yarn/warning.clients-wait"]);
  expect(warnings(recorded("emptying"))).toContain("yarn/warning.grace-ends");
});

it("kills an application as its owner, and takes it for ended only if the lists were read", () => {
  const one = { id: "application_1_0002", name: "monthly", user: "a&b", queue: "reports", waitMs: 0, said: "" };
  const withRunning = (members: Members) =>
    members.map((member) => ({ ...member, readings: { ...member.readings, running: member.readings.waiting } }));
  const listed = buildYarnSnapshot(withRunning(withResponse("waiting", () => [one])));
  expect(killApplication.targets(listed)).toEqual([{ target: one.id, blockers: [] }]);
  expect(killApplication.plan(listed, one.id).steps).toMatchObject([
    { effect: { method: "PUT", path: "/ws/v1/cluster/apps/application_1_0002/state?user.name=a%26b" } },
  ]);
  expect(checks.applicationEnded(listed, one)?.code).toBe("yarn/still-listed");
  expect(checks.applicationEnded(buildYarnSnapshot(withRunning(recorded())), one)).toBeNull();
  const down = stopped("y1:resourcemanager", stopped("y2:resourcemanager"));
  expect(checks.applicationEnded(buildYarnSnapshot(down), one)?.code).toBe("yarn/no-one-active");
});
