import type { Evidence, EvidenceId } from "../../contract/model/figure";
import { sentence, type Code, type Sentence } from "../../contract/i18n/message";
import type { Clock } from "../clock";
import type { Ending, Limits, NodeAccess } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";
import {
  evidenceId,
  isSilence,
  NotThere,
  ParseError,
  type Ask,
  type Call,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
  type Taken,
} from "./probe";
import { showAsk } from "./show-ask";
import { WireError } from "./wire-error";
import { OutcomeUnknown } from "./wire/service-login";
import { type Wire } from "./wire/wire";

export type Purpose = "cycle" | "recovery";

/** Runs an engine's probes against one member and returns a reading for each. Never rejects. */
export type TakeReadings = (
  access: NodeAccess,
  member: string,
  probes: Probes,
  previous: ReadonlyMap<EvidenceId, Taken>,
  /** Whether this is a regular poll or a recovery. Some probes run for only one of the two. */
  purpose?: Purpose,
) => Promise<Readonly<Record<string, Taken>>>;

/** The message code for a response that the probe's parser does not recognize. */
const unreadable = "probe/unreadable";
const keptWithoutValueMs = 60_000;

const standardDeadlineMs = 5_000;
const standardMaxBytes = 4 << 20;
/** The maximum size of the raw response kept for display. */
const keptRawBytes = 64 << 10;

export interface TakeParts {
  readonly clock: Clock;
  readonly wire: Wire;
  /** The maximum size of the raw response to keep. The test recorder keeps all of it. */
  readonly keptRawBytes?: number;
}

export function createTakeReadings(parts: TakeParts): TakeReadings {
  return async (access, member, probes, previous, purpose = "cycle") => {
    const ask = async ([name, probe]: readonly [string, Probe<unknown>]): Promise<readonly [string, Taken]> => {
      const id = evidenceId(access.node, member, name);
      const earlier = previous.get(id);
      // If this computer's clock was set back, a reading may be dated in the future. Its age is then unknown, so the
      // probe runs again.
      const ageMs = parts.clock.nowMs() - (earlier?.reading.evidence.takenAt ?? 0);
      const isFresh = earlier !== undefined && ageMs >= 0 && ageMs < keptMs(earlier.reading, probe.everyMs ?? 0);
      if (probe.asked === (purpose === "recovery" ? "in-cycles" : "for-recoveries"))
        return [name, leftOut(parts, access, id, probe, "probe/asked-seldom")];
      return [name, isFresh ? earlier : await takeDespiteHidepid(parts, access, id, probe)];
    };
    const all = Object.entries(probes);
    const first = await Promise.all(all.filter(([, probe]) => !comesLater(probe)).map(ask));
    const others = Object.fromEntries(first.map(([name, { reading }]) => [name, reading]));
    const rest = all
      .filter(([, probe]) => comesLater(probe))
      .map(async ([name, probe]): Promise<readonly [string, Taken]> => {
        const why = whyNotAsked(probe, others);
        if (why === null) return ask([name, probe]);
        return [name, leftOut(parts, access, evidenceId(access.node, member, name), probe, why)];
      });
    return Object.fromEntries([...first, ...(await Promise.all(rest))]);
  };
}

const comesLater = (probe: Probe<unknown>): boolean => probe.asked === "when-silent" || "isNeeded" in probe;

function whyNotAsked(probe: Probe<unknown>, others: Readings<Probes>): Code | null {
  if (probe.isNeeded !== undefined) return probe.isNeeded(others) ? null : "probe/asked-when-needed";
  const isSilent = Object.values(others).some((reading) => reading.kind === "failed" && isSilence(reading.reason));
  return isSilent ? null : "probe/asked-when-silent";
}

/**
 * Returns how long a reading may be reused. A response without a value is as expensive to fetch as any other, so it is
 * also cached, but only briefly, because the cause may be temporary, such as a leader change. A probe that got no
 * response is retried at the next poll.
 */
function keptMs(reading: Reading<unknown>, everyMs: number): number {
  if (reading.kind === "value") return everyMs;
  if (reading.reason.code === "probe/asked-when-needed") return 0;
  const isAnswered = reading.kind === "not-there" || reading.reason.code === unreadable;
  return isAnswered ? Math.min(everyMs, keptWithoutValueMs) : 0;
}

function leftOut(parts: TakeParts, access: NodeAccess, id: EvidenceId, probe: Probe<unknown>, why: Code): Taken {
  const evidence: Evidence = {
    id,
    node: access.node,
    ask: showAsk(access, probe.ask),
    outcome: "not-there",
    takenAt: parts.clock.nowMs(),
    tookMs: 0,
    rawBytes: 0,
  };
  return { reading: { kind: "not-there", reason: sentence(why), evidence }, raw: "" };
}

const hiddenCodes: readonly string[] = ["probe/processes-hidden", "probe/processes-closed"];
const hidepidProbe: Probe<boolean> = {
  ask: { kind: "read", script: "[ -r /proc/1/stat ] || echo hidden" },
  parse: (text) => text.trim() === "hidden",
};

/**
 * Runs a probe, and repeats it in root's persistent shell if `hidepid` hid the process. If sudo refuses, the login
 * user's reading is returned.
 */
async function takeDespiteHidepid(
  parts: TakeParts,
  access: NodeAccess,
  id: EvidenceId,
  probe: Probe<unknown>,
): Promise<Taken> {
  const asLogin = await take(parts, access, id, probe);
  const { ask } = probe;
  const { reading } = asLogin;
  if (ask.kind !== "read" || reading.kind !== "not-there" || !hiddenCodes.includes(reading.reason.code)) return asLogin;
  const hidepid = (await take(parts, access, id, hidepidProbe)).reading;
  if (hidepid.kind !== "value" || hidepid.value !== true) return asLogin;
  const asRoot = await take(parts, access, id, { ...probe, ask: { ...ask, runAs: "root" } });
  return asRoot.reading.kind === "failed" ? asLogin : asRoot;
}

async function take(parts: TakeParts, access: NodeAccess, id: EvidenceId, probe: Probe<unknown>): Promise<Taken> {
  const startedAt = parts.clock.monotonicMs();
  const evidence = (outcome: Evidence["outcome"], raw: string): Evidence => ({
    id,
    node: access.node,
    ask: showAsk(access, probe.ask),
    outcome,
    takenAt: parts.clock.nowMs(),
    tookMs: parts.clock.monotonicMs() - startedAt,
    rawBytes: Buffer.byteLength(raw),
  });
  let raw: string;
  try {
    raw = await put(parts, access, probe);
  } catch (error) {
    return {
      reading: { kind: "failed", reason: reasonOf(error, access.node), evidence: evidence("failed", "") },
      raw: "",
    };
  }
  const reading = readingOf(probe, raw, (outcome) => evidence(outcome, raw));
  return { reading, raw: raw.slice(0, parts.keptRawBytes ?? keptRawBytes) };
}

/** Parses a raw response with the probe's parser and returns the reading. */
export function readingOf<T>(
  probe: Probe<T>,
  raw: string,
  evidence: (outcome: Evidence["outcome"]) => Evidence,
): Reading<T> {
  try {
    return { kind: "value", value: probe.parse(raw), evidence: evidence("value") };
  } catch (error) {
    if (error instanceof NotThere)
      return { kind: "not-there", reason: error.sentence, evidence: evidence("not-there") };
    const failed = evidence("failed");
    return { kind: "failed", reason: reasonOf(error, failed.node), evidence: failed };
  }
}

/** Converts a probe error into a message for the user. */
export function reasonOf(error: unknown, node: string): Sentence {
  if (error instanceof SshError || error instanceof WireError || error instanceof NotThere) return error.sentence;
  if (error instanceof OutcomeUnknown) return error.problem.sentence;
  if (error instanceof ParseError)
    return sentence(unreadable, { node, what: error.what, line: error.line.slice(0, 200) });
  return sentence("probe/fault", { node, problem: error instanceof Error ? error.message : String(error) });
}

async function put(parts: TakeParts, access: NodeAccess, probe: Probe<unknown>): Promise<string> {
  const limits = { deadlineMs: probe.deadlineMs ?? standardDeadlineMs, maxBytes: probe.maxBytes ?? standardMaxBytes };
  const ask: Ask = probe.ask;
  switch (ask.kind) {
    case "read": {
      const output = await access.read(ask.script, ask.runAs === undefined ? limits : { ...limits, runAs: ask.runAs });
      return whole(output.stdout, output.droppedBytes, access.node);
    }
    case "run": {
      const output = await access.run(ask.command, limits);
      if (output.ending.kind !== "exited" && output.ending.kind !== "start-failed")
        throw unread(output.ending, limits.deadlineMs, access.node);
      return whole(output.stdout, output.droppedBytes, access.node);
    }
    case "postgres":
    case "redis":
    case "http":
    case "words":
    case "znode":
    case "kafka":
    case "cql":
    case "jmx":
    case "hadoop":
    case "certificate":
      return callOn(parts.wire, access, ask, limits);
  }
}

/**
 * Sends a call, and retries if another probe's response interrupted the shared connection. Retrying is safe because
 * probes only read, and the offending call is no longer pending.
 */
async function callOn(wire: Wire, access: NodeAccess, call: Call, limits: Limits): Promise<string> {
  for (;;) {
    try {
      return await wire.call(access, call, limits.deadlineMs, limits.maxBytes);
    } catch (error) {
      if (!(error instanceof OutcomeUnknown) || error.problem.kind !== "interrupted") throw error;
    }
  }
}

function whole(text: string, droppedBytes: number, node: string): string {
  if (droppedBytes > 0) throw new SshError("garbled", node, { problem: `${droppedBytes} bytes more than can be read` });
  return text;
}

/** Creates the error for a command whose output is incomplete or was cut off. */
function unread(
  ending: Exclude<Ending, { kind: "exited" | "start-failed" }>,
  deadlineMs: number,
  node: string,
): SshError {
  switch (ending.kind) {
    case "timed-out":
      return new SshError("deadline", node, { deadlineMs });
    case "lost":
      return new SshError("link-lost", node, { problem: "the command's end was not seen" });
    case "no-frame":
      return new SshError("shell-unusable", node, { problem: "the answer has no end" });
    case "killed":
      return new SshError("garbled", node, { problem: `the command was ended by the signal ${ending.signal}` });
    case "truncated":
      return new SshError("garbled", node, { problem: "the answer was without end" });
  }
}
