import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { removeDeadMembersAction } from "../../../../../main/engines/redis/sentinel/recovery/forget";
import { conditions } from "../../../../../main/engines/redis/sentinel/recovery/conditions";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import {
  findSoleMaster,
  buildSentinelSnapshot,
  type SentinelSnapshot,
} from "../../../../../main/engines/redis/sentinel/snapshot";
import { replayCase } from "../../../../../tools/record/case";

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
const recorded = (name: string): readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[] =>
  replayCase(parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>, name);
const codes = (snapshot: SentinelSnapshot): readonly string[] =>
  removeDeadMembersAction.blockers(snapshot).map(({ code }) => code);

describe("making the sentinels forget dead members", () => {
  const members = recorded("after-master-killed");
  const snapshot = buildSentinelSnapshot(members);
  const master = findSoleMaster(snapshot)?.member;

  it("is allowed if the dead member is down and a replica is serving", () => {
    expect(codes(snapshot)).toEqual([]);
  });

  it("is refused if no replica is serving", () => {
    const alone = members.filter(
      ({ memberConfig }) => memberConfig.settings.kind !== "data" || memberConfig.member === master,
    );
    expect(codes(buildSentinelSnapshot(alone))).toContain("redis-sentinel/nobody-copies");
  });

  it("is refused if the member marked as dead responds to this computer", () => {
    const gone = snapshot.data.find(({ memberState }) => memberState.kind === "stopped");
    const serving = snapshot.data.find(({ member }) => member === master)?.memberState;
    if (gone === undefined || serving === undefined) throw new Error("the recording has no dead member");
    const data = snapshot.data.map((one) => (one === gone ? { ...one, memberState: serving } : one));
    const back = { ...snapshot, data: data.filter(({ member }) => member !== master), members: data };
    expect(removeDeadMembersAction.blockers(back)).toMatchObject(
      expect.arrayContaining([{ code: "redis-sentinel/dead-serves", facts: { members: gone.member } }]) as unknown[],
    );
  });
});

describe("a former master that the sentinels forget", () => {
  it("is fenced first, because no sentinel would make it a replica afterwards", () => {
    const snapshot = buildSentinelSnapshot(recorded("after-master-killed"));
    const gone = snapshot.data.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
    const { steps, goal } = removeDeadMembersAction.plan(snapshot, "all that are dead");
    expect(steps[0]?.title).toMatchObject({ code: "redis-sentinel/step.keepDown", facts: { member: gone } });
    expect(steps.at(-1)?.preconditions).toContainEqual(conditions.stopped(gone));
    expect(goal).toContainEqual(conditions.stopped(gone));
  });

  it("is not forgotten while it is hung, because it may resume", () => {
    const hung = buildSentinelSnapshot(recorded("master-hung"));
    const member = hung.data.find(({ memberState }) => memberState.kind === "hung")?.member;
    expect(removeDeadMembersAction.blockers(hung)).toContainEqual({
      code: "redis-sentinel/not-proven-stopped",
      facts: { member },
    });
  });
});
