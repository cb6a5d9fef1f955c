import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createCore } from "../../../../main/app/core/core";
import { createDebugLog } from "../../../../main/base/store/debug-log";
import { unavailableKeyStorage } from "../../../../main/base/store/secrets";
import { defaultPreferences } from "../../../../contract/model/preferences";
import "../../../../tools/setup/all-engines";

let directory: string;
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), "evenkeel-debug-"))));
afterEach(() => rmSync(directory, { recursive: true }));

it("writes nothing while disabled, stays within its size limit, and contains no secret", () => {
  const path = join(directory, "debug.log");
  let on = false;
  const log = createDebugLog({ path, isOn: () => on, nowMs: () => 0, maxBytes: 2_000 });
  log.note("request", {});
  expect(existsSync(path)).toBe(false);
  on = true;
  for (let count = 0; count < 200; count += 1) log.note("x", { count, said: "password=hunter2" });
  expect(Math.max(statSync(path).size, statSync(`${path}.1`).size)).toBeLessThanOrEqual(2_000);
  const { lines, problem } = log.read();
  expect([JSON.parse(lines.at(-1) ?? ""), problem]).toEqual([
    {
      at: "1970-01-01T00:00:00.000Z",
      event: "x",
      count: 199,
      said: "password=[removed]",
    },
    null,
  ]);
  expect(lines.join("\n")).not.toContain("hunter2");
});

it("reports a write error and continues", () => {
  const path = join(directory, "debug.log");
  mkdirSync(path);
  const log = createDebugLog({ path, isOn: () => true, nowMs: () => 0, maxBytes: 1e6 });
  log.note("x", {});
  expect(log.read().problem).toContain("EISDIR");
});

it("is included in the core's saved diagnostics, without any password", async () => {
  const saved = join(directory, "saved.json");
  writeFileSync(join(directory, "ssh_config"), "");
  const core = createCore({
    userDataDirectory: directory,
    version: "1.2.3",
    electron: "none",
    shell: {
      keyStorage: unavailableKeyStorage,
      chooseSavePath: () => Promise.resolve(saved),
      chooseOpenPath: () => Promise.resolve(null),
      printPdf: null,
    },
    sshConfigPath: join(directory, "ssh_config"),
    interactive: true,
    watch: false,
    mayRecover: true,
  });
  try {
    await core.handle("preferences:write", { ...defaultPreferences, debugLog: true });
    await core.handle("question:answer", {
      questionId: "gone",
      answer: { kind: "secret", secret: "hunter2", keep: false },
    });
    await core.handle("cluster:read", { clusterId: "password=hunter3" });
    expect(await core.handle("diagnostics:save", undefined)).toEqual({ ok: true, value: { path: saved } });
  } finally {
    await core.close();
  }
  const text = readFileSync(saved, "utf8");
  const { evenkeel, debugLog } = JSON.parse(text) as { evenkeel: string; debugLog: { lines: string[] } };
  const events = debugLog.lines.map((line) => JSON.parse(line) as { name: string; failure?: string });
  expect([evenkeel, events.map(({ name, failure }) => `${name} ${failure ?? "ok"}`)]).toEqual([
    "1.2.3",
    ["preferences:write ok", "question:answer not-found", "cluster:read not-found"],
  ]);
  expect(text).not.toMatch(/hunter[23]/);
});
