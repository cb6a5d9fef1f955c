import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RedisCall } from "../../../probe/probe";
import type { Condition, Effect, Step } from "../../engine";
import { parseAddress } from "../../shared/redis-server/address";
import { loginOf } from "../../shared/redis-server/settings";
import { watchingSentinels, type Sentinel, type SentinelSnapshot } from "../snapshot";
import { holds } from "./judges";

/** A write pause must end at least this long before `down-after-milliseconds`. */
const marginMs = 5_000;
const raisedMs = 60_000;
const deadlineMs = 20_000;

export interface DownAfterChange {
  readonly raise: readonly Step[];
  readonly restore: readonly Step[];
  readonly warnings: readonly Sentence[];
  readonly objections: readonly Sentence[];
  /**
   * Passes if `down-after-milliseconds` is high enough that no sentinel mistakes the write pause for a failed master.
   */
  readonly isPatient: Condition;
}

/**
 * A write pause also blocks the sentinels' PUBLISH and the PINGs queued behind it. If it outlasts
 * `down-after-milliseconds`, the sentinels start their own failover, so a value that is too low is raised for the
 * duration of the run. All commands are sent from the host of `asked`, so that losing the SSH connection to another
 * host cannot block the restore.
 */
export function planDownAfterChange(
  snapshot: SentinelSnapshot,
  asked: Sentinel,
  pauseMs: number,
  preconditions: readonly Condition[],
): DownAfterChange {
  const neededMs = pauseMs + marginMs;
  const unchanged = { raise: [], restore: [], warnings: [], objections: [], isPatient: holds.patient({ neededMs }) };
  const watching = watchingSentinels(snapshot);
  const saved = watching.map(getDownAfterMs);
  if (saved.every((ms) => ms >= neededMs)) return unchanged;
  const listed = asked.sentinels.kind === "value" ? asked.sentinels.value : [];
  const peers = listed
    .filter(({ flags }) => !flags.includes("s_down"))
    .map(({ address }) => address)
    .toSorted();
  const peerValues = peers.map((address) => {
    const member = watching.find(({ site }) => site.settings.announced === address);
    return member === undefined ? (new Set(saved).size === 1 ? getDownAfterMs(asked) : null) : getDownAfterMs(member);
  });
  if (peers.length !== watching.length - 1 || peerValues.includes(null))
    return { ...unchanged, objections: [sentence("redis-sentinel/down-after-unchangeable", { neededMs })] };
  const buildEffect = (choose: (savedMs: number) => number): Effect => ({
    kind: "calls",
    calls: [
      buildSetCall(asked, null, choose(getDownAfterMs(asked))),
      ...peers.map((address, index) => buildSetCall(asked, address, choose(peerValues[index] ?? raisedMs))),
    ],
  });
  const restore = {
    title: sentence("redis-sentinel/step.restoreDownAfter"),
    node: asked.node,
    effect: buildEffect((ms) => ms),
    deadlineMs,
    preconditions: [],
    postconditions: [holds.downAfter({ member: asked.member, ms: String(getDownAfterMs(asked)) })],
  };
  const raise: Step = {
    title: sentence("redis-sentinel/step.raiseDownAfter", { raisedMs }),
    node: asked.node,
    effect: buildEffect((ms) => Math.max(ms, raisedMs)),
    changes: true,
    deadlineMs,
    preconditions,
    postconditions: [unchanged.isPatient],
    takesBack: true,
    undo: { kind: "by", ...restore },
  };
  const command = `SENTINEL SET ${asked.site.settings.masterName} down-after-milliseconds ${Math.min(...saved)}`;
  return {
    ...unchanged,
    raise: [raise],
    restore: [
      { ...restore, changes: true, undo: { kind: "needless", reason: sentence("redis-sentinel/no-undo.promoted") } },
    ],
    warnings: [sentence("redis-sentinel/warning.down-after-raised", { raisedMs, command })],
  };
}

function getDownAfterMs({ master }: Sentinel): number {
  return master.kind === "value" ? master.value.downAfterMs : 0;
}

function buildSetCall({ site }: Sentinel, address: string | null, ms: number): RedisCall {
  const login = loginOf(site);
  return {
    kind: "redis",
    login: address === null ? login : { ...login, target: { kind: "tcp", ...parseAddress(address) } },
    command: ["SENTINEL", "SET", site.settings.masterName, "down-after-milliseconds", String(ms)],
  };
}
