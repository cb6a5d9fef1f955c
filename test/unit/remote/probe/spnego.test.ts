import { expect, it } from "vitest";
import type { HttpCall } from "../../../../main/remote/probe/probe";
import { withSpnego } from "../../../../main/remote/probe/wire/spnego";
import type { Command, HostSshClient } from "../../../../main/remote/ssh/access";

const call: HttpCall = {
  kind: "http",
  method: "GET",
  path: "/jmx",
  login: {
    service: "NameNode",
    target: { kind: "tcp", host: "hk1", port: 9870 },
    tls: null,
    spnego: { account: "hdfs", keytab: "" },
  },
};
const challenge =
  "HTTP/1.1 401 Authentication required\r\nWWW-Authenticate: Negotiate\r\nSet-Cookie: hadoop.auth=; HttpOnly\r\n\r\n";
const grant = (signature: string, status = "200 OK") =>
  `${challenge}HTTP/1.1 ${status}\r\nSet-Cookie: hadoop.auth="u=hdfs&s=${signature}"; Path=/; HttpOnly\r\n\r\n`;

/** A server whose signature and whose answer to curl can be changed, with a clock that the test sets. */
function openServer(curl: (runAs: string | undefined, signature: string) => string, stderr = "") {
  const state = { signature: "first", nowMs: 0, logins: [] as (string | undefined)[] };
  const access = {
    node: "hk1",
    run: ({ runAs }: Command) => {
      state.logins.push(runAs);
      return Promise.resolve({ stdout: curl(runAs, state.signature), stderr, ending: { kind: "exited", code: 0 } });
    },
  } as unknown as HostSshClient;
  const client = withSpnego(
    {
      call: (_, { headers }) =>
        Promise.resolve(
          headers?.["cookie"] === `hadoop.auth="u=hdfs&s=${state.signature}"`
            ? "HTTP/1.1 200 OK\n\nbeans"
            : "HTTP/1.1 401 Authentication required\n\n",
        ),
      close: () => undefined,
    },
    () => state.nowMs,
  );
  return { state, read: () => client.call(access, call, 5_000, 1_000) };
}

it("starts one process for concurrent and later reads, and another after the daemon has restarted", async () => {
  const { state, read } = openServer((_, signature) => grant(signature));
  expect([...(await Promise.all([read(), read()])), await read()]).toEqual(Array(3).fill("HTTP/1.1 200 OK\n\nbeans"));
  expect(state.logins).toEqual([undefined]);
  state.signature = "second";
  expect(await read()).toContain("beans");
  expect(state.logins).toHaveLength(2);
});

it.each([
  ["has no ticket", challenge],
  ["is not an administrator", grant("other", "403 Forbidden")],
])("uses the daemon's account if the SSH user %s", async (_, refusal) => {
  const { state, read } = openServer((runAs, signature) => (runAs === "hdfs" ? grant(signature) : refusal));
  expect(await read()).toContain("beans");
  expect(state.logins).toEqual([undefined, "hdfs"]);
});

it.each([
  ["no account has a ticket", challenge, "", "kerberos-ticket-missing", "HTTP 401"],
  ["the server refuses its own cookie", grant("other"), "", "kerberos-failed", "HTTP 401"],
  ["curl is missing", "", "sh: 5: exec: curl: not found\n", "kerberos-failed", "sh: 5: exec: curl: not found"],
])("gives the reason, and tries again only after a minute, if %s", async (_, stdout, stderr, kind, problem) => {
  const { state, read } = openServer(() => stdout, stderr);
  await expect(read()).rejects.toMatchObject({ kind, facts: { problem } });
  const count = state.logins.length;
  state.nowMs = 59_000;
  await expect(read()).rejects.toMatchObject({ kind });
  expect(state.logins).toHaveLength(count);
  state.nowMs = 60_000;
  await expect(read()).rejects.toMatchObject({ kind });
  expect(state.logins).toHaveLength(2 * count);
});
