import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Cluster } from "../../../../contract/model/inventory";
import { clusterChangeAuditEntrySchema } from "../../../../contract/model/settings";
import { runCommand } from "../../../../main/app/cli/command";
import { chooseUnusedName } from "../../../../contract/model/discovery-remarks";
import { systemClock } from "../../../../main/base/clock";
import { catalogues } from "../../../../main/catalogue";
import { engines } from "../../../../tools/setup/all-engines";
import { openJournal } from "../../../../main/recovery/runner/journal/journal";
import { openAuditLog } from "../../../../main/base/store/audit-log";
import { createRunnerHarness } from "../../recovery/runner/runner-harness";
import { readRecord, writeRecord } from "../../../../tools/lab/saved-state";

let data: string;
const cluster: Cluster = {
  clusterId: "1",
  name: "orders",
  engine: "etcd",
  nodes: ["e1", "e2"].map((node) => ({ node, login: { host: node } })),
  members: ["e1", "e2"].map((node) => ({ member: node, node, settings: { name: node, port: 2379, peerUrl: "" } })),
  addedAt: 0,
};
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "evenkeel-correct-"));
  writeRecord(data, "inventory", [cluster, { ...cluster, clusterId: "2", name: "other" }]);
});
afterEach(() => rmSync(data, { recursive: true }));

async function evenkeel(...argv: readonly string[]): Promise<readonly [number, readonly string[]]> {
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const parts = { version: "0", defaultDirectory: data, out: print, err: print };
  return [await runCommand([...argv, "--data", data, "--ssh-config", join(data, "none")], parts), lines];
}
const kept = (): Cluster[] => readRecord(data, "inventory") as Cluster[];
const changes = () =>
  openAuditLog(join(data, "changes.log"), clusterChangeAuditEntrySchema)
    .records()
    .map(({ cluster: name, subject, changes: of }) => [name, subject, ...of.map((one) => Object.values(one))]);

it("lists and overrides settings for one or all members, preserves the discovered values, and logs every change", async () => {
  const [code, lines] = await evenkeel("settings", "orders", "e1", "peerUrl=http://10.0.0.1:2380", "tls=true");
  expect([code, lines.filter((line) => /peerUrl|tls/.test(line))]).toEqual([
    0,
    ["e1\ttls\ttrue\tdiscovered value: false", "e1\tpeerUrl\thttp://10.0.0.1:2380\tdiscovered value: none"],
  ]);
  expect(lines.some((line) => line.startsWith("e2"))).toBe(false);
  expect(kept()[0]?.members.map(({ settings }) => settings.tls)).toEqual([true, undefined]);
  await evenkeel("settings", "orders", "port=2479");
  expect(kept()[0]?.members.map(({ settings }) => settings.port)).toEqual([2479, 2479]);
  await evenkeel("settings", "orders", "--as-found", "port", "--as-found", "tls", "--as-found", "peerUrl");
  expect(kept()[0]?.members).toEqual(cluster.members);
  expect(changes()[0]).toEqual(["orders", "e1", ["peerUrl", "", "http://10.0.0.1:2380"], ["tls", null, "true"]]);
  expect(changes().length).toBe(5);
  expect(kept()[1]?.members).toEqual(cluster.members);
});

it("rejects invalid settings with a reason and changes nothing", async () => {
  const before = kept();
  for (const [word, said] of [
    ["port=0", "must be a port number"],
    ["port=x", "must be a port number"],
    ["tls=maybe", "true or false"],
    ["name=", "cannot be empty"],
    ["host=a\nb", "a single line of text"],
    ["colour=red", "Unknown setting colour"],
  ] as const) {
    const [code, lines] = await evenkeel("settings", "orders", "e1", word);
    expect([word, code, lines.at(-1)]).toEqual([word, 3, expect.stringContaining(said)]);
  }
  expect((await evenkeel("settings", "orders", "e9", "port=1"))[1].at(-1)).toContain("has no server e9");
  expect(kept()).toEqual(before);
  expect(changes()).toEqual([]);
});

it("renames and removes a cluster, but refuses both while a recovery is open", async () => {
  expect((await evenkeel("rename", "orders", "other"))[0]).toBe(3);
  expect(await evenkeel("rename", "orders", "sales")).toEqual([0, ["The cluster orders was renamed to sales."]]);
  expect((await evenkeel("remove", "sales"))[0]).toBe(0);
  expect(kept().map(({ name }) => name)).toEqual(["other"]);
  expect(changes().map(([name]) => name)).toEqual(["orders", "sales"]);

  const here = createRunnerHarness([{ name: "a", undo: "by" }]);
  await here.run();
  writeRecord(data, "inventory", [{ ...cluster, clusterId: here.last().clusterId }]);
  const journal = openJournal(join(data, "journal.log"), systemClock);
  for (const run of here.journal.lines.filter(({ state }) => state === "running")) journal.write(run);
  for (const words of [
    ["settings", "orders", "port=1"],
    ["rename", "orders", "sales"],
    ["remove", "orders"],
  ]) {
    const [code, lines] = await evenkeel(...words);
    expect([words[0], code, lines.at(-1)]).toEqual([words[0], 3, expect.stringContaining("an unfinished recovery")]);
  }
  journal.close();
  expect(kept()[0]?.members).toEqual(cluster.members);
});

it("has a label for every setting of every engine, in both languages", () => {
  const codes = engines.flatMap(({ id, settings }) => Object.keys(settings).map((name) => `${id}/setting.${name}`));
  expect(codes.filter((code) => !catalogues.en[code] || !catalogues["zh-CN"][code])).toEqual([]);
});

it("numbers the discovered clusters that would have the same name", () => {
  expect([[], ["flink"], ["flink", "flink-2"]].map((used) => chooseUnusedName("flink", used))).toEqual([
    "flink",
    "flink-2",
    "flink-3",
  ]);
});
