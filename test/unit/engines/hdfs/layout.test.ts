import { expect, it } from "vitest";
import { parseHdfsTopologyConfig } from "../../../../main/engines/hdfs/discovery";
import { createHdfsProbes } from "../../../../main/engines/hdfs/reading/probes";
import type { HdfsMemberConfig } from "../../../../main/engines/hdfs/settings";
import { hdfs } from "../../../../main/engines/hdfs";
import { parseHadoopConfiguration } from "../../../../main/engines/shared/hadoop/configuration";
import { readResponse, replayCase } from "../../../../tools/record/case";

const recorded = (member: string, probe: string): string => readResponse("hdfs", "healthy", member, probe);

function resolveMemberConfig(member: string, settings: Partial<HdfsMemberConfig["settings"]>): HdfsMemberConfig {
  const found = hdfs.open(
    (opened) => replayCase(opened, "healthy").find(({ memberConfig }) => memberConfig.member === member)?.memberConfig,
  );
  const memberConfig = found as unknown as HdfsMemberConfig;
  return { ...memberConfig, settings: { ...memberConfig.settings, ...settings } };
}

it("reads a journal whose name differs from its nameservice", () => {
  const configuration = parseHadoopConfiguration(recorded("h1:namenode", "fencing").replace("8485/lab", "8485/edits"));
  const { journal } = parseHdfsTopologyConfig(configuration);
  expect(journal).toBe("edits");
  const answer = recorded("h1:journalnode", "journal").replaceAll("Journal-lab", "Journal-edits");
  expect(createHdfsProbes(resolveMemberConfig("h1:journalnode", { journal })).journal?.parse(answer)).toMatchObject({
    lag: 0,
  });
});

it("does not send the failover readiness query to a cluster's only NameNode, which would always refuse it", () => {
  expect(createHdfsProbes(resolveMemberConfig("h1:namenode", {})).readiness).toBeDefined();
  expect(createHdfsProbes(resolveMemberConfig("h1:namenode", { nameNodeId: "" })).readiness).toBeUndefined();
});

it("reads a DataNode that reports a negative block count for a volume, as happens after the disk balancer", () => {
  const answer = recorded("h3:datanode", "dataNode").replace(/(numBlocks\\":)\d+/, "$1-2");
  expect(answer).toContain(":-2");
  expect(createHdfsProbes(resolveMemberConfig("h3:datanode", {})).dataNode?.parse(answer).volumes).toHaveLength(2);
});
