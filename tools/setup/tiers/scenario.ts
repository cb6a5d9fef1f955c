/** One test that needs the lab. */
export interface LabScenario {
  /** Path from the repository root. */
  readonly file: string;
  readonly title: string;
  /** The titles of the enclosing suites and of the test, joined by spaces as `vitest -t` matches them. */
  readonly fullName: string;
  readonly tags: readonly string[];
}

/** Reads `live: <engine> / <row>: …`. Returns null for any other title. */
export function parseEngineAndRow({ title }: LabScenario): { readonly engine: string; readonly row: string } | null {
  const [, engine, row] = /^live: ([a-z-]+) \/ ([\w-]+): /.exec(title) ?? [];
  return engine === undefined || row === undefined ? null : { engine, row };
}

/** The file's name without its directory and extension. */
export function getFileStem(file: string): string {
  return file.replace(/^.*\//, "").replace(/\.test\.ts$/, "");
}

/** Returns whether a file tests a JVM cluster, which costs much more to start than any other. */
export function isJvmTestFile(file: string): boolean {
  return /hdfs|yarn|hadoop|hbase|hive|kafka|cassandra|flink|spark|elasticsearch|by-rack/.test(file);
}

/** Whether `npm run test:lab ENGINE` runs a scenario: by its file's name, by its title, or else by the names of its suites. */
export function isScenarioForEngine(scenario: LabScenario, engine: string): boolean {
  const stem = getFileStem(scenario.file);
  // A file named after the engine runs in full, because its scenarios may share one cluster.
  if (stem === engine || stem.startsWith(`${engine}-`)) return true;
  const subject = parseEngineAndRow(scenario);
  if (subject !== null && subject.engine === engine) return true;
  if (subject !== null && !scenario.file.includes("/installations/")) return false;
  const family = ["hdfs", "yarn"].includes(engine) ? "hadoop" : (engine.split("-")[0] ?? engine);
  const name = scenario.fullName.toLowerCase().replaceAll(" ", "-");
  return scenario.file.startsWith("test/live/") && (stem.split("-")[0] === family || name.includes(engine));
}
