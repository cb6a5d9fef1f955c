import { setTimeout as pause } from "node:timers/promises";
import { getProblemText } from "../../../../contract/i18n/facts";
import type { RecoveryStepCommand, SecretLookupQuery, RecoveryStepServiceRequest } from "../../../engines/api/recovery";
import { readStartFailure } from "../../../engines/shared/control/start-failure";
import { verifyPlanCommandsOnHost } from "../../../engines/shared/control/verify";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import { noLease, type StepOutcome, type RecoveryStepExecutor } from "../ports";
import type { SshConnectionPool, Command, HostSshClient } from "../../../remote/ssh/access";
import { SshError } from "../../../remote/ssh/ssh-error";
import { isLeaseValid } from "../lease/lease";
import { buildLeaseRequest } from "./perform-lease";
import { runCommandAtMostOnce, fetchCommandOutcome, type DetachedCommandDeps } from "./perform-durably";
import { waitForOperation } from "./perform-operation";
import { fetchSecret } from "../../../remote/probe/fetch-secret";
import { createProbeRunner, describeProbeError } from "../../../remote/probe/run-probes";
import { ServiceProtocolError } from "../../../remote/probe/wire-error";
import { getRedisError, parseRedisReply } from "../../../remote/probe/parse/redis-reply";
import { parseHttpResponse } from "../../../remote/probe/parse/http-response";
import { parseJsonObject } from "../../../remote/probe/parse/json";
import { formatServiceCallAddress, formatServiceCall } from "../../../remote/probe/format-query";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { OutcomeUnknownError } from "../../../remote/probe/wire/service-login";
import type { ServiceClient } from "../../../remote/probe/wire/wire";
import { readRelayedInput } from "./perform-relay";
import type { KnownPrograms } from "../../../engines/api/programs";
import { formatCalls, isShownWithoutAddresses } from "./format-calls";
import { cancelCommand, hideSecretsInOutcome, readRunningOutput } from "./perform-task";

const operationStartTimeoutMs = 60_000;

/**
 * Creates the object that executes recovery steps. It sends each command or API call to its host at most once, exactly
 * as shown in the plan, and reports the outcome.
 */
export function createRecoveryStepExecutor(deps: {
  readonly access: SshConnectionPool;
  readonly wire: ServiceClient;
  readonly clock: Clock;
  readonly loadPrograms: () => Promise<KnownPrograms>;
}): Required<RecoveryStepExecutor> {
  const buildDurableDeps = (access: HostSshClient, reboots: true | undefined): DetachedCommandDeps => ({
    reboots,
    access,
    clock: deps.clock,
    retryNow: () => deps.access.retryNow([access.node]),
  });

  function show(node: string, effect: RecoveryStepCommand): string {
    switch (effect.kind) {
      case "run": {
        const { withdrawal, ...own } = effect;
        if (withdrawal !== undefined)
          return `${show(node, own)} ||\n${show(node, { kind: "run", command: withdrawal })}`;
        const line = deps.access.node(node).shown(effect.command);
        const secret = effect.secretInput === undefined ? "" : `${showSecretLookup(effect.secretInput)}\n`;
        const source = effect.relayedInput;
        const relayed = source && `[data read from ${source.node}: ${show(source.node, { ...source, kind: "run" })}]`;
        const typed = effect.typedSecrets?.map(({ name }) => `[the value of ${name}]`).join("\n");
        const { stdin } = appendInput(appendInput(effect.command, typed), relayed);
        return stdin === undefined ? line : `${line} <<'END'\n${secret}${stdin}\nEND`;
      }
      case "http":
        return effect.operation === undefined
          ? formatServiceCall(effect)
          : `${formatServiceCall(effect)}\nGET ${effect.operation.shownPath}`;
      case "mysql":
        return effect.secretInput === undefined
          ? formatServiceCall(effect)
          : `${formatServiceCall(effect)}\n-- ${showSecretLookup(effect.secretInput)}`;
      case "postgres":
      case "redis":
      case "kafka":
      case "hadoop":
      case "hbase":
      case "cql":
      case "zookeeper":
        return formatServiceCall(effect);
      case "calls":
        return formatCalls(effect.calls);
    }
  }

  function showSecretLookup({ node, call }: SecretLookupQuery): string {
    const source = call.kind === "run" ? deps.access.node(node).shown(call.command) : formatServiceCallAddress(call);
    return `[secret read from ${node}: ${source}]`;
  }

  return {
    show,
    account: (node, effect) => {
      if (effect.kind === "calls") return formatServiceCallAddress(effect.calls[0]);
      if (effect.kind !== "run") return formatServiceCallAddress(effect);
      const state = deps.access.node(node).state();
      return effect.command.runAs ?? (state.state === "ready" ? state.account : "");
    },
    verify: async (node, effects) =>
      verifyPlanCommandsOnHost(deps.access.node(node), await deps.loadPrograms(), effects, (query) =>
        readSecret(query).catch((error: unknown) => describeProbeError(error, query.node)),
      ).catch((error: unknown) => [createMessage("control/unverified", { node }), describeProbeError(error, node)]),
    read: async (node, probe) => {
      const { lookup } = await createProbeRunner(deps)(deps.access.node(node), "plan", { lookup: probe }, new Map());
      if (lookup === undefined) throw new Error("the probe runner returned no reading");
      return lookup.reading;
    },
    readStartFailure: ({ node, reachedAs }, effect, elapsedMs) =>
      readStartFailure(deps.access.node(node).by(reachedAs), effect, elapsedMs).catch((error: unknown) => {
        // An SSH error does not prove that the server failed to start. Report no failure, so that the step keeps
        // waiting for the server to come up.
        if (error instanceof SshError) return null;
        throw error;
      }),
    whyNoRecord: async ({ node, reachedAs }) => {
      try {
        await deps.access.node(node).by(reachedAs).ensureRecordSpace();
        return null;
      } catch (error) {
        return describeProbeError(error, node);
      }
    },
    perform: async (id, { node, reachedAs, shown, deadlineMs, reboots }, effect, leaseId, latestAt) => {
      const access = deps.access.node(node).by(reachedAs);
      let secret = "";
      let relayed: string | undefined;
      try {
        await access.ready();
        if ((effect.kind === "run" || effect.kind === "mysql") && effect.secretInput !== undefined) {
          const { isOptional } = effect.secretInput;
          secret = await readSecret(effect.secretInput).catch((error: unknown) => {
            if (isOptional !== true) throw error;
            return "\n";
          });
        }
        if (show(node, effect) !== shown && !isShownWithoutAddresses(effect, shown))
          return { kind: "not-sent", reason: createMessage("probe/not-as-shown", { node }) };
        const source = effect.kind === "run" ? effect.relayedInput : undefined;
        relayed = source && (await readRelayedInput(deps.access.node(source.node), source.command, deadlineMs));
        assertNotTooLate(node, latestAt);
      } catch (error) {
        return { kind: "not-sent", reason: describeProbeError(error, node) };
      }
      if (effect.kind === "http" && effect.operation !== undefined) {
        const started = await sendServiceCalls(access, effect, operationStartTimeoutMs, leaseId, latestAt);
        return waitForOperation({ ...deps, access, pause }, effect, effect.operation, started, deadlineMs);
      }
      if (effect.kind === "mysql" && effect.secretInput !== undefined) {
        const value = secret.slice(0, -1);
        const fill = (statement: string): string => statement.replace(/\?$/, () => quoteMysqlString(value));
        const call = { ...effect, prelude: effect.prelude?.map(fill) ?? [], statement: fill(effect.statement) };
        return removeSecret(await sendServiceCalls(access, call, deadlineMs, leaseId, latestAt), value);
      }
      if (effect.kind !== "run") return sendServiceCalls(access, effect, deadlineMs, leaseId, latestAt);
      const run = (commandId: string, command: Command): Promise<StepOutcome> =>
        runCommandAtMostOnce(
          buildDurableDeps(access, reboots),
          commandId,
          command,
          deadlineMs,
          leaseId === noLease.id ? undefined : buildLeaseRequest("keep", leaseId),
        );
      if (effect.typedSecrets !== undefined) {
        const lines = effect.typedSecrets.map(({ value }) => `${value}\n`).join("");
        return hideSecretsInOutcome(await run(id, appendInput(effect.command, lines)), effect);
      }
      const outcome = await run(id, appendInput(prependInput(effect.command, secret), relayed));
      if (effect.withdrawal === undefined || outcome.kind !== "answered" || outcome.problem === null) return outcome;
      return addWithdrawal(outcome, await run(`${id}.withdrawal`, appendInput(effect.withdrawal, outcome.output)));
    },
    readOutput: (id, { node, reachedAs }, effect) =>
      readRunningOutput(deps.access.node(node).by(reachedAs), id, effect),
    cancel: (id, { node, reachedAs }) => cancelCommand(deps.access.node(node).by(reachedAs), id),
    recall: (id, { node, reachedAs, reboots }, withinMs) =>
      fetchCommandOutcome(buildDurableDeps(deps.access.node(node).by(reachedAs), reboots), id, withinMs),
  };

  function readSecret(query: SecretLookupQuery): Promise<string> {
    return fetchSecret(deps.wire, deps.access.node(query.node), query);
  }

  function assertNotTooLate(node: string, latestAt: number): void {
    if (deps.clock.nowMs() > latestAt) throw new SshError("too-late", node);
  }

  /**
   * Renews the run's lease (its lock on the host) before a database API call, because the database does not check
   * leases. Returns a function to call just before sending, which throws if the lease has expired in the meantime.
   */
  async function renewLeaseForCall(access: HostSshClient, leaseId: string): Promise<() => void> {
    const requestedAt = { wallMs: deps.clock.nowMs(), monotonicMs: deps.clock.monotonicMs() };
    const state = await access.lease(buildLeaseRequest("keep", leaseId));
    const lost = new SshError("lease-lost", access.node);
    if (state.kind === "unable") throw state.error;
    if (state.kind !== "held") throw lost;
    return () => {
      if (!isLeaseValid(deps.clock, requestedAt)) throw lost;
    };
  }

  async function sendServiceCalls(
    access: HostSshClient,
    effect: Exclude<RecoveryStepCommand, { kind: "run" }>,
    deadlineMs: number,
    leaseId: string,
    latestAt: number,
  ): Promise<StepOutcome> {
    const { node } = access;
    const responses: string[] = [];
    try {
      for (const call of effect.kind === "calls" ? effect.calls : [effect]) {
        // Check the SSH route again, because the call may reuse an open service connection and the route may have
        // changed since the previous call.
        await access.ready();
        const assertLeaseValid = await renewLeaseForCall(access, leaseId).catch((error: unknown) => {
          // A busy host is asked once more, but not between two calls, where the first may have begun a timed pause.
          if (responses.length > 0 || !(error instanceof SshError) || error.kind !== "deadline") throw error;
          return renewLeaseForCall(access, leaseId);
        });
        const output = await deps.wire.call(access, call, deadlineMs, undefined, () => {
          assertLeaseValid();
          if (responses.length === 0) assertNotTooLate(node, latestAt);
        });
        responses.push(output);
        const problem = findResponseError(call, node, output);
        if (problem !== null) return { kind: "answered", output: responses.join("\n"), problem };
      }
      return { kind: "answered", output: responses.join("\n"), problem: null };
    } catch (error) {
      if (error instanceof OutcomeUnknownError) return { kind: "unknown", reason: describeProbeError(error, node) };
      const isServerError =
        error instanceof ServiceProtocolError && ["statement-failed", "permission-denied"].includes(error.kind);
      if (isServerError) return { kind: "answered", output: error.message, problem: error.sentence };
      if ((error instanceof ServiceProtocolError || error instanceof SshError) && responses.length === 0)
        return { kind: "not-sent", reason: error.sentence };
      return { kind: "unknown", reason: describeProbeError(error, node) };
    }
  }
}

/** A MySQL error can quote the statement, which a syntax error does from any point on and cut off at any length. */
function removeSecret(outcome: StepOutcome, secret: string): StepOutcome {
  if (outcome.kind !== "answered" || outcome.problem === null || secret === "") return outcome;
  const { code, facts } = outcome.problem;
  const problem = getProblemText(facts)
    .replace(/ near '.*/s, "")
    .replaceAll(secret, "[removed]");
  return { ...outcome, output: problem, problem: { code, facts: { ...facts, problem } } };
}

function addWithdrawal(failed: StepOutcome & { kind: "answered" }, withdrawal: StepOutcome): StepOutcome {
  if (withdrawal.kind !== "answered") return withdrawal.kind === "unknown" ? withdrawal : failed;
  const output = `${failed.output}${withdrawal.output}`;
  return { ...failed, output, ...(withdrawal.problem === null && { isWithdrawn: true }) };
}

function appendInput(command: Command, text: string | undefined): Command {
  return text === undefined ? command : { ...command, stdin: `${command.stdin ?? ""}${text}` };
}

function prependInput(command: Command, text: string): Command {
  return text === "" ? command : { ...command, stdin: `${text}${command.stdin ?? ""}` };
}

/** Returns the error reported in a service's response, or null if there is none. */
function findResponseError(effect: RecoveryStepServiceRequest, node: string, output: string): Message | null {
  switch (effect.kind) {
    // The PostgreSQL, MySQL, Hadoop, HBase and CQL clients throw on errors, so their responses never contain one.
    case "mysql":
    case "postgres":
    case "hadoop":
    case "hbase":
    case "cql":
      return null;
    case "zookeeper": {
      const problem = parseJsonObject("the reply", output).textOrNull("error");
      const isDone = problem === null || problem === (effect.request.name === "delete" ? "NoNode" : "NodeExists");
      return isDone ? null : createMessage("wire/statement-failed", { service: effect.service, node, problem });
    }
    case "redis": {
      const problem = getRedisError(parseRedisReply("the reply", output));
      return problem === null ? null : createMessage("wire/statement-failed", { service: "Redis", node, problem });
    }
    case "kafka": {
      const problem = findKafkaError(output);
      return problem === null ? null : createMessage("wire/statement-failed", { service: "Kafka", node, problem });
    }
    case "http": {
      const { status, body } = parseHttpResponse("the answer", output);
      const problem = `${status} ${getLastLine(body)}`;
      return status < 400 || (effect.harmlessError !== undefined && body.includes(effect.harmlessError))
        ? null
        : createMessage("wire/statement-failed", { service: effect.login.service, node, problem });
    }
  }
}

/**
 * Kafka error codes that need no action for a partition. They mean: no error (0), the topic exists (36), the preferred leader is not in sync
 * (80), the preferred leader already leads (84), and no reassignment to cancel (85).
 */
const benignKafkaErrorCodes: readonly unknown[] = [0, 36, 80, 84, 85];

/** Returns the first error in a Kafka response. Error codes can appear at any depth, each next to its error message. */
function findKafkaError(output: string): string | null {
  let problem: string | null = null;
  JSON.parse(output, function (this: Readonly<Record<string, unknown>>, name, value: unknown) {
    const errorText = this["errorMessage"];
    if (name === "errorCode" && !benignKafkaErrorCodes.includes(value))
      problem ??= `${typeof errorText === "string" ? errorText : "error"} (${String(value)})`;
    return value;
  });
  return problem;
}

function getLastLine(text: string): string {
  return text.trim().split("\n").at(-1) ?? "";
}
