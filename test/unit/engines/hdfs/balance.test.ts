import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { maxBalancerIterations, balancerLoopScript } from "../../../../main/engines/hdfs/reading/balancer-process";
import { planHdfsBlockMoves } from "../../../../main/engines/hdfs/views/utilization";
import type { ResponseModifier } from "../../../../tools/record/case";
import { assessCase } from "../../../../tools/record/evaluate-case";

const moves = (...stores: readonly (readonly [usedBytes: number, capacityBytes?: number])[]): readonly string[] =>
  planHdfsBlockMoves(
    stores.map(([usedBytes, capacityBytes = 100], at) => ({ member: `d${at}`, usedBytes, capacityBytes, blocks: 1 })),
    10,
  ).map(({ from, to, bytes }) => `${from.member} ${to.member} ${bytes}`);
const seen = (name: string, alter?: ResponseModifier) => hdfs.open((opened) => assessCase(opened, name, alter));

it("moves nothing if all DataNodes are within ten percentage points of the mean, regardless of size", () => {
  expect(moves([60], [50], [40])).toEqual([]);
  expect(moves([500, 1_000], [50])).toEqual([]);
  expect(moves()).toEqual([]);
});

it("moves only enough data to bring each DataNode within ten percentage points of the mean", () => {
  expect(moves([90], [30], [30])).toEqual(["d0 d1 20", "d0 d2 10"]);
});

it("fills a new DataNode even if no other is too full, without taking any below the mean", () => {
  expect(moves([40], [40], [40], [40], [0])).toEqual(["d0 d4 8", "d1 d4 8", "d2 d4 6"]);
});

it("previews both balancers, each with an available action", () => {
  const { balances, recoveries } = seen("healthy-uneven");
  const plans = balances.flatMap(({ plan }) => plan ?? []);
  expect(plans.map(({ action }) => action)).toEqual(["hdfs/start-balancer", "hdfs/start-disk-balancer"]);
  for (const { action, target, skewBefore, skewAfter } of plans) {
    expect(skewAfter).toBeLessThan(skewBefore);
    expect(recoveries.find((one) => one.action === action)?.targets).toContainEqual(
      expect.objectContaining({ target, objections: [] }),
    );
  }
});

it("does not compare an SSD with a spinning disk", () => {
  const { balances } = seen("healthy-uneven", (raw, probe, member) =>
    probe === "dataNode" && member === "h3:datanode" ? raw.replace(/(storageType\\":\\")DISK/, "$1SSD") : raw,
  );
  expect(balances.find(({ measure }) => measure === "hdfs/balance.volumes")?.plan).toBeNull();
});

it("does not start a balancer while blocks are under-replicated", () => {
  const { recoveries } = seen("healthy-uneven", (raw) => raw.replace(/("UnderReplicatedBlocks" : )0/g, "$13"));
  expect(recoveries.find(({ action }) => action === "hdfs/start-balancer")?.objections).toMatchObject([
    { code: "hdfs/blocks-not-whole" },
  ]);
});

it("reports whether other hosts with enough space could take the blocks of a stopped DataNode", () => {
  const outcome = (name: string, alter?: ResponseModifier) =>
    seen(name, alter).ifGone.find(({ member }) => member === "h3:datanode")?.outcome;
  expect(outcome("healthy")).toMatchObject({ code: "hdfs/gone.no-host", facts: { count: 7 } });
  expect(outcome("healthy-two-replicas")?.code).toBe("hdfs/gone.copied");
  expect(outcome("healthy-two-replicas", (raw) => raw.replace(/(\\"remaining\\":)\d+/g, "$11"))?.code).toBe(
    "hdfs/gone.no-room",
  );
});

it.each([
  ["2 MB", maxBalancerIterations],
  ["0 B", 5],
])("starts a balancer that exits after each round of %s at most %i times", { timeout: 120_000 }, (moved, starts) => {
  const cwd = mkdtempSync(join(tmpdir(), "hdfs-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const dies = `printf . >>starts
echo "Dec 25, 2026, 1:04:39 AM          0                 ${moved}            31.41 MB               2 MB                  2  hdfs://lab"
echo "Metrics source Balancer-BP-1179706568-127.0.0.1-1798158863341 already exists!"; exit 255`;
  spawnSync("/bin/sh", ["-c", balancerLoopScript, "sh", "", "log", "/bin/sh", "-c", dies], { cwd, timeout: 100_000 });
  expect(readFileSync(join(cwd, "starts"), "utf8")).toHaveLength(starts);
});

it("measures a running balancer against the threshold that it was started with", () => {
  const readMove = (line: string) =>
    seen("balancing", (raw, probe) => (probe === "balancer" ? `${line}${raw}` : raw)).moves?.find(({ id }) =>
      id.startsWith("balancer"),
    );
  expect(readMove("")).toMatchObject({ title: { facts: { points: 10 } }, pause: { action: "hdfs/stop-balancer" } });
  expect(readMove("threshold 2\n")!.leftBytes).toBeGreaterThan(readMove("")!.leftBytes!);
});
