import { expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

const psql = (sql) => `cd / && runuser -u postgres -- psql -XAt <<'SQL'\n${sql}\nSQL`;
const listNewErrors = ({ findings }) => findings.filter(({ code }) => code === "logs/NewError");

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "live: postgresql / new-log-error: a damaged page that only the log shows is found after a rotation, and ends by itself",
  { timeout: 600_000 },
  async () => {
    const { lab, console: app } = await startDedicatedCluster("postgresql", { watch: true });
    const { clusterId } = await app.read();
    const listPatterns = async () => (await app.ask("log-patterns:read", { clusterId, periodMs: 3_600_000 })).patterns;
    // A pattern is usual only once the first look has been stored.
    await expect
      .poll(async () => (await listPatterns()).map(({ novelty }) => novelty), { timeout: 60_000, interval: 2_000 })
      .toContain("usual");

    const file = await lab.run("p1", psql("create table t (i int); select pg_relation_filepath('t')"));
    await lab.run(
      "p1",
      `head -c 8192 /dev/zero | tr '\\0' x > /var/lib/postgresql/15/main/${file.trim().split("\n").at(-1)}
      log=/var/log/postgresql/postgresql-15-main.log; cp $log $log.1; : > $log
      systemd-run -q --unit reader --uid postgres sh -c 'while sleep 6; do psql -c "table t"; psql -c "select 1/0"; done'`,
    );
    const found = await app.until((now) => listNewErrors(now).some(({ level }) => level === "degraded"), 200_000);
    expect(listNewErrors(found)).toMatchObject([{ facts: { member: "p1", pattern: "postgresql/log.corruption" } }]);
    // The standbys' starts come before all other patterns.
    expect((await listPatterns()).filter(({ event }) => event === null).slice(0, 2)).toMatchObject([
      { novelty: "new", kind: "error", template: "invalid page in block <*> of relation <*>" },
      { novelty: "new", kind: "client-error", template: "division by zero" },
    ]);

    await app.restart();
    expect(listNewErrors(await app.read())).toHaveLength(1);
    await lab.run("p1", psql("drop table t"));
    await app.until((now) => listNewErrors(now).length === 0, 260_000);
  },
);
