// The history that the first releases stored without traits or verdicts.
import { join } from "node:path";
import { expect, it } from "vitest";
import { migrateDataDirectory } from "../../../../main/base/migrations";
import { loadSqlite } from "../../../../main/base/store/sqlite-driver";
import { openFixture } from "./fixture";

function query(path, sql) {
  const database = new (loadSqlite().DatabaseSync)(path);
  try {
    return database.prepare(sql).all();
  } finally {
    database.close();
  }
}

it("gives every finding its traits and its cause, and every role its traits", async () => {
  const fixture = openFixture(2);
  const [{ clusterId, addedAt }] = fixture.readJson("inventory.json");
  const { ask } = await fixture.openCore();
  const events = (await ask("past:read", { clusterId, fromMs: addedAt, untilMs: Date.now() })).episodes.map(
    ({ told }) => told,
  );
  const findings = events.flatMap(({ finding }) => finding ?? []);
  expect(findings.filter(({ kind, traits, causedBy }) => [kind, traits, causedBy].includes(undefined))).toEqual([]);
  expect(findings).toContainEqual(expect.objectContaining({ kind: "stopped" }));
  expect(events).toContainEqual(expect.objectContaining({ role: "postgresql/role.primary", roleTraits: ["leads"] }));

  const { assessment } = await ask("cluster:then", { clusterId, atMs: Number(addedAt) + 5_000 });
  expect(assessment.members.flatMap(({ roleTraits }) => roleTraits)).toContain("replica");
  expect(assessment.traits["postgresql/figure.lagBytes"]).toContain("lag");
});

it("sums up the series of the servers, which was all that a key metric had", async () => {
  const { data } = openFixture(2);
  const path = join(data, "history.sqlite");
  query(path, "DELETE FROM step WHERE series IN (SELECT id FROM series WHERE name LIKE 'summary/%')");
  await migrateDataDirectory(data);
  const sumUp = (condition) =>
    query(
      path,
      `SELECT at, max(total / count) AS value FROM step JOIN series ON id = series WHERE ring = 2 AND ${condition} GROUP BY at`,
    );
  const servers = sumUp("name NOT LIKE 'summary/%' AND name LIKE '%figure.timeline%'");
  expect(servers[0].value).toBeGreaterThan(0);
  expect(sumUp("name LIKE 'summary/%figure.timeline%'")).toEqual(servers);
});

it("notes when each series of format 1 was last written, so that it can expire", async () => {
  const { data } = openFixture(1);
  await migrateDataDirectory(data);
  const [{ count, dated }] = query(
    join(data, "history.sqlite"),
    "SELECT count(*) AS count, count(newest) AS dated FROM series",
  );
  expect([count > 0, dated]).toEqual([true, count]);
});
