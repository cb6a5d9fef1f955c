import { execFileSync } from "node:child_process";
import { readlinkSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { startLab, checkLabRequirements } from "../../../tools/lab/start-lab";

const listRoutes = (family: string): string[] =>
  (JSON.parse(execFileSync("ip", [family, "-json", "route"], { encoding: "utf8" })) as { dst: string }[]).map(
    ({ dst }) => dst,
  );

it.skipIf(checkLabRequirements() !== null)(
  "a lab test runs in its own network namespace, with a route only to its lab",
  async () => {
    expect(readlinkSync("/proc/self/ns/net")).not.toBe(readlinkSync(`/proc/${process.ppid}/ns/net`));
    expect(listRoutes("-4")).toEqual([]);
    const lab = await startLab("etcd");
    onTestFinished(() => lab.stop());
    expect(listRoutes("-4")).toEqual([`${lab.record.network}.0/24`]);
    expect(listRoutes("-6").filter((route) => !["fe80::/64", "::1"].includes(route))).toEqual([]);
  },
);
