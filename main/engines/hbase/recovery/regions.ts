// The recoveries that put regions back into service. They use the calls of HBCK2, and never force one.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction, Step, StepResult } from "../../api/recovery";
import { defineMemberAction } from "../../shared/plans/member-action";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { getValue } from "../reading/probes";
import { getServerAddress, parseAssignableRegions } from "../reading/rpc";
import { buildRpcCall } from "../settings";
import {
  countUnservedRegions,
  listUnknownServers,
  type Daemon,
  type HbaseSnapshot,
  type RegionServer,
} from "../snapshot";
import { checkMasterRead, checks, conditions, takeoverMs } from "./conditions";
import { buildBalancerSwitch, buildMasterCommand, buildUnmarkCommand, moveMs, needsNoUndo } from "./master-steps";

const listPresent = (...messages: readonly (Message | null)[]): readonly Message[] =>
  messages.filter((one) => one !== null);

export const runBalancer: RecoveryAction<HbaseSnapshot> = {
  action: "hbase/run-balancer",
  baseEffect: "change",
  answers: ["hbase/BalancerOff", "hbase/RegionsUneven"],
  verifyWithinMs: takeoverMs,
  blockers: (snapshot) => listPresent(checkMasterRead(snapshot) ?? checks.allOpen(snapshot)),
  targets: () => [{ target: "all", blockers: [] }],
  plan: ({ leader, status }) => {
    if (leader === null) return emptyRecoveryPlan;
    const turnOn: Step = {
      ...buildBalancerSwitch(leader, true),
      changes: true,
      undo: { kind: "by", ...buildBalancerSwitch(leader, false) },
    };
    const run = buildMasterCommand(leader, createMessage("hbase/step.balance"), ["Balance"], [conditions.allOpen()]);
    const effect = { ...run.effect, readResult: readBalancerResult, yields: "<moves>" };
    return mergePartialRecoveryPlans({
      steps: [
        ...(status?.isBalancerOn === true ? [] : [turnOn]),
        { ...run, ...needsNoUndo, effect, deadlineMs: moveMs, awaited: [conditions.allOpen()] },
      ],
      warnings: [createWarning("hbase/warning.moves", ["some-clients-refused during-run"])],
      goal: [conditions.balancerOn(), conditions.allOpen()],
    });
  },
};

function readBalancerResult(output: string): StepResult | null {
  if (!output.startsWith("{")) return null;
  const result = parseJsonObject("the balancer's result", output);
  if (!result.flag("ran")) return { problem: createMessage("hbase/balancer-declined") };
  const count = result.countOrNull("moves");
  return {
    value: String(count),
    description:
      count === null ? createMessage("hbase/result.balanced") : createMessage("hbase/result.moves", { count }),
  };
}

export const returnServer = defineMemberAction<HbaseSnapshot, RegionServer>({
  action: "hbase/return-regionserver",
  baseEffect: "change",
  answers: ["hbase/RegionServerDraining"],
  verifyWithinMs: 60_000,
  listMembers: ({ servers }) => servers.filter(({ isDraining }) => isDraining),
  plan: ({ leader }, { member, liveName }) =>
    leader === null || liveName === null
      ? {}
      : {
          steps: [{ ...buildUnmarkCommand(leader, member, liveName), ...needsNoUndo }],
          goal: [conditions.notDraining(member)],
        },
});

export const assignRegions: RecoveryAction<HbaseSnapshot> = {
  action: "hbase/assign-regions",
  baseEffect: "change",
  answers: ["hbase/RegionsClosed"],
  verifyWithinMs: takeoverMs,
  blockers: (snapshot) => (snapshot.closed.length === 0 ? [] : listPresent(checks.noProcedures(snapshot))),
  targets: ({ closed }) => closed.map(({ table }) => ({ target: table, blockers: [] })),
  plan: (snapshot, table, _options, lookUp = () => null) =>
    mergePartialRecoveryPlans(planAssignment(snapshot, table, lookUp)),
};

function planAssignment({ leader, servers }: HbaseSnapshot, table: string, lookUp: PlanLookup): PartialRecoveryPlan {
  const holder = servers.find(({ readings }) => getValue(readings.regions)?.has("hbase:meta,1588230740"));
  if (leader === null || holder === undefined) return { blockers: [createMessage("hbase/meta-unread")] };
  const scans = ["CLOSED", "OFFLINE", "FAILED_OPEN"].map((state) =>
    lookUp(holder.node, {
      ask: buildRpcCall(holder.memberConfig, "Scan", { table, state }),
      parse: parseAssignableRegions,
    }),
  );
  const failures = scans.flatMap((scan) => (scan === null || scan.kind === "value" ? [] : [scan.reason]));
  if (failures.length > 0) return { blockers: [createMessage("hbase/meta-unread"), ...failures] };
  const regions = scans.flatMap((scan) => getValue(scan ?? undefined) ?? []).toSorted();
  if (regions.length === 0) return { blockers: [createMessage("hbase/none-closed", { table })] };
  const goal = [conditions.tableOpen({ table })];
  const title = createMessage("hbase/step.assign", { table, count: regions.length });
  const assign = buildMasterCommand(leader, title, ["Assigns", { regions: regions.join(",") }], goal);
  const effect = { ...assign.effect, readResult: findRefusal };
  return { steps: [{ ...assign, ...needsNoUndo, effect, preconditions: [conditions.noProcedures()] }], goal };
}

/** The Master refuses by returning -1 as the ID of the procedure. */
function findRefusal(output: string): StepResult | null {
  const ids = output.startsWith("{") ? parseJsonObject("the procedures", output).numbers("procedures") : [];
  return ids.every(Number.isSafeInteger) ? null : { problem: createMessage("hbase/master-refused") };
}

export const recoverUnknownServers: RecoveryAction<HbaseSnapshot> = {
  action: "hbase/recover-unknown-servers",
  baseEffect: "possible-loss",
  answers: ["hbase/RegionsOnUnknownServers"],
  verifyWithinMs: takeoverMs,
  blockers: () => [],
  targets: (snapshot) => {
    const names = listUnknownServers(snapshot);
    return names.length === 0 || countUnservedRegions(snapshot) === 0
      ? []
      : [{ target: "all", blockers: names.flatMap((name) => checkProcessGone(snapshot, name) ?? []) }];
  },
  plan: (snapshot) => {
    const master = snapshot.leader ?? snapshot.starting?.master;
    if (master === undefined) return emptyRecoveryPlan;
    const names = listUnknownServers(snapshot);
    const unseen = names.filter((name) => findAtAddress(snapshot, name) === undefined);
    return mergePartialRecoveryPlans(
      planCrashRecovery(master, names),
      stateEffect("possible-loss", createMessage("hbase/warning.logs-may-be-gone")),
      stateEffect(
        "second-leader",
        unseen.length === 0 ? null : createMessage("hbase/warning.not-proven-gone", { servers: unseen.join("; ") }),
      ),
    );
  },
};

function findAtAddress({ servers }: HbaseSnapshot, name: string): RegionServer | undefined {
  return servers.find(({ addresses }) => addresses.includes(getServerAddress(name)));
}

/** The process is gone if its host runs none, or a later one on the same port. */
function checkProcessGone(snapshot: HbaseSnapshot, name: string): Message | null {
  const server = findAtAddress(snapshot, name);
  if (server === undefined || server.memberState.kind === "stopped" || server.memberState.kind === "starting")
    return null;
  const current = getValue(server.readings.server)?.name ?? name;
  return current === name ? createMessage("hbase/may-still-serve", { member: server.member, server: name }) : null;
}

function planCrashRecovery({ node, memberConfig }: Daemon, names: readonly string[]): PartialRecoveryPlan {
  const [first, ...rest] = names.map((server) =>
    buildRpcCall(memberConfig, "ScheduleServerCrashProcedure", { server }),
  );
  if (first === undefined) return {};
  const facts = { servers: names.join("; ") };
  const goal = [conditions.serversRecovered(facts)];
  const step: Step = {
    title: createMessage("hbase/step.recoverServers", facts),
    node,
    effect: { kind: "calls", calls: [first, ...rest] },
    deadlineMs: takeoverMs,
    preconditions: [],
    postconditions: goal,
    changes: true,
    undo: { kind: "none", reason: createMessage("hbase/no-undo.recovered") },
  };
  return { steps: [step], goal };
}
