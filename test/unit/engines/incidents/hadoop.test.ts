// Incidents that HDFS and YARN administrators have described in public, rebuilt from the recordings of real clusters.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { hdfs } from "../../../../main/engines/hdfs";
import { yarn } from "../../../../main/engines/yarn";
import { replayCase } from "../../../../tools/record/case";
import { editCase, listFindingLevels, type UntypedValue } from "../../../support/field-cases";
import { readLogAdvice, readOverview } from "../../../support/incident";
import { createServer, diagnoseFinding } from "../../../support/inquiry";

/** Edits a JMX attribute whose value is a string of JSON. */
const editNested = (raw: string, name: string, edit: (value: UntypedValue) => unknown) =>
  raw.replace(
    new RegExp(`("${name}" : )(".*")`),
    (_, key, text) => key + JSON.stringify(JSON.stringify(edit(JSON.parse(JSON.parse(text))))),
  );
const setNumber = (raw: string, name: string, value: number) =>
  raw.replace(new RegExp(`("${name}" : )\\d+`, "g"), `$1${value}`);
const hourMs = 3_600_000;

/** Investigates a finding of the cluster, and returns its causes and repairs in English. */
async function readCauses(engine, cluster, code: string, world = {}): Promise<string> {
  const finding = { ...cluster.assess().findings.find((one) => one.code === code), firstSeenAt: 0 };
  const servers = cluster.names().map((member) => createServer(member));
  const { causes } = await diagnoseFinding(engine, finding, { servers, snapshot: cluster.snapshot(), ...world });
  return causes
    .flatMap(({ message, repair }) => [message, repair])
    .map((message) => formatMessage(catalogues.en, "en", message))
    .join(" ");
}

describe("HDFS", () => {
  const editNameNodes = (edit: (raw: string) => string) =>
    editCase(hdfs, "healthy", (raw, probe) => (probe === "nameNode" ? edit(raw) : raw));
  const setSpace = (raw: string, capacity: number, remaining: number) =>
    editNested(
      setNumber(setNumber(raw, "CapacityTotal", 3 * capacity), "CapacityRemaining", 3 * remaining),
      "LiveNodes",
      (nodes) => {
        for (const one of Object.values<UntypedValue>(nodes)) Object.assign(one, { capacity, remaining });
        return nodes;
      },
    );

  it.each([
    ["other files have filled every disk", 4e12, 5e7],
    ["the reserved space exceeds the size of the disks", 0, 0],
  ])("every write fails although all DataNodes are live, because %s", async (_, capacity, remaining) => {
    const cluster = editNameNodes((raw) => setSpace(raw, capacity, remaining));
    expect(readOverview(cluster.assess())).toMatchObject({
      level: "critical",
      headline: expect.stringContaining("room"),
    });
    const causes = await readCauses(hdfs, cluster, "hdfs/NoSpaceForBlocks");
    expect(causes.includes("dfs.datanode.du.reserved")).toBe(capacity === 0);
  });

  it("deleting files frees no space, because a rolling upgrade was never finalized", () => {
    const cluster = editNameNodes((raw) =>
      setSpace(raw, 4e12, 3e11).replace('"RollingUpgradeStatus" : null', '"RollingUpgradeStatus" : {"finalizeTime":0}'),
    );
    expect(readOverview(cluster.assess())).toMatchObject({
      level: "degraded",
      remedy: expect.stringContaining("-rollingUpgrade finalize"),
    });
  });

  it("a cloned DataNode runs, but the NameNode lists only the original", async () => {
    const cluster = editNameNodes((raw) =>
      editNested(raw, "LiveNodes", (nodes) => ({ ...nodes, "h3:9866": undefined })),
    );
    const seen = readOverview(cluster.age(/./, hourMs).assess());
    expect(seen).toMatchObject({ level: "degraded", headline: expect.stringContaining("h3:datanode") });
    const logs = {
      "h3:datanode":
        "2026-12-17 17:06:37,641 WARN datanode.DataNode: RemoteException(org.apache.hadoop.hdfs.protocol.UnregisteredNodeException): Data node h3 is attempting to report storage ID 7f3a",
    };
    expect(await readCauses(hdfs, cluster, "hdfs/DataNodeNotRegistered", { logs })).toContain("the same identity");
  });

  it("the NameNode turns a DataNode away, because its address has no reverse DNS entry", () => {
    const line =
      "ERROR datanode.DataNode: Initialization failed for Block pool BP-1 Datanode denied communication with namenode because hostname cannot be resolved (ip=192.0.2.7, hostname=192.0.2.7)";
    expect(readLogAdvice(hdfs, line)).toMatch(/DNS/);
  });

  it("a reboot empties /tmp, where the only NameNode kept its metadata", () => {
    const cluster = editCase(hdfs, "healthy", (raw) => raw.replaceAll("h2:8020", "h1:8020"))
      .keep(/^h1:namenode|datanode/)
      .set(/./, { nameNodeId: "", journalNodes: "", nameDirectories: "/tmp/hadoop-hdfs/dfs/name" })
      .forget(/./);
    expect(listFindingLevels(cluster.assess())).toContain("watch hdfs/MetadataInTmp");
    const folder = mkdtempSync(join(tmpdir(), "name-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const { script } = hdfs.open((opened: UntypedValue) => {
      const { memberConfig } = replayCase(opened, "healthy").find((one) => one.memberConfig.member === "h1:namenode")!;
      const settings = { ...memberConfig.settings, nameDirectories: `${folder}/hadoop-hdfs/dfs/name` };
      return opened.reading.probes({ ...memberConfig, settings }).image.ask;
    });
    const answer = execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" });
    const lost = cluster
      .kill(/namenode/)
      .answer(/namenode/, "image", answer)
      .assess();
    const seen = readOverview(lost);
    expect(seen).toMatchObject({ level: "critical", remedy: expect.stringContaining("Do not format") });
    expect(listFindingLevels(lost)).toContain("degraded hdfs/NoImage");
  });

  it("the NameNode exits again and again, because JournalNodes that are running answer too slowly", () => {
    const line = "FATAL namenode.FSEditLog: Error: flush failed for required journal (JournalAndStream(mgr=QJM to [";
    expect(readLogAdvice(hdfs, line)).toMatch(/If they are running/);
  });
});

describe("YARN", () => {
  const editNodes = (edit: (nodes: UntypedValue[]) => unknown) =>
    editCase(yarn, "healthy", (raw, probe) =>
      probe === "resourceManager"
        ? editNested(raw, "LiveNodeManagers", edit)
        : raw.replace(/(?<="startedOn":)\d+/, (time) => String(Number(time) - hourMs)),
    );

  it("no job runs after a data migration, because every NodeManager's disks are over 90% full", async () => {
    const report = { State: "UNHEALTHY", HealthReport: "12/12 local-dirs are bad: /hadoop1/yarn/nm" };
    const cluster = editNodes((nodes) => nodes.map((one) => ({ ...one, ...report })));
    const seen = readOverview(cluster.assess());
    expect(seen.level).toBe("critical");
    expect(await readCauses(yarn, cluster, "yarn/NodeManagerUnhealthy")).toMatch(/hadoop1\/yarn\/nm.*90% full/);
    expect(seen.remedy).not.toMatch(/Start the NodeManagers/);
  });

  it("a NodeManager runs but never registers, because it looks for the ResourceManager at 0.0.0.0:8031", async () => {
    const cluster = editNodes((nodes) => nodes.filter(({ HostName }) => HostName !== "y3"))
      .answer(/y3/, "follows", "read 28\n")
      .age(/./, hourMs);
    const seen = readOverview(cluster.assess());
    expect(seen).toMatchObject({ level: "degraded", headline: expect.stringContaining("y3:nodemanager") });
    const respond = ({ kind }) => (kind === "run" ? "\n" : undefined);
    const causes = await readCauses(yarn, cluster, "yarn/NodeManagerNotRegistered", { respond });
    expect(causes).toMatch(/0\.0\.0\.0:8031.*yarn\.resourcemanager\.hostname/);
    const line = "INFO org.apache.hadoop.ipc.Client: Retrying connect to server: 0.0.0.0/0.0.0.0:8031. Already tried 6";
    expect(readLogAdvice(yarn, line)).toContain("yarn.resourcemanager.hostname");
  });

  it("applications stay ACCEPTED on an idle cluster, because of the limit on ApplicationMasters", () => {
    const diagnostics =
      "[Tue Jan 12 14:08:19 +0800 2021] Application is added to the scheduler and is not yet activated. Queue's AM resource limit exceeded.  Details : AM Partition = <DEFAULT_PARTITION>";
    const app = {
      id: "application_1_0002",
      name: "etl",
      queue: "default",
      elapsedTime: hourMs,
      launchTime: 0,
      diagnostics,
    };
    const answer = `HTTP/1.1 200 OK\n\n${JSON.stringify({ apps: { app: [app] } })}`;
    expect(
      readOverview(
        editCase(yarn, "healthy")
          .answer(/y1:resource/, "waiting", answer)
          .assess(),
      ),
    ).toMatchObject({
      level: "degraded",
      headline: expect.stringContaining("AM resource limit exceeded"),
      remedy: expect.stringContaining("maximum-am-resource-percent"),
    });
  });

  it("the ResourceManager cannot start, because HDFS has lost a block of its state store", () => {
    const line = "ERROR resourcemanager.ResourceManager: Failed to load/recover state";
    expect(readLogAdvice(yarn, line)).toMatch(/state store/);
  });
});
