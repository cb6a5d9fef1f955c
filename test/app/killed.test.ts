// Kills the built command at random moments of a migration or a change.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, readdirSync, rmSync, watch } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { migrateDataDirectory } from "../../main/base/migrations";
import { verifyJournal } from "../../main/recovery/runner/journal/journal-segments";
import { loadSqlite } from "../../main/base/store/sqlite-driver";
import { readRecord } from "../../tools/lab/saved-state";
import { jsonReleases, openFixture } from "../unit/base/migrations/fixture";

const [directoryCount, roundsPerDirectory] = [25, 8];

/** Kills the command up to `withinMs` after its `afterCount`th change to the directory. */
async function runAndKill(data, words, afterCount, withinMs) {
  const child = spawn(process.execPath, ["out/main/cli.cjs", ...words, "--data", data]);
  let [changeCount, output] = [0, ""];
  const watcher = watch(data, () => {
    changeCount += 1;
    if (changeCount === afterCount) setTimeout(() => child.kill("SIGKILL"), Math.random() * withinMs);
  });
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  const [code] = await once(child, "close");
  watcher.close();
  return { code, output };
}

/** Opens a copy, so that the next round meets the directory as the kill has left it. */
async function readCopy({ work, data }) {
  const copy = join(work, "copy");
  rmSync(copy, { recursive: true, force: true });
  cpSync(data, copy, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  await migrateDataDirectory(copy);
  const history = new (loadSqlite().DatabaseSync)(join(copy, "history.sqlite"));
  const counts = history.prepare("SELECT (SELECT count(*) FROM step) AS steps, count(*) AS events FROM episode").get();
  history.close();
  const preferences = readRecord(copy, "preferences");
  const kept = {
    ...{ preferences, counts, inventory: readRecord(copy, "inventory"), hosts: readRecord(copy, "hosts") },
    journal: verifyJournal(join(copy, "journal.log"), null),
    changes: verifyJournal(join(copy, "changes.log"), null).kind,
    isDamaged: readdirSync(copy).includes("damaged"),
  };
  return { reason: readRecord(copy, "mutes")?.[0]?.reason, kept };
}

const kills = { migration: 0, change: 0 };

it.each([...Array(directoryCount).keys()])("loses nothing that it has confirmed, in directory %i", async (count) => {
  const fixture = openFixture(jsonReleases[count % jsonReleases.length]);
  const original = await readCopy(fixture);
  let known = original.reason;
  for (let round = 0; round < roundsPerDirectory; round += 1) {
    // A migration that is killed every time would leave no round for the changes.
    if (round === roundsPerDirectory / 2) await migrateDataDirectory(fixture.data);
    const names = readdirSync(fixture.data);
    const isMigrated = names.includes("state.sqlite") && !names.some((name) => name.startsWith("upgrade."));
    const wanted = `round ${round}`;
    // A migration makes up to about 90 changes in the directory, and a mute about 20.
    const afterCount = 1 + Math.floor(Math.random() * (isMigrated ? 20 : 60));
    const words = ["mute", "orders", "--reason", wanted];
    const { code, output } = await runAndKill(fixture.data, words, afterCount, Math.random() < 0.5 ? 0 : 30);
    if (code === null) kills[isMigrated ? "change" : "migration"] += 1;
    else expect([code, output]).toEqual([0, expect.stringContaining(wanted)]);

    const { reason, kept } = await readCopy(fixture);
    expect(kept).toEqual(original.kept);
    expect(output.includes(wanted) ? [wanted] : [known, wanted]).toContain(reason);
    known = reason;
  }
});

it("has been killed in migrations and in changes", () => {
  console.log(`${directoryCount * roundsPerDirectory} rounds, with these kills: ${JSON.stringify(kills)}`);
  expect([kills.migration > 0, kills.change > 0]).toEqual([true, true]);
});
