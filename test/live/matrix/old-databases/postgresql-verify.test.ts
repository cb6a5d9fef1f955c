import { expect, it, onTestFinished } from "vitest";
import { openPageChunk } from "../../../../main/engines/postgresql/server/verify/table-chunks";
import { parseSqlRows } from "../../../../main/remote/probe/parse/rows";
import { startLab } from "../../../../tools/lab/start-lab";
import { needsLab } from "../../verify/helpers";

it(
  "live: postgresql / verify-data: a statement that sleeps hashes the same rows, in old and new versions",
  needsLab("blank"),
  async () => {
    const lab = await startLab("blank");
    onTestFinished(() => lab.stop());
    for (const version of [11, 12, 18]) {
      const run = (command: string) =>
        lab.run("a1", `cd /; runuser -u nobody -- /opt/builds/postgresql-${version}/bin/${command}`);
      const psql = (text: string) =>
        run(`psql -qAtX -h /tmp -d postgres -v ON_ERROR_STOP=1 <<'SQL'\nSET enable_seqscan = off; ${text}\nSQL\n`);
      const query = async (_member, text) => {
        const statement = `SELECT json_build_array(json_object_agg(key, value)) FROM (${text} OFFSET 0) q, json_each_text(row_to_json(q))`;
        expect(await psql(`EXPLAIN ${statement}`)).not.toContain("Seq Scan");
        return parseSqlRows("a row", await psql(statement))[0];
      };
      await lab.run("a1", "rm -rf /var/tmp/pg; install -d -o nobody /var/tmp/pg");
      await run("initdb --no-sync /var/tmp/pg");
      await run("pg_ctl start -D /var/tmp/pg -l /var/tmp/pg/log -o '-k /tmp'");
      // The columns have the names of the statement's own aliases.
      const oid =
        await psql(`CREATE TABLE s AS SELECT n, n AS start, n AS h, n AS line, n AS p, n AS s FROM generate_series(1, 20000) n;
        DELETE FROM s WHERE n BETWEEN 2000 AND 4000; SELECT 's'::regclass::oid`);
      const context = { io: { salt: 7 }, query, primary: "a1", versionNumber: version * 10_000, oid: Number(oid) };
      let cursor: string | null = null;
      let rowCount = 0;
      do {
        const chunk = await openPageChunk(context, cursor, 50, ["a1"]);
        const whole = await chunk.hash("a1", null);
        const paced = await chunk.hash("a1", { burstBytes: 3 * 8192, sleepMs: 1 });
        expect([whole.sleepCount, paced.value]).toEqual([0, whole.value]);
        if (chunk.next !== null) expect(paced.sleepCount).toBe(17);
        rowCount += Number.parseInt(paced.value);
        cursor = chunk.next;
      } while (cursor !== null);
      expect(rowCount).toBe(17_999);
      await run("pg_ctl stop -D /var/tmp/pg -m immediate");
    }
  },
);
