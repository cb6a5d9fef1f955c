import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { estimateIntervalMs, jobFunctions } from "../../../../main/monitor/backups/jobs";

describe.skipIf(process.platform !== "linux")("backup jobs in a crontab", () => {
  const commands: readonly (readonly [command: string, found: string])[] = [
    ["pgbackrest --type=diff --stanza main --repo=2 backup", "pgbackrest main:2 root"],
    ["sudo -iu postgres pgbackrest backup --stanza=db >/dev/null 2>&1", "pgbackrest db postgres"],
    ["pgbackrest --stanza=main expire", ""],
    ["[ -x /usr/bin/barman ] && /usr/bin/barman -q cron", ""],
    ["/usr/bin/barman -q backup --wait pg-1", "barman pg-1 root"],
    ["envdir /etc/wal-g.d/env wal-g backup-push $PGDATA", "wal-g /etc/wal-g.d/env root"],
    [
      "mysqldump -uroot -phunter2 -A 2>/var/log/e | gzip > $DIR/all-`date +\\%F`.sql.gz",
      "dump /srv/b/all-*.sql.gz root",
    ],
    ['su - postgres -c "pg_dumpall -f /srv/all.sql" >> /var/log/dump', "dump /srv/all.sql postgres"],
    ["mysqldump -p$PASSWORD shop | aws s3 cp - s3://bucket/shop", "dump  root"],
    [
      "xtrabackup --backup --password=hunter2 --stream=xbstream --target-dir=/tmp > /srv/x.xb",
      "xtrabackup /srv/x.xb root",
    ],
    ["/usr/bin/innobackupex --password=hunter2 --tmpdir /tmp /srv/x/ 2>/var/log/x", "xtrabackup /srv/x/* root"],
    ["innobackupex --no-timestamp $DIR/$(date +\\%F)", "xtrabackup /srv/b/* root"],
    ["innobackupex --stream=tar /tmp | gzip > /srv/x.tgz", "xtrabackup /srv/x.tgz root"],
    ["innobackupex --apply-log /srv/x", ""],
    ["cp /var/lib/redis/dump.rdb ${DIR}/dump-$(date +\\%s).rdb", "redis-snapshot /srv/b/dump-*.rdb root"],
    ["medusa backup-cluster --mode=full", "medusa default root"],
    ["hdfs dfsadmin -fetchImage /srv/images", "hdfs-image /srv/images root"],
    ["pg_basebackup -Ft -z -D /srv/base/$(date +\\%F)", "wal-archive /srv/base/* root"],
  ];

  it("names each job's tool, destination and account, and no password", () => {
    const lines = commands.map(([command], minute) => `${minute} 2 * * * root ${command}`);
    const input = ["DIR=/srv/b", "PASSWORD=hunter2", "#0 2 * * * root barman backup old", ...lines, ""].join("\n");
    const output = execFileSync("/bin/sh", ["-c", `${jobFunctions}\nread_crontab test | extract_jobs`], {
      input,
      encoding: "utf8",
    });
    expect(
      output
        .trim()
        .split("\n")
        .map((line) => line.split("\t").slice(1, 4).join(" ")),
    ).toEqual(commands.map(([, found]) => found).filter(Boolean));
    expect(output).not.toContain("hunter2");
  });
});

it.each([
  ["*/5 * * * *", 1],
  ["0 2,10 * * *", 16],
  ["30 2 * * mon-fri", 72],
  ["0 1 * * 7", 168],
  ["0 1 1 * *", 744],
  ["@daily", 24],
  ["timer *-*-* 00/6:00:00", 6],
  ["timer Mon..Sat *-*-* 02:00:00", 48],
  ["timer *-*-01 02:00:00 Asia/Shanghai", 744],
  ["timer weekly", 168],
  ["timer Sunday 02:00", 168],
  ["timer 02,14:30", 12],
  ["timer ", 24],
])("the longest pause of the schedule %s is %d hours", (schedule, hours) => {
  expect(estimateIntervalMs(schedule) / 3_600_000).toBe(hours);
});
