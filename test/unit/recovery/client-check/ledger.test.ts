import { expect, it } from "vitest";
import { createLedger } from "../../../../main/recovery/client-check/canary/ledger";
import { findLastToken } from "../../../../main/engines/postgresql/server/clients/canary/requests";

/** A ledger whose slot held another process's token, and that has since had three writes acknowledged. */
function openLedger() {
  const ledger = createLedger("me");
  let nowMs = 0;
  const send = () => ledger.createToken((nowMs += 1_000));
  const read = (token) => ledger.noteReading(token, { member: "b", startedAtMs: nowMs + 1 });
  const write = () => ledger.noteAcknowledged(send(), nowMs);
  read("old-5");
  for (let count = 0; count < 3; count += 1) write();
  return { ledger, send, read, write };
}

it.each([
  ["the last token", "me-3000", null],
  ["an older token", "me-1000", { member: "b", count: 2, fromMs: 2_000, untilMs: 3_000 }],
  ["what the slot held at first", "old-5", { member: "b", count: 3, fromMs: 1_000, untilMs: 3_000 }],
  ["nothing, after an eviction or a new installation", null, null],
])("a leader that has %s", (_name, token, loss) => {
  const { read, write } = openLedger();
  read(token);
  expect(write()).toEqual(loss);
  read("me-4000");
  expect(write()).toBeNull();
});

it("reports no loss if the leader catches up before it takes a write", () => {
  const { read, write } = openLedger();
  read("me-1000");
  read("me-3000");
  expect(write()).toBeNull();
});

it("keeps a loss that a write without an answer has covered up", () => {
  const { read, write, send } = openLedger();
  read("me-2000");
  read(send());
  expect(write()).toMatchObject({ count: 1 });
});

it("does not take a write that arrives late for a loss", () => {
  const { read, write, send } = openLedger();
  const late = send();
  write();
  read(late);
  expect(write()).toBeNull();
});

it("leaves a slot that another process uses", () => {
  const { read, write } = openLedger();
  expect(read("other-1")).toBe(false);
  expect(write()).toBeNull();
});

it("measures a replica's lag against the writes that were acknowledged when it was read", () => {
  const { ledger } = openLedger();
  const measure = ([token, atMs]) => ledger.measureLagMs(token, atMs);
  expect(
    [
      ["me-1000", 3_500],
      ["me-2000", 2_500],
      [null, 3_500],
    ].map(measure),
  ).toEqual([2_000, 0, null]);
});

const written = [100, 200, 300].map((endBytes) => ({ token: `t${endBytes}`, endBytes, run: "first" }));

it.each([
  ["the same run", { run: "first", inheritedBytes: 0, isStandby: false }, "t300"],
  [
    "a successor that replayed a message without its commit",
    { run: "second", inheritedBytes: 300, isStandby: false },
    "t200",
  ],
  ["a successor that replayed everything", { run: "second", inheritedBytes: 334, isStandby: false }, "t300"],
  ["a standby that is behind", { run: "first", inheritedBytes: 150, isStandby: true }, "t100"],
])("PostgreSQL's canary is read back by its position, on %s", (_name, state, token) => {
  expect(findLastToken(written, state)).toBe(token);
});
