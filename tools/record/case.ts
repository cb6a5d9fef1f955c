import { execFileSync } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { reachabilitySchema } from "../../contract/model/health";
import { memberSchema } from "../../contract/model/inventory";
import { createMessage, messageSchema } from "../../contract/i18n/message";
import { listHostAddressesScript } from "../../main/engines/shared/network/host-addresses";
import type { Engine } from "../../main/engines/api/engine";
import type { MemberProbeResults, SettingFields } from "../../main/engines/api/member";
import type { Evidence } from "../../contract/model/metric";
import {
  buildProbeResultId,
  getStoredProbeName,
  type Probes,
  type Reading,
  type Readings,
} from "../../main/remote/probe/probe";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { buildMemberConfig } from "../../main/fleet/inventory/gather";
import { caseExtension, casesRoot, readSections, writeSections, type Sections } from "./case-file";

/** One recorded poll of a cluster. The recorder writes it from a real cluster, and it is never edited by hand. */
const caseSchema = z.object({
  engine: z.string(),
  /** A one-sentence description of what was done to the cluster. */
  what: z.string(),
  /** The engine's own version string and where the recording was made. */
  version: z.string(),
  origin: z.string(),
  recordedAt: z.string(),
  members: z.array(
    z.object({
      member: memberSchema,
      reachability: reachabilitySchema,
      probes: z.record(
        z.string(),
        z.object({
          takenAt: z.number(),
          tookMs: z.number(),
          /** Set if the probe got no response. The case then has no section for it. */
          reason: messageSchema.optional(),
        }),
      ),
    }),
  ),
});
export type RecordedCase = z.infer<typeof caseSchema>;

/** A poll with its raw responses, keyed by `<member> <probe>`. */
export interface RecordedPoll {
  readonly recorded: RecordedCase;
  readonly responses: ReadonlyMap<string, string>;
}

/** The prefix of the sections that hold the earlier poll, from which rates are computed. */
const previousPrefix = "previous ";

export function listCaseNames(engine: string): readonly string[] {
  const directory = join(casesRoot, engine);
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((file) => file.endsWith(caseExtension))
    .map((file) => file.slice(0, -caseExtension.length))
    .sort();
}

export function readCase(engine: string, name: string, prefix = ""): RecordedCase {
  const text = readSections(engine, name).get(`${prefix}case`);
  if (text === undefined) throw new Error(`there is no recorded case ${engine}/${name}`);
  return caseSchema.parse(JSON.parse(text));
}

/** Returns null if the probe got no response. */
export function findResponse(engine: string, name: string, member: string, probe: string, prefix = ""): string | null {
  return readSections(engine, name).get(`${prefix}response ${member} ${getStoredProbeName(probe)}`) ?? null;
}

export function readResponse(engine: string, name: string, member: string, probe: string, prefix = ""): string {
  const response = findResponse(engine, name, member, probe, prefix);
  if (response === null) throw new Error(`${engine}/${name} has no response of ${member} to ${probe}`);
  return response;
}

/** Returns the assessment that the engine must produce for the case, or null if none has been written yet. */
export function readExpected(engine: string, name: string): unknown {
  return JSON.parse(readSections(engine, name).get("expected") ?? "null");
}

export function writeExpected(engine: string, name: string, expected: unknown): void {
  const others = [...readSections(engine, name)].filter(([section]) => section !== "expected");
  writeSections(engine, name, new Map([["expected", JSON.stringify(expected, null, 2)], ...others]));
}

/** Replaces the recording and keeps the expectation, so that the new recording is checked against it. */
export function writeCase(engine: string, name: string, poll: RecordedPoll, previous?: RecordedPoll): void {
  const neutral = createRecordingSanitizer();
  const sections = new Map([...readSections(engine, name)].filter(([section]) => section === "expected"));
  const addPoll = (prefix: string, { recorded, responses }: RecordedPoll): void => {
    sections.set(`${prefix}case`, neutral(JSON.stringify(recorded, null, 2)));
    for (const [key, response] of responses) sections.set(`${prefix}response ${key}`, neutral(response));
  };
  addPoll("", poll);
  if (previous !== undefined) addPoll(previousPrefix, previous);
  writeSections(engine, name, sections);
}

/** Returns a function that removes the checkout path and this machine's addresses from a recorded response. */
function createRecordingSanitizer(): (text: string) => string {
  const own = new Set(execFileSync("/bin/sh", ["-c", listHostAddressesScript], { encoding: "utf8" }).split("\n"));
  return (text) =>
    text
      .replaceAll(process.cwd(), recordingRootPlaceholder)
      .replace(/^address .*\n?/gm, (line) => (own.has(line.trimEnd()) ? "" : line));
}

/** Replaces the checkout path in recordings. */
export const recordingRootPlaceholder = "/opt/evenkeel";

/** Modifies a raw response, to simulate output that the lab clusters cannot produce. */
export type ResponseModifier = (raw: string, probe: string, member: string) => string;

const asRecorded: ResponseModifier = (raw) => raw;

/** Parses the raw responses of a case and returns the readings as the monitor would pass them to the engine. */
export function replayCase<F extends SettingFields, P extends Probes>(
  engine: Engine<F, P, unknown>,
  name: string,
  /** Applies only to the current poll, not to the previous one. */
  alter: ResponseModifier = asRecorded,
): readonly MemberProbeResults<F, P>[] {
  const hasPrevious = readSections(engine.id, name).has(`${previousPrefix}case`);
  const before = hasPrevious ? replayUnchanged(engine, name, previousPrefix) : [];
  const current = alter === asRecorded ? replayUnchanged(engine, name, "") : replayPoll(engine, name, "", alter);
  const memory =
    hasPrevious && engine.reading.remember
      ? { memory: engine.reading.remember(engine.reading.snapshot(before)).value }
      : {};
  return current.map((now) => {
    const previous = before.find(
      ({ memberConfig }) =>
        memberConfig.node === now.memberConfig.node && memberConfig.member === now.memberConfig.member,
    );
    return previous === undefined ? now : { ...now, previous: previous.readings, ...memory };
  });
}

const replayed = new WeakMap<Sections, Map<object, Map<string, unknown>>>();

/** Parses each poll once per process, because many tests replay every case and readings are immutable. */
function replayUnchanged<F extends SettingFields, P extends Probes>(
  engine: Engine<F, P, unknown>,
  name: string,
  prefix: string,
): readonly MemberProbeResults<F, P>[] {
  const sections = readSections(engine.id, name);
  const byEngine = replayed.get(sections) ?? new Map<object, Map<string, unknown>>();
  const polls = byEngine.get(engine) ?? new Map<string, unknown>();
  replayed.set(sections, byEngine.set(engine, polls));
  if (!polls.has(prefix)) polls.set(prefix, replayPoll(engine, name, prefix, asRecorded));
  return polls.get(prefix) as readonly MemberProbeResults<F, P>[];
}

function replayPoll<F extends SettingFields, P extends Probes>(
  engine: Engine<F, P, unknown>,
  caseName: string,
  prefix: string,
  alter: ResponseModifier,
): readonly MemberProbeResults<F, P>[] {
  const recorded = readCase(engine.id, caseName, prefix);
  return recorded.members.map(({ member, reachability, probes }) => {
    const memberConfig = buildMemberConfig(engine, member);
    const readings = Object.entries(engine.reading.probes(memberConfig)).map(
      ([name, probe]): readonly [string, Reading<unknown>] => {
        const taken = probes[getStoredProbeName(name)];
        if (taken === undefined) return [name, createUnrecordedReading(member.node, member.member, name)];
        const raw =
          taken.reason === undefined
            ? alter(readResponse(engine.id, caseName, member.member, name, prefix), name, member.member)
            : "";
        const evidence = (outcome: Evidence["outcome"]): Evidence => ({
          id: buildProbeResultId(member.node, member.member, name),
          node: member.node,
          ask: name,
          outcome,
          takenAt: taken.takenAt,
          tookMs: taken.tookMs,
          rawBytes: Buffer.byteLength(raw),
        });
        // The response to an SQL query is never empty, so the probe was left out of the recorded poll.
        if (["mysql", "postgres"].includes(probe.ask.kind) && taken.reason === undefined && raw === "")
          return [
            name,
            { kind: "not-there", reason: createMessage("probe/asked-when-needed"), evidence: evidence("not-there") },
          ];
        return [
          name,
          taken.reason === undefined
            ? parseProbeResponse(probe, raw, evidence)
            : { kind: "failed", reason: taken.reason, evidence: evidence("failed") },
        ];
      },
    );
    return { memberConfig, reachability, readings: Object.fromEntries(readings) as Readings<P> };
  });
}

/**
 * Returns a failed reading for a probe that was added after the case was recorded. Like a timeout, it has a reason and
 * no value.
 */
function createUnrecordedReading(node: string, member: string, probe: string): Reading<unknown> {
  const id = buildProbeResultId(node, member, probe);
  return {
    kind: "failed",
    reason: createMessage("probe/not-told"),
    evidence: { id, node, ask: probe, outcome: "failed", takenAt: 0, tookMs: 0, rawBytes: 0 },
  };
}
