import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as turn, setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { systemClock } from "../../../main/base/clock";
import { runCommandAtMostOnce, fetchCommandOutcome } from "../../../main/recovery/runner/execute/perform-durably";
import type { SshConnectionPool, Command } from "../../../main/remote/ssh/access";
import { detachedRunnerScriptSha256 } from "../../../main/remote/ssh/shell/durable-run";
import { killIfRunning, listDescendantPids, type SshdProcess } from "../../../tools/lab/sshd";
import { isSshdMissing, createSshFixture, type SshFixture } from "./real-node";
import { startRelay } from "./relay";

const limits = { deadlineMs: 20_000, maxBytes: 64 << 10 };
const cuts = Number(process.env.EVENKEEL_LINK_CUTS ?? 40);
const base = process.getuid?.() === 0 ? "/var/lib/evenkeel" : join(process.env.HOME ?? "/", ".local/state/evenkeel");

/** The stages that a command can have reached when the connection drops, according to its record on the node. */
const moments = [
  "before the claim",
  "after the claim, before the start",
  "while it runs",
  "after its end, before it was read",
  "after it was read",
] as const;
type Moment = (typeof moments)[number];

interface CutRow {
  cuts: number;
  recovered: number;
  neverBegun: number;
  other: number;
}

/** Returns null for a process that has exited since it was listed, such as a command's `sleep`. */
function readProcessName(pid: number): string | null {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch (error) {
    if (["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) return null;
    throw error;
  }
}

function momentOf(record: string): Moment {
  if (existsSync(join(record, "rc"))) return "after its end, before it was read";
  if (existsSync(join(record, "started"))) return "while it runs";
  return existsSync(record) ? "after the claim, before the start" : "before the claim";
}

function tableText(table: ReadonlyMap<Moment, CutRow>): string {
  const lines = [...table].map(([moment, { cuts: count, recovered, neverBegun, other }]) =>
    [moment.padEnd(34), ...[count, recovered, neverBegun, other].map((one) => String(one).padStart(11))].join(" "),
  );
  const head = ["cuts", "one effect", "never begun", "other"].map((one) => one.padStart(11)).join(" ");
  return [`link cuts: ${cuts}`, `${"moment".padEnd(34)} ${head}`, ...lines].join("\n");
}

describe.skipIf(isSshdMissing)("a command that changes a node", () => {
  let ssh: SshFixture;
  let sshd: SshdProcess;
  const ids: string[] = [];
  const newId = (): string => {
    const id = `test-${randomUUID()}`;
    ids.push(id);
    return id;
  };
  /** Builds a command that appends one line to a file each time it runs. */
  const buildMarkerCommand = (name: string, then = ":"): Command => ({
    argv: ["/bin/sh", "-c", `echo ran >> "$1"; ${then}`, "sh", join(ssh.directory, name)],
  });
  const effects = (name: string): number => {
    const path = join(ssh.directory, name);
    return existsSync(path) ? readFileSync(path, "utf8").split("\n").length - 1 : 0;
  };
  const parts = (access: SshConnectionPool) => ({
    access: access.node("node"),
    clock: systemClock,
    retryNow: () => access.retryNow(["node"]),
  });

  beforeAll(async () => {
    ssh = createSshFixture();
    sshd = await ssh.sshd();
  });
  afterAll(async () => {
    await ssh.close();
    for (const id of ids) rmSync(join(base, id), { recursive: true, force: true });
  });

  it("lets other accounts read a file only if the user wrote the command that creates it", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    await node.runDurably(newId(), buildMarkerCommand("own"), limits);
    await node.runDurably(newId(), { ...buildMarkerCommand("users"), isUserWritten: true }, limits);
    expect(["own", "users"].map((name) => statSync(join(ssh.directory, name)).mode & 0o777)).toEqual([0o600, 0o644]);
  });

  it("runs once per ID, however often it is requested, and its output is saved on the node", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const id = newId();
    const command = buildMarkerCommand("once", "echo out; echo err >&2; exit 7");
    const first = await node.runDurably(id, command, limits);
    expect(first).toEqual({
      kind: "done",
      ending: { kind: "exited", code: 7 },
      by: "itself",
      output: "out\nerr\n",
      droppedBytes: 0,
    });
    const other = ssh.node(ssh.login(sshd.port));
    expect(await other.runDurably(id, command, limits)).toEqual(first);
    expect(await other.reattach(id)).toEqual(first);
    expect(effects("once")).toBe(1);
    expect(readFileSync(join(base, id, "effect"), "utf8")).toBe(`${node.shown(command)}\n`);
    expect(readFileSync(join(base, id, "spec"), "utf8")).toContain(detachedRunnerScriptSha256);
  });

  it("receives its input and hostile arguments byte for byte", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const words = ["it's", "$HOME\n!", "\\", "", "\u{1F600}"] as const;
    const output = await node.runDurably(
      newId(),
      { argv: ["sh", "-c", 'cat; printf "<%s>" "$@"', "sh", ...words], stdin: "in\nput" },
      limits,
    );
    expect(output).toMatchObject({ output: `in\nput${words.map((word) => `<${word}>`).join("")}` });
  });

  it("runs once when two Evenkeel instances send the same ID at the same time", async () => {
    const nodes = await Promise.all([0, 1].map(() => Promise.resolve(ssh.node(ssh.login(sshd.port)))));
    await Promise.all(nodes.map((node) => node.ready()));
    for (let round = 0; round < 10; round += 1) {
      const id = newId();
      const states = await Promise.all(
        nodes.map((node) => node.runDurably(id, buildMarkerCommand(`race-${round}`), limits)),
      );
      expect(states.some((state) => state.kind === "done")).toBe(true);
      expect(effects(`race-${round}`)).toBe(1);
    }
  });

  it("is refused while another change runs on the node, and the refusal names that change", async () => {
    const nodes = [ssh.node(ssh.login(sshd.port)), ssh.node(ssh.login(sshd.port))] as const;
    const [holding, late] = [newId(), newId()];
    const running = nodes[0].runDurably(holding, buildMarkerCommand("holding", "sleep 3"), limits);
    while (effects("holding") === 0) await pause(50);
    const refused = await nodes[1].runDurably(late, buildMarkerCommand("late"), limits);
    expect(refused).toMatchObject({ kind: "refused", error: { kind: "node-busy", facts: { holder: holding } } });
    expect((await running).kind).toBe("done");
    expect(await nodes[1].runDurably(late, buildMarkerCommand("late"), limits)).toMatchObject({ kind: "refused" });
    expect(effects("late")).toBe(0);
  });

  it("keeps running after the connection drops, and reports its outcome on reattach", async () => {
    const { access } = ssh.access(ssh.login(sshd.port));
    const id = newId();
    const go = join(ssh.directory, "cut-may-end");
    const running = access
      .node("node")
      .runDurably(id, buildMarkerCommand("cut", `until [ -e ${go} ]; do sleep 0.05; done; exit 3`), limits);
    while (effects("cut") === 0) await pause(20);
    for (const pid of listDescendantPids(sshd.pid)) {
      if (readProcessName(pid) === "sshd") killIfRunning(pid);
    }
    expect(await running).toEqual({ kind: "unseen" });
    access.retryNow(["node"]);
    expect(await access.node("node").reattach(id)).toMatchObject({ kind: "alive", hasKeeper: true });
    writeFileSync(go, "");
    expect(await fetchCommandOutcome(parts(access), id, 60_000)).toMatchObject({
      kind: "answered",
      problem: { facts: { code: 3 } },
    });
    expect(effects("cut")).toBe(1);
  });

  it("reconnects once immediately after the connection drops, then uses the normal backoff", async () => {
    const relay = await startRelay(sshd.port);
    const { access } = ssh.access(ssh.login(relay.port));
    await access.node("node").ready();
    let hurries = 0;
    const counted = { ...parts(access), retryNow: () => void ((hurries += 1), access.retryNow(["node"])) };
    const working = runCommandAtMostOnce(counted, newId(), buildMarkerCommand("away", "sleep 1; exit 5"), 20_000);
    while (effects("away") === 0) await pause(20);
    relay.fail("reset");
    await pause(3_000);
    expect(hurries).toBe(1);
    relay.heal();
    expect(await working).toMatchObject({ kind: "answered", problem: { facts: { code: 5 } } });
    expect([hurries, effects("away")]).toEqual([1, 1]);
    relay.close();
  });

  it(
    "takes effect exactly once and its outcome is recovered, whenever the connection drops",
    async () => {
      const table = new Map(moments.map((moment) => [moment, { cuts: 0, recovered: 0, neverBegun: 0, other: 0 }]));
      const least = (): Moment =>
        moments.slice(0, -1).reduce((one, other) => (rowOf(other).cuts < rowOf(one).cuts ? other : one));
      const rowOf = (moment: Moment): CutRow => table.get(moment) ?? { cuts: 0, recovered: 0, neverBegun: 0, other: 0 };
      const relay = await startRelay(sshd.port);
      const { access } = ssh.access(ssh.login(relay.port));
      const startedAt = performance.now();
      await runCommandAtMostOnce(parts(access), newId(), buildMarkerCommand("uncut", "sleep 0.05; exit 5"), 20_000);
      const wholeMs = performance.now() - startedAt;
      let busy = 0;
      for (let at = 0; at < cuts + busy; at += 1) {
        access.retryNow(["node"]);
        await access.node("node").ready();
        const id = newId();
        const state = { isRead: false };
        const working = runCommandAtMostOnce(
          parts(access),
          id,
          buildMarkerCommand(`cut-${at}`, "sleep 0.05; exit 5"),
          20_000,
        ).finally(() => (state.isRead = true));
        const now = (): Moment => (state.isRead ? "after it was read" : momentOf(join(base, id)));
        // Half of the disconnects happen at a random time, and half target the stage that has been hit least often.
        if (at % 4 < 2) await pause(Math.random() * wholeMs);
        else for (const aim = least(); moments.indexOf(now()) < moments.indexOf(aim);) await turn();
        const moment = now();
        relay.fail(at % 2 === 0 ? "cut" : "reset");
        relay.heal();
        const performed = await working;
        const ran = effects(`cut-${at}`);
        // The command was refused before the disconnect because an earlier command or another test was still finishing,
        // so this round does not count.
        if (moment === "after it was read" && performed.kind === "not-sent" && ran === 0) {
          busy += 1;
          expect(busy).toBeLessThan(cuts);
          continue;
        }
        const isRecovered = performed.kind === "answered" && performed.problem?.facts["code"] === 5 && ran === 1;
        const row = rowOf(moment);
        row.cuts += 1;
        if (isRecovered) row.recovered += 1;
        else if (performed.kind === "not-sent" && ran === 0) row.neverBegun += 1;
        else {
          row.other += 1;
          console.log(`link cut ${moment}: ran ${ran} times, reported ${JSON.stringify(performed)}`);
        }
      }
      relay.close();
      console.log(`${tableText(table)}\nrefused before it could be cut: ${busy}`);
      expect([...table.values()].reduce((sum, { other }) => sum + other, 0)).toBe(0);
      // A command that has started must never be reported as not started.
      for (const moment of ["while it runs", "after its end, before it was read", "after it was read"] as const)
        expect([moment, rowOf(moment).neverBegun]).toEqual([moment, 0]);
      expect(moments.slice(0, -1).filter((moment) => rowOf(moment).cuts === 0)).toEqual([]);
    },
    60_000 + cuts * 5_000,
  );

  it("cannot start after it is withdrawn, and is distinguished from a command that ran", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const id = newId();
    expect(await node.reattach(id)).toEqual({ kind: "none" });
    expect(await node.withdraw(id)).toMatchObject({ kind: "refused", error: { kind: "withdrawn" } });
    expect(await node.runDurably(id, buildMarkerCommand("withdrawn"), limits)).toMatchObject({ kind: "refused" });
    expect(effects("withdrawn")).toBe(0);
    const ran = newId();
    await node.runDurably(ran, buildMarkerCommand("ran"), limits);
    expect(await node.withdraw(ran)).toMatchObject({ kind: "done" });
  });

  it("is killed by the node at its deadline, together with its child processes", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    // Connects first, because a login on a busy machine could use up the command's one-second deadline.
    await node.ready();
    const stubborn = `(trap '' TERM; echo $$ > "$1.pid"; while :; do sleep 1; done) & trap '' TERM; wait`;
    const state = await node.runDurably(newId(), buildMarkerCommand("late-one", stubborn), {
      ...limits,
      deadlineMs: 1_000,
    });
    expect(state).toMatchObject({ kind: "done", by: "deadline" });
    expect(findProcesses(join(ssh.directory, "late-one"))).toBe("");
  });

  it("is reported as cancelled only after all its processes have exited", async () => {
    const { access } = ssh.access(ssh.login(sshd.port));
    const [one, other] = [access.node("node"), ssh.node(ssh.login(sshd.port))];
    const id = newId();
    const running = one.runDurably(id, buildMarkerCommand("cancel", `(trap '' TERM; sleep 300) & sleep 300`), limits);
    while (effects("cancel") === 0) await pause(20);
    expect(await other.cancel(id)).toMatchObject({ kind: "done", by: "cancel" });
    expect(await running).toMatchObject({ kind: "done", by: "cancel" });
    expect(findProcesses(join(ssh.directory, "cancel"))).toBe("");
  });

  it("neither waits for a daemon that it started nor holds the node's lock for that daemon", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const state = await node.runDurably(newId(), buildMarkerCommand("daemon", "setsid sleep 4 & echo up"), limits);
    expect(state).toMatchObject({ kind: "done", ending: { code: 0 }, output: "up\n", droppedBytes: null });
    expect(await node.runDurably(newId(), buildMarkerCommand("after"), limits)).toMatchObject({ kind: "done" });
  });

  it("saves its output up to a limit, counts the remaining bytes and runs to completion", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const flood: Command = { argv: ["head", "-c", "1000000000", "/dev/zero"] };
    const state = await node.runDurably(newId(), flood, { deadlineMs: 60_000, maxBytes: 1_000 });
    expect(state).toMatchObject({ kind: "done", ending: { code: 0 }, droppedBytes: 999_999_000 });
  });

  it("is reported as dead, never as finished, after the node reboots", async () => {
    const node = ssh.node(ssh.login(sshd.port));
    const id = newId();
    await node.runDurably(id, buildMarkerCommand("reboot"), limits);
    // The test cannot reboot the machine, so it edits the record to look as it would after a reboot during the command.
    rmSync(join(base, id, "rc"));
    writeFileSync(join(base, id, "started"), "1 1 00000000-0000-0000-0000-000000000000\n");
    expect(await node.reattach(id)).toMatchObject({ kind: "dead", isRebooted: true });
    expect(await node.runDurably(id, buildMarkerCommand("reboot"), limits)).toMatchObject({ kind: "dead" });
    expect(effects("reboot")).toBe(1);
    const { access } = ssh.access(ssh.login(sshd.port));
    expect(await fetchCommandOutcome(parts(access), id, 60_000)).toMatchObject({ kind: "unknown" });
  });
});

/** Lists the processes whose command line contains the text, excluding the search itself. */
function findProcesses(text: string): string {
  const lines = execFileSync("ps", ["-eo", "pid,args"], { encoding: "utf8" }).split("\n");
  return lines.filter((line) => line.includes(text) && !line.includes("ps -eo")).join("\n");
}
