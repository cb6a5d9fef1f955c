import { expect, it } from "vitest";
import { formatCalls, isShownWithoutAddresses } from "../../../../main/recovery/runner/execute/format-calls";

const calls = ["a", "a", "b"].map((host) => ({
  kind: "redis",
  login: { user: "", target: { kind: "tcp", host, port: 1 } },
  command: ["PING"],
}));

it("names the address of a call that goes to another server", () => {
  expect(formatCalls(calls)).toBe("PING;\nPING;\n-- on default@b:1\nPING");
});

it("recognizes only the same calls in a journal without addresses", () => {
  const effect = { kind: "calls", calls };
  expect(isShownWithoutAddresses(effect, "PING;\nPING;\nPING")).toBe(true);
  expect(isShownWithoutAddresses(effect, "PING;\nPING")).toBe(false);
});
