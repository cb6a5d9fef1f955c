import type { HostSshClient } from "../../ssh/access";
import { parseHttpResponse } from "../parse/http-response";
import { parseJsonObject } from "../parse/json";
import type { HttpCall, HttpLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import { mayBeRepeated, type HttpCallWithHeaders, type HttpClient } from "./http";
import { createNoPasswordError, formatDialTarget, type ServicePasswordProvider } from "./service-login";

/** The account that an HTTP login authenticates as. */
type Account = NonNullable<HttpLogin["account"]>;

/**
 * Wraps an HTTP client to add basic authentication or an etcd token to requests that specify an account. A write
 * request must never be sent twice, so it always uses fresh credentials and never a cached token that may have expired.
 */
export function withHttpAuthentication(wire: HttpClient, passwords: ServicePasswordProvider): HttpClient {
  /**
   * Cached etcd auth tokens for read requests. A token is valid for a few minutes. The value is null if etcd has
   * authentication disabled.
   */
  const tokens = new Map<string, string | null>();

  /**
   * Obtains the account's password and passes it to `use`. Records whether the service accepted the password, and
   * throws if it did not.
   */
  async function withPassword<T>(
    access: HostSshClient,
    login: HttpLogin,
    { user }: Account,
    use: (password: string) => Promise<{ readonly isRight: boolean; readonly answer: T; readonly said: string }>,
  ): Promise<T> {
    const about = { ...buildErrorContext(access, login), user };
    const tried = await passwords.take(access.node, { service: login.service, user, target: login.target });
    let isRight: boolean | null = null;
    try {
      if (tried.secret === null) throw createNoPasswordError(tried, about);
      const used = await use(tried.secret);
      isRight = used.isRight;
      if (!isRight) throw new ServiceProtocolError("login-refused", { ...about, problem: used.said });
      return used.answer;
    } finally {
      tried.settle(isRight);
    }
  }

  const callWithBasicAuth = (
    access: HostSshClient,
    call: HttpCall,
    account: Account,
    ...limits: Limits
  ): Promise<string> =>
    withPassword(access, call.login, account, async (password) => {
      const authorization = `Basic ${Buffer.from(`${account.user}:${password}`).toString("base64")}`;
      const response = await wire.call(access, { ...call, headers: { authorization } }, ...limits);
      const { status, body } = parseHttpResponse("an answer", response);
      return { isRight: status !== 401, answer: response, said: body.trim().slice(0, 200) || "401" };
    });

  /** Requests an etcd auth token. See https://etcd.io/docs/v3.4/dev-guide/api_grpc_gateway/ */
  const requestEtcdToken = (
    access: HostSshClient,
    login: HttpLogin,
    account: Account,
    ...limits: Limits
  ): Promise<string | null> =>
    withPassword(access, login, account, async (password) => {
      const body = JSON.stringify({ name: account.user, password });
      const path = "/v3/auth/authenticate";
      // A login needs a quorum. With this header, a member without a leader says so at once instead of timing out.
      const headers = { "grpc-metadata-hasleader": "true" };
      const call: HttpCallWithHeaders = { kind: "http", login, method: "POST", path, body, reads: true, headers };
      const { status, body: responseBody } = parseHttpResponse(
        "etcd's answer to a login",
        await wire.call(access, call, ...limits),
      );
      if (status === 200)
        return {
          isRight: true,
          answer: parseJsonObject("etcd's token", responseBody).text("token"),
          said: responseBody,
        };
      // An error that mentions CommonName means that the client certificate was refused. etcd's gateway does not accept
      // a certificate with a CommonName together with a user login.
      if (responseBody.includes("CommonName"))
        throw new ServiceProtocolError("client-certificate-refused", {
          ...buildErrorContext(access, login),
          problem: responseBody.trim(),
        });
      const isAuthDisabled = responseBody.includes("authentication is not enabled");
      const problem = responseBody.trim().slice(0, 200) || String(status);
      // Only a 401 status or "authentication failed" means a wrong password; other errors are reported as a failed
      // request. For example, an etcd server without a leader cannot verify passwords, and a correct password must not
      // be discarded because of that.
      if (!isAuthDisabled && status !== 401 && !responseBody.includes("authentication failed"))
        throw new ServiceProtocolError("statement-failed", { ...buildErrorContext(access, login), problem });
      return { isRight: isAuthDisabled, answer: null, said: problem };
    });

  async function callWithToken(
    access: HostSshClient,
    call: HttpCall,
    account: Account,
    ...limits: Limits
  ): Promise<string> {
    const key = JSON.stringify([access.node, formatDialTarget(call.login.target), account.user]);
    const cachedToken = mayBeRepeated(call) ? tokens.get(key) : undefined;
    const send = (authorization: string | null): Promise<string> =>
      wire.call(access, authorization === null ? call : { ...call, headers: { authorization } }, ...limits);
    if (cachedToken !== undefined) {
      const response = await send(cachedToken);
      if (!response.includes("etcdserver: invalid auth token")) return response;
    }
    let token: string | null;
    try {
      token = await requestEtcdToken(access, call.login, account, ...limits);
    } catch (error) {
      if (!mayBeRepeated(call) || !isNoLeaderError(error)) throw error;
      // The survivors of a lost majority must stay readable. Before 3.5.28 and 3.6, their status needs no login.
      const response = await send(null);
      if (response.includes("etcdserver: user name is empty")) throw error;
      return response;
    }
    tokens.set(key, token);
    return send(token);
  }

  return {
    call: (access, call, ...limits) => {
      const { account } = call.login;
      if (account === undefined) return wire.call(access, call, ...limits);
      return account.by === "basic"
        ? callWithBasicAuth(access, call, account, ...limits)
        : callWithToken(access, call, account, ...limits);
    },
    close: () => {
      tokens.clear();
      wire.close();
    },
  };
}

function isNoLeaderError(error: unknown): boolean {
  return error instanceof ServiceProtocolError && error.message.includes("etcdserver: no leader");
}

function buildErrorContext(
  access: HostSshClient,
  { service }: HttpLogin,
): { readonly service: string; readonly node: string } {
  return { service, node: access.node };
}

type Limits = Parameters<HttpClient["call"]> extends [HostSshClient, HttpCall, ...infer L] ? L : never;
