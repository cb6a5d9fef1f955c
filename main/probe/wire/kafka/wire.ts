import type { NodeAccess } from "../../../ssh/access";
import type { KafkaCall, KafkaLogin } from "../../probe";
import { WireError } from "../../wire-error";
import { startCallTimer } from "../call-timer";
import { withDeadline } from "../deadline";
import { OutcomeUnknown, type PasswordSource } from "../service-login";
import type { Fields, KafkaRequest } from "./codec";
import { askOfEvery } from "./lists";
import { openLoggedIn } from "./login";
import { openSession, type KafkaSession } from "./session";

export interface KafkaWire {
  call(
    access: NodeAccess,
    call: KafkaCall,
    deadlineMs: number,
    maxBytes: number,
    mayLeave: () => void,
  ): Promise<string>;
  close(): void;
}

/**
 * Requests that a broker forwards to the active controller. If there is no controller, they block all later requests on
 * the same connection, so they use a separate connection.
 */
const handedOn: readonly KafkaRequest[] = [
  "DescribeQuorum",
  "ListPartitionReassignments",
  "AlterPartitionReassignments",
  "IncrementalAlterConfigs",
  "ElectLeaders",
];

/**
 * Creates a Kafka client with at most two persistent connections per server. Requests that change state are sent only
 * once.
 */
export function createKafkaWire(passwords: PasswordSource): KafkaWire {
  const sessions = new Map<string, Promise<KafkaSession>>();
  const parts: LoginParts = { passwords, scrammed: new Set() };

  function sessionOf(access: NodeAccess, login: KafkaLogin, isHandedOn: boolean, deadlineMs: number) {
    const key = JSON.stringify([access.node, login, isHandedOn]);
    const existing = sessions.get(key);
    if (existing !== undefined) return existing;
    const made = open(access, login, deadlineMs, parts, () => forget());
    const forget = (): void => {
      if (sessions.get(key) === made) sessions.delete(key);
    };
    sessions.set(key, made);
    made.catch(forget);
    return made;
  }

  return {
    call: async (access, { login, request, body, wanted, ofEvery }, deadlineMs, maxBytes, mayLeave) => {
      const remainingMs = startCallTimer(deadlineMs, passwords, access.node);
      const about = { service: "Kafka", node: access.node };
      const session = await sessionOf(access, login, handedOn.includes(request), deadlineMs);
      const leftMs = remainingMs();
      mayLeave();
      const asked =
        ofEvery !== undefined
          ? askOfEvery(session, request, ofEvery, maxBytes).then((answer) => JSON.stringify(answer))
          : wanted !== undefined
            ? session.tell(request, body, wanted, maxBytes)
            : askWithFallback(session, request, body, maxBytes).then((answer) => JSON.stringify(answer));
      return withDeadline(asked, leftMs, about, () => session.silence(deadlineMs)).catch((error: unknown) => {
        const wasSent = error instanceof WireError && error.kind !== "request-unknown";
        throw wasSent ? new OutcomeUnknown(error) : error;
      });
    },
    close: () => {
      for (const session of sessions.values())
        session.then(
          (one) => one.drop(),
          () => undefined,
        );
      sessions.clear();
    },
  };
}

/**
 * Sends a request, and falls back from `DescribeCluster`, which brokers before 2.8 lack, to `Metadata` with no topics,
 * which returns the same fields.
 */
export async function askWithFallback(
  session: KafkaSession,
  request: KafkaRequest,
  body: Fields,
  maxBytes: number,
): Promise<Fields> {
  try {
    return await session.ask(request, body, { maxBytes });
  } catch (error) {
    const isUnknown = error instanceof WireError && error.kind === "request-unknown";
    if (!isUnknown || request !== "DescribeCluster" || body["endpointType"] !== 1) throw error;
    return session.ask("Metadata", { topics: [], allowAutoTopicCreation: false }, { maxBytes });
  }
}

interface LoginParts {
  readonly passwords: PasswordSource;
  /**
   * The endpoints that have accepted a SCRAM login. They are never sent the plain password, because a later request for
   * it may come from an impostor.
   */
  readonly scrammed: Set<string>;
}

/**
 * A session is replaced after this fraction of its lifetime. Its pending requests then have `lastAnswersMs` to finish.
 */
const usedLifetime = 0.8;
const lastAnswersMs = 60_000;

async function open(
  access: NodeAccess,
  login: KafkaLogin,
  deadlineMs: number,
  { passwords, scrammed }: LoginParts,
  gone: () => void,
): Promise<KafkaSession> {
  const about = { service: "Kafka", node: access.node };
  const { target, user = "" } = login;
  // Tracks the login stage. A connection that closes between login attempts must not evict the shared session, and one
  // that opens after the timeout is dropped.
  let stage: "opening" | "open" | "given up" = "opening";
  let current: KafkaSession | null = null;
  const greet = async (): Promise<KafkaSession> => {
    const stream = await access.dial(target, { deadlineMs });
    try {
      const greeting = openSession(stream, about, () => void (stage === "open" && gone()));
      current = await withDeadline(greeting, deadlineMs, about, () => stream.destroy());
    } catch (error) {
      stream.destroy();
      throw error;
    }
    if (stage === "given up") current.drop();
    return current;
  };
  const opened = (session: KafkaSession): KafkaSession => {
    stage = "open";
    if (!session.isUsable()) gone();
    return session;
  };
  if (user === "") return opened(await greet());
  const tried = await passwords.take(access.node, { service: about.service, user, target });
  let isRight: boolean | null = null;
  try {
    if (tried.secret === null) throw new WireError("password-missing", { ...about, user });
    const place = JSON.stringify([access.node, target, user]);
    const loggingIn = openLoggedIn(greet, { ...about, user }, tried.secret, !scrammed.has(place));
    const { session, lifetimeMs, wasTold } = await withDeadline(loggingIn, deadlineMs, about, () => {
      stage = "given up";
      current?.drop();
    });
    isRight = true;
    if (!wasTold) scrammed.add(place);
    if (lifetimeMs > 0) setTimeout(() => retire(session, gone), lifetimeMs * usedLifetime).unref();
    return opened(session);
  } catch (error) {
    if (error instanceof WireError && error.kind === "login-refused") isRight = false;
    throw error;
  } finally {
    tried.settle(isRight);
  }
}

function retire(session: KafkaSession, gone: () => void): void {
  gone();
  setTimeout(() => session.drop(), lastAnswersMs).unref();
}
