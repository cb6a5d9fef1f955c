import { expect, it } from "vitest";
import { withSeparateSql } from "../../../../main/monitor/investigate/separate-sql";
import { ServiceProtocolError } from "../../../../main/remote/probe/wire-error";

const access = { node: "p1" };
const call = { kind: "postgres", login: { user: "ops" }, statement: "SELECT 1" };

/** `failure` is the kind of error that a new connection gets. Returns the route that each statement took. */
async function sendTwice(failure) {
  const routes = [];
  const wire = withSeparateSql({
    call: (_access, { endsSession, serverTimeoutMs }) => {
      routes.push(endsSession ? "own" : `poll's, ${serverTimeoutMs} ms`);
      const fails = endsSession && failure !== null;
      return fails ? Promise.reject(new ServiceProtocolError(failure, { node: "p1" })) : Promise.resolve("[]");
    },
  });
  const results = await Promise.allSettled([wire.call(access, call, 5_000), wire.call(access, call, 5_000)]);
  return { routes, statuses: results.map(({ status }) => status) };
}

it.each([
  [null, ["own", "own"], "fulfilled"],
  ["too-many-clients", ["own", "poll's, 1000 ms", "own", "poll's, 1000 ms"], "fulfilled"],
  ["login-refused", ["own", "poll's, 1000 ms", "poll's, 1000 ms"], "fulfilled"],
  ["silent", ["own", "own"], "rejected"],
])("when a new connection fails with %s, two statements take the routes %j", async (failure, routes, status) => {
  expect(await sendTwice(failure)).toEqual({ routes, statuses: [status, status] });
});
