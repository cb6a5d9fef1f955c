import { expect, it } from "vitest";
import { layoutOf } from "../../../../main/engine/hdfs/discovery";
import { hdfsProbes } from "../../../../main/engine/hdfs/probes";
import type { HdfsSite } from "../../../../main/engine/hdfs/settings";
import { hdfs } from "../../../../main/engine/hdfs";
import { parseConfiguration } from "../../../../main/engine/shared/hadoop/configuration";
import { readResponse, replay } from "../../../../tools/record/case";

const recorded = (member: string, probe: string): string => readResponse("hdfs", "healthy", member, probe);

function siteOf(member: string, settings: Partial<HdfsSite["settings"]>): HdfsSite {
  const found = hdfs.open((opened) => replay(opened, "healthy").find(({ site }) => site.member === member)?.site);
  const site = found as unknown as HdfsSite;
  return { ...site, settings: { ...site.settings, ...settings } };
}

it("reads a journal that is not called as its nameservice", () => {
  const configuration = parseConfiguration(recorded("h1:namenode", "fencing").replace("8485/lab", "8485/edits"));
  const { journal } = layoutOf(configuration);
  expect(journal).toBe("edits");
  const answer = recorded("h1:journalnode", "journal").replaceAll("Journal-lab", "Journal-edits");
  expect(hdfsProbes(siteOf("h1:journalnode", { journal })).journal?.parse(answer)).toMatchObject({ lag: 0 });
});

it("does not ask the only NameNode of a cluster whether it could take over, which it would refuse for ever", () => {
  expect(hdfsProbes(siteOf("h1:namenode", {})).readiness).toBeDefined();
  expect(hdfsProbes(siteOf("h1:namenode", { nameNodeId: "" })).readiness).toBeUndefined();
});

it("reads a DataNode that counts fewer than no blocks on a volume, as it does after the disk balancer", () => {
  const answer = recorded("h3:datanode", "dataNode").replace(/(numBlocks\\":)\d+/, "$1-2");
  expect(answer).toContain(":-2");
  expect(hdfsProbes(siteOf("h3:datanode", {})).dataNode?.parse(answer).volumes).toHaveLength(2);
});
