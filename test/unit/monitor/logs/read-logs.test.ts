import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Member } from "../../../../contract/model/inventory";
import type { LogCursor, Logs } from "../../../../contract/model/logs";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { zookeeper } from "../../../../main/engines/zookeeper";
import { parseLogTimestamp, parseHostTimeZone, buildTimeZoneCommand } from "../../../../main/monitor/logs/host-zone";
import { readLogs } from "../../../../main/monitor/logs/read-logs";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import type { SshConnectionPool, CommandExitStatus, HostSshClient } from "../../../../main/remote/ssh/access";
import { SshError } from "../../../../main/remote/ssh/ssh-error";
import { createFakeClock } from "../../../support/fake-clock";
import "../../../../tools/setup/all-engines";

/**
 * Mimics journalctl 252: returns the last messages without a cursor, and the first messages after the cursor otherwise.
 */
function fakeJournal(messages: readonly string[], argv: readonly string[]): string {
  const count = Number(argv[argv.indexOf("-n") + 1]);
  const after = argv
    .find((one) => one.startsWith("--after-cursor="))
    ?.split("=")
    .at(-1);
  const from = after === undefined ? Math.max(0, messages.length - count) : Number(after);
  const given = messages.slice(from, from + count);
  const entries = given.map((MESSAGE, at) => ({
    __CURSOR: `i=${from + at + 1}`,
    __REALTIME_TIMESTAMP: "1795517995773221",
    SYSLOG_IDENTIFIER: MESSAGE.startsWith("Started ") ? "systemd" : "java",
    _PID: "98",
    MESSAGE,
  }));
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join("");
}

/** A host whose commands run locally. Its journal, disk hangs and outages are simulated. */
function fakeHost(nowMs: () => number) {
  const journal: string[] = [];
  const host = { journal, commands: 0, isHung: false, isDown: false, mayOnlyTail: false, since: 1 };
  const node: Pick<HostSshClient, "state" | "shown" | "run"> = {
    state: () =>
      host.isDown
        ? { state: "broken", since: host.since, error: new Error("down") }
        : { state: "ready", since: host.since, roundTripMs: 1, account: "ops", isRoot: true, certifiedUntil: null },
    shown: ({ argv }) => argv.join(" "),
    run: ({ argv: [program, ...argv], stdin = "" }) => {
      if (host.isDown) return Promise.reject(new SshError("link-lost", "z1", { problem: "reset" }));
      host.commands += 1;
      if (program === "journalctl") {
        const reported = { stdout: fakeJournal(host.journal, argv), stderr: "", droppedBytes: 0 };
        return Promise.resolve({ ...reported, ending: { kind: "exited", code: 0 }, takenAt: nowMs(), tookMs: 1 });
      }
      const isRefused = host.mayOnlyTail && program !== "tail" && stdin === "";
      const done = host.isHung || isRefused ? null : spawnSync(program, argv, { input: stdin, encoding: "utf8" });
      const ending: CommandExitStatus = host.isHung
        ? { kind: "timed-out" }
        : { kind: "exited", code: done?.status ?? 1 };
      const reported = { stdout: done?.stdout ?? "", stderr: done?.stderr ?? "", droppedBytes: 0 };
      return Promise.resolve({ ...reported, ending, takenAt: nowMs(), tookMs: 1 });
    },
  };
  return { host, access: { node: () => node } as unknown as SshConnectionPool };
}

describe("reading member logs", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-logs-"));
  const path = join(directory, "zookeeper.log");
  const clock = createFakeClock();
  const write = (from: number, until: number): void =>
    appendFileSync(path, Array.from({ length: until - from }, (_, at) => `line ${from + at}\n`).join(""));
  const members = ["z1", "z2"].map((member) => ({ member, node: member, settings: { logFile: path } }));
  let { host, access } = fakeHost(clock.nowMs);
  const asking = () => ({
    access,
    resolveMemberConfig: buildMemberConfig,
    clockOffsetMs: () => null,
    nowMs: clock.nowMs,
  });
  const readOf = (of: readonly Member[], mostLines: number, after?: readonly LogCursor[]): Promise<Logs> =>
    readLogs(asking(), zookeeper, of, { mostLines, after: after && [...after] });
  const read = (mostLines: number, after?: readonly LogCursor[]): Promise<Logs> => readOf(members, mostLines, after);
  const cursorsOf = ({ sources }: Logs): readonly LogCursor[] => sources.flatMap(({ cursor }) => cursor ?? []);
  const reasonsOf = ({ sources }: Logs): readonly (string | undefined)[] => sources.map(({ reason }) => reason?.code);

  beforeEach(() => {
    ({ host, access } = fakeHost(clock.nowMs));
    writeFileSync(path, "");
    write(0, 20);
  });
  afterEach(() => rmSync(path, { force: true }));

  it("limits each log to the initial line count when following, and shows a gap if lines were skipped", async () => {
    const first = await read(10);
    expect(first.lines).toHaveLength(10);
    write(20, 29);
    const next = await read(10, cursorsOf(first));
    expect(next.lines.map(({ text }) => text).filter((text) => text === "line 20")).toHaveLength(2);
    expect(next.lines.filter(({ explanation }) => explanation !== null)).toEqual([]);
    write(29, 50);
    const late = await read(10, cursorsOf(next));
    const ofOne = late.lines.filter(({ member }) => member === "z1");
    expect(ofOne.map(({ text, explanation }) => explanation?.code ?? text).slice(0, 2)).toEqual([
      "logs/gap",
      "line 40",
    ]);
  });

  it("follows a busy journal with the newest lines, preceded by a gap", async () => {
    const ofJournal = { member: "z1", node: "z1", settings: { control: "systemd:zookeeper.service" } };
    const follow = (after?: readonly LogCursor[]): Promise<Logs> => readOf([ofJournal], 10, after);
    host.journal = ["1", "2"];
    const first = await follow();
    host.journal.push(...Array.from({ length: 30 }, (_, at) => String(at + 3)));
    const next = await follow(cursorsOf(first));
    expect(next.lines.map(({ text }) => text).slice(0, 2)).toEqual(["", "java[98]: 23"]);
    expect(next.lines.at(-1)?.text).toBe("java[98]: 32");
    expect((await follow(cursorsOf(next))).lines).toEqual([]);
  });

  it("does not take a journal in which the server has never written for its log", async () => {
    const readFrom = async (logFile: string) => {
      const member = { member: "z1", node: "z1", settings: { control: "systemd:zookeeper.service", logFile } };
      return reasonsOf(await readLogs({ ...asking(), needsServerLines: true }, zookeeper, [member], { mostLines: 10 }));
    };
    host.journal = ["Started zookeeper.service - Coordination service."];
    writeFileSync(path, "");
    expect([await readFrom(""), await readFrom(`${path}.missing`), await readFrom(path)].flat()).toEqual([
      "logs/only-manager",
      "logs/only-manager",
      undefined,
    ]);
    host.journal.push("binding to port 2181");
    expect(await readFrom("")).toEqual([undefined]);
  });

  it("queries a hung log once per connection, and again after reconnecting", async () => {
    const first = await read(10);
    host.isHung = true;
    const hung = await read(10, cursorsOf(first));
    expect(reasonsOf(hung)).toEqual(["logs/hangs", "logs/hangs"]);
    const { commands } = host;
    expect((await read(10, cursorsOf(hung))).sources).toEqual([]);
    expect(host.commands).toBe(commands);
    write(20, 21);
    Object.assign(host, { isHung: false, since: 2 });
    expect((await read(10, cursorsOf(hung))).lines.map(({ text }) => text)).toEqual(["line 20", "line 20"]);
  });

  it("sends only one command for each log that hangs on the first read", async () => {
    host.isHung = true;
    const hung = await read(10);
    expect(host.commands).toBe(2);
    clock.pass(600_000);
    await read(10, cursorsOf(hung));
    expect(host.commands).toBe(2);
  });

  it("resumes when a host that was down is back", async () => {
    host.isDown = true;
    const down = await read(10);
    expect(reasonsOf(down)).toEqual(["logs/not-read", "logs/not-read"]);
    expect(formatMessage(catalogues.en, "en", down.sources[0]!.reason!)).toMatch(
      /^The log of z1 [^{]+ connection [^{]+reset/,
    );
    clock.pass(60_000);
    expect((await read(10, cursorsOf(down))).sources).toEqual([]);
    Object.assign(host, { isDown: false, since: 2 });
    const back = await read(10, cursorsOf(down));
    expect(back.lines).toHaveLength(20);
    expect(reasonsOf(back)).toEqual([undefined, undefined]);
  });

  describe("lines from an earlier time", () => {
    // Runs `date` as on a host, without any TZ variable that this process has.
    const { argv, stdin } = buildTimeZoneCommand(clock.nowMs());
    const zone = parseHostTimeZone(spawnSync("/bin/sh", argv.slice(1), { input: stdin, encoding: "utf8" }).stdout);
    const wallOf = (second: number): string => new Date(Date.UTC(2026, 0, 5, 0, 0, second)).toISOString().slice(0, 19);
    const timeOf = (second: number): number => parseLogTimestamp(wallOf(second), zone) ?? Number.NaN;
    /** Generates one line per second in the host's local time, in log4j's format. */
    const timed = (from: number, until: number): string =>
      Array.from({ length: until - from }, (_, at) => `${wallOf(from + at)},000 - INFO  second ${from + at}\n`).join(
        "",
      );
    const around = async (second: number): Promise<string> => {
      const { lines } = await readLogs(asking(), zookeeper, members.slice(0, 1), {
        mostLines: 4,
        atMs: timeOf(second),
      });
      return lines.map(({ text, explanation }) => explanation?.code ?? text.split(" ").at(-1)).join(" ");
    };

    it("are found far back in a file, with a gap before the newest lines", async () => {
      writeFileSync(path, timed(0, 60_000));
      expect(await around(12_345)).toMatch(/^12343 12344 12345 12346 logs\/gap .* 59999$/);
      expect(await around(59_996)).toMatch(/^59994 59995 59996 59997 59998 59999$/);
    });

    it("are found in the first file that was rotated after that time", async () => {
      for (const [ending, from] of [
        [".2", 0],
        [".1", 100],
        ["", 200],
      ] as const) {
        writeFileSync(path + ending, timed(from, from + 100));
        utimesSync(path + ending, timeOf(from + 99) / 1_000, timeOf(from + 99) / 1_000);
      }
      expect(await around(50)).toMatch(/^48 49 50 51 logs\/gap 296/);
      expect(await around(150)).toMatch(/^148 149 150 151 logs\/gap 296/);
      for (const ending of [".1", ".2"]) rmSync(path + ending);
    });
  });

  it("does not follow a log if the login may only read its tail", async () => {
    host.mayOnlyTail = true;
    const first = await read(10);
    expect(first.lines).toHaveLength(10);
    expect(first.sources.map(({ reason, cursor }) => reason ?? cursor)).toEqual([null, null]);
  });
});
