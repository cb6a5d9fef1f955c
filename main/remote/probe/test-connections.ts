// The one test of whether a host can connect to a port. It starts no process.
import type { Duplex } from "node:stream";
import { getProblemText } from "../../../contract/i18n/facts";
import { settlesWithin } from "../../base/settles-within";
import type { HostSshClient } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";
import {
  formatHostAndPort,
  parseDialProblem,
  type ConnectionOutcome,
  type ConnectionTarget,
} from "./parse/connection-outcomes";
import type { ConnectionTest, GreetingProtocol } from "./probe";
import { finishMysqlGreeting } from "./wire/mysql-connection";

/** Leaves time for one retransmission. The kernel of even a busy host answers well within it. */
const unansweredMs = 2_000;
const greetingMs = 1_000;
const limits = { deadlineMs: 10_000, maxBytes: 4_096 };

/** Connects from the host to each target. Returns a line such as `10.0.0.7:9092 refused` for each. */
export async function testConnections(access: HostSshClient, { targets, protocol }: ConnectionTest): Promise<string> {
  const lines = targets.map(
    async (target) => `${formatHostAndPort(target)} ${await testConnection(access, target, protocol)}\n`,
  );
  return (await Promise.all(lines)).join("");
}

export async function testConnection(
  access: HostSshClient,
  { host, port }: ConnectionTarget,
  protocol?: GreetingProtocol,
): Promise<ConnectionOutcome> {
  const dial: { outcome: ConnectionOutcome | null; closed?: Promise<void> } = { outcome: null };
  const dialled = access
    .dial({ kind: "tcp", host, port }, limits)
    .then((stream): ConnectionOutcome => {
      dial.closed = closeTestConnection(stream, access.node, protocol);
      return "connected";
    }, classifyDialError)
    .then((outcome) => (dial.outcome = outcome));
  const isUnanswered = await staysUnanswered(access, dialled, unansweredMs);
  // A command that exited before the greeting is over would count towards blocking the host.
  if (dial.closed !== undefined) await settlesWithin(dial.closed, greetingMs);
  return dial.outcome ?? (isUnanswered ? "unanswered" : "unknown");
}

/**
 * Returns true if a request through the host gets no answer for `ms`. Silence counts only if the host itself answers
 * before and after the wait, which rules out a slow SSH connection and a pause of this process.
 */
export async function staysUnanswered(host: HostSshClient, request: Promise<unknown>, ms: number): Promise<boolean> {
  const answersFirst = (): Promise<boolean> => Promise.race([request.then(() => false), isDialling(host)]);
  return (await answersFirst()) && !(await settlesWithin(request, ms)) && (await answersFirst());
}

export function classifyDialError(error: unknown): ConnectionOutcome {
  if (!(error instanceof SshError)) return "unknown";
  if (error.kind === "forwarding-refused") return "forbidden";
  return error.kind === "dial-refused" ? parseDialProblem(getProblemText(error.facts)) : "unknown";
}

async function closeTestConnection(stream: Duplex, node: string, protocol?: GreetingProtocol): Promise<void> {
  if (protocol === "mysql") await finishMysqlGreeting(stream, node);
  else stream.destroy();
}

export function isResponding(node: HostSshClient): Promise<boolean> {
  return node.read(":", limits).then(
    () => true,
    () => false,
  );
}

/** Returns true if both the host and its relay, if it has one, respond. A slow relay must not pass for a silent target. */
export async function isDialling(node: HostSshClient): Promise<boolean> {
  const isRelayResponding = node.pingRelay?.().then(
    () => true,
    () => false,
  );
  return (await isResponding(node)) && ((await isRelayResponding) ?? true);
}
