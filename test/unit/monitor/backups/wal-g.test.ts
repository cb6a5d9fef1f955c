import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { buildListingCommand, parseListing } from "../../../../main/monitor/backups/listing";
import { walGReader } from "../../../../main/monitor/backups/tools/wal-g";

const objects = {
  whole: ["part_001.tar.lz4", "pg_control.tar.lz4"],
  emptied: [],
  "without-control": ["part_001.tar.lz4"],
};

// Neither Debian nor conda-forge has WAL-G, so this stand-in prints the formats of its source.
it.skipIf(process.platform !== "linux")("a WAL-G backup whose archives are gone is not usable", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-wal-g-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const list = Object.keys(objects).map((name) => ({
    backup_name: name,
    wal_file_name: "000000010000000000000002",
    finish_time: "2025-03-01T02:00:07Z",
    start_lsn: 33554472,
    finish_lsn: 33554688,
  }));
  const stored = Object.entries(objects)
    .flatMap(([name, parts]) => [`${name}/metadata.json`, ...parts.map((part) => `${name}/tar_partitions/${part}`)])
    .map((path) => `obj  66018 2025-03-01 02:00:07.51 +0000 UTC ${path}`);
  const standIn = `#!/bin/sh
case $* in backup-list*) echo '${JSON.stringify(list)}';; 'st ls -r basebackups_005/') echo '${stored.join("\n")}';; esac`;
  writeFileSync(join(directory, "wal-g"), standIn, { mode: 0o755 });

  const source = { tool: "wal-g", node: "p1", location: "default", account: "", everyMs: 1 } as const;
  const options = { dataDirectory: "", segmentBytes: 0, inspectionSeconds: 3, deadlineSeconds: 60, inspected: [] };
  const [program, ...args] = buildListingCommand(walGReader, source, options).argv;
  const env = { PATH: `${directory}:${process.env.PATH}` };
  const listing = parseListing(execFileSync(program, args, { env, input: "", encoding: "utf8" }));
  expect(walGReader.parse(listing, source).map(({ state, detail }) => `${state} ${detail}`)).toEqual([
    "usable ",
    "truncated tar_partitions/part_*",
    "truncated tar_partitions/pg_control.tar",
  ]);
});
