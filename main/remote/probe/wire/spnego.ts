import { isIP } from "node:net";
import { redact } from "../../../../contract/logic/redact";
import type { Command, CommandOutput, HostSshClient } from "../../ssh/access";
import { parseHttpResponse } from "../parse/http-response";
import type { HttpCall, SpnegoLogin } from "../probe";
import { ServiceProtocolError } from "../wire-error";
import type { HttpClient } from "./http";
import { formatDialTarget } from "./service-login";

/** A failed login is not repeated for this long, because each attempt starts a process on the host. */
const retryAfterMs = 60_000;
const loginLimits = { deadlineMs: 10_000, maxBytes: 64 << 10 };

/**
 * Logs in with curl on the daemon's host, where the Kerberos configuration and the tickets are, and prints the response
 * headers. The service principal is named after the host, so an IP address is replaced by the host's name. The
 * certificate is not checked here: curl connects to its own host, and the requests that carry the cookie do check it.
 */
const loginScript = `scheme=$1 name=$2 address=$3 port=$4 path=$5 keytab=$6
[ -z "$keytab" ] || export KRB5_CLIENT_KTNAME="$keytab" KRB5CCNAME=MEMORY:
set --
[ "$name" ] || { name=$(hostname -f || hostname); set -- --resolve "$name:$port:$address"; }
exec curl -q -gsSk --noproxy '*' --negotiate -u : -m 8 -o /dev/null -D - "$@" "$scheme://$name:$port$path"`;

type LoginResult = { readonly cookie: string } | { readonly error: ServiceProtocolError; readonly failedAtMs: number };

/**
 * Wraps an HTTP client to read from Hadoop web servers that require SPNEGO. After one login, Hadoop accepts its signed
 * cookie until that expires (ten hours by default) or the daemon restarts, so routine polls start no process. The
 * cookie is kept only in memory.
 */
export function withSpnego(wire: HttpClient, monotonicMs: () => number): HttpClient {
  const results = new Map<string, LoginResult>();
  const running = new Map<string, Promise<LoginResult>>();

  /** Logs in, or joins the login that another request to the same server has begun. */
  function logInOnce(key: string, access: HostSshClient, call: HttpCall, spnego: SpnegoLogin): Promise<LoginResult> {
    const attempt =
      running.get(key) ??
      logIn(access, call, spnego)
        .then((outcome) => {
          const result =
            typeof outcome === "string" ? { cookie: outcome } : { error: outcome, failedAtMs: monotonicMs() };
          results.set(key, result);
          return result;
        })
        .finally(() => running.delete(key));
    running.set(key, attempt);
    return attempt;
  }

  return {
    call: async (access, call, ...limits) => {
      const { spnego, target, service } = call.login;
      if (spnego === undefined || call.method !== "GET") return wire.call(access, call, ...limits);
      const key = JSON.stringify([access.node, formatDialTarget(target), spnego]);
      const send = (cookie: string | null): Promise<string> =>
        wire.call(access, cookie === null ? call : { ...call, headers: { cookie } }, ...limits);
      const earlier = results.get(key);
      const response = await send(earlier !== undefined && "cookie" in earlier ? earlier.cookie : null);
      if (!requiresLogin(response)) return response;
      const latest = results.get(key);
      const isUsable =
        latest !== undefined &&
        ("cookie" in latest ? latest !== earlier : monotonicMs() - latest.failedAtMs < retryAfterMs);
      const result = isUsable ? latest : await logInOnce(key, access, call, spnego);
      if ("error" in result) throw result.error;
      const second = await send(result.cookie);
      if (!requiresLogin(second)) return second;
      const error = new ServiceProtocolError("kerberos-failed", { service, node: access.node, problem: "HTTP 401" });
      results.set(key, { error, failedAtMs: monotonicMs() });
      throw error;
    },
    close: () => {
      results.clear();
      wire.close();
    },
  };
}

function requiresLogin(response: string): boolean {
  return parseHttpResponse("an answer", response).status === 401;
}

/** Logs in as the SSH user and, if that fails, as the daemon's account. Returns the cookie or the reason for failure. */
async function logIn(
  access: HostSshClient,
  call: HttpCall,
  { account, keytab }: SpnegoLogin,
): Promise<string | ServiceProtocolError> {
  const argv = buildLoginArguments(call, keytab);
  const about = { service: call.login.service, node: access.node };
  const own = parseLoginOutput(await access.run({ argv }, loginLimits));
  if (own.kind === "failed") return new ServiceProtocolError("kerberos-failed", { ...about, problem: own.problem });
  if (own.kind === "accepted") return own.cookie;
  const other = parseLoginOutput(await access.run({ argv, runAs: account }, loginLimits));
  if (other.kind === "accepted") return other.cookie;
  const problem = other.kind === "failed" ? other.problem : `HTTP ${other.status}`;
  return keytab === ""
    ? new ServiceProtocolError("kerberos-ticket-missing", { ...about, account, problem })
    : new ServiceProtocolError("kerberos-keytab-refused", { ...about, account, keytab, problem });
}

function buildLoginArguments({ login: { target, tls }, path }: HttpCall, keytab: string): Command["argv"] {
  const { host, port } = target.kind === "tcp" ? target : { host: "localhost", port: 80 };
  const address = host === "localhost" ? "127.0.0.1" : host;
  const name = isIP(address) === 0 ? host : "";
  return ["/bin/sh", "-c", loginScript, "sh", tls === null ? "http" : "https", name, address, `${port}`, path, keytab];
}

type LoginOutcome =
  | { readonly kind: "accepted"; readonly cookie: string }
  | { readonly kind: "refused"; readonly status: number }
  | { readonly kind: "failed"; readonly problem: string };

/**
 * Parses the headers of curl's exchange with the server, which end in:
 * ```
 * HTTP/1.1 200 OK
 * Set-Cookie: hadoop.auth="u=hdfs&p=hdfs/hk1@EVENKEEL.TEST&t=kerberos&e=1798323720512&s=q3…="; Path=/; HttpOnly
 * ```
 */
function parseLoginOutput({ stdout, stderr, ending }: CommandOutput): LoginOutcome {
  const status = Number([...stdout.matchAll(/^HTTP\/\S+ (\d{3})/gm)].at(-1)?.[1] ?? 0);
  const cookie = [...stdout.matchAll(/^set-cookie: *(hadoop\.auth="?u=[ -:<-~]+)/gim)].at(-1)?.[1];
  // With `hadoop.security.instrumentation.requires.admin`, a user who is not an administrator gets a cookie and 403.
  if (cookie !== undefined && status !== 401 && status !== 403) return { kind: "accepted", cookie };
  if (status !== 0) return { kind: "refused", status };
  return { kind: "failed", problem: redact(stderr.trim().split("\n")[0] ?? "").slice(0, 200) || ending.kind };
}
