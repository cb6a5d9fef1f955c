import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import {
  createZookeeperProbes,
  type ZookeeperOnDiskState,
  type ZookeeperProbes,
} from "../../../../main/engines/zookeeper/reading/probes";
import { restartServer } from "../../../../main/engines/zookeeper/recovery/restart";
import { resyncServer } from "../../../../main/engines/zookeeper/recovery/resync";
import { zookeeperSettings, type ZookeeperMemberConfig } from "../../../../main/engines/zookeeper/settings";
import { buildEnsembleSnapshot, type EnsembleSnapshot } from "../../../../main/engines/zookeeper/snapshot";
import { replayCase } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof zookeeperSettings, ZookeeperProbes>[];

const parts = { id: "zookeeper", settings: zookeeperSettings, reading: { probes: createZookeeperProbes } };
const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);

/**
 * Returns the recording of a dead server, with a currently running server removed from its configured list and the
 * list's version changed.
 */
function behind(listVersion: number | null): EnsembleSnapshot {
  const members: Members = replayCase(
    parts as unknown as Engine<typeof zookeeperSettings, ZookeeperProbes, unknown>,
    "leader-killed",
  );
  const dead = buildEnsembleSnapshot(members).servers.find(({ memberState }) => memberState.kind === "stopped")?.member;
  return buildEnsembleSnapshot(
    members.map((one) => {
      const { disk } = one.readings;
      if (one.memberConfig.member !== dead || disk.kind !== "value") return one;
      const older: ZookeeperOnDiskState = { ...disk.value, servers: disk.value.servers.slice(1), listVersion };
      return { ...one, readings: { ...one.readings, disk: { ...disk, value: older } } };
    }),
  );
}

function restartOf(snapshot: EnsembleSnapshot): { readonly objections: unknown; readonly warnings: unknown } {
  const dead = snapshot.servers.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
  const target = restartServer.targets(snapshot).find((one) => one.target === dead);
  return {
    objections: codes(target?.blockers ?? []),
    warnings: codes(restartServer.plan(snapshot, dead).warnings),
  };
}

describe("starting a server that was down while the server list changed", () => {
  const running = 0x100000000;

  it("is refused if its list is static, or is not older than the running configuration", () => {
    for (const version of [null, running, running + 1])
      expect(restartOf(behind(version)).objections).toEqual(["zookeeper/files-differ"]);
  });

  it("is planned with a warning if its dynamic list is older, because it gets the newer list on joining", () => {
    expect(restartOf(behind(0))).toEqual({ objections: [], warnings: ["zookeeper/warning.configuration-outdated"] });
  });

  it("also warns if the server is resynced", () => {
    const snapshot = behind(0);
    const dead = snapshot.servers.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
    expect(codes(resyncServer.targets(snapshot).find(({ target }) => target === dead)?.blockers ?? [])).toEqual([]);
    expect(codes(resyncServer.plan(snapshot, dead).warnings)).toContain("zookeeper/warning.configuration-outdated");
  });
});

describe("the server list's version, read from real configuration files", () => {
  const folder = mkdtempSync(join(tmpdir(), "evenkeel-list-"));
  afterAll(() => rmSync(folder, { recursive: true }));

  /** Writes the files in the layout of the lab's ZooKeeper 3.8 and probes them. */
  function asked(dynamicName: string | null): ZookeeperOnDiskState {
    const configFile = join(folder, "zoo.cfg");
    const dataDirectory = join(folder, "data");
    mkdirSync(dataDirectory, { recursive: true });
    const list = "server.1=10.77.0.51:2888:3888:participant;0.0.0.0:2181\n";
    if (dynamicName !== null) writeFileSync(join(folder, dynamicName), list);
    writeFileSync(
      configFile,
      `initLimit=10\n${dynamicName === null ? list : `dynamicConfigFile=${join(folder, dynamicName)}\n`}`,
    );
    const standards = Object.fromEntries(Object.entries(zookeeperSettings).map(([key, field]) => [key, field.default]));
    const memberConfig = {
      member: "z1",
      node: "z1",
      settings: { ...standards, configFile, dataDirectory },
    } as ZookeeperMemberConfig;
    const { ask, parse } = createZookeeperProbes(memberConfig).disk;
    if (ask.kind !== "read") throw new Error("it is not asked by a script");
    return parse(execFileSync("/bin/sh", ["-c", ask.script], { encoding: "utf8" }));
  }

  it("is the suffix of the dynamic file's name, or zero if there is no suffix", () => {
    expect(asked("zoo.cfg.dynamic.100000000").listVersion).toBe(0x100000000);
    expect(asked("zoo.cfg.dynamic").listVersion).toBe(0);
    expect(asked("zoo.cfg.dynamic").servers.map(({ id }) => id)).toEqual([1]);
  });

  it("is null if the servers are listed in the static configuration", () => {
    expect(asked(null)).toMatchObject({ listVersion: null, servers: [{ id: 1 }] });
  });
});
