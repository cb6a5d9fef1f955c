import { expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings as zookeeperFindings } from "../../../../main/engines/zookeeper/health/findings";
import { createZookeeperProbes, type ZookeeperProbes } from "../../../../main/engines/zookeeper/reading/probes";
import { restartServer } from "../../../../main/engines/zookeeper/recovery/restart";
import type { EnsembleMembership } from "../../../../main/engines/zookeeper/reading/server-lines";
import { zookeeperSettings } from "../../../../main/engines/zookeeper/settings";
import { buildEnsembleSnapshot, type EnsembleSnapshot } from "../../../../main/engines/zookeeper/snapshot";
import type { Reading } from "../../../../main/remote/probe/probe";
import { assessAltered, listFindingCodes, listOfferedActions as offeredBy } from "../../../support/altered";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof zookeeperSettings, ZookeeperProbes>[];
const parts = { id: "zookeeper", settings: zookeeperSettings, reading: { probes: createZookeeperProbes } };
const healthy: Members = replayCase(
  parts as unknown as Engine<typeof zookeeperSettings, ZookeeperProbes, unknown>,
  "healthy",
);

function withValue<T>(reading: Reading<T>, change: (value: T) => T): Reading<T> {
  return reading.kind === "value" ? { ...reading, value: change(reading.value) } : reading;
}

const offered = (snapshot: EnsembleSnapshot): readonly string[] =>
  restartServer.targets(snapshot).flatMap(({ target, blockers }) => (blockers.length === 0 ? [target] : []));

it("reports the server whose running server list differs from the majority's, and offers to restart only that one", () => {
  const withoutThird = (list: EnsembleMembership): EnsembleMembership => ({
    ...list,
    servers: list.servers.filter(({ id }) => id !== 3),
  });
  const snapshot = buildEnsembleSnapshot(
    healthy.map((one) =>
      one.memberConfig.member === "z1"
        ? { ...one, readings: { ...one.readings, conf: withValue(one.readings.conf, withoutThird) } }
        : one,
    ),
  );
  expect(snapshot.listed?.servers).toHaveLength(3);
  const found = listRules(zookeeperFindings).flatMap((rule) =>
    rule.find(snapshot).map(({ facts }) => [rule.code, facts["members"]]),
  );
  expect(found).toEqual([["zookeeper/ServerListsDiffer", "z1"]]);
  expect(offered(snapshot)).toEqual(["z1"]);
});

it("restarts a standalone server without requiring a quorum", () => {
  const alone = <T extends EnsembleMembership | { readonly servers: readonly unknown[] }>(list: T): T => ({
    ...list,
    servers: [],
  });
  const snapshot = buildEnsembleSnapshot(
    healthy.slice(0, 1).map((one) => {
      const { mntr, srvr, conf, votingView, disk } = one.readings;
      const readings = {
        ...one.readings,
        mntr: withValue(mntr, (value) => ({ ...value, state: "standalone" })),
        srvr: withValue(srvr, (value) => ({ ...value, mode: "standalone" })),
        conf: withValue(conf, alone),
        votingView: withValue(votingView, alone),
        disk: withValue(disk, alone),
      };
      return { ...one, readings };
    }),
  );
  expect(offered(snapshot)).toEqual(["z1"]);
  const { steps, warnings } = restartServer.plan(snapshot, "z1");
  expect(steps[0]?.preconditions).toEqual([]);
  expect(warnings.map(({ code }) => code)).toEqual(["zookeeper/warning.nobody-serves"]);
});

it("checks servers that do not report their peers, as in version 3.4, by their files", () => {
  const reported = assessAltered("zookeeper", "healthy", (raw, probe) => {
    if (probe === "conf") return raw.replace(/^membership:[\s\S]*/m, "");
    return ["monitor", "leader", "votingView", "lastSnapshot"].includes(probe) ? "HTTP/1.1 404 Not Found\r\n\r\n" : raw;
  });
  expect(listFindingCodes(reported)).toEqual([]);
  expect(reported.level).toBe("ok");
  expect(offeredBy(reported)).toContain("zookeeper/rolling-restart all");
});

it("reports a snapshot as old only if many transactions followed it", () => {
  const reported = (zxid: string): readonly string[] =>
    listFindingCodes(
      assessAltered("zookeeper", "healthy", (raw, probe) => {
        if (probe === "lastSnapshot") return raw.replace(/"timestamp" : \d+/, '"timestamp" : 1794749227');
        return probe === "srvr" ? raw.replace("Zxid: 0x0", `Zxid: ${zxid}`) : raw;
      }),
    );
  expect(reported("0x100")).toEqual([]);
  expect(reported("0x200000")).toContain("zookeeper/SnapshotOld");
});

it("does not start a server whose myid belongs to another server", () => {
  const reported = assessAltered("zookeeper", "healthy", (raw, probe, member) =>
    probe === "disk" && member === "z2" ? raw.replace("myid 2", "myid 1") : raw,
  );
  expect(listFindingCodes(reported)).toContain("zookeeper/ServerIdTwice");
  expect(offeredBy(reported).filter((one) => /restart|resync/.test(one))).toEqual([]);
});
