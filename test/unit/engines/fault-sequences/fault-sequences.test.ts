import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { chooseLength } from "../../../../tools/setup/property-runs";
import { postgresqlModel } from "./postgresql-model";
import { sentinelModel } from "./sentinel-model";
import { drawRounds, simulate } from "./simulation";

describe.each([
  ["PostgreSQL", postgresqlModel],
  ["Redis Sentinel", sentinelModel],
])("drawn sequences of faults and recoveries on a model of %s", (_name, model) => {
  it("keep one leader, lose only announced writes, and are verified or green only if a client can write", async () => {
    const lines = [];
    await fc.assert(
      fc.property(fc.noBias(model.configuration), drawRounds(model), async (configuration, rounds) => {
        const { log, violations } = await simulate(model, configuration, rounds);
        expect(violations, log.join("\n")).toEqual([]);
        lines.push(...log);
      }),
      { numRuns: chooseLength({ short: 12, long: 90 }) },
    );
    // The invariants would also be true of a model in which nothing is ever green or verified.
    expect(lines).toContain("level ok");
    expect(lines).toContain(`${model.engine.id}/failover done recovery/verified`);
  }, 900_000);
});
