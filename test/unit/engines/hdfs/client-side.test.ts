import { describe, expect, it } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { dataPortsProbe } from "../../../../main/engines/hdfs/reading/data-ports";
import { createDirectoryUseProbe } from "../../../../main/engines/hdfs/reading/directories";
import { findActiveNameNode } from "../../../../main/engines/hdfs/snapshot";
import { formatTranscriptSection } from "../../../../main/remote/probe/parse/series";
import { editCase, listFindingLevels } from "../../../support/field-cases";
import { answerSeries, editBody, pollTwice, toHttp } from "../../../support/two-polls";

const { memberConfig, answer } = findActiveNameNode(editCase(hdfs, "healthy").snapshot());

const addCalls = (calls) => (raw, poll) =>
  editBody(raw, ({ beans }) => {
    const fields = Object.entries(calls).flatMap(([name, count]) => [
      [`${name}NumOps`, count * poll],
      [`${name}AvgTime`, 2],
    ]);
    beans.push({ name: "Hadoop:service=NameNode,name=RpcDetailedActivityForPort9000", ...Object.fromEntries(fields) });
  });

it("counts only the calls of clients, and a denied one as an error", () => {
  const nameNode = addCalls({
    Rename2: 30,
    AccessControlException: 10,
    StandbyException: 5,
    SendHeartbeat: 9,
    MonitorHealth: 9,
  });
  expect(pollTwice(hdfs, "healthy", { nameNode }).counters).toEqual({
    requests: 40,
    busyMs: 60,
    failures: [{ kind: "AccessControlException", count: 10 }],
    isRecent: true,
  });
});

describe("directories", () => {
  const serve =
    (listChildren, quota = {}) =>
    (request) => {
      const [, path, operation] = /^\/webhdfs\/v1(.*)\?op=(\w+)/.exec(request) ?? [];
      if (path === undefined)
        return toHttp({ property: { key: "dfs.namenode.fs-limits.max-directory-items", value: "1048576" } });
      if (operation === "GETSERVERDEFAULTS")
        return toHttp({ FsServerDefaults: { blockSize: 128 << 20, replication: 3 } });
      if (operation !== "LISTSTATUS_BATCH")
        return toHttp({
          ContentSummary: { directoryCount: 1, fileCount: 99, quota: -1, spaceConsumed: 0, spaceQuota: -1, ...quota },
        });
      const FileStatus = listChildren(path).map(([pathSuffix, childrenNum]) => ({
        pathSuffix,
        childrenNum,
        type: "DIRECTORY",
      }));
      return toHttp({ DirectoryListing: { partialListing: { FileStatuses: { FileStatus } } } });
    };
  const read = (respond, { files = 100, earlier = new Map() } = {}) =>
    answerSeries(
      createDirectoryUseProbe(memberConfig),
      { nameNode: { ...answer, value: { ...answer.value, files } } },
      respond,
      earlier,
    );
  const oneDirectory = (items) => (path) => (path === "/" ? [["my data", items]] : []);

  it.each([
    ["a full name quota", 99, { quota: 100 }, {}, "watch", "hdfs dfsadmin -setQuota 200 '/my data'"],
    [
      "a name quota that refuses calls",
      99,
      { quota: 100 },
      { NSQuotaExceededException: 3 },
      "degraded",
      "hdfs dfsadmin -setQuota 200 '/my data'",
    ],
    [
      "a space quota below one block",
      0,
      { spaceQuota: 100 << 20 },
      {},
      "watch",
      "hdfs dfsadmin -setSpaceQuota 805306368 '/my data'",
    ],
    ["a full directory", 1_048_576, {}, {}, "degraded", undefined],
  ])("show %s", async (_name, items, quota, calls, level, command) => {
    const { responses } = await read(serve(oneDirectory(items), quota));
    const directoryUse = () => [...responses.values()].map(formatTranscriptSection).join("");
    const seen = pollTwice(hdfs, "healthy", { directoryUse, nameNode: addCalls(calls) }).assess();
    expect(listFindingLevels(seen)).toEqual([`${level} limit/Reached`]);
    expect(seen.findings[0].facts.command).toBe(command);
  });

  it("are read again only near a limit", async () => {
    const respond = serve(oneDirectory(99), { quota: 100 });
    const { paths } = await read(respond, { earlier: (await read(respond)).responses });
    expect(paths).toEqual(["/webhdfs/v1/my%20data?op=GETCONTENTSUMMARY&user.name=hdfs"]);
  });

  it("cost a bounded number of requests, and no count of a large tree", async () => {
    const endless = serve(() => Array.from({ length: 1_000 }, (_, at) => [`d${at}`, 1_000]));
    expect((await read(endless)).paths).toHaveLength(2 + 20 + 60);
    expect((await read(endless, { files: 1e8 })).paths).toHaveLength(2 + 20);
  });
});

describe("data ports", () => {
  const formatOutcomes = (blockedCount) =>
    answer.value.dataNodes
      .map(({ address }, at) => `${address} ${at < blockedCount ? "unanswered" : "connected"}\n`)
      .join("");

  it("are not tested until a client has given up a block", () => {
    const after = findActiveNameNode(pollTwice(hdfs, "healthy", { nameNode: addCalls({ AbandonBlock: 1 }) }).snapshot);
    expect([answer, after.answer].map((nameNode) => dataPortsProbe.isNeeded({ nameNode }))).toEqual([false, true]);
  });

  it("are one problem, although the DataNodes cannot reach each other either", () => {
    const subject = { kind: "member", member: "h1:datanode" };
    const { findings } = editCase(hdfs, "healthy")
      .age(/datanode/, 600_000)
      .answer(/namenode/, "dataPorts", formatOutcomes(3))
      .persist(/namenode/, "dataPorts", 20_000)
      .assess([
        { code: "access/PortUnreachable", level: "critical", subject, facts: {}, evidence: [], explainedBy: null },
      ]);
    expect(findings.map(({ code, explainedBy }) => [code, explainedBy])).toEqual([
      ["hdfs/DataPortBlocked", null],
      ["access/PortUnreachable", "hdfs/DataPortBlocked"],
    ]);
  });

  it.each([
    [3, 3, 600_000, ["critical hdfs/DataPortBlocked"]],
    [1, 1, 600_000, ["degraded hdfs/DataPortBlocked"]],
    [0, 1, 600_000, []],
    [1, 1, 20_000, []],
  ])("of which %d and then %d are blocked, %d ms after the start", (before, now, ageMs, findings) => {
    const cluster = editCase(hdfs, "healthy")
      .age(/datanode/, ageMs)
      .answer(/namenode/, "dataPorts", formatOutcomes(before))
      .persist(/namenode/, "dataPorts", 20_000)
      .answer(/namenode/, "dataPorts", formatOutcomes(now));
    expect(listFindingLevels(cluster.assess())).toEqual(findings);
  });
});
