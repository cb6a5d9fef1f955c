import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseProbeResponse } from "../../main/remote/probe/run-probes";
import { formatSiteXml } from "../../tools/lab/clusters/hadoop-host";

/** A file's text, its properties, or null if it is absent. `DIR` stands for the configuration directory. */
export type HadoopFiles = Record<string, string | object | null>;

export const soundFiles: HadoopFiles = {
  "hdfs-site.xml": { "dfs.ha.namenodes.lab": "nn1,nn2" },
  "yarn-site.xml": { "yarn.resourcemanager.ha.rm-ids": "rm1,rm2" },
  ...withQueues({ "root.queues": "default,reports", "root.default.capacity": 50, "root.reports.capacity": 50 }),
};

export function withQueues(settings: object): HadoopFiles {
  const entries = Object.entries(settings).map(([name, value]) => [`yarn.scheduler.capacity.${name}`, value]);
  return { "capacity-scheduler.xml": Object.fromEntries(entries) };
}

export function withAllocations(body: string): HadoopFiles {
  const scheduler = "org.apache.hadoop.yarn.server.resourcemanager.scheduler.fair.FairScheduler";
  return {
    "yarn-site.xml": { "yarn.resourcemanager.scheduler.class": scheduler },
    "fair-scheduler.xml": `<?xml version="1.0"?>\n<allocations>\n${body}\n</allocations>\n`,
  };
}

export function writeHadoopFiles(directory: string, files: HadoopFiles): void {
  for (const [name, content] of Object.entries({ ...soundFiles, ...files })) {
    if (content === null) continue;
    const text = typeof content === "string" ? content : formatSiteXml({ ...(soundFiles[name] as object), ...content });
    writeFileSync(join(directory, name), text.replaceAll("DIR", directory));
  }
}

/** Returns a function that gives recorded members these files, as the real probes read them. */
export function giveFiles(engine, byMember: Record<string, HadoopFiles>, outputs: string[] = []) {
  return (members) =>
    members.map((one) => {
      const files = byMember[one.memberConfig.member];
      if (files === undefined) return one;
      const configurationDirectory = mkdtempSync(join(tmpdir(), "hadoop-"));
      writeHadoopFiles(configurationDirectory, files);
      const memberConfig = { ...one.memberConfig, settings: { ...one.memberConfig.settings, configurationDirectory } };
      const [probes, readings] = [engine.open((opened) => opened.reading.probes(memberConfig)), { ...one.readings }];
      for (const name of ["siteFiles", "namedFiles"]) {
        const { script } = probes[name].buildQuery?.(readings) ?? probes[name].ask;
        outputs.push(execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" }));
        readings[name] = parseProbeResponse(probes[name], outputs.at(-1), () => readings[name].evidence);
      }
      rmSync(configurationDirectory, { recursive: true });
      return { ...one, memberConfig, readings };
    });
}
