import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, uptime, userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { redact } from "../../../contract/logic/redact";
import { findFailoverObjection, shouldOfferStartCheck, turnsOnFailover } from "../../../contract/logic/start-check";
import { listStartCheckFindings } from "../../../main/operations/automatic/start-check";
import { buildCheckScript } from "../../../main/engines/shared/start/peer-check/script";
import { replayCase } from "../../../tools/record/case";
import { openEngine } from "./redis/support";

/**
 * Runs the check with peers that give these answers, where an empty one is silence. Its third pause ends it as "waits",
 * and it has no grace period, so a check that would start at any time has started by then.
 */
async function runCheck(leads: boolean, answers: readonly string[], pass = "") {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-start-check-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const functions = `would_lead() { ${leads}; }; ask() { [ -n "$2" ] && echo "$2"; }
grace_seconds=0; sleep() { [ $((pauses += 1)) -lt 3 ] || exit 9; }`;
  const peers = answers.map((answer) => ["it's a peer", answer]);
  writeFileSync(join(directory, "unit.sh"), buildCheckScript({ functions, peers }, userInfo().username));
  writeFileSync(join(directory, "unit.login"), "\n");
  writeFileSync(join(directory, "unit.pass"), pass);
  const [code] = await once(spawn("sh", [join(directory, "unit.sh")], { stdio: "ignore" }), "exit");
  return { 0: "starts", 9: "waits", 75: "stays down" }[code];
}

describe.skipIf(process.platform !== "linux")("the check on the host", () => {
  it.each([
    [["fine", "fine"], "starts"],
    [["unsure", "unsure"], "starts"],
    [["fine", ""], "starts"],
    [["fine", "replaced"], "stays down"],
    [["", "replaced"], "stays down"],
    [["", ""], "waits"],
    [["unsure", ""], "waits"],
    [["nonsense", ""], "waits"],
  ])("a primary that hears %j %s", async (answers, expected) => {
    expect(await runCheck(true, answers)).toBe(expected);
  });

  it("lets a replica start whatever its peers say", async () => {
    expect(await runCheck(false, ["replaced", ""])).toBe("starts");
  });

  it("honours only a recent pass from this boot, and never against a successor", async () => {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
    const write = (id: string, ageSeconds: number): string => `${id} ${(uptime() - ageSeconds).toFixed(2)} 1.00\n`;
    expect(await runCheck(true, ["", ""], write(boot, 0))).toBe("starts");
    expect(await runCheck(true, ["", "replaced"], write(boot, 0))).toBe("stays down");
    expect(await runCheck(true, ["", ""], write(boot, 200))).toBe("waits");
    expect(await runCheck(true, ["", ""], write("another-boot", 0))).toBe("waits");
  });
});

it.each(["postgresql", "mysql", "redis-replication"])("%s: the check is valid shell code without a secret", (id) => {
  const engine = openEngine(id);
  const { steps } = engine.recovery.actions
    .find(({ traits = [] }) => traits.includes("start-check"))
    .plan(engine.reading.snapshot(replayCase(engine, "healthy")), "all");
  expect(steps).toHaveLength(3);
  const { command, prerequisites } = steps[0].effect;
  for (const script of [command.stdin, command.argv[2], prerequisites[0].command.argv[2]]) {
    expect(String(spawnSync("sh", ["-n", "-c", script]).stderr)).toBe("");
    expect(redact(script)).toBe(script);
  }
});

it.each([
  [["installed", "installed"], { finding: undefined, isOffered: false, allowsFailover: true }],
  [["installed", "missing"], { finding: "safety/StartCheckMissing", isOffered: true, allowsFailover: false }],
  [["outdated", "outdated"], { finding: "safety/StartCheckOutdated", isOffered: true, allowsFailover: false }],
  [["installed", "unread"], { finding: undefined, isOffered: false, allowsFailover: false }],
  [["missing", "unsupported"], { finding: undefined, isOffered: false, allowsFailover: false }],
  [[], { finding: undefined, isOffered: false, allowsFailover: true }],
])("with the check %j on the hosts: %j", (states, expected) => {
  const members = states.map((state, at) => ({ member: `db-${at}`, state }));
  expect({
    finding: listStartCheckFindings("orders", members)[0]?.code,
    isOffered: shouldOfferStartCheck({ isDeclined: false, members }),
    allowsFailover: findFailoverObjection({ isDeclined: false, members }, "orders") === null,
  }).toEqual(expected);
  expect(shouldOfferStartCheck({ isDeclined: true, members })).toBe(false);
  expect(findFailoverObjection({ isDeclined: true, members }, "orders")).toBeNull();
});

it("asks for the check only when a failover goes from not on to on", () => {
  expect(turnsOnFailover({ "fail-over": "dry-run" }, "fail-over", "on")).toBe(true);
  expect(turnsOnFailover({ "fail-over": "on" }, "power-off", "on")).toBe(true);
  expect(turnsOnFailover({ "fail-over": "on" }, "fail-over", "on")).toBe(false);
  expect(turnsOnFailover({}, "fail-over", "dry-run")).toBe(false);
  expect(turnsOnFailover({}, "start", "on")).toBe(false);
});

it("Evenkeel's own start of a primary passes silent peers only where the check is installed", () => {
  const engine = openEngine("mysql");
  const snapshot = engine.reading.snapshot(replayCase(engine, "leader-killed"));
  const recovery = engine.recovery.actions.find((one) => one.action === "mysql/start-primary");
  const [{ target }] = recovery.targets(snapshot);
  const plan = (state: string) =>
    recovery.plan(snapshot, target, {}, (_node, { ask }) =>
      String(ask.script).includes("evenkeel-start-check.conf") ? { kind: "value", value: state } : null,
    ).steps;
  const start = plan("missing").find(({ effect }) => effect.controls?.act === "start");
  const at = plan("installed").findIndex(({ title }) => title.code === "team/start-check.pass");
  expect(plan("installed")).toHaveLength(plan("missing").length + 1);
  expect(plan("installed").slice(at, at + 2)).toMatchObject([
    { preconditions: start.preconditions },
    { title: start.title },
  ]);
});
