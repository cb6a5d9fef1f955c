// Ties changed files to tests. Every test belongs to one area, which is an engine or one of `commonAreas`.
import { parseEngineAndRow, type LabScenario } from "./scenario";

/** Features whose lab tests, in the folder of that name, are too long to share a budget with others. */
const featureAreas = ["patch", "restore"];
const commonAreas = ["core", "ssh", "probe", "import", "app", "packaging", "tools", ...featureAreas];

/** Other words by which file names refer to engines. The first match counts, and an engine's own ID comes before all. */
const enginesByAlias: Readonly<Record<string, readonly string[]>> = {
  sentinel: ["redis-sentinel"],
  redis: ["redis-cluster", "redis-replication", "redis-sentinel"],
  hadoop: ["hdfs", "yarn"],
  mariadb: ["mysql"],
};

/** The first matching rule counts. "engines" stands for every engine. A path that matches no rule affects every area. */
const areasByPath: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\.md$|^(docs|\.github)\/|^(LICENSE|\.git\w+|\.ox\w+\.json)$/, []],
  // `npm test` covers these, or else a test file counts as changed because it imports them.
  [/^test\/(unit|recordings|fixtures|windows)\/|^test\/.*\.ts$|^tools\/(bench|drill|record|wine)\//, []],
  // Only `npm run test:guest` uses these.
  [/^tools\/lab\/(guest|layers\/kernel)\//, []],
  [/^main\/engine\/shared\/postgresql-server\//, ["postgresql", "patroni"]],
  [/^main\/engine\/shared\/redis-server\//, ["redis-cluster", "redis-replication", "redis-sentinel"]],
  [/^main\/engine\/shared\/(hadoop|daemons|yarn-applications)\//, ["hdfs", "yarn", "flink", "spark", "hbase", "hive"]],
  // The template of `npm run new-engine` implements this interface.
  [/^main\/engine\/api\//, ["engines", "core", "tools"]],
  [/^main\/patch\//, ["patch"]],
  [/^main\/restore\//, ["restore"]],
  [/^main\/backups\//, ["engines", "core", "restore"]],
  [/^main\/jobs\//, ["yarn", "spark", "flink", "core"]],
  [
    /^main\/(engine|assess|client-check|discover|investigate|limits|load|logs|readiness|rehearsal|verify)\//,
    ["engines", "core"],
  ],
  [/^main\/(recovery|operation)\//, ["engines", "core", "ssh", "app", ...featureAreas]],
  [
    /^main\/(monitor|core|automatic|credentials|inventory|ipc|leaders|maintenance|platform|preflight|problems|team)\//,
    ["engines", "core", "ssh", "app"],
  ],
  [/^main\/probe\//, ["engines", "core", "probe"]],
  [/^main\/ssh\//, ["ssh", "core", "probe", "import", "app", ...featureAreas]],
  [/^main\/(import|files)\//, ["import", "app"]],
  [/^main\/(cli|acceptance|alerts|attach|config|incidents|migrations|report|store)\//, ["core", "app"]],
  [/^main\/electron\//, ["app", "packaging"]],
  [/^(renderer|preload|tools\/(demo|gallery))\//, ["app"]],
  [/^packaging\/|^electron-builder\.yml$/, ["packaging"]],
  [/^tools\/new-engine\//, ["tools"]],
];

export function findAreaRule(path: string): readonly string[] | undefined {
  return areasByPath.find(([pattern]) => pattern.test(path))?.[1];
}

export function listAffectedAreas(path: string, engines: readonly string[]): readonly string[] {
  const areas = findAreaRule(path) ?? ["engines", ...commonAreas];
  const owner = /^(?:main\/engine|tools\/lab\/(?:clusters|layers))\/([^/]+)/.exec(path)?.[1] ?? "";
  const owners = findNamedEngines(owner, engines);
  if (areas.length > 0 && owners.length > 0) return owners;
  return areas.flatMap((area) => (area === "engines" ? engines : [area]));
}

/** Returns the area of a test. `companions` are the scenarios that share its cluster, which must stay in one area. */
export function findArea(test: LabScenario, companions: readonly LabScenario[], engines: readonly string[]): string {
  const [, suite, folder = ""] = test.file.split("/");
  if (suite === "integration") return commonAreas.includes(folder) ? folder : "tools";
  if (suite === "app") return /packaged|npm-install/.test(folder) ? "packaging" : "app";
  if (featureAreas.includes(folder)) return folder;
  // These cases stand for the runner, whichever engine they use.
  if (folder.startsWith("fail-every-step") && test.tags.includes("core")) return "core";
  const titled = new Set([test, ...companions].flatMap((one) => parseEngineAndRow(one)?.engine ?? []));
  const [engine = "core"] = [...titled, ...findNamedEngines(test.file, engines)];
  return titled.size > 1 || !engines.includes(engine) ? "core" : engine;
}

/** Returns the engines for the first name in a path: `flink-on-yarn` is about Flink. */
function findNamedEngines(path: string, engines: readonly string[]): readonly string[] {
  const name = new RegExp(`\\b(${[...engines, ...Object.keys(enginesByAlias)].join("|")})\\b`).exec(path)?.[1];
  return name === undefined ? [] : (enginesByAlias[name] ?? [name]);
}
