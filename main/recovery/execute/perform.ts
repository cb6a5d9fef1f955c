import type { Effect, SecretInput, SentCall } from "../../engine/engine";
import { readStartFailure } from "../../engine/shared/control/start-failure";
import { verifyEffects } from "../../engine/shared/control/verify";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import type { Performed, Performer } from "../ports";
import type { Access, Command, NodeAccess } from "../../ssh/access";
import { SshError } from "../../ssh/ssh-error";
import { isAlive } from "../lease/lease";
import { leaseAsk } from "./perform-lease";
import { performDurably, recallDurably, type DurableParts } from "./perform-durably";
import { NotThere } from "../../probe/probe";
import { reasonOf } from "../../probe/run-probes";
import { WireError } from "../../probe/wire-error";
import { errorOf, parseRedisReply } from "../../probe/parse/redis-reply";
import { parseHttpAnswer } from "../../probe/parse/http-answer";
import { recipientOf, showCall } from "../../probe/show-ask";
import { OutcomeUnknown } from "../../probe/wire/service-login";
import { type Wire } from "../../probe/wire/wire";

const secretTimeoutMs = 10_000;

/**
 * Creates the performer, which sends each change to its node at most once, exactly as shown in the plan, and reports
 * the outcome.
 */
export function createPerformer(parts: {
  readonly access: Access;
  readonly wire: Wire;
  readonly clock: Clock;
}): Performer {
  const durable = (access: NodeAccess, reboots: true | undefined): DurableParts => ({
    reboots,
    access,
    clock: parts.clock,
    retryNow: () => parts.access.retryNow([access.node]),
  });

  function show(node: string, effect: Effect): string {
    switch (effect.kind) {
      case "run": {
        const line = parts.access.node(node).shown(effect.command);
        const { secretInput } = effect;
        const secret =
          secretInput === undefined ? "" : `[secret read from ${secretInput.node}: ${recipientOf(secretInput.call)}]\n`;
        return effect.command.stdin === undefined ? line : `${line} <<'END'\n${secret}${effect.command.stdin}\nEND`;
      }
      case "postgres":
      case "redis":
      case "http":
      case "kafka":
      case "hadoop":
        return showCall(effect);
      case "calls":
        return effect.calls.map(showCall).join(";\n");
    }
  }

  return {
    show,
    account: (node, effect) => {
      if (effect.kind === "calls") return recipientOf(effect.calls[0]);
      if (effect.kind !== "run") return recipientOf(effect);
      const state = parts.access.node(node).state();
      return effect.command.runAs ?? (state.state === "ready" ? state.account : "");
    },
    verify: (node, effects) =>
      verifyEffects(parts.access.node(node), effects).catch((error: unknown) => [
        sentence("control/unverified", { node }),
        reasonOf(error, node),
      ]),
    readStartFailure: ({ node, reachedAs }, effect, elapsedMs) =>
      readStartFailure(parts.access.node(node).by(reachedAs), effect, elapsedMs).catch((error: unknown) => {
        // An unreachable host does not prove that the start failed, so the step keeps waiting for its postconditions.
        if (error instanceof SshError) return null;
        throw error;
      }),
    whyNoRecord: async ({ node, reachedAs }) => {
      try {
        await parts.access.node(node).by(reachedAs).provideRoom();
        return null;
      } catch (error) {
        return reasonOf(error, node);
      }
    },
    perform: async (id, { node, reachedAs, shown, deadlineMs, reboots }, effect, leaseId, latestAt) => {
      const access = parts.access.node(node).by(reachedAs);
      let secret = "";
      try {
        await access.ready();
        if (effect.kind === "run" && effect.secretInput !== undefined) secret = await fetchSecret(effect.secretInput);
        if (show(node, effect) !== shown) return { kind: "not-sent", reason: sentence("probe/not-as-shown", { node }) };
        refuseLate(node, latestAt);
      } catch (error) {
        return { kind: "not-sent", reason: reasonOf(error, node) };
      }
      return effect.kind === "run"
        ? performDurably(
            durable(access, reboots),
            id,
            prependInput(effect.command, secret),
            deadlineMs,
            leaseAsk("keep", leaseId),
          )
        : callOn(access, effect, deadlineMs, leaseId, latestAt);
    },
    recall: (id, { node, reachedAs, reboots }, withinMs) =>
      recallDurably(durable(parts.access.node(node).by(reachedAs), reboots), id, withinMs),
  };

  async function fetchSecret({ node, call }: SecretInput): Promise<string> {
    const answer = await parts.wire.call(parts.access.node(node), call, secretTimeoutMs);
    // Do not throw ParseError here, because it would include the response, which contains the secret.
    const [row] = JSON.parse(answer) as readonly { readonly secret?: string | null }[];
    if (typeof row?.secret !== "string") throw new NotThere(sentence("probe/secret-missing", { node }));
    return `${row.secret}\n`;
  }

  function refuseLate(node: string, latestAt: number): void {
    if (parts.clock.nowMs() > latestAt) throw new SshError("too-late", node);
  }

  /**
   * Renews the lease on the node just before an API call, because services do not check leases. Returns a function to
   * call immediately before sending. It throws if the lease has expired in the meantime, for example during a suspend.
   */
  async function keptLease(access: NodeAccess, leaseId: string): Promise<() => void> {
    const asked = { wallMs: parts.clock.nowMs(), monotonicMs: parts.clock.monotonicMs() };
    const state = await access.lease(leaseAsk("keep", leaseId));
    const lost = new SshError("lease-lost", access.node);
    if (state.kind === "unable") throw state.error;
    if (state.kind !== "held") throw lost;
    return () => {
      if (!isAlive(parts.clock, asked)) throw lost;
    };
  }

  async function callOn(
    access: NodeAccess,
    effect: Exclude<Effect, { kind: "run" }>,
    deadlineMs: number,
    leaseId: string,
    latestAt: number,
  ): Promise<Performed> {
    const { node } = access;
    const answers: string[] = [];
    try {
      for (const call of effect.kind === "calls" ? effect.calls : [effect]) {
        // Check the SSH route again, because the call may reuse an open service connection and the route may have
        // changed since the previous call.
        await access.ready();
        const refuseLost = await keptLease(access, leaseId);
        const output = await parts.wire.call(access, call, deadlineMs, undefined, () => {
          refuseLost();
          if (answers.length === 0) refuseLate(node, latestAt);
        });
        answers.push(output);
        const problem = problemIn(call, node, output);
        if (problem !== null) return { kind: "answered", output: answers.join("\n"), problem };
      }
      return { kind: "answered", output: answers.join("\n"), problem: null };
    } catch (error) {
      if (error instanceof OutcomeUnknown) return { kind: "unknown", reason: reasonOf(error, node) };
      const isAnswer = error instanceof WireError && ["statement-failed", "permission-denied"].includes(error.kind);
      if (isAnswer) return { kind: "answered", output: error.message, problem: error.sentence };
      if ((error instanceof WireError || error instanceof SshError) && answers.length === 0)
        return { kind: "not-sent", reason: error.sentence };
      return { kind: "unknown", reason: reasonOf(error, node) };
    }
  }
}

function prependInput(command: Command, text: string): Command {
  return text === "" ? command : { ...command, stdin: `${text}${command.stdin ?? ""}` };
}

/** Returns the error reported in a service's response, or null. An error response is still a known outcome. */
function problemIn(effect: SentCall, node: string, output: string): Sentence | null {
  switch (effect.kind) {
    // These clients throw on errors, so the response never contains one.
    case "postgres":
    case "hadoop":
      return null;
    case "redis": {
      const problem = errorOf(parseRedisReply("the reply", output));
      return problem === null ? null : sentence("wire/statement-failed", { service: "Redis", node, problem });
    }
    case "kafka": {
      const problem = kafkaProblemIn(output);
      return problem === null ? null : sentence("wire/statement-failed", { service: "Kafka", node, problem });
    }
    case "http": {
      const { status, body } = parseHttpAnswer("the answer", output);
      const problem = `${status} ${lastLine(body)}`;
      return status < 400 ? null : sentence("wire/statement-failed", { service: effect.login.service, node, problem });
    }
  }
}

/**
 * Kafka error codes that need no action for a partition: no error (0), the preferred leader is not in sync (80) or
 * already leads (84), or there is no reassignment to cancel (85).
 */
const kafkaNoErrors: readonly unknown[] = [0, 80, 84, 85];

/** Returns the first error in a Kafka response. Error codes can appear at any depth, each next to its error message. */
function kafkaProblemIn(output: string): string | null {
  let problem: string | null = null;
  JSON.parse(output, function (this: Readonly<Record<string, unknown>>, name, value: unknown) {
    const words = this["errorMessage"];
    if (name === "errorCode" && !kafkaNoErrors.includes(value))
      problem ??= `${typeof words === "string" ? words : "error"} (${String(value)})`;
    return value;
  });
  return problem;
}

function lastLine(text: string): string {
  return text.trim().split("\n").at(-1) ?? "";
}
