import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { listLostReplicas } from "../../../../main/engines/kafka/model/directories";
import { createDiskInspectionProbe, parseLogDirectoryDiskStates } from "../../../../main/engines/kafka/reading/on-disk";
import { createKafkaProbes, type KafkaProbes } from "../../../../main/engines/kafka/reading/probes";
import { restoreLogDirectories } from "../../../../main/engines/kafka/recovery/restore-directories";
import { kafkaSettings, type KafkaMemberConfig } from "../../../../main/engines/kafka/settings";
import { findServer, buildKafkaSnapshot, type KafkaSnapshot } from "../../../../main/engines/kafka/snapshot";
import { getMetricNumber } from "../../../../main/engines/shared/views/metric-values";
import { assessAltered } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof kafkaSettings, KafkaProbes>[];
const parts = { id: "kafka", settings: kafkaSettings, reading: { probes: createKafkaProbes } };
const failed = "/var/lib/kafka/b";

/** Modifies a broker's response to report an offline log directory. */
const givenUp: ResponseModifier = (raw, probe, member) => {
  if (probe !== "directories" || member !== "k3") return raw;
  const reported = JSON.parse(raw) as { readonly results: readonly { readonly logDir: string }[] };
  const results = reported.results.map((one) =>
    one.logDir === failed ? { errorCode: 56, logDir: failed, topics: [], totalBytes: -1, usableBytes: -1 } : one,
  );
  return JSON.stringify({ ...reported, results });
};

const cluster = "ZXZlbmtlZWwta2Fma2EtMQ";
const works = `directory formatted cluster=${cluster} node=3 mount= /var/lib/kafka/a`;

/** Builds a snapshot with the given directory state on the disk of k3. */
function seen(onDisk: string): KafkaSnapshot {
  const members: Members = replayCase(
    parts as unknown as Engine<typeof kafkaSettings, KafkaProbes, unknown>,
    "healthy",
    givenUp,
  );
  const value = parseLogDirectoryDiskStates(`${works}\n${onDisk}`);
  return buildKafkaSnapshot(
    members.map(({ readings, ...one }) => ({
      ...one,
      readings: { ...readings, onDisk: { kind: "value", value, evidence: readings.onDisk.evidence } },
    })),
  );
}

const settingsWith = (logDirectories: string): KafkaMemberConfig["settings"] => ({
  ...(Object.fromEntries(
    Object.entries(kafkaSettings).map(([name, field]) => [name, field.default]),
  ) as KafkaMemberConfig["settings"]),
  logDirectories,
});

const planned = (onDisk: string) => restoreLogDirectories.plan(seen(onDisk), "k3");

describe("an offline log directory", () => {
  it("is assumed to hold the broker's replicas that are in none of its other directories", () => {
    const snapshot = seen(works);
    const k3 = findServer(snapshot, "k3");
    const kept =
      k3?.directories.kind === "value" ? k3.directories.value.flatMap(({ sizes }) => [...sizes.values()]) : [];
    const held = snapshot.partitions.filter(({ replicas }) => replicas.includes(3)).length;
    const lost = k3 === null ? null : listLostReplicas(snapshot, k3);
    expect(lost).toHaveLength(held - kept.reduce((sum, own) => sum + own.size, 0));
    expect(lost?.length).toBeGreaterThan(0);
  });

  it("is tested before the broker restarts, and is formatted if its disk was replaced", () => {
    const titles = (onDisk: string) => planned(onDisk).steps.map(({ title }) => title.code);
    const restart = ["kafka/step.stop", "kafka/step.start"];
    expect(titles(`directory formatted cluster=${cluster} node=3 mount= ${failed}`)).toEqual([
      "kafka/step.try-directory",
      ...restart,
    ]);
    expect(titles(`directory nothing cluster= node= mount= ${failed}`)).toEqual(["kafka/step.format", ...restart]);
  });

  it("does not lead to a restart if the broker would fail to start or would fill another disk", () => {
    const refused: Readonly<Record<string, string>> = {
      "directory closed cluster= node= mount=": "kafka/directory-closed",
      "directory lost+found cluster= node= mount=": "kafka/lost-found",
      "directory files cluster= node= mount=": "kafka/directory-strange",
      "directory nothing cluster= node= mount=/var/lib/kafka": "kafka/directory-not-mounted",
      [`directory formatted cluster=${cluster} node=2 mount=`]: "kafka/directory-of-another",
      "directory formatted cluster=other node=3 mount=": "kafka/directory-of-another",
    };
    for (const [onDisk, code] of Object.entries(refused)) {
      const { steps, blockers } = planned(`${onDisk} ${failed}`);
      expect([steps, blockers?.map((one) => one.code)]).toEqual([[], [code]]);
    }
    expect(planned(works).blockers).toMatchObject([{ code: "kafka/directory-unknown" }]);
  });

  it("has its state read correctly from the host's file system", () => {
    const root = mkdtempSync(join(tmpdir(), "evenkeel-directories-"));
    const names = ["whole", "with space", "half", "new disk", "missing"];
    const paths = names.map((name) => join(root, name));
    try {
      for (const one of paths.slice(0, 4)) mkdirSync(one);
      writeFileSync(join(root, "whole/meta.properties"), `version=1\ncluster.id=${cluster}\nnode.id=3\n`);
      writeFileSync(join(root, "half/meta.properties"), "");
      writeFileSync(join(root, "with space/.lock"), "");
      mkdirSync(join(root, "new disk/lost+found"));
      const { ask } = createDiskInspectionProbe({ member: "k3", node: "k3", settings: settingsWith(paths.join(",")) });
      if (ask.kind !== "run") throw new Error("not run as Kafka's account");
      const [command, ...words] = ask.command.argv;
      const reported = parseLogDirectoryDiskStates(
        execFileSync(command, words, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] }),
      );
      expect(reported.map(({ path, holds }) => [path, holds])).toEqual([
        [paths[0], "formatted"],
        [paths[1], "nothing"],
        [paths[2], "files"],
        [paths[3], "lost+found"],
        [paths[4], "closed"],
      ]);
      expect(reported[0]).toMatchObject({ clusterId: cluster, nodeId: "3", missingMount: null });
    } finally {
      rmSync(root, { recursive: true });
    }
  });
});

it("gives the same replica totals by log directory, rack and broker, and the same leader totals by rack", () => {
  const { balances } = assessAltered("kafka", "healthy", (raw) => raw);
  const sumOf = (measure: string): number =>
    (balances.find((one) => one.measure === `kafka/balance.${measure}`)?.shares ?? []).reduce(
      (sum, { amount }) => sum + (getMetricNumber(amount) ?? NaN),
      0,
    );
  expect(sumOf("leaders")).toBeGreaterThan(0);
  expect(["directory-replicas", "rack-replicas", "rack-leaders"].map(sumOf)).toEqual(
    ["replicas", "replicas", "leaders"].map(sumOf),
  );
});
