import { expect, it } from "vitest";
import { wasHostBusy } from "../../../../main/monitor/poll/busy-hosts";

/** One word for each host, and one letter for each reading: a value, a timeout or a refusal. */
function poll(text) {
  const fail = (code) => ({ kind: "failed", reason: { code, facts: {} } });
  const readings = { v: { kind: "value" }, t: fail("ssh/deadline"), r: fail("ssh/dial-refused") };
  const listResults = (word, node) =>
    word.split("").map((letter, at) => [`${node} ${at}`, { reading: { ...readings[letter], evidence: { node } } }]);
  return new Map(text.split(" ").flatMap(listResults));
}

it.each([
  ["a new timeout", "vv vv", "vt vv", true],
  ["a lasting timeout", "vt vv", "vt vv", false],
  ["a silent host", "vv vv", "vt tt", false],
  ["a stopped server", "vv vv", "vr vv", false],
])("whether a recovery polls again after %s", (_what, before, now, expected) => {
  expect(wasHostBusy(poll(now), poll(before))).toBe(expected);
});
