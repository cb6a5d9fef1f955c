// The settings of production on which replayed or exported values depend.
import type { Cluster, Member } from "../../../contract/model/inventory";
import type { SqlRow } from "../../remote/probe/parse/rows";
import type { Command } from "../../remote/ssh/access";
import { catchRefusal, readValue, Refusal, type KnownSource, type ProductionSettings, type RestoreDeps } from "./deps";
import { selectRows } from "./production-tables";

type Site = Pick<KnownSource, "cluster" | "reference" | "dialect">;

const unknownSettings: ProductionSettings = { serverOptions: [], collations: new Map() };

const postgresSql = `SELECT CASE datname WHEN 'template1' THEN '' ELSE datname END AS name, datcollate || '/' || datctype AS locale,
 (SELECT reset_val FROM pg_settings WHERE name = 'TimeZone') AS zone, current_setting('lc_monetary') AS monetary,
 txid_snapshot_xmax(txid_current_snapshot()) AS next_transaction FROM pg_database`;

const mysqlSql = `SELECT IF(schema_name = 'information_schema', '', schema_name) AS name, @@global.collation_server AS server,
 IF(schema_name = 'information_schema', @@global.collation_server, default_collation_name) AS locale, @@global.time_zone AS zone
FROM information_schema.schemata`;

/** The values go into configuration files and statements unquoted. */
const plainValuePattern = /^[\w.@/:+-]+$/;

function parseCollations(rows: readonly SqlRow[]): ProductionSettings["collations"] {
  const entries = rows.map((row) => [row.text("name"), row.text("locale")] as const);
  return new Map(entries.filter(([, locale]) => plainValuePattern.test(locale)));
}

function parsePostgresSettings(rows: readonly SqlRow[]): ProductionSettings {
  const [row] = rows;
  if (row === undefined) return unknownSettings;
  const values = Object.entries({ timezone: row.text("zone"), lc_monetary: row.text("monetary") });
  return {
    serverOptions: values.filter(([, value]) => plainValuePattern.test(value)).map((pair) => pair.join("=")),
    collations: parseCollations(rows),
    nextTransaction: row.number("next_transaction"),
  };
}

/** A named zone is in the log with each statement that uses it, and an empty server could not start with it. */
function parseMysqlSettings(rows: readonly SqlRow[]): ProductionSettings {
  const [row] = rows;
  if (row === undefined) return unknownSettings;
  const collation = row.text("server");
  const offsets = /^[+-][\d:]+$/.exec(row.text("zone")) ?? [];
  return {
    serverOptions: [
      `--character-set-server=${collation.replace(/_.*/, "")}`,
      `--collation-server=${collation}`,
      ...offsets.map((offset) => `--default-time-zone=${offset}`),
    ],
    collations: parseCollations(rows),
  };
}

/** The server's own TZ comes before its host's zone. A zone file ends with its rule. */
const zoneScript = String.raw`root= own=
for process in /proc/[0-9]*; do
 [ "$process/cwd" -ef "$1" ] && grep -qsxE 'mariadbd|mysqld' "$process/comm" || continue
 root=$process/root own=$(tr '\0' '\n' <"$process/environ" | sed -n 's,^TZ=:\{0\,1\},,p')
done
name=$own file=$root/usr/share/zoneinfo/$own
case $own in '' | /etc/localtime) file=$root/etc/localtime name=$(readlink "$root/etc/localtime" | sed 's,.*zoneinfo/,,');; esac
echo "$name"
if [ -f "$file" ]; then tail -n 1 "$file"; elif [ "$own" ]; then echo "$own"; else echo UTC0; fi`;

async function readZone(deps: RestoreDeps, { node, settings }: Member): Promise<ProductionSettings["zone"]> {
  const argv: Command["argv"] = ["/bin/sh", "-c", zoneScript, "sh", String(settings["dataDirectory"])];
  for (const command of [{ argv, runAs: "root" }, { argv }]) {
    const probe = { ask: { kind: "run", command } as const, parse: (text: string) => text.split("\n") };
    const lines = await catchRefusal(() => readValue(deps, node, probe));
    if (!(lines instanceof Refusal)) return { name: lines[0] ?? "", rule: lines[1] ?? "" };
  }
  return undefined;
}

/** The last primary has written the log. If its host does not answer, the others must agree, as replicated statements need them to. */
async function findZone(
  deps: RestoreDeps,
  { members }: Cluster,
  leaderNode: string | undefined,
): Promise<ProductionSettings["zone"]> {
  const leader = members.find(({ node }) => node === leaderNode);
  const own = leader && (await readZone(deps, leader));
  if (own !== undefined) return own;
  const read = await Promise.all(members.filter((one) => one !== leader).map((one) => readZone(deps, one)));
  const zones = read.filter((one) => one !== undefined);
  return zones.every(({ rule }) => rule === zones[0]?.rule) ? zones[0] : undefined;
}

async function readServerSettings(deps: RestoreDeps, { reference }: Site): Promise<ProductionSettings> {
  const { postgres, mysql } = reference;
  if (postgres !== undefined) {
    const { node, login } = postgres;
    return parsePostgresSettings(await selectRows(deps, node, { kind: "postgres", login, statement: postgresSql }));
  }
  if (mysql === undefined) return unknownSettings;
  const { node, login } = mysql;
  return parseMysqlSettings(
    await selectRows(deps, node, { kind: "mysql", login, statement: mysqlSql, endsSession: true }),
  );
}

/** A restore must work when no server responds, so the plan says what is missing instead of refusing. */
export async function readProductionSettings(
  deps: RestoreDeps,
  known: Site,
  { zoneName, lastLeaderNode }: Readonly<Record<"zoneName" | "lastLeaderNode", string | undefined>>,
): Promise<ProductionSettings> {
  const read = await catchRefusal(() => readServerSettings(deps, known));
  const settings = read instanceof Refusal ? unknownSettings : read;
  if (known.dialect !== "mysql") return settings;
  if (zoneName !== undefined) return { ...settings, zone: { name: zoneName, rule: "" } };
  return { ...settings, zone: await findZone(deps, known.cluster, known.reference.leaderNode ?? lastLeaderNode) };
}
