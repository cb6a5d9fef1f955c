import { describe, expect, it } from "vitest";
import { assessStartTrace, type StartSituation } from "../../../../main/engines/shared/start/next-start/assess-trace";
import { parseContainerDefinition, type StartFile } from "../../../../main/engines/shared/start/next-start/definitions";
import { traceStart } from "../../../../main/engines/shared/start/next-start/trace-start";
import { knownPrograms } from "../../../../tools/setup/all-engines";

interface Setup extends Partial<StartSituation> {
  readonly env?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  readonly tmpfs?: Readonly<Record<string, string>>;
}

function assess([path, ...args]: readonly string[], { env = [], files = {}, tmpfs = {}, ...rest }: Setup) {
  const definition = parseContainerDefinition(
    JSON.stringify([path, args, ["PGDATA=/pg/data", ...env], "", "db2", tmpfs, []]),
  )!;
  const situation = { node: "a2", name: "db", occasion: "start", stops: true, isOverridden: false, ...rest } as const;
  for (const read = new Map<string, StartFile>(); ;) {
    const trace = traceStart(definition, read, situation, knownPrograms);
    if (trace.wanted.length === 0) return assessStartTrace(trace, situation);
    for (const name of trace.wanted)
      read.set(name, name in files ? { kind: "text", text: files[name]! } : { kind: "absent" });
  }
}

/** Blockers are marked with `!`. */
const check = (argv: readonly string[], setup: Setup = {}): string =>
  assess(argv, setup)
    .map(({ code, isWarning }) => `${isWarning ? "" : "!"}${code.split(".")[1]}`)
    .join(" ");
const inline = (script: string): readonly string[] => ["bash", "-ec", script];
const leader = { role: "leader" } as const;
const follower = { role: "follower" } as const;
const clone = 'rm -rf "${PGDATA:?}"/*; until pg_basebackup -h 192.0.2.1 -D $PGDATA -R; do sleep 1; done';

describe("a command that deletes data", () => {
  it.each([
    clone,
    "cd $PGDATA && rm -r *",
    "find /pg/data -mindepth 1 ! -name lost+found -delete",
    'mv "$PGDATA" "$PGDATA.old"',
    'reset() { local dir=$1; gosu postgres rm -rf "$dir"; }; reset /pg',
    'for dir in /tmp/x "$PGDATA"; do rm -rf $dir/; done',
    "case $(hostname) in db1) ;; db*) su postgres -c 'rm -rf /pg/data/*';; esac",
    "[ -f $PGDATA/standby.signal ] || rm -rf $PGDATA",
    "[ -f /pg/absent ] || rm -rf $PGDATA",
    "if [ -d $PGDATA ]; then rm -rf $PGDATA; fi",
    "while true; do pg_isready && break; done; rm -rf $PGDATA",
    "rm -f /data/nodes.conf",
    "yes | hdfs namenode -format",
  ])("blocks the start of a leader: %s", (script) =>
    expect(check(inline(`${script}; exec postgres`), leader)).toMatch(/^!wipes/),
  );

  it.each([
    `if [ ! -s "$PGDATA/PG_VERSION" ]; then ${clone}; fi`,
    `if [[ -z "$(ls -A $PGDATA 2>/dev/null)" ]]; then ${clone}; fi`,
    `test -e $PGDATA/PG_VERSION && exec postgres; ${clone}`,
    `has_data() { [ -f $PGDATA/PG_VERSION ] && return 0; return 1; }; if ! has_data; then ${clone}; fi`,
    `if [ "\${RESET:-no}" = yes ]; then ${clone}; fi`,
    `[ -f /pg/copied ] || { ${clone}; }`,
    `unused() { ${clone}; }`,
    `# ${clone}\necho 'rm -rf /pg/data'`,
    `cat <<END\n${clone}\nEND\n:`,
    "rm -rf $PGDATA/postmaster.pid $PGDATA/lost+found /tmp/*",
    "find $PGDATA -name '*.log' -delete",
  ])("is not reported if it does not run or spares the data: %s", (script) =>
    expect(check(inline(`${script}; exec postgres`), { ...leader, files: { "/pg/copied": "" } })).toBe(""),
  );

  it.each<[Setup, string]>([
    [{ ...leader, occasion: "failover" }, "wipes follower"],
    [{ ...leader, occasion: "switchover" }, "!wipes follower"],
    [{ ...leader, isOverridden: true }, "wipes follower"],
    [{ ...follower, leaderHosts: ["192.0.2.1"] }, "wipes"],
    [{ ...follower, leaderHosts: ["192.0.2.2"] }, "!wipes other-source"],
    [{ ...follower, leaderHosts: [] }, "!wipes"],
    [{}, "!wipes"],
  ])("blocks only where it does harm: %j", (setup, expected) => expect(check(inline(clone), setup)).toBe(expected));

  it("under an open condition blocks only a leader", () => {
    const argv = inline("if pg_isready -h db1; then rm -rf $PGDATA; fi");
    expect([check(argv, leader), check(argv, follower)]).toEqual(["!may-wipe", "may-wipe"]);
  });

  it("is located in a sourced file, and is not quoted", () => {
    const files = {
      "/app/go.sh": '. "$(dirname "$0")/lib.sh"\nreset',
      "/app/lib.sh": "reset() {\n KEY=hunter2 rm -r $PGDATA\n}",
    };
    const results = assess(["/app/go.sh"], { files });
    expect(results[0]?.facts).toEqual({ node: "a2", name: "db", where: "/app/lib.sh:2" });
    expect(JSON.stringify(results)).not.toContain("hunter2");
  });
});

const bitnami = (name: string) => ["entrypoint", "run"].map((script) => `/opt/bitnami/scripts/${name}/${script}.sh`);
const byVariable = inline("rm -f $PGDATA/standby.signal; [ $ROLE = 1 ] || touch $PGDATA/standby.signal; exec postgres");
const replica = ["redis-server", "--replicaof", "kv1", "6379"];
const files = {
  "docker-entrypoint.sh":
    'case $1 in -*) set -- redis-server "$@";; esac\n[ "$(id -u)" != 0 ] || exec gosu redis "$0" "$@"\nexec "$@"',
  "/entrypoint.sh": '# Reads /docker-entrypoint-initdb.d\nmain() { exec "$@"; }\n_is_sourced || main "$@"',
  "/own.sh": "exec postgres",
  "/broken.sh": "if true; then 'x",
  "/endless.sh": "f() { f; f; }; f",
  "/own.py": "#!/usr/bin/python3\nprint(1)",
  "/template.conf": "port 6379",
};

it.each<[string, readonly string[], Setup, string]>([
  ["a primary by variable", byVariable, { ...follower, env: ["ROLE=1"] }, "!leader"],
  ["a standby by variable", byVariable, { ...leader, env: ["ROLE=2"] }, "!follower"],
  ["a variable that agrees", byVariable, { ...follower, env: ["ROLE=2"] }, ""],
  ["a role that is assigned later", replica, { ...leader, isAssignedAfterStart: true }, "follower"],
  ["--replicaof in a switchover", replica, { ...leader, occasion: "switchover" }, "follower"],
  ["--replicaof behind an official script", ["docker-entrypoint.sh", ...replica.slice(1)], leader, "!follower"],
  ["an official script", ["docker-entrypoint.sh", "redis-server", "/data/redis.conf"], follower, ""],
  ["an appended replicaof", inline("echo replicaof kv1 6379 >>/r.conf; redis-server /r.conf"), leader, "!follower"],
  ["a replaced file", inline("cp /template.conf /r.conf; redis-server /r.conf"), follower, "!leader"],
  ["a master that is looked up", inline("redis-server --replicaof $(ask-sentinel) 6379"), leader, ""],
  [
    "SQL in a document",
    inline("mysqld & mysql <<END\nCHANGE MASTER TO MASTER_HOST='db1';\nEND\nwait"),
    leader,
    "!follower",
  ],
  [
    "a copy that is retried for ever",
    inline("until pg_basebackup -D $PGDATA; do sleep 1; done; postgres"),
    follower,
    "!needs-empty",
  ],
  ["a copy that ends the script", inline("set -eu; pg_basebackup -D $PGDATA; postgres"), follower, "!needs-empty"],
  ["a copy that may fail", inline("set -e; pg_basebackup -D $PGDATA || true; postgres"), follower, ""],
  ["a command behind a script that can be sourced", ["/entrypoint.sh", ...inline(clone)], {}, "!wipes"],
  ["an empty path that is removed", inline('rm -rf ""; postgres'), follower, ""],
  ["a package's helper", ["/usr/bin/mariadb-install-db", "--rpm"], {}, ""],
  ["a server under another file name", inline("/opt/etcd-v3.5.9 & python3 /opt/patroni.py"), {}, ""],
  ["a bootstrap option", ["mariadbd", "--wsrep-new-cluster"], {}, "!new-cluster"],
  ["data in memory", ["postgres"], { ...leader, tmpfs: { "/pg": "" } }, "!tmpfs"],
  ["other files in memory", ["postgres"], { ...leader, tmpfs: { "/tmp": "" } }, ""],
  ["Bitnami's default mode", bitnami("postgresql"), follower, "!leader-by-variable"],
  [
    "Bitnami's alias",
    bitnami("postgresql"),
    { ...leader, env: ["POSTGRES_REPLICATION_MODE=slave"] },
    "!follower-by-variable",
  ],
  [
    "Bitnami's replica",
    bitnami("redis"),
    { ...leader, env: ["REDIS_REPLICATION_MODE=replica"] },
    "!follower-by-variable",
  ],
  [
    "Bitnami's MySQL, which sets the role once",
    bitnami("mysql"),
    { ...leader, env: ["MYSQL_REPLICATION_MODE=slave"] },
    "",
  ],
  ["Bitnami's etcd", bitnami("etcd"), { env: ["ETCD_DISASTER_RECOVERY=yes"] }, "may-wipe"],
])("%s", (_, argv, setup, expected) => expect(check(argv, { ...setup, files })).toBe(expected));

it.each(["/own.sh", "/broken.sh", "/endless.sh", "/own.py", "/missing.sh"])("states that %s is unchecked", (script) =>
  expect(assess([script], { files })).toMatchObject([
    { code: "control/next-start.unchecked", facts: { scripts: script }, isWarning: true },
  ]),
);
