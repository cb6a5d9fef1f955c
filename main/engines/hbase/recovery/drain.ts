// Moves a RegionServer's regions away before its restart, and back afterwards, so that they keep their local blocks.
import { createMessage } from "../../../../contract/i18n/message";
import type { Step, StepResult } from "../../api/recovery";
import { getEncodedName, getServerAddress, parseClusterStatus, parseRegionRequests } from "../reading/rpc";
import { buildRpcCall } from "../settings";
import type { Daemon, RegionServer } from "../snapshot";
import { conditions } from "./conditions";
import { buildMasterCommand, buildUnmarkCommand, moveMs, needsNoUndo } from "./master-steps";

const noRegions = "none";
const readOnly = { changes: false, undo: { kind: "needless", reason: createMessage("hbase/no-undo.read") } } as const;

/** The regions are read when the server's turn comes, because splits and the balancer change them until then. */
const getRegionsPlaceholder = (member: string): string => `<regions of ${member}>`;

export function planDrain(master: Daemon, server: RegionServer, name: string): readonly Step[] {
  const { member } = server;
  const unmark = buildUnmarkCommand(master, member, name);
  const offload = {
    ...buildMasterCommand(
      master,
      createMessage("hbase/step.drain", { member }),
      ["DecommissionRegionServers", { server: name }],
      [conditions.draining(member)],
    ),
    deadlineMs: moveMs,
    preconditions: [conditions.active(master.member), conditions.othersServe(member)],
  };
  return [
    buildListStep(server),
    { ...offload, changes: true, isTemporary: true, undo: { kind: "by", ...unmark } },
    // A region can split during the first pass. The Master moves nothing off a server that is marked already.
    {
      ...offload,
      ...needsNoUndo,
      title: createMessage("hbase/step.drainRest", { member }),
      effect: { kind: "calls", calls: [unmark.effect, offload.effect], isSkippedIfDone: true },
      awaited: [conditions.allOpen()],
      postconditions: [conditions.empty(member)],
    },
    // The mark names this process, so it would outlast the restart only as litter in ZooKeeper.
    { ...unmark, ...needsNoUndo, postconditions: [...unmark.postconditions, conditions.allOpen()] },
  ];
}

function buildListStep({ member, node, memberConfig }: RegionServer): Step {
  const readResult = (output: string): StepResult => {
    const regions = [...parseRegionRequests(output).keys()].map(getEncodedName);
    return {
      value: regions.join(",") || noRegions,
      description: createMessage("hbase/result.regions", { count: regions.length }),
    };
  };
  return {
    ...readOnly,
    title: createMessage("hbase/step.listRegions", { member }),
    node,
    effect: { ...buildRpcCall(memberConfig, "GetRegionLoad"), readResult, yields: getRegionsPlaceholder(member) },
    deadlineMs: 30_000,
    preconditions: [conditions.registered(member)],
    postconditions: [],
  };
}

export function planRefill(master: Daemon, { member }: RegionServer, oldName: string): readonly Step[] {
  const [server, regions] = [`<new name of ${member}>`, getRegionsPlaceholder(member)];
  const readResult = (output: string): StepResult => {
    const value = parseClusterStatus(output).live.find(
      (name) => name !== oldName && getServerAddress(name) === getServerAddress(oldName),
    );
    if (value === undefined) return { problem: createMessage("hbase/not-registered", { member }) };
    return { value, description: createMessage("hbase/result.name", { name: value }) };
  };
  const read = buildMasterCommand(master, createMessage("hbase/step.readName", { member }), ["GetClusterStatus"], []);
  const move = buildMasterCommand(
    master,
    createMessage("hbase/step.refill", { member }),
    ["RecommissionRegionServer", { server, regions }],
    [conditions.hasRegions(member), conditions.allOpen()],
  );
  return [
    { ...read, ...readOnly, effect: { ...read.effect, readResult, yields: server } },
    {
      ...move,
      ...needsNoUndo,
      effect: { ...move.effect, onlyIf: { values: [regions, noRegions], isEqual: false } },
      deadlineMs: moveMs,
      preconditions: [conditions.active(master.member)],
    },
  ];
}
