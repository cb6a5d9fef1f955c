import type { Evidence, EvidenceId } from "../../../contract/model/metric";
import { createMessage, type MessageCode, type Message } from "../../../contract/i18n/message";
import type { Clock } from "../../base/clock";
import type { Command, CommandExitStatus, CommandLimits, HostSshClient, SshConnectionPool } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";
import {
  buildProbeResultId,
  isTimeoutMessage,
  ValueUnavailableError,
  ParseError,
  type ProbeQuery,
  type SshForwardedCall,
  type Probe,
  type Probes,
  type Reading,
  type Readings,
  type ProbeResultWithRawResponse,
  type RequestSeries,
  type SecretQuery,
  type SeriesResponses,
} from "./probe";
import { formatTranscriptSection } from "./parse/series";
import { findServiceTimeout, hasServiceAnswered, isReusable } from "./reuse";
import { runSeries } from "./run-series";
import { fetchSecret } from "./fetch-secret";
import { formatProbeQuery } from "./format-query";
import { testConnections } from "./test-connections";
import { ServiceProtocolError } from "./wire-error";
import { OutcomeUnknownError } from "./wire/service-login";
import { type ServiceClient } from "./wire/wire";

/** `routine` is a `cycle` that nobody asked for, of a steady cluster. Only it honours `Probe.reuse`. */
export type ProbePurpose = "routine" | "cycle" | "recovery";

/** Runs an engine's probes against one member and returns a reading for each. Never rejects. */
export type ProbeRunner = (
  access: HostSshClient,
  member: string,
  probes: Probes,
  previous: ReadonlyMap<EvidenceId, ProbeResultWithRawResponse>,
  /** Whether this is a regular poll or a recovery. Some probes run for only one of the two. */
  purpose?: ProbePurpose,
) => Promise<Readonly<Record<string, ProbeResultWithRawResponse>>>;

/** The message code for a response that the probe's parser does not recognize. */
const unreadableResponseCode = "probe/unreadable";
const emptyReadingTtlMs = 60_000;

const defaultDeadlineMs = 5_000;
const slowDeadlineMs = 10_000;
const defaultMaxBytes = 4 << 20;
/** The maximum size of the raw response kept for display. */
const defaultMaxRawBytes = 64 << 10;

export interface ProbeRunnerDeps {
  readonly clock: Clock;
  readonly wire: ServiceClient;
  /** Needed only for a command whose secret is on another host. */
  readonly access?: Pick<SshConnectionPool, "node">;
  /** The maximum size of the raw response to keep. The test recorder keeps all of it. */
  readonly maxStoredRawBytes?: number;
}

/** What the probes of one member share during one poll. */
interface MemberPoll {
  readonly deps: ProbeRunnerDeps;
  readonly access: HostSshClient;
  readonly probes: Probes;
  readonly purpose: ProbePurpose;
  /** The readings of the probes that are not conditional, as far as they have finished. */
  readonly others: Record<string, Reading<unknown>>;
  readonly othersBefore: Readings<Probes>;
}

interface DueProbe {
  readonly name: string;
  readonly id: EvidenceId;
  readonly probe: Probe<unknown>;
  readonly earlier: ProbeResultWithRawResponse | undefined;
}

/** Most probes of a poll are skipped or cached, and those cost no promise. */
type StartedProbe = ProbeResultWithRawResponse | Promise<ProbeResultWithRawResponse>;

/** Probes run in three rounds: those that are sent in any case, those that may be reused or take long, and the conditional ones. */
export function createProbeRunner(deps: ProbeRunnerDeps): ProbeRunner {
  return async (access, member, probes, previous, purpose = "cycle") => {
    const all = Object.entries(probes).map(([name, probe]): DueProbe => {
      const id = buildProbeResultId(access.node, member, name);
      return { name, id, probe, earlier: previous.get(id) };
    });
    const unconditional = all.filter(({ probe }) => !isConditional(probe));
    const othersBefore: Record<string, Reading<unknown>> = {};
    for (const { name, earlier } of all) if (earlier !== undefined) othersBefore[name] = earlier.reading;
    const poll: MemberPoll = { deps, access, probes, purpose, others: {}, othersBefore };
    // A probe that the last poll could not have reused is not held back, which would cost a round trip.
    const heldBack = unconditional.filter((due) => mayReuse(poll, due, othersBefore) || isSlowAndDue(poll, due));
    const rounds = [
      [unconditional.filter((due) => !heldBack.includes(due)), startProbe],
      [heldBack, startUnlessUnchanged],
      [all.filter(({ probe }) => isConditional(probe)), startIfNeeded],
    ] as const;
    const results: Record<string, ProbeResultWithRawResponse> = {};
    for (const [round, start] of rounds) {
      const started = round.map((due) => ({ due, result: start(poll, due) }));
      for (const { due, result } of started) {
        const settled = result instanceof Promise ? await result : result;
        results[due.name] = settled;
        if (!isConditional(due.probe)) poll.others[due.name] = settled.reading;
      }
    }
    return results;
  };
}

function mayReuse(poll: MemberPoll, { probe, earlier }: DueProbe, others: Readings<Probes>): boolean {
  if (poll.purpose !== "routine" || probe.reuse === undefined) return false;
  return isReusable(probe, earlier?.reading, poll.deps.clock.nowMs(), others, poll.othersBefore);
}

/** A timeout is not cached, so a seldom probe with a long deadline would prolong every poll for as long as its server hangs. */
function isSlowAndDue(poll: MemberPoll, due: DueProbe): boolean {
  const { everyMs = 0, deadlineMs = defaultDeadlineMs } = due.probe;
  return everyMs > 0 && deadlineMs >= slowDeadlineMs && !isLeftOut(poll, due) && findCached(poll, due) === undefined;
}

function isLeftOut({ purpose }: MemberPoll, { probe }: DueProbe): boolean {
  return probe.asked === (purpose === "recovery" ? "in-cycles" : "for-recoveries");
}

function findCached({ deps }: MemberPoll, { probe, earlier }: DueProbe): ProbeResultWithRawResponse | undefined {
  if (earlier === undefined) return undefined;
  // A negative age means that this computer's clock was set back, so the probe runs again.
  const ageMs = deps.clock.nowMs() - earlier.reading.evidence.takenAt;
  return ageMs >= 0 && ageMs < getCacheTtlMs(earlier.reading, probe) ? earlier : undefined;
}

function startProbe(poll: MemberPoll, due: DueProbe): StartedProbe {
  const { deps, access, others } = poll;
  const { id, probe, earlier } = due;
  if (isLeftOut(poll, due)) return createSkippedReading(deps, access, id, probe, "probe/asked-seldom");
  const cached = findCached(poll, due);
  if (cached !== undefined) return cached;
  if (probe.series === undefined) return runWithHidepidFallback(deps, access, id, probe, earlier);
  const known = isConditional(probe) ? others : {};
  const input = { series: probe.series, others: known, earlier: earlier?.responses ?? new Map() };
  return runSeriesProbe(deps, access, id, probe, input);
}

function startUnlessUnchanged(poll: MemberPoll, due: DueProbe): StartedProbe {
  const { id, probe, earlier } = due;
  if (earlier !== undefined && mayReuse(poll, due, poll.others)) return earlier;
  const reason = findServiceTimeout(probe, poll.probes, poll.others);
  // One request that always times out must not keep a seldom probe from a service that answers.
  const isWorthTrying =
    isSlowAndDue(poll, due) && hasServiceAnswered(probe, poll.probes, poll.others, poll.othersBefore);
  if (reason === null || isWorthTrying) return startProbe(poll, due);
  const evidence = startEvidence(poll.deps, poll.access, id, probe)("failed", "");
  return { reading: { kind: "failed", reason, evidence }, raw: "" };
}

function startIfNeeded(poll: MemberPoll, due: DueProbe): StartedProbe {
  const { id, probe, earlier } = due;
  const why = findSkipReason(probe, poll.others, poll.othersBefore);
  if (why !== null) return createSkippedReading(poll.deps, poll.access, id, probe, why);
  if (earlier !== undefined && mayReuse(poll, due, poll.others)) return earlier;
  if (probe.buildQuery === undefined) return startProbe(poll, due);
  return startProbe(poll, { ...due, probe: { ...probe, ask: probe.buildQuery(poll.others) } });
}

const isConditional = (probe: Probe<unknown>): boolean => probe.asked === "when-silent" || "isNeeded" in probe;

function findSkipReason(
  probe: Probe<unknown>,
  others: Readings<Probes>,
  othersBefore: Partial<Readings<Probes>>,
): MessageCode | null {
  if (probe.isNeeded !== undefined) return probe.isNeeded(others, othersBefore) ? null : "probe/asked-when-needed";
  const hasTimeout = Object.values(others).some(
    (reading) => reading.kind === "failed" && isTimeoutMessage(reading.reason),
  );
  return hasTimeout ? null : "probe/asked-when-silent";
}

/**
 * Returns how long a probe result may be cached. A value is cached for the probe's interval. An "unavailable" or
 * unparsable response is cached for at most a minute, because its cause may be temporary. A probe that got no response
 * is not cached, unless it sets `cachesFailure`.
 */
function getCacheTtlMs(reading: Reading<unknown>, { everyMs = 0, cachesFailure }: Probe<unknown>): number {
  if (reading.kind === "value") return everyMs;
  if (reading.reason.code === "probe/asked-when-needed") return 0;
  const hasResponse = reading.kind === "not-there" || reading.reason.code === unreadableResponseCode;
  return hasResponse || cachesFailure === true ? Math.min(everyMs, emptyReadingTtlMs) : 0;
}

function createSkippedReading(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  id: EvidenceId,
  probe: Probe<unknown>,
  why: MessageCode,
): ProbeResultWithRawResponse {
  const evidence: Evidence = {
    id,
    node: access.node,
    ask: formatProbeQuery(access, probe.ask),
    outcome: "not-there",
    takenAt: deps.clock.nowMs(),
    tookMs: 0,
    rawBytes: 0,
  };
  return { reading: { kind: "not-there", reason: createMessage(why), evidence }, raw: "" };
}

const hiddenCodes: readonly string[] = ["probe/processes-hidden", "probe/processes-closed"];
const hidepidProbe: Probe<boolean> = {
  ask: { kind: "read", script: "[ -r /proc/1/stat ] || echo hidden" },
  parse: (text) => text.trim() === "hidden",
};

/**
 * Runs a probe as the SSH user, and repeats it as root if the `hidepid` mount option of /proc hid the process. If the
 * run as root fails, the first result is returned.
 */
async function runWithHidepidFallback(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  id: EvidenceId,
  probe: Probe<unknown>,
  earlier: ProbeResultWithRawResponse | undefined,
): Promise<ProbeResultWithRawResponse> {
  const asLogin = await runProbe(deps, access, id, probe, earlier);
  const { ask } = probe;
  const { reading } = asLogin;
  if (ask.kind !== "read" || reading.kind !== "not-there" || !hiddenCodes.includes(reading.reason.code)) return asLogin;
  const hidepid = (await runProbe(deps, access, id, hidepidProbe)).reading;
  if (hidepid.kind !== "value" || hidepid.value !== true) return asLogin;
  const asRoot = await runProbe(deps, access, id, { ...probe, ask: { ...ask, runAs: "root" } });
  return asRoot.reading.kind === "failed" ? asLogin : asRoot;
}

async function runProbe(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  id: EvidenceId,
  probe: Probe<unknown>,
  earlier?: ProbeResultWithRawResponse,
): Promise<ProbeResultWithRawResponse> {
  const evidence = startEvidence(deps, access, id, probe);
  let raw: string;
  try {
    const response = await sendProbeQuery(deps, access, probe);
    raw = probe.condense?.(response) ?? response;
  } catch (error) {
    return {
      reading: { kind: "failed", reason: describeProbeError(error, access.node), evidence: evidence("failed", "") },
      raw: "",
    };
  }
  const maxRawBytes = deps.maxStoredRawBytes ?? defaultMaxRawBytes;
  // Parsers are pure, so an unchanged response has the same value.
  if (earlier?.reading.kind === "value" && raw.length < maxRawBytes && raw === earlier.raw)
    return { reading: { ...earlier.reading, evidence: evidence("value", raw) }, raw: earlier.raw };
  const reading = parseProbeResponse(probe, raw, (outcome) => evidence(outcome, raw));
  return { reading, raw: raw.slice(0, maxRawBytes) };
}

async function runSeriesProbe(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  id: EvidenceId,
  probe: Probe<unknown>,
  { series, others, earlier }: { series: RequestSeries<unknown>; others: Readings<Probes>; earlier: SeriesResponses },
): Promise<ProbeResultWithRawResponse> {
  const evidence = startEvidence(deps, access, id, probe);
  const describeError = (error: unknown): Message => describeProbeError(error, access.node);
  let responses: SeriesResponses;
  try {
    responses = await runSeries(
      {
        clock: deps.clock,
        send: ({ call, deadlineMs = defaultDeadlineMs }) =>
          sendProbeQuery(deps, access, { ...probe, ask: call, deadlineMs }),
        describeError,
      },
      series,
      others,
      earlier,
    );
  } catch (error) {
    return { reading: { kind: "failed", reason: describeError(error), evidence: evidence("failed", "") }, raw: "" };
  }
  const maxRawBytes = deps.maxStoredRawBytes ?? defaultMaxRawBytes;
  let raw = "";
  for (const response of responses.values()) {
    if (raw.length > maxRawBytes) break;
    raw += formatTranscriptSection(response);
  }
  // The responses are combined directly, because parsing the transcript would parse every reused response again.
  const parser = { parse: () => series.combine(responses) };
  const reading = parseProbeResponse(parser, raw, (outcome) => evidence(outcome, raw));
  return { reading, raw: raw.slice(0, maxRawBytes), responses };
}

/** Starts timing a probe, and returns the function that builds its evidence. */
function startEvidence(
  { clock, wire }: ProbeRunnerDeps,
  access: HostSshClient,
  id: EvidenceId,
  probe: Probe<unknown>,
): (outcome: Evidence["outcome"], raw: string) => Evidence {
  const startedAt = clock.monotonicMs();
  return (outcome, raw) => ({
    id,
    node: access.node,
    ask: formatProbeQuery(access, probe.ask),
    outcome,
    takenAt: clock.nowMs(),
    tookMs: clock.monotonicMs() - startedAt,
    rawBytes: Buffer.byteLength(raw),
    ...wire.countOwnRequests?.(access.node, probe.ask),
  });
}

/** Parses a raw response with the probe's parser and returns the reading. */
export function parseProbeResponse<T>(
  probe: Pick<Probe<T>, "parse">,
  raw: string,
  evidence: (outcome: Evidence["outcome"]) => Evidence,
): Reading<T> {
  try {
    return { kind: "value", value: probe.parse(raw), evidence: evidence("value") };
  } catch (error) {
    if (error instanceof ValueUnavailableError)
      return { kind: "not-there", reason: error.sentence, evidence: evidence("not-there") };
    const failed = evidence("failed");
    return { kind: "failed", reason: describeProbeError(error, failed.node), evidence: failed };
  }
}

/** Converts a probe error into a message for the user. */
export function describeProbeError(error: unknown, node: string): Message {
  if (error instanceof SshError || error instanceof ServiceProtocolError || error instanceof ValueUnavailableError)
    return error.sentence;
  if (error instanceof OutcomeUnknownError) return error.problem.sentence;
  if (error instanceof ParseError)
    return createMessage(unreadableResponseCode, { node, what: error.what, line: error.line.slice(0, 200) });
  return createMessage("probe/fault", { node, problem: error instanceof Error ? error.message : String(error) });
}

export async function sendProbeQuery(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  probe: Probe<unknown>,
): Promise<string> {
  const limits = { deadlineMs: probe.deadlineMs ?? defaultDeadlineMs, maxBytes: probe.maxBytes ?? defaultMaxBytes };
  const query: ProbeQuery = probe.ask;
  switch (query.kind) {
    case "read": {
      const output = await access.read(
        query.script,
        query.runAs === undefined ? limits : { ...limits, runAs: query.runAs },
      );
      return requireCompleteOutput(output.stdout, output.droppedBytes, access.node);
    }
    case "run": {
      const { secretInput } = query;
      const command = secretInput ? await prependSecret(deps, access, query.command, secretInput) : query.command;
      const output = await access.run(command, { ...limits, isRepeated: (probe.everyMs ?? 0) > 0 });
      if (output.ending.kind !== "exited" && output.ending.kind !== "start-failed")
        throw createIncompleteOutputError(output.ending, limits.deadlineMs, access.node);
      return requireCompleteOutput(output.stdout, output.droppedBytes, access.node);
    }
    case "connect":
      return testConnections(access, query);
    case "postgres":
      return callWithRetry(deps.wire, access, { ...query, reads: true }, limits);
    case "mysql":
    case "redis":
    case "http":
    case "words":
    case "znode":
    case "zookeeper":
    case "kafka":
    case "cql":
    case "jmx":
    case "hadoop":
    case "hbase":
    case "hive":
    case "certificate":
      return callWithRetry(deps.wire, access, query, limits);
  }
}

/** Any failure to read the secret has one reason, so that it cannot be taken for a failure of the command. */
async function prependSecret(
  deps: ProbeRunnerDeps,
  access: HostSshClient,
  command: Command,
  query: SecretQuery,
): Promise<Command> {
  const missing = new ValueUnavailableError(createMessage("probe/secret-missing", { node: query.node }));
  const holder = query.node === access.node ? access : deps.access?.node(query.node);
  if (holder === undefined) throw missing;
  const secret = await fetchSecret(deps.wire, holder, query).catch((error: unknown) => {
    throw error instanceof ServiceProtocolError || error instanceof SshError ? missing : error;
  });
  return { ...command, stdin: `${secret}${command.stdin ?? ""}` };
}

/**
 * Sends a probe's request. Probes share connections, so a bad response to another probe can close the connection and
 * interrupt this request. The request is then retried, which is safe because probes are read-only.
 */
async function callWithRetry(
  wire: ServiceClient,
  access: HostSshClient,
  call: SshForwardedCall,
  limits: CommandLimits,
): Promise<string> {
  for (;;) {
    try {
      return await wire.call(access, call, limits.deadlineMs, limits.maxBytes);
    } catch (error) {
      if (!(error instanceof OutcomeUnknownError) || error.problem.kind !== "interrupted") throw error;
    }
  }
}

function requireCompleteOutput(text: string, droppedBytes: number, node: string): string {
  if (droppedBytes > 0) throw new SshError("garbled", node, { problem: `${droppedBytes} bytes more than can be read` });
  return text;
}

/** Creates the error for a command whose output is incomplete or was cut off. */
function createIncompleteOutputError(
  ending: Exclude<CommandExitStatus, { kind: "exited" | "start-failed" }>,
  deadlineMs: number,
  node: string,
): SshError {
  switch (ending.kind) {
    case "timed-out":
      return new SshError("deadline", node, { deadlineMs });
    case "lost":
      return new SshError("link-lost", node, { problem: "the command's end was not seen" });
    case "no-frame":
      return new SshError("shell-unusable", node, { problem: "the response is incomplete" });
    case "killed":
      return new SshError("garbled", node, { problem: `the command was killed by signal ${ending.signal}` });
    case "truncated":
      return new SshError("garbled", node, { problem: "the response exceeded the size limit" });
  }
}
