import type { DialTarget } from "../../ssh/access";
import type { SshError } from "../../ssh/ssh-error";
import type { ServiceCall, Tls } from "../probe";
import type { WireError } from "../wire-error";

/** An account of a service as a password is asked for it. */
export interface ServiceLogin {
  /** The service's own name, for people: PostgreSQL, Redis. */
  readonly service: string;
  readonly user: string;
  readonly target: DialTarget;
}

/** One try at a service with a password. */
export interface PasswordTry {
  /** Null when there is none, or none may be tried any more: the service may let the login in without. */
  readonly secret: string | null;
  /** Must be called: whether the service took it, or null where that did not come out. Others wait for it. */
  readonly settle: (isRight: boolean | null) => void;
}

/** Where a service's password comes from. */
export interface PasswordSource {
  /** Waits while another server is tried with one that is not yet known to be right. */
  take(node: string, login: ServiceLogin): Promise<PasswordTry>;
  /** When `take` last stopped waiting on behalf of this node, by `performance.now()`. */
  lastWaitEndedAt?(node: string): number | undefined;
}

/** Something that left this side and whose outcome nobody knows. */
export class OutcomeUnknown extends Error {
  constructor(readonly problem: WireError | SshError) {
    super(problem.message);
    this.name = "OutcomeUnknown";
  }
}

export function targetName(target: DialTarget): string {
  return target.kind === "tcp" ? `${target.host}:${target.port}` : target.path;
}

/** To which service a call goes, by the name that people know it by. */
export function addressOf(call: ServiceCall): {
  readonly service: string;
  readonly target: DialTarget;
  readonly tls?: Tls | null;
} {
  switch (call.kind) {
    case "postgres":
      return { service: "PostgreSQL", ...call.login };
    case "redis":
      return { service: call.login.service ?? "Redis", ...call.login };
    case "http":
    case "hadoop":
      return call.login;
    case "kafka":
      return { service: "Kafka", ...call.login };
    case "cql":
      return { service: "Cassandra", ...call.login };
    case "words":
    case "jmx":
    case "znode":
      return call;
  }
}
