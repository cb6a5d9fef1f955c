import { randomBytes } from "node:crypto";
import type { OfferedLoginFacts } from "../../../../../contract/model/message-facts";
import { ServiceProtocolError } from "../../wire-error";
import type { ServiceErrorContext } from "../stream-guard";
import type { KafkaSession } from "./session";
import { createScramClient, type ScramHash } from "./scram";

/** The supported SASL mechanisms, strongest first. */
const mechanisms: readonly { readonly name: string; readonly hash: ScramHash | null }[] = [
  { name: "SCRAM-SHA-512", hash: "sha512" },
  { name: "SCRAM-SHA-256", hash: "sha256" },
  { name: "PLAIN", hash: null },
];
const unsupportedMechanism = 33;

export interface AuthenticatedSession {
  readonly session: KafkaSession;
  /** How long the server allows the session to be used, or 0 if there is no limit. */
  readonly lifetimeMs: number;
  /** True if the password itself was sent (SASL PLAIN). */
  readonly wasPasswordSent: boolean;
}

/**
 * Opens a Kafka session and logs in, trying the SASL mechanisms from strongest to weakest. Each attempt uses a new
 * connection, because the broker disconnects after a failure. PLAIN is used only if the broker offers no SCRAM
 * mechanism and `allowPlain` is true.
 */
export async function openAuthenticatedSession(
  open: () => Promise<KafkaSession>,
  about: ServiceErrorContext & { readonly user: string },
  password: string,
  allowPlain: boolean,
): Promise<AuthenticatedSession> {
  let known: readonly string[] | null = null;
  let refusal: ServiceProtocolError | null = null;
  for (const { name, hash } of mechanisms) {
    if (known !== null && !known.includes(name)) continue;
    if (hash === null && (!allowPlain || refusal !== null)) continue;
    const session = await open();
    try {
      const response = await session.ask("SaslHandshake", { mechanism: name });
      known = response["mechanisms"] as readonly string[];
      if (response["errorCode"] !== unsupportedMechanism)
        return {
          session,
          lifetimeMs: await authenticate(session, hash, about, password),
          wasPasswordSent: hash === null,
        };
    } catch (error) {
      session.drop();
      if (!(error instanceof ServiceProtocolError) || error.kind !== "login-refused") throw error;
      refusal = error;
    }
    session.drop();
  }
  const offered = known?.join(", ") ?? "none";
  throw (
    refusal ??
    new ServiceProtocolError("login-refused", {
      ...about,
      offered,
      problem: `the server accepts only ${offered}`,
    } satisfies OfferedLoginFacts)
  );
}

/** Runs the SASL exchange. Returns the session lifetime in milliseconds, or 0 if it is unlimited. */
async function authenticate(
  session: KafkaSession,
  hash: ScramHash | null,
  about: ServiceErrorContext & { readonly user: string },
  password: string,
): Promise<number> {
  let lifetimeMs = 0;
  const sendSaslMessage = async (text: string): Promise<string> => {
    const response = await session.ask("SaslAuthenticate", { authBytes: Buffer.from(text).toString("base64") });
    if (response["errorCode"] !== 0)
      throw new ServiceProtocolError("login-refused", {
        ...about,
        problem: String(response["errorMessage"] ?? response["errorCode"]),
      });
    lifetimeMs = Number(response["sessionLifetimeMs"] ?? 0);
    return Buffer.from(response["authBytes"] as string, "base64").toString();
  };
  if (hash === null) {
    await sendSaslMessage(`\0${about.user}\0${password}`);
    return lifetimeMs;
  }
  const login = createScramClient(hash, about.user, password, randomBytes(18).toString("base64"));
  const first = await sendSaslMessage(login.first);
  const reply = await login.reply(first).catch((error: unknown) => {
    throw new ServiceProtocolError("garbled", { ...about, problem: (error as Error).message }, error);
  });
  if (!login.isProven(await sendSaslMessage(reply)))
    throw new ServiceProtocolError("garbled", {
      ...about,
      problem: "the server could not prove that it knows the password",
    });
  return lifetimeMs;
}
