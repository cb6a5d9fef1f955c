import { expect, it } from "vitest";
import { findReachedStartLimit, waitForStartLimit } from "../../../../main/engines/shared/start/next-start/start-limit";
import { parseUnitGraph } from "../../../../main/engines/shared/start/next-start/unit-graph";
import { buildCommandLine } from "../../../../main/remote/ssh/shell/launch";

it.each([
  ["a crash loop", "NRestarts=5,StartLimitIntervalUSec=1min 30s", 90_000],
  ["manual starts", "Result=start-limit-hit,NRestarts=0,StartLimitIntervalUSec=10s", 10_000],
  ["systemd 219", "Result=start-limit,StartLimitInterval=10000000", 10_000],
  ["an endless interval", "NRestarts=6,StartLimitIntervalUSec=infinity", Infinity],
  ["one crash", "NRestarts=0,StartLimitIntervalUSec=10min", undefined],
  ["a unit that runs again", "ActiveState=active,NRestarts=9,StartLimitIntervalUSec=10min", undefined],
  ["no interval", "NRestarts=9,StartLimitIntervalUSec=0", undefined],
  ["no burst", "StartLimitBurst=0,NRestarts=9,StartLimitIntervalUSec=10s", undefined],
])("finds the interval of a reached start limit: %s", (_name, own, intervalMs) => {
  const text = `${own},ActiveState=failed,Result=exit-code,StartLimitBurst=5`.replaceAll(",", "\n");
  const properties = parseUnitGraph(["db.service"], text).get("db.service");
  expect(findReachedStartLimit(properties)?.intervalMs).toBe(intervalMs);
});

it("names the time left, and a command that can ask for the sudo password", async () => {
  const text = "ActiveState=failed\nNRestarts=5\nStartLimitBurst=5\nStartLimitIntervalUSec=10min";
  const properties = parseUnitGraph(["db.service"], text).get("db.service");
  const access = {
    node: "a1",
    run: () => Promise.resolve({ stdout: "1000\n1060\n" }),
    shown: (command) => buildCommandLine(command, { account: "admin", isRoot: false }),
  };
  expect(await waitForStartLimit(access, { unit: "db.service" }, properties)).toMatchObject([
    { facts: { waitMs: 541_000, command: "sudo -u root -- systemctl reset-failed db.service" } },
  ]);
});
