import type { NodeAccess } from "../../ssh/access";
import type { Call, ServiceCall } from "../probe";
import { WireError } from "../wire-error";
import { withAccounts } from "./http-accounts";
import { addressOf, OutcomeUnknown, type PasswordSource } from "./service-login";
import { presentedCertificate, speaksTls, throughTls, type KnownCertificates } from "./tls";
import { createCqlWire } from "./cql";
import { callHadoop } from "./hadoop";
import { hearHangUps } from "./hang-ups";
import { createHttpWire } from "./http";
import { readBeans } from "./jmx";
import { createKafkaWire } from "./kafka/wire";
import { createPostgresWire } from "./postgres";
import { createRedisWire } from "./redis";
import { sendWord } from "./words";
import { readZnode } from "./znode";

/** Puts calls to the services behind nodes, over streams the nodes dialled. */
export interface Wire {
  /**
   * Sends once and gives the answer as text, in the form `Call` tells. Rejects with WireError or SshError when nothing was sent or the
   * service refused, with OutcomeUnknown when the call left this side and no answer came. Whatever a service answers harms this call alone;
   * an answer of more than `maxBytes` is given up. `mayLeave` is asked when the connection is there and the call is about to leave: where it
   * throws, nothing is sent.
   */
  call(access: NodeAccess, call: Call, deadlineMs: number, maxBytes?: number, mayLeave?: () => void): Promise<string>;
  close(): void;
}

/** What only a few calls give, such as a recovery's, may be longer than a probe's. */
const mostAnswerBytes = 16 << 20;

/**
 * One kept connection a service and login, where its protocol has such a thing; over TLS where the login has it. `hungUp` hears of a node
 * whose service has ended one.
 */
export function createWire(
  passwords: PasswordSource,
  known: KnownCertificates,
  hungUp: (node: string) => void = () => undefined,
): Wire {
  const heard = hearHangUps(hungUp, () => performance.now());
  const postgres = createPostgresWire(passwords);
  const redis = createRedisWire(passwords);
  const kafka = createKafkaWire(passwords);
  const cql = createCqlWire(passwords);
  const http = withAccounts(createHttpWire(), passwords);

  function send(
    access: NodeAccess,
    call: ServiceCall,
    deadlineMs: number,
    maxBytes: number,
    mayLeave: () => void,
  ): Promise<string> {
    switch (call.kind) {
      case "postgres":
        return postgres.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "redis":
        return redis.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "http":
        return http.call(dialledBy(access, mayLeave), call, deadlineMs, maxBytes);
      case "kafka":
        return kafka.call(access, call, deadlineMs, maxBytes, mayLeave);
      case "words":
        return sendWord(access, call, deadlineMs, maxBytes);
      case "jmx":
        return readBeans(access, call, deadlineMs, maxBytes);
      case "znode":
        return readZnode(access, call, deadlineMs, maxBytes);
      case "cql":
        return cql.call(access, call, deadlineMs, maxBytes);
      case "hadoop":
        return callHadoop(access, call, deadlineMs, maxBytes, mayLeave);
    }
  }

  return {
    call: async (access, call, deadlineMs, maxBytes = mostAnswerBytes, mayLeave = () => undefined) => {
      if (call.kind === "certificate") return JSON.stringify(await presentedCertificate(access, call.of, deadlineMs));
      const sent = send(throughTls(heard(access, call), call, known), call, deadlineMs, maxBytes, mayLeave);
      return mayWantTls(call) ? orTakesTls(access, call, deadlineMs, sent) : sent;
    },
    close: () => {
      postgres.close();
      redis.close();
      cql.close();
      http.close();
      kafka.close();
    },
  };
}

/** What changes something over HTTP goes out on a connection of its own, as soon as that is there. */
function dialledBy(access: NodeAccess, mayLeave: () => void): NodeAccess {
  return {
    ...access,
    dial: async (target, limits) => {
      const stream = await access.dial(target, limits);
      try {
        mayLeave();
      } catch (error) {
        stream.destroy();
        throw error;
      }
      return stream;
    },
  };
}

/** A handshake takes two round trips; a service that speaks something else may wait for more of it. */
const mostTlsMs = 2_000;

function mayWantTls(call: ServiceCall): boolean {
  // Its protocol has a privacy of its own.
  if (call.kind === "hadoop") return false;
  // No setting would have it spoken over TLS.
  if (call.kind === "jmx") return false;
  // A server without a quorum ends every session at once; whether it wants TLS its words tell.
  if (call.kind === "znode") return false;
  const { target, tls } = addressOf(call);
  return tls == null && target.kind === "tcp";
}

/**
 * A service that takes TLS only ends what is said in the clear, each in its own way, and says of itself nothing that a person could act on:
 * where that happens it is asked for TLS, and the error tells it.
 */
async function orTakesTls(
  access: NodeAccess,
  call: ServiceCall,
  deadlineMs: number,
  sent: Promise<string>,
): Promise<string> {
  const { service } = addressOf(call);
  const takesTls = async (): Promise<WireError | null> =>
    (await speaksTls(access, call, Math.min(deadlineMs, mostTlsMs)))
      ? new WireError("takes-tls", { service, node: access.node })
      : null;
  let answer: string;
  try {
    answer = await (call.kind === "words" ? unlessWaiting(sent, takesTls) : sent);
  } catch (error) {
    const isUnknown = error instanceof OutcomeUnknown;
    const problem = isUnknown ? error.problem : error;
    // The others answered something before a call left this side, so what is lost after that was not lost for want of TLS.
    const instead = isCutShort(call, problem) && (call.kind === "http" || !isUnknown) ? await takesTls() : null;
    if (instead === null) throw error;
    throw isUnknown ? new OutcomeUnknown(instead) : instead;
  }
  // A word that is not answered at all, and what Go's servers say in the clear.
  const isNoAnswer =
    answer === "" || (call.kind === "http" && /^HTTP\S+ 400 [^]*HTTP request to an HTTPS server/.test(answer));
  const instead = isNoAnswer ? await takesTls() : null;
  if (instead !== null) throw instead;
  return answer;
}

/** A word is answered at once or hardly ever. */
const wordIsLateMs = 1_000;

/**
 * Four letters are less than what any message of TLS begins with: a service that takes TLS only waits for the rest of it, and looks as if it
 * hung. One that keeps a word waiting is therefore asked for TLS meanwhile, on a connection of its own.
 */
function unlessWaiting(sent: Promise<string>, takesTls: () => Promise<WireError | null>): Promise<string> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => {
      void takesTls().then((instead) => {
        if (instead !== null) reject(instead);
      });
    }, wordIsLateMs);
    void sent.then(resolve, reject).finally(() => clearTimeout(late));
  });
}

/**
 * `no pg_hba.conf entry for host "10.0.0.9", user "ops", database "postgres", no encryption`, before version 14 `SSL off`: every other refusal
 * of a login has another reason, whether or not the server speaks TLS as well.
 */
const unencrypted = /no encryption|SSL off|没有加密|SSL ?关闭/;

function isCutShort({ kind }: ServiceCall, problem: unknown): boolean {
  if (!(problem instanceof WireError)) return false;
  // PostgreSQL says so, in the clear; a connection that it loses was lost for another reason, as where it is slow to let anybody in.
  if (kind === "postgres")
    return problem.kind === "login-refused" && unencrypted.test(String(problem.facts["problem"]));
  return problem.kind === "connection-lost" || problem.kind === "garbled";
}
