import type { RejectedPasswordFacts } from "../../../../contract/model/message-facts";
import type { DialTarget } from "../../ssh/access";
import type { SshError } from "../../ssh/ssh-error";
import type { ServiceCall, TlsOptions } from "../probe";
import { ServiceProtocolError } from "../wire-error";

/** Identifies the service account for which a password is requested. */
export interface ServiceLogin {
  /** The service name shown to the user, such as PostgreSQL or Redis. */
  readonly service: string;
  readonly user: string;
  readonly target: DialTarget;
}

/** One attempt to log in to a service with a password. */
export interface ServicePasswordAttempt {
  /**
   * The password to try, or null if none is available or no attempts are left. The service may still allow a login
   * without a password.
   */
  readonly secret: string | null;
  /** True if the account's earlier password was rejected. */
  readonly wasRejected?: boolean;
  /**
   * Reports whether the service accepted the password; pass null if that is unknown. Must be called after every
   * attempt, because other logins wait for the result.
   */
  readonly settle: (isRight: boolean | null) => void;
}

/** Provides the passwords for service logins. */
export interface ServicePasswordProvider {
  /** Returns a password to try. Waits while an unverified password is being tried on another server. */
  take(node: string, login: ServiceLogin): Promise<ServicePasswordAttempt>;
  /**
   * Returns the `performance.now()` time at which a service login on the host `node` last stopped waiting for a
   * password. Call timeouts restart from that time.
   */
  lastWaitEndedAt?(node: string): number | undefined;
}

/** Thrown when a request was sent but it is unknown whether it took effect. */
export class OutcomeUnknownError extends Error {
  constructor(readonly problem: ServiceProtocolError | SshError) {
    super(problem.message);
    this.name = "OutcomeUnknownError";
  }
}

/** The error of an attempt that has no password to offer. */
export function createNoPasswordError(
  { wasRejected }: ServicePasswordAttempt,
  about: ServiceProtocolError["facts"],
): ServiceProtocolError {
  return new ServiceProtocolError("password-missing", {
    ...about,
    ...(wasRejected === true && ({ cause: "rejected" } satisfies RejectedPasswordFacts)),
  });
}

export function formatDialTarget(target: DialTarget): string {
  return target.kind === "tcp" ? `${target.host}:${target.port}` : target.path;
}

/** Returns the display name, address and TLS settings of the service that a call goes to. */
export function getServiceAddress(call: ServiceCall): {
  readonly service: string;
  readonly target: DialTarget;
  readonly tls?: TlsOptions | null;
} {
  switch (call.kind) {
    case "postgres":
      return { service: "PostgreSQL", ...call.login };
    case "mysql":
      return { service: "MySQL", ...call.login };
    case "redis":
      return { service: call.login.service ?? "Redis", ...call.login };
    case "http":
    case "hadoop":
    case "hbase":
    case "hive":
      return call.login;
    case "kafka":
      return { service: "Kafka", ...call.login };
    case "cql":
      return { service: "Cassandra", ...call.login };
    case "words":
    case "jmx":
    case "znode":
    case "zookeeper":
      return call;
  }
}
