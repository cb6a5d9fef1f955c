// Ties changed files to tests. Every test belongs to one area, which is an engine or one of `commonAreas`.
import { parseEngineAndRow, type LabScenario } from "./scenario";
import { locateEngine } from "../engine-folders";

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
  [/^main\/engines\/postgresql\/server\//, ["postgresql", "patroni"]],
  [/^main\/engines\/redis\/server\//, ["redis-cluster", "redis-replication", "redis-sentinel"]],
  [/^main\/engines\/shared\/(hadoop|daemons|yarn-applications)\//, ["hdfs", "yarn", "flink", "spark", "hbase", "hive"]],
  // The template of `npm run new-engine` implements this interface.
  [/^main\/engines\/api\//, ["engines", "core", "tools"]],
  [/^main\/operations\/patch\//, ["patch"]],
  [/^main\/operations\/restore\//, ["restore"]],
  [/^main\/monitor\/backups\//, ["engines", "core", "restore"]],
  [/^main\/monitor\/jobs\//, ["yarn", "spark", "flink", "core"]],
  [/^main\/(recovery\/runner|operations\/shared)\//, ["engines", "core", "ssh", "app", ...featureAreas]],
  [/^main\/remote\/probe\//, ["engines", "core", "probe"]],
  [/^main\/remote\/ssh\//, ["ssh", "core", "probe", "import", "app", ...featureAreas]],
  [/^main\/(fleet\/import|base\/files)\//, ["import", "app"]],
  [/^main\/app\/electron\//, ["app", "packaging"]],
  [/^main\/engines\//, ["engines", "core"]],
  [/^main\/(fleet|monitor|recovery|operations|app\/core|base\/ipc)\//, ["engines", "core", "ssh", "app"]],
  [/^main\/(base|reporting|app)\//, ["core", "app"]],
  [/^(renderer|preload|tools\/(demo|gallery))\//, ["app"]],
  [/^packaging\/|^electron-builder\.yml$/, ["packaging"]],
  [/^tools\/new-engine\//, ["tools"]],
];

export function findAreaRule(path: string): readonly string[] | undefined {
  return areasByPath.find(([pattern]) => pattern.test(path))?.[1];
}

export function listAffectedAreas(path: string, engines: readonly string[]): readonly string[] {
  const areas = findAreaRule(path) ?? ["engines", ...commonAreas];
  const labName = /^tools\/lab\/(?:clusters|layers)\/([^/]+)/.exec(path)?.[1] ?? "";
  const owners = [
    ...engines.filter((id) => path.startsWith(`${locateEngine(id)}/`)),
    ...findNamedEngines(labName, engines),
  ];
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
