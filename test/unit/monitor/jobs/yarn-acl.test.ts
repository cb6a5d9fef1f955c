// With `yarn.acl.enable`, the ResourceManager gives 0 for every time of a run to which the caller has no access.
import { expect, it } from "vitest";
import { createYarnJobSource } from "../../../../main/engines/shared/yarn-applications/runs";
import { parseJsonObject } from "../../../../main/remote/probe/parse/json";

const failed = { name: "load", queue: "default", state: "FAILED", finalStatus: "FAILED" };

function listRuns(hasAccess) {
  const ask = (_node, { ask: { path }, parse }) => {
    const query = new URL(path, "http://resourcemanager").searchParams;
    const owners = ["etl", "bi"].filter(
      (user) => query.get("states").includes("FAILED") && [user, null].includes(query.get("user")),
    );
    const app = owners.map((user) => {
      const isShown = hasAccess(user, query.get("user.name"));
      return { ...failed, id: user, user, startedTime: isShown ? 1_000 : 0, finishedTime: isShown ? 2_000 : 0 };
    });
    return Promise.resolve({ kind: "value", value: parse(JSON.stringify({ apps: { app } })) });
  };
  return createYarnJobSource({
    resourceManager: { node: "y1", login: { target: { kind: "tcp", host: "127.0.0.1", port: 8088 }, tls: null } },
    parseResponse: parseJsonObject,
  })({
    ask,
    sinceMs: 0,
  });
}

it("a hidden run is read as its owner", async () => {
  const { value } = await listRuns((owner, caller) => owner === "bi" || caller === owner);
  expect(value.map(({ id, endedAt }) => [id, endedAt])).toEqual([
    ["bi", 2_000],
    ["etl", 2_000],
  ]);
});

it("runs that stay hidden, as under Kerberos, make the list unreadable", async () => {
  expect(await listRuns((owner) => owner === "bi")).toMatchObject({
    kind: "failed",
    reason: { code: "jobs/hidden-by-acl", facts: { owner: "etl" } },
  });
});
