import { execFileSync } from "node:child_process";
import {
  appendFileSync,
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import type { LogSource } from "../../../../main/engines/api/logs";
import { buildLogQueries } from "../../../../main/monitor/logs/log-queries";

/** Runs the exact commands that are sent to hosts, using the local sh. */
describe("following a log file", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-logs-"));
  const path = join(directory, "it's a server.log");
  let position: string | null = null;
  afterAll(() => rmSync(directory, { recursive: true }));

  function read(lineCount = 100, source: LogSource = { kind: "file", path }): string {
    const [ask] = buildLogQueries(source, lineCount, position);
    const [program = "", ...argv] = ask?.command.argv ?? [];
    const answer = ask?.read(execFileSync(program, argv, { encoding: "utf8", maxBuffer: 4 << 20 }));
    position = answer?.position ?? null;
    return answer?.text ?? "";
  }

  beforeEach(() => {
    rmSync(`${path}.1`, { force: true });
    writeFileSync(path, "one\ntwo\nthree\n");
    position = null;
    expect(read(2)).toBe("two\nthree\n");
  });

  it("returns each new line once, and only when it is complete", () => {
    expect(read()).toBe("");
    appendFileSync(path, "four\nfünf, noch nicht gan");
    expect(read()).toBe("four\n");
    appendFileSync(path, "z\n");
    expect(read()).toBe("fünf, noch nicht ganz\n");
  });

  it("continues across a rotation by rename, including lines written just before it", () => {
    appendFileSync(path, "last of the old\n");
    renameSync(path, `${path}.1`);
    writeFileSync(path, "first of the new\n");
    expect(read()).toBe("last of the old\nfirst of the new\n");
    expect(read()).toBe("");
  });

  it("continues across a rotation to a new daily file that is named in a list file", () => {
    const list = join(directory, "current_logfiles");
    const source = { kind: "listed", list, word: "stderr" } as const;
    mkdirSync(join(directory, "log"));
    writeFileSync(list, "stderr log/monday.log\ncsvlog log/monday.csv\n");
    writeFileSync(join(directory, "log", "monday.log"), "one\n");
    position = null;
    expect(read(100, source)).toBe("one\n");
    appendFileSync(join(directory, "log", "monday.log"), "last of monday\n");
    writeFileSync(list, `stderr ${join(directory, "log", "tuesday.log")}\n`);
    writeFileSync(join(directory, "log", "tuesday.log"), "first of tuesday\n");
    expect(read(100, source)).toBe("last of monday\nfirst of tuesday\n");
    expect(read(100, source)).toBe("");
  });

  it("refuses a listed file of another owner, which root would otherwise read on behalf of the list's author", () => {
    const list = join(directory, "astray");
    writeFileSync(list, "stderr /etc/passwd\n");
    if (process.getuid?.() === 0) chownSync(list, 65534, 65534);
    expect(() => read(100, { kind: "listed", list, word: "stderr" })).toThrow("/etc/passwd: not its owner's");
  });

  it("continues across a copy-and-truncate rotation", () => {
    copyFileSync(path, `${path}.1`);
    truncateSync(path, 0);
    appendFileSync(path, "new\n");
    expect(read()).toBe("new\n");
  });

  it("skips to the newest lines if far more was written than one read returns", () => {
    appendFileSync(path, `${"x".repeat(99)}\n`.repeat(20_000));
    appendFileSync(path, "end\n");
    const lines = read(50_000).trimEnd().split("\n");
    expect(lines.length).toBeLessThan(11_000);
    expect(new Set(lines)).toEqual(new Set(["x".repeat(99), "end"]));
  });
});

it("a journal is followed by its own cursor", () => {
  const source = { kind: "journal", unit: "postgresql@15-main.service" } as const;
  const [first] = buildLogQueries(source, 10, null);
  const cursor = "s=0639a2;i=4fc32;b=9be;m=1a2;t=6123;x=77f";
  const head = `{ "__CURSOR" : "${cursor}", "__REALTIME_TIMESTAMP" : "1795517995773221"`;
  const entries = [
    `${head}, "SYSLOG_IDENTIFIER" : "etcd", "_PID" : "98", "MESSAGE" : "the message\\n1795517000.0 more" }`,
    `${head}, "_COMM" : "java", "MESSAGE" : [ 27, 111, 107 ] }`,
    `${head}, "MESSAGE" : "cut off by the size lim`,
  ];
  expect(first?.read(entries.join("\n"))).toEqual({
    text: "1795517995.773 - etcd[98]: the message\n  1795517000.0 more\n1795517995.773 - java: \u001Bok\n",
    position: cursor,
    isFull: false,
  });
  expect(first?.read("")).toEqual({ text: "", position: null, isFull: false });
  const [next] = buildLogQueries(source, 10, cursor);
  expect(next?.command.argv).toContain(`--after-cursor=${cursor}`);
});
