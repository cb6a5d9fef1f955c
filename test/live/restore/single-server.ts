import { expect, onTestFinished } from "vitest";
import { openLabConsole } from "../../../tools/lab/console";
import { openRestores } from "../../../tools/lab/restores";
import { startLab } from "../../../tools/lab/start-lab";
import { summarize } from "./support";

/**
 * Starts a single server of PostgreSQL by hand, takes a compressed base backup and a dump, and makes three mistakes.
 * Both backups must pass their test.
 */
export async function installSingleServer(version) {
  const node = "a1";
  const lab = await startLab("blank");
  onTestFinished(() => lab.stop());
  await lab.run(
    node,
    `install -d -o postgres /srv/pg; runuser -l postgres -c bash <<'END'
set -e; cd /srv/pg; mkdir wal; PATH=/opt/builds/postgresql-${version}/bin:$PATH; initdb -N --wal-segsize=4 data
printf '%s\\n' 'archive_mode = on' "archive_command = 'cp %p /srv/pg/wal/%f'" >>data/postgresql.conf; pg_ctl -D /srv/pg/data -l log start
for table in dropped deleted truncated; do psql -c "create table $table as select generate_series(1, 500) n"; done
pg_basebackup -c fast -Ft -z -D base-1; pg_dump -f 1.sql
for table in dropped deleted truncated; do psql -c "insert into $table values (0)"; done
psql -c 'drop table dropped; create table dropped (other text)' -c 'begin; savepoint s; delete from deleted; commit' -c 'truncate truncated' -c 'select pg_switch_wal()'
END`,
  );
  const console = openLabConsole(lab.sshConfigPath);
  onTestFinished(() => console.close());
  await console.findAndKeep(node, "postgresql");
  const restores = await openRestores(console);
  await restores.addSource({ tool: "wal-archive", node, location: "/srv/pg/wal", baseBackups: "/srv/pg/base-*" });
  await restores.addSource({ tool: "dump", node, location: "/srv/pg/*.sql" });
  for (const source of ["wal-archive", "dump"]) expect.soft(summarize(await restores.test({ source }))).toBe("passed");
  return { lab, restores };
}
