import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { Condition, RecoveryStepCommand, Step } from "../../../api/recovery";
import { parseAddress } from "../../server/model/address";
import { getRedisLogin } from "../../server/settings";
import { listSentinelsMonitoringMaster, type Sentinel, type SentinelSnapshot } from "../snapshot";
import { conditions } from "./conditions";

/** The safety margin by which `down-after-milliseconds` must exceed the length of a write pause. */
const marginMs = 5_000;
const raisedMs = 60_000;
const deadlineMs = 20_000;

export interface RaiseAndRestoreTimeoutSteps {
  readonly raise: readonly Step[];
  readonly restore: readonly Step[];
  readonly warnings: readonly Warning[];
  readonly blockers: readonly Message[];
  /**
   * Passes if `down-after-milliseconds` is high enough that no sentinel mistakes the write pause for a failed master.
   */
  readonly longEnoughCondition: Condition;
}

/**
 * Plans the steps that raise a too-low `down-after-milliseconds` before writes are paused on the master, and restore it
 * afterwards. The pause also blocks the sentinels' PUBLISH and PING commands, so they could take the master for dead
 * and start a failover. All commands are sent from the host of the sentinel `coordinator`, so that losing SSH to
 * another host cannot prevent the restore.
 */
export function planDownAfterTimeoutIncrease(
  snapshot: SentinelSnapshot,
  coordinator: Sentinel,
  pauseMs: number,
  preconditions: readonly Condition[],
): RaiseAndRestoreTimeoutSteps {
  const neededMs = pauseMs + marginMs;
  const unchanged = {
    raise: [],
    restore: [],
    warnings: [],
    blockers: [],
    longEnoughCondition: conditions.patient({ neededMs }),
  };
  const watching = listSentinelsMonitoringMaster(snapshot);
  const saved = watching.map(getDownAfterMs);
  if (saved.every((ms) => ms >= neededMs)) return unchanged;
  const listed = coordinator.sentinels.kind === "value" ? coordinator.sentinels.value : [];
  const peers = listed
    .filter(({ flags }) => !flags.includes("s_down"))
    .map(({ address }) => address)
    .toSorted();
  const peerValues = peers.map((address) => {
    const member = watching.find(({ memberConfig }) => memberConfig.settings.announced === address);
    return member === undefined
      ? new Set(saved).size === 1
        ? getDownAfterMs(coordinator)
        : null
      : getDownAfterMs(member);
  });
  if (peers.length !== watching.length - 1 || peerValues.includes(null))
    return { ...unchanged, blockers: [createMessage("redis-sentinel/down-after-unchangeable", { neededMs })] };
  const buildEffect = (choose: (savedMs: number) => number): RecoveryStepCommand => ({
    kind: "calls",
    calls: [
      buildSetCall(coordinator, null, choose(getDownAfterMs(coordinator))),
      ...peers.map((address, index) => buildSetCall(coordinator, address, choose(peerValues[index] ?? raisedMs))),
    ],
  });
  const restore = {
    title: createMessage("redis-sentinel/step.restoreDownAfter"),
    node: coordinator.node,
    effect: buildEffect((ms) => ms),
    deadlineMs,
    preconditions: [],
    postconditions: [conditions.downAfter({ member: coordinator.member, ms: String(getDownAfterMs(coordinator)) })],
  };
  const raise: Step = {
    title: createMessage("redis-sentinel/step.raiseDownAfter", { raisedMs }),
    node: coordinator.node,
    effect: buildEffect((ms) => Math.max(ms, raisedMs)),
    changes: true,
    deadlineMs,
    preconditions,
    postconditions: [unchanged.longEnoughCondition],
    rollsBackOnFailure: true,
    undo: { kind: "by", ...restore },
  };
  const command = `SENTINEL SET ${coordinator.memberConfig.settings.masterName} down-after-milliseconds ${Math.min(...saved)}`;
  return {
    ...unchanged,
    raise: [raise],
    restore: [
      {
        ...restore,
        changes: true,
        undo: { kind: "needless", reason: createMessage("redis-sentinel/no-undo.promoted") },
      },
    ],
    warnings: [createWarning("redis-sentinel/warning.down-after-raised", [], { raisedMs, command })],
  };
}

function getDownAfterMs({ master }: Sentinel): number {
  return master.kind === "value" ? master.value.downAfterMs : 0;
}

function buildSetCall({ memberConfig }: Sentinel, address: string | null, ms: number): RedisCall {
  const login = getRedisLogin(memberConfig);
  return {
    kind: "redis",
    login: address === null ? login : { ...login, target: { kind: "tcp", ...parseAddress(address) } },
    command: ["SENTINEL", "SET", memberConfig.settings.masterName, "down-after-milliseconds", String(ms)],
    // No poll uses a connection between two hosts, so a kept one could have died unnoticed, as in a power failure.
    ...(address !== null && { endsSession: true }),
  };
}
