import { describe, expect, it } from "vitest";
import { stateEffect } from "../../../../main/engines/api/plan-parts";
import { assessLockFence, listLockReplacementBlockers } from "../../../../main/engines/shared/safety/leader-lock";
import {
  assessMissingWrites,
  attributeToLeader,
  listReplacementBlockers,
  planForUnreachableMembers,
} from "../../../../main/engines/shared/safety/leader-replacement";
import { stateProofLimit, stateUnloggedWrites } from "../../../../main/engines/shared/safety/proof-limits";
import { assessFence, findProvenSuccessor } from "../../../../main/engines/shared/safety/split-brain";
import { warnAboutUnreachableReplicas } from "../../../../main/engines/shared/safety/unreadable-replicas";
import { listCodes, listEffectKinds, say } from "./builders";

describe("without a lock", () => {
  const wording = {
    leaderServes: (leader) => [`${leader} serves`],
    leaderUnknown: () => ["unknown"],
    notProvenDown: ({ member }) => [`${member} is not down`],
    mayBeLeader: (members) => [`${members.join()} may lead`],
    stillReplicates: ({ member }) => [`${member} replicates`],
  };
  const old = (state, receivers = []) => ({ member: "p", wasLeader: true, state, receivers });
  const peer = (state) => ({ member: "q", wasLeader: false, state, receivers: [] });

  it.each([
    ["a leader serves", { leaders: ["q"] }, true, ["q serves"]],
    ["no former leader is known", { possibleLeaders: [peer("stopped")] }, true, ["unknown"]],
    ["an unmonitored server leads", { unmonitoredLeader: "foreign" }, true, ["foreign"]],
    ["the leader has stopped, and replicas cannot be asked", { possibleLeaders: [old("stopped", null)] }, false, []],
    ["the leader may be working", { possibleLeaders: [old("stoppable")] }, false, ["p is not down"]],
    ["it is forced to stop", { possibleLeaders: [old("stoppable")] }, true, []],
    ["another server has stopped", { possibleLeaders: [old("stopped"), peer("stopped")] }, false, []],
    ["another server hangs", { possibleLeaders: [old("stopped"), peer("hung")] }, true, ["q may lead"]],
    ["another server is unreachable", { possibleLeaders: [old("hung"), peer("unreachable")] }, false, ["q may lead"]],
    ["both are attested as off", { possibleLeaders: [old("unreachable"), peer("unreachable")] }, true, []],
  ])("whether a leader is replaced if %s", (_, change, isAttested, blockers) => {
    const outage = { leaders: [], unmonitoredLeader: null, possibleLeaders: [old("stopped")], wording, ...change };
    expect(listReplacementBlockers(outage, isAttested)).toEqual(blockers);
  });

  it.each([
    ["its data is contained in the rival's", false, { history: "contained" }, true],
    ["the rival has a later term, although it led last", true, { history: "older-term" }, true],
    ["the rival led last", false, { wasLastLeader: true }, true],
    ["only the rival is followed", false, { followers: ["r0"] }, true],
    ["it led last, although the rival is followed", true, { followers: ["r0"] }, false],
    ["the terms contradict the record", false, { history: "not-older-term", wasLastLeader: true }, false],
    ["nothing tells the two apart", false, {}, false],
  ])("whether one of two leaders counts as replaced if %s", (_, wasLastLeader, rival, isReplaced) => {
    const rivalry = {
      target: { member: "old", followers: [], wasLastLeader },
      rivals: [{ member: "new", followers: [], wasLastLeader: false, history: "unknown", ...rival }],
      wording: { refused: "refused", unproven: "unproven" },
    };
    expect(listCodes(assessFence(rivalry).warnings)).toEqual(isReplaced ? [] : ["unproven"]);
    expect(findProvenSuccessor(rivalry)).toBe(isReplaced ? "new" : null);
  });

  it("keeps the leader that the monitors have not outvoted, or that has no rival", () => {
    const rivalry = {
      target: { member: "old", followers: [], wasLastLeader: false },
      rivals: [{ member: "new", followers: [], history: "contained" }],
      wording: { refused: "refused" },
    };
    const elect = (supporterCount) => ({ ...rivalry, election: { supporterCount, voterCount: 3 } });
    expect([findProvenSuccessor(elect(1)), findProvenSuccessor(elect(2))]).toEqual([null, "new"]);
    expect(listCodes(assessFence({ ...elect(3), rivals: [] }).blockers)).toEqual(["refused"]);
    expect(assessFence({ ...rivalry, rivals: [] }).effects).toEqual([]);
  });
});

describe("with a lock", () => {
  const free = { holders: [null], seesFreeLock: [true, true], writers: [], possibleWriters: [] };
  const wording = { takesWrites: () => say("writes"), isLocked: () => say("locked"), mayTakeWrites: say };

  it.each([
    ["it is free", {}, {}, false, []],
    ["a server accepts writes", { writers: ["p"] }, {}, true, ["writes"]],
    ["it is held", { holders: [null, "p"] }, {}, true, ["locked"]],
    ["one member does not see it as free", { seesFreeLock: [true, false] }, {}, true, ["locked"]],
    ["no member responds", { holders: [], seesFreeLock: [] }, {}, true, ["locked"]],
    ["a writer is unreachable", { possibleWriters: ["p"] }, { unreachable: ["p"], receivers: ["r"] }, false, ["p"]],
    ["it is attested as off", { possibleWriters: ["p"] }, { unreachable: ["p"] }, true, []],
    ["a writer's host responds", { possibleWriters: ["p", "q"] }, { unreachable: ["p"] }, true, ["q"]],
    [
      "a replica hears from it",
      { possibleWriters: ["p"] },
      { unreachable: ["p"], receivers: ["r"] },
      true,
      ["safety/still-receives"],
    ],
    [
      "a replica hears from one of two",
      { possibleWriters: ["p", "q"] },
      { unreachable: ["p", "q"], receivers: ["r"] },
      true,
      ["safety/still-receives-one-of"],
    ],
  ])("whether a leader is replaced if %s", (_, lock, rest, isAttested, codes) => {
    expect(
      listCodes(listLockReplacementBlockers({ lock: { ...free, ...lock }, wording, ...rest }, isAttested)),
    ).toEqual(codes);
  });

  it.each([
    ["most members name a holder with a later term", {}, {}, [], []],
    ["they name two holders", { holders: ["new", "old"] }, {}, ["refused"], []],
    ["half of the others name it", { witnessCount: 1 }, {}, ["refused"], []],
    ["the only other member names it", { witnessCount: 1, memberCount: 2 }, {}, [], ["few"]],
    ["the terms are equal", {}, { survivorTerm: 2 }, ["refused"], []],
    ["the holder's term is unread", {}, { survivorTerm: null }, ["refused"], []],
    ["its own term is unread", {}, { targetTerm: null }, [], ["unread"]],
    ["it is frozen", {}, { targetTerm: null, isTargetFrozen: true }, [], []],
    ["the holder was never promoted", {}, { targetTerm: null, isTargetFrozen: true, survivorTerm: 1 }, ["refused"], []],
  ])("whether a second writer is fenced if %s", (_, lock, rest, blockers, doubts) => {
    const plan = assessLockFence({
      lock: { holders: ["new"], witnessCount: 2, memberCount: 3, ...lock },
      ...{ targetTerm: 2, survivorTerm: 3, isTargetFrozen: false, ...rest },
      wording: { refused: say("refused"), fewWitnesses: say("few"), termUnread: say("unread") },
    });
    expect([listCodes(plan.blockers), listCodes(plan.warnings)]).toEqual([blockers, doubts]);
    expect(listEffectKinds(plan)).toEqual(doubts.map(() => "possible-loss"));
  });
});

describe("what a replacement loses", () => {
  const message = say("behind");

  it.each([
    [{}, { kind: "known-loss" }],
    [
      { bytes: 9, count: 2 },
      { kind: "known-loss", lostBytes: 9, lostCount: 2 },
    ],
    [{ bytes: 9, areUnconfirmed: true }, { kind: "unreplicated-writes" }],
  ])("the missing writes %j have the effect %j", (writes, effect) => {
    expect(assessMissingWrites({ message, ...writes }).effects).toStrictEqual([{ ...effect, message }]);
  });

  it("may be on a replica that does not answer", () => {
    const rate = (...replicas) => listEffectKinds(warnAboutUnreachableReplicas("mysql", "r0", replicas));
    expect([rate(), rate("r1")]).toEqual([[], ["possible-loss"]]);
  });

  it("is attributed to the old leader, except for the limits of a proof", () => {
    const loss = { kind: "known-loss", message };
    const salvage = { kind: "change", message, salvage: { ifFailed: [loss] } };
    const plan = {
      effects: [
        loss,
        ...stateUnloggedWrites(message).effects,
        ...stateEffect("change", message).effects,
        ...stateProofLimit(message).effects,
        salvage,
      ],
    };
    const { effects } = attributeToLeader("p", plan);
    expect(effects.map(({ unsentBy }) => unsentBy)).toEqual(["p", "p", "p", undefined, undefined]);
    expect(effects[4].salvage.ifFailed).toEqual([{ ...loss, unsentBy: "p" }]);
    expect(attributeToLeader(undefined, plan)).toStrictEqual(plan);
    expect(attributeToLeader("p", {})).toEqual({});
  });

  const [leader, replica] = [true, false].map((wasLeader, at) => ({ member: `m${at}`, node: `h${at}`, wasLeader }));

  it.each([
    ["only the leader is unreachable", [leader], [{ kind: "unreplicated-writes" }], "h0"],
    ["the loss is measured", [leader], [{ kind: "known-loss", lostBytes: 9 }], "h0"],
    ["the loss has no size", [leader], [{ kind: "known-loss" }], undefined],
    ["another doubt remains", [leader], [{ kind: "possible-loss", lostBytes: 9 }], undefined],
    ["a replica is unreachable too", [leader, replica], [], undefined],
    ["only a replica is unreachable", [replica], [], undefined],
    ["every host responds", [], [], undefined],
  ])("whether a power-off makes the failover safe if %s", (_, unreachable, effects, attestedNode) => {
    expect(planForUnreachableMembers("fence", unreachable, { effects })).toEqual({
      deferredFences: unreachable.map(({ member, node }) => ({ action: "fence", member, node })),
      attestedNode,
    });
  });
});
