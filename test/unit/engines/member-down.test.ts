import { describe, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import { planMemberFencing, type MemberToFence } from "../../../main/engines/shared/safety/fencing";
import {
  parseServiceManagerState,
  type ServiceManagerState,
} from "../../../main/engines/shared/control/service-manager";
import {
  listMemberStopStartBlockers,
  classifyUnresponsiveMember,
  type ProcessLivenessSignals,
} from "../../../main/engines/shared/process/member-process";
import type { ProcessActivityStats } from "../../../main/engines/shared/process/process-activity";
import type { Reading } from "../../../main/remote/probe/probe";

function read<T>(value: T, takenAt = 0): Reading<T> {
  const evidence = { id: "e", node: "a", ask: "it", outcome: "value", takenAt, tookMs: 1, rawBytes: 1 } as const;
  return { kind: "value", value, evidence };
}

const running = read({ kind: "running", pid: 7, isStopped: false, ageMs: 60_000 } as const);
const ran = (ranMicroseconds: number, takenAt: number): Reading<ProcessActivityStats> =>
  read({ pid: 7, ranMicroseconds, clientCount: 2 }, takenAt);
const silence = createMessage("wire/silent", { service: "etcd", node: "a" });

describe("a member that does not respond", () => {
  const still: ProcessLivenessSignals = {
    liveness: running,
    activity: ran(90, 2_000),
    activityBefore: ran(90, 1_000),
    receivers: [],
  };
  const classify = (changed: Partial<ProcessLivenessSignals>, reason = silence): readonly unknown[] => {
    const seen = classifyUnresponsiveMember("etcd", "e1", reason, { ...still, ...changed });
    return [seen.kind, "reason" in seen ? seen.reason.code : null];
  };

  it("is down if its host shows no process, or if it used no CPU time between two polls", () => {
    const refused = createMessage("ssh/dial-refused", { node: "a" });
    expect(classify({ liveness: read({ kind: "not-running" } as const) }, refused)).toEqual(["stopped", null]);
    expect(classify({})).toEqual(["hung", "wire/silent"]);
  });

  it("is only unresponsive after a single poll, while it uses CPU, or while others still receive from it", () => {
    expect(classify({ activityBefore: undefined })).toEqual(["silent", "etcd/silent.once"]);
    expect(classify({ activity: ran(91, 2_000) })).toEqual(["silent", "etcd/silent.works"]);
    expect(classify({ receivers: ["e2"] })).toEqual(["silent", "etcd/silent.feeds"]);
  });
});

describe("a replaced member", () => {
  const keptBy = (serviceManager: Partial<ServiceManagerState>): MemberToFence => ({
    member: "e1",
    node: "a",
    memberConfig: { settings: { control: "systemd:etcd.service", account: "etcd" } },
    memberState: { kind: "stopped" },
    liveness: read({ kind: "not-running" } as const),
    serviceManager: read({
      restartsAfterMs: 30_000,
      isStarting: false,
      startsAtBoot: true,
      isMasked: false,
      mayStop: "yes",
      ...serviceManager,
    }),
  });

  it("is not stopped if its unit is masked, because it could not restart, and the fix is shown", () => {
    const parseState = (state: string): ServiceManagerState =>
      parseServiceManagerState(
        "systemd",
        `Restart=no\nRestartUSec=100ms\nActiveState=active\nSubState=running\nUnitFileState=${state}\nmay=yes\n`,
      );
    const against = (state: string): unknown => listMemberStopStartBlockers("etcd", keptBy(parseState(state)));
    expect([against("enabled"), against("disabled")]).toEqual([[], []]);
    const back = "systemctl unmask etcd.service";
    for (const state of ["masked", "masked-runtime"])
      expect(against(state)).toEqual([createMessage("etcd/is-masked", { member: "e1", node: "a", back })]);
  });

  it("is fenced through its service manager before another member is promoted", () => {
    const { steps, goal, effects } = planMemberFencing("etcd", keptBy({}));
    expect(steps.map(({ title }) => title.code)).toEqual(["etcd/step.keepDown"]);
    expect([goal.map(({ code }) => code), effects]).toEqual([["etcd/holds.kept-down"], undefined]);
  });

  it("makes the plan a data-loss risk if its service cannot be stopped, and is monitored past its restart delay", () => {
    const { steps, warnings, effects, watchMs } = planMemberFencing("etcd", keptBy({ mayStop: "no" }));
    expect([steps, effects]).toMatchObject([[], [{ kind: "second-leader" }]]);
    expect(warnings.map(({ code }) => code)).toEqual(["etcd/warning.restarts-by-itself"]);
    expect(watchMs).toBeGreaterThan(30_000);
  });
});
