import { expect, it } from "vitest";
import { askOtherBuild } from "../../../main/ipc/other-build";

const ours = { version: "0.2.0", commit: "b", committedAtMs: 2 };

it.each([
  [{ version: "0.1.0" }, "server"],
  [{ version: "0.10.0", commit: "c", committedAtMs: 1 }, "client"],
  [{ version: "0.2.0", commit: "a", committedAtMs: 1 }, "server"],
  [{ version: "0.2.0", commit: "c", committedAtMs: 3 }, "client"],
])("names the older side for the server %j", async (theirs, side) => {
  const ask = (name, reply) => askOtherBuild({ server: "s", ours, theirs }, name, undefined, () => reply);
  const fail = (kind, code) => ({ ok: false, kind, sentence: { code, facts: { server: "s" } } });
  const refusal = fail("refused", `attach/upgrade-${side}`);
  expect(await ask("incidents:list", { ok: true, value: { incidents: [{}], problems: [] } })).toEqual(refusal);
  expect(await ask("fleet:read", fail("refused", "attach/upgrade-client"))).toEqual(refusal);
  expect(await ask("fleet:read", fail("argument-refused", "any"))).toEqual(refusal);
  // The argument is wrong in this build too.
  expect(await ask("cluster:read", fail("argument-refused", "any"))).toEqual(fail("argument-refused", "any"));
  // The run has begun.
  expect(await ask("recovery:approve", { ok: true, value: {} })).toEqual(
    fail("unavailable", `attach/reply-unread.${side}`),
  );
  const plan = { state: "refused", objections: [], unknownPart: true };
  expect((await ask("recovery:plan", { ok: true, value: plan })).ok).toBe(side === "server");
});
