import { userInfo } from "node:os";
import type { PromptResponse, UserPrompt } from "../../../contract/model/inventory";
import { systemClock } from "../../../main/base/clock";
import type { Prompter } from "../../../main/remote/ssh/prompter";
import { connectWithSsh2, type ConnectionDeps } from "../../../main/remote/ssh/built-in/connection";
import { createLoginLimiter } from "../../../main/remote/ssh/login-limiter";
import { hostKeyCheck } from "../../../main/remote/ssh/host-keys/host-keys";
import type { ResolvedLogin } from "../../../main/remote/ssh/config/resolved-login";
import { createSessionSecrets } from "../../../main/remote/ssh/session-secrets";
import { SshError } from "../../../main/remote/ssh/ssh-error";
import type { SshConnection } from "../../../main/remote/ssh/transport";

type PromptRequest = Parameters<Prompter["ask"]>[0];

/** A simulated user who answers prompts with a given function and records each prompt. */
export interface FakeUser extends Prompter {
  readonly asked: PromptRequest[];
}

export function createFakeUser(
  answer: (question: PromptRequest) => PromptResponse = () => ({ kind: "refuse" }),
): FakeUser {
  const asked: PromptRequest[] = [];
  return {
    asked,
    ask: (question) => {
      asked.push(question);
      return Promise.resolve(answer(question));
    },
  };
}

export const createSecretAnswer = (text: string, forAllHosts = false): PromptResponse => ({
  kind: "secret",
  secret: text,
  keep: false,
  forAllHosts,
});
export const listPromptKinds = (fakeUser: FakeUser): readonly UserPrompt["kind"][] =>
  fakeUser.asked.map(({ kind }) => kind);

/** Builds a loopback login with every option set, so that this machine's SSH configuration has no effect. */
export function buildLoopbackLogin(port: number, overrides: Partial<ResolvedLogin> = {}): ResolvedLogin {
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
    ...overrides,
  };
}

/** Connects and disconnects. Returns `connected` on success, or the kind of the error. */
export async function tryConnect(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<string> {
  try {
    (await connectWithLogin(login, parts)).close();
    return "connected";
  } catch (error) {
    if (error instanceof SshError) return error.kind;
    throw error;
  }
}

export function connectWithLogin(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<SshConnection> {
  const secrets = createSessionSecrets();
  const standard = {
    clock: systemClock,
    prompter: createFakeUser(),
    hostKeys: hostKeyCheck,
    getLoginLimiter: () => createLoginLimiter(),
  };
  return connectWithSsh2(login, { ...standard, secrets, ...parts });
}

/** Returns the error from a connection attempt that is expected to fail. */
export async function getConnectError(login: ResolvedLogin, parts: Partial<ConnectionDeps> = {}): Promise<SshError> {
  try {
    (await connectWithLogin(login, parts)).close();
  } catch (error) {
    if (error instanceof SshError) return error;
    throw error;
  }
  throw new Error("it connected");
}
