import type { HostSshClient } from "../ssh/access";
import { SshError } from "../ssh/ssh-error";
import { closeTestConnection, isDialling, settlesWithin } from "./dial-from-peer";
import { formatHostAndPort, type ConnectionOutcome } from "./parse/connection-outcomes";
import type { ConnectionTest } from "./probe";

type Target = ConnectionTest["targets"][number];

/** Leaves time for one retransmission. */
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

/** Silence counts only if the host answers before and after the wait, which rules out a slow SSH connection. */
export async function testConnection(
  access: HostSshClient,
  { host, port }: Target,
  protocol: ConnectionTest["protocol"],
): Promise<ConnectionOutcome> {
  const dial: { outcome: ConnectionOutcome | null; closed?: Promise<void> } = { outcome: null };
  const dialled = access
    .dial({ kind: "tcp", host, port }, limits)
    .then((stream): ConnectionOutcome => {
      dial.closed = closeTestConnection(stream, access.node, protocol);
      return "connected";
    }, classifyDialError)
    .then((outcome) => (dial.outcome = outcome));
  const isTimed = (await isDialling(access)) && !(await settlesWithin(dialled, unansweredMs));
  const isUnanswered = isTimed && (await isDialling(access));
  // A command that exited before the greeting is over would count towards blocking the host.
  if (dial.closed !== undefined) await settlesWithin(dial.closed, greetingMs);
  return dial.outcome ?? (isUnanswered ? "unanswered" : "unknown");
}

/** sshd passes on the text of `strerror` or `gai_strerror`, which glibc and musl word differently. */
export function classifyDialError(error: unknown): ConnectionOutcome {
  const problem = error instanceof SshError && error.kind === "dial-refused" ? String(error.facts["problem"]) : "";
  if (/connection refused/i.test(problem)) return "refused";
  if (/no route to host|(?:host|network) (?:is )?(?:unreachable|down)/i.test(problem)) return "no-route";
  return /service not known|name resolution|does not resolve|no address associated/i.test(problem)
    ? "unresolved"
    : "unknown";
}
