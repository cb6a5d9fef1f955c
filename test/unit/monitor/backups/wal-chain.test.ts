import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { parseListing } from "../../../../main/monitor/backups/listing";
import { buildWalChain, parseLsn, walRunsFunction, type WalPosition } from "../../../../main/monitor/backups/wal-chain";

/** Expands `2/1/FF` to the name of that timeline's segment. */
const toName = (short: string): string => short.replace(/([0-9A-F]+)\/?/g, (_, part: string) => part.padStart(8, "0"));

/** Each file was archived one second after the one before it. */
function judge(files: string, server: Partial<WalPosition>, start = "0/FE000028") {
  const input = files
    .split(" ")
    .map((file, at) => `${toName(file)} ${at + 1}\n`)
    .join("");
  const runs = execFileSync("/bin/sh", ["-c", `${walRunsFunction}\nwal_runs`], { input, encoding: "utf8" });
  const primary = {
    systemId: "1",
    timeline: 1,
    segmentBytes: 2 ** 24,
    writeBytes: 0,
    lastArchived: null,
    switches: [],
    ...server,
  };
  return buildWalChain(parseListing(`now\t10\n${runs}end`), primary).judge({
    timeline: 1,
    startBytes: parseLsn(start),
    endBytes: parseLsn(start) + 200,
  });
}

const promoted = { timeline: 2, switches: [{ timeline: 1, endBytes: parseLsn("0/FF000100") }] };

describe.skipIf(process.platform !== "linux")("the WAL after a backup", () => {
  it.each([
    ["continues in the next 4 GiB", "1/0/FE 1/0/FF 1/1/0", {}, null, 3],
    ["has fewer names with larger segments", "1/0/3F 1/1/0", { segmentBytes: 2 ** 26 }, null, 2],
    ["ends at a gap", "1/0/FE 1/1/0", {}, "1/0/FF", 1],
    ["is not affected by a gap before the backup", "1/0/F0 1/0/FE", {}, null, 2],
    ["lacks what the primary calls archived", "1/0/FE", { lastArchived: toName("1/0/FF") }, "1/0/FF", 1],
    ["follows a promotion", "1/0/FE 1/0/FF.partial 2.history 2/0/FF", promoted, null, 4],
    ["follows it without the primary's history", "1/0/FE 2.history 2/0/FF", { ...promoted, switches: null }, null, 3],
    ["needs the history file", "1/0/FE 2/0/FF", promoted, "2.history", 1],
  ] as const)("%s", (_title, files, server, missing, second) => {
    expect(judge(files, server)).toMatchObject({
      state: "usable",
      missing: missing && toName(missing),
      reachedAt: second * 1_000,
    });
  });

  it("does not help a backup that ended after the fork, or lacks its own segment", () => {
    expect(judge("1/1/0 2.history 2/0/FF 2/1/0", promoted, "1/28").state).toBe("diverged");
    expect(judge("1/0/FE.partial 1/0/FF", {}).state).toBe("broken");
  });
});

it("follows the archive's newest timeline when no server responds, but not one that was stray", () => {
  const listing = parseListing(
    "now\t10\nwal\t000000010000000000000001\t000000010000000000000002\t5\nhistory\t00000002\nend",
  );
  expect(buildWalChain(listing, null)).toMatchObject({ lastTimeline: 2, strayTimeline: null });
  expect(buildWalChain(listing, null, 2)).toMatchObject({ lastTimeline: 1, strayTimeline: 2 });
});
