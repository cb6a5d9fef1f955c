import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { openCanaryLab, patient } from "./support";

/** `lags` is the number of servers from which writes are read back. */
const engines = [
  { recipe: "elasticsearch", host: "es1", lags: 2 },
  { recipe: "cassandra-single", host: "cn1", lags: 0 },
  { recipe: "kafka-combined", host: "m1", lags: 3 },
  { recipe: "hdfs", host: "h1", lags: 0 },
];

describe.each(engines)("live: $recipe / client check", ({ recipe, host, lags }) => {
  it.skipIf(checkLabRequirements(recipe) !== null)("canary: writes, raises nothing, and can be removed", async () => {
    const { evenkeel, readStatus, readCanary, listFired, ...canary } = await openCanaryLab(recipe, host);
    await canary.installAndWatch();
    const countCurrent = async () => (await readCanary()).lags.filter(({ lagMs }) => lagMs === 0).length;
    await expect.poll(countCurrent, patient).toBeGreaterThanOrEqual(lags);
    expect(await readStatus()).toMatchObject({ service: "all", serviceBasis: "measured" });
    expect(await evenkeel.run("check", "c")).toMatch(/^EVENKEEL OK/);
    await canary.expectRemoval();
    expect(listFired()).toEqual([]);
  });
});
