import { expect, it } from "vitest";
import { evaluateConsistency } from "../../../contract/logic/verdicts";
import type { Assessment } from "../../../contract/model/assessment";
import { hdfs } from "../../../main/engines/hdfs";
import { patroni } from "../../../main/engines/postgresql/patroni";
import { buildCaseAssessment } from "../../../tools/gallery/recorded-fleet";
import { editCase } from "../../support/field-cases";

const assess = (name: string): Assessment => buildCaseAssessment(name, 0);

/** Gives the DataNodes, in the NameNode's order, these numbers of blocks. */
function assessHdfs(total: number, blocks: readonly number[]): Assessment {
  return editCase(hdfs, "healthy-two-replicas", (raw) => {
    let at = 0;
    return raw
      .replace(/(numBlocks\\":)\d+/g, (_all, name: string) => `${name}${blocks[at++ % blocks.length]}`)
      .replace(/("BlocksTotal" ?: ?)\d+/g, `$1${total}`);
  }).assess();
}

it.each([
  ["two replicas of each block", 30, [20, 20, 20], 1, []],
  ["more on one DataNode than on all others", 55, [7, 1, 55], 0, ["last-replicas", "last-replicas", "only-replicas"]],
  ["too few replicas for two of each block", 45, [20, 20, 20], 0, ["last-replicas", "last-replicas", "last-replicas"]],
])("HDFS with %s", (_name, total, blocks, tolerates, outcomes) => {
  const { ifGone, tolerances } = assessHdfs(total, blocks);
  const critical = ifGone.filter(({ member, level }) => member.endsWith("datanode") && level === "critical");
  expect(critical.map(({ outcome }) => outcome.code.replace("hdfs/gone.", "")).sort()).toEqual(outcomes);
  expect(tolerances.at(-1)?.tolerates).toBe(tolerates);
});

it.each(["primary-killed", "primary-host-gone"])("no standby has a lag of zero in the case %s", (name) => {
  const lags = assess(`postgresql/${name}`).members.flatMap(({ figures }) =>
    figures.filter((one) => one.name === "postgresql/figure.lagTime").map(({ figure }) => figure.state),
  );
  expect(lags).toEqual(["missing", "missing", "missing"]);
});

it("a Patroni replica that cannot stream is no redundancy, however small its lag", () => {
  const hideOne = (raw: string): string => raw.replace(/("application_name": ?")[^"]+/, "$1other");
  const cluster = editCase(patroni, "healthy", hideOne).assess();
  expect(cluster.findings.map(({ code }) => code)).toContain("patroni/NotStreaming");
  expect([assess("patroni/healthy"), cluster].map(({ tolerances }) => tolerances[0]?.tolerates)).toEqual([2, 1]);
});

it.each(["yarn", "spark"])("%s claims nothing about replication", (engine) => {
  expect(evaluateConsistency(assess(`${engine}/healthy`)).details[0]?.code).toBe("report/verdict.consistent.agree");
});
