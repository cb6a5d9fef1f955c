import { userInfo } from "node:os";
import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";
import { systemClock } from "../../../main/clock";
import type { Prompter } from "../../../main/ssh/prompter";
import { connect, type ConnectionDeps } from "../../../main/ssh/built-in/connection";
import { createLoginLimiter } from "../../../main/ssh/login-limiter";
import { hostKeyCheck } from "../../../main/ssh/host-keys/host-keys";
import type { ResolvedLogin } from "../../../main/ssh/config/resolved-login";
import { createSessionSecrets } from "../../../main/ssh/session-secrets";
import { SshError } from "../../../main/ssh/ssh-error";
import type { SshConnection } from "../../../main/ssh/transport";

type Asked = Parameters<Prompter["ask"]>[0];

/** The person at the desktop, who answers each kind of question in one way and remembers what was asked. */
export interface Person extends Prompter {
  readonly asked: Asked[];
}

export function createPerson(answer: (question: Asked) => PromptResponse = () => ({ kind: "refuse" })): Person {
  const asked: Asked[] = [];
  return {
    asked,
    ask: (question) => {
      asked.push(question);
      return Promise.resolve(answer(question));
    },
  };
}

export const secret = (text: string, forAllHosts = false): PromptResponse => ({
  kind: "secret",
  secret: text,
  keep: false,
  forAllHosts,
});
export const kindsOf = (person: Person): readonly UserPrompt["kind"][] => person.asked.map(({ kind }) => kind);

/** A login to loopback with everything said, so that nothing of this machine's own configuration plays in. */
export function loginTo(port: number, said: Partial<ResolvedLogin> = {}): ResolvedLogin {
  return {
    host: "node",
    hostName: "127.0.0.1",
    port,
    user: userInfo().username,
    identityFiles: [],
    areIdentitiesNamed: true,
    certificateFiles: [],
    identitiesOnly: true,
    identityAgent: null,
    userKnownHostsFiles: [],
    globalKnownHostsFiles: [],
    revokedHostKeysFiles: [],
    hostKeyAlias: null,
    strictHostKeyChecking: "accept-new",
    hashKnownHosts: false,
    mayUseTicket: false,
    connectTimeoutMs: 5_000,
    jumps: [],
    needsSystemSsh: null,
    ...said,
  };
}

/** Connects and tells how it went by the error's kind; `connected` when it did. The connection is closed again. */
export async function outcomeOf(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<string> {
  try {
    (await connectTo(login, parts)).close();
    return "connected";
  } catch (error) {
    if (error instanceof SshError) return error.kind;
    throw error;
  }
}

export function connectTo(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<SshConnection> {
  const secrets = createSessionSecrets();
  const standard = {
    clock: systemClock,
    prompter: createPerson(),
    hostKeys: hostKeyCheck,
    gateOf: () => createLoginLimiter(),
  };
  return connect(login, { ...standard, secrets, ...parts });
}

/** The error of a connection that must not come about. */
export async function refusalOf(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<SshError> {
  try {
    (await connectTo(login, parts)).close();
  } catch (error) {
    if (error instanceof SshError) return error;
    throw error;
  }
  throw new Error("it connected");
}
