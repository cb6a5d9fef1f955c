import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { describe, expect, it } from "vitest";

/** Each layer of `main` imports only from itself and those before it. */
const layers = ["base", "remote", "engines", "fleet", "monitor", "recovery", "reporting", "operations", "app"];

const isIn = (path, ...prefixes) => prefixes.some((prefix) => path.startsWith(prefix));
const isProjectFile = (path) => isIn(path, "contract/", "main/", "preload/", "renderer/");
const getLayer = (path) => layers.indexOf(path.split("/")[1]);
/** An engine's folder, such as `etcd` or `redis/sentinel`. */
const getEngineFolder = (path) => /^main\/engines\/((?:redis|postgresql)\/[^/]+|[^/]+(?=\/))/.exec(path)?.[1];

/** Each rule says whether it forbids the file `from` to import `to`. */
const rules = {
  "a layer imports only from those before it": (from, to) =>
    isIn(from, "main/") && isIn(to, "main/") && getLayer(from) >= 0 && getLayer(from) < getLayer(to),
  "the processes share only the contract": (from, to) =>
    isProjectFile(to) && !isIn(to, "contract/") && from.split("/")[0] !== to.split("/")[0],
  "the contract and the renderer use nothing of Node": (from, to) =>
    isIn(from, "contract/", "renderer/") && isIn(to, "node:"),
  "only the Electron main process and the preload import Electron": (from, to) =>
    /^electron(?:-store)?$/.test(to) && !isIn(from, "main/app/electron/", "preload/"),
  "the Electron main process makes no decisions": (from, to) =>
    isIn(from, "main/app/electron/") &&
    isIn(to, "main/") &&
    !isIn(to, "main/base/", "main/app/electron/", "main/app/cli/commands", "main/app/cli/output-relay"),
  "only the SSH client imports ssh2": (from, to) => to === "ssh2" && !isIn(from, "main/remote/ssh/"),
  "an engine imports no other engine": (from, to) => {
    const [own, other] = [getEngineFolder(from), getEngineFolder(to)];
    if (own === undefined || other === undefined) return false;
    return ![own, "api", "shared", `${own.split("/")[0]}/server`].includes(other);
  },
  "only the registry names an engine": (from, to) =>
    getLayer(from) > layers.indexOf("engines") && ![undefined, "api", "shared"].includes(getEngineFolder(to)),
  "engines describe queries and commands, and do no I/O": (from, to) =>
    getEngineFolder(from) !== undefined &&
    isIn(to, "node:", "main/base/", "main/remote/probe/run-probes", "main/remote/probe/wire/", "main/remote/ssh/pool"),
  "an assessment is computed without I/O": (from, to) =>
    isIn(from, "main/monitor/assess/") && to !== "node:crypto" && isIn(to, "node:", "main/base/", "main/services"),
  "in the runner, only `perform` reaches a host": (from, to) =>
    isIn(from, "main/recovery/runner/") && !from.includes("/execute/perform") && to === "main/remote/ssh/access",
  "only the start of a process and the journal's reader use the migrations": (from, to) =>
    isIn(to, "main/base/migrations") &&
    !isIn(from, "main/base/migrations/", "main/app/", "main/recovery/runner/journal/journal-segments"),
};

function listSources(...folders) {
  return folders.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => /(?<!\.d)\.(?:tsx?|mjs)$/.test(name))
      .map((name) => join(folder, name).replaceAll("\\", "/")),
  );
}

/** Includes type-only and dynamic imports. A project file is given by its path from the root. */
function listImports(file) {
  const pattern = /(?:^import |^(?:import |export |\}).* ?from |\bimport\()"([^"]+)"/gm;
  return [...readFileSync(file, "utf8").matchAll(pattern)].map(([, to]) =>
    to.startsWith(".") ? posix.join(posix.dirname(file), to) : to,
  );
}

const product = listSources("contract", "main", "preload", "renderer");
const imports = new Map([...product, ...listSources("tools")].map((file) => [file, listImports(file)]));

it("main has the nine layers, and no other folder", () => {
  const folders = readdirSync("main", { withFileTypes: true }).filter((one) => one.isDirectory());
  expect(folders.map(({ name }) => name)).toEqual(layers.toSorted());
});

describe("an engine's folder", () => {
  /** The parts of `EngineDefinition`. An optional one that needs only one file may be that file. */
  const parts = ["discovery", "reading", "model", "views", "health", "recovery"];
  const optionalParts = ["clients", "activity", "platform", "jobs", "backups", "verify"];
  const sharedFiles = /^(?:README\.md|(?:index|settings|snapshot|traits|codes\.d)\.ts|messages\.[\w.-]+)$/;
  const neededFiles = [
    "index.ts",
    "snapshot.ts",
    "traits.ts",
    "reading/probes.ts",
    "views/metrics.ts",
    "health/findings.ts",
    "health/totals.ts",
  ];
  const isAllowed = (name) =>
    sharedFiles.test(name) || parts.includes(name) || optionalParts.includes(name.replace(/\.ts$/, ""));
  const folders = [...new Set(product.map(getEngineFolder))].filter(
    (one) => ![undefined, "api", "shared"].includes(one),
  );

  it.each(folders)("has only the names of the interface's parts in %s", (folder) => {
    expect(readdirSync(`main/engines/${folder}`).filter((name) => !isAllowed(name))).toEqual([]);
  });

  it.each(folders.filter((one) => !one.endsWith("/server")))(
    "has the files that every engine needs in %s",
    (folder) => {
      expect(neededFiles.filter((file) => !product.includes(`main/engines/${folder}/${file}`))).toEqual([]);
    },
  );

  it("may not have another name at its top", () => {
    expect(["probes.ts", "health.ts", "readings", "backups.ts"].filter(isAllowed)).toEqual(["backups.ts"]);
  });
});

it.each(Object.entries(rules))("%s", (_, forbids) => {
  const found = product.flatMap((from) =>
    imports.get(from).flatMap((to) => (forbids(from, to) ? `${from}: ${to}` : [])),
  );
  expect(found).toEqual([]);
});

it.each([
  ["main/monitor/poll/monitor.ts", "main/recovery/runner/runner"],
  ["renderer/app.tsx", "main/app/core/core"],
  ["contract/logic/level.ts", "node:fs"],
  ["main/app/core/core.ts", "electron"],
  ["main/app/electron/index.ts", "main/app/core/core"],
  ["main/recovery/runner/runner.ts", "ssh2"],
  ["main/engines/redis/cluster/index.ts", "main/engines/redis/sentinel/snapshot"],
  ["main/engines/etcd/index.ts", "main/engines/redis/server/settings"],
  ["main/reporting/alerts/track.ts", "main/engines/etcd/index"],
  ["main/engines/linux/health/findings.ts", "node:fs"],
  ["main/monitor/assess/assess.ts", "main/base/store/state"],
  ["main/recovery/runner/runner.ts", "main/remote/ssh/access"],
  ["main/fleet/inventory/logins.ts", "main/base/migrations/format-4/run"],
])("one rule forbids %s to import %s", (from, to) => {
  expect(Object.values(rules).filter((forbids) => forbids(from, to))).toHaveLength(1);
});

it("every library that the app imports is listed in dependencies", () => {
  const { dependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  const libraries = product
    .flatMap((file) => imports.get(file))
    .filter((to) => !isProjectFile(to) && !isIn(to, "node:", "package.json"))
    .map((to) => /^(?:@[\w-]+\/)?[\w.-]+/.exec(to)[0]);
  // Electron is the runtime, and electron-builder requires it in devDependencies.
  expect([...new Set(libraries)].filter((name) => !Object.hasOwn(dependencies, name))).toEqual(["electron"]);
});

describe("the facts of messages and findings", () => {
  /** `facts["path"]`, `reason.facts.path`, `"path" in facts`, `const { path } = reason.facts` and `{ facts: { path } }) =>` */
  const untypedRead =
    /\bfacts(?:\?\.)?\[|\b(?:finding|message|reason|error|condition|cause|title|warning)\??\.facts\??\.\w|" in (?:\w+\.)*facts\b|\} = [\w.?]+\.facts;|\bfacts: \{ [\w, ]+ \} \}\) =>/;
  /** These format, merge or migrate messages, or get the name of a fact from their caller. */
  const mayIndex = [
    "contract/i18n/",
    "contract/logic/setting-change.ts",
    "contract/logic/worst-reading.ts",
    "contract/model/discovery-remarks.ts",
    "main/base/migrations/",
    "main/engines/postgresql/server/health/diagnostics/streaming.ts",
    "main/engines/shared/investigate/causes.ts",
    "main/operations/patch/describe-plan.ts",
  ];

  it("are read through their declared types", () => {
    const found = product
      .filter((file) => !isIn(file, ...mayIndex))
      .flatMap((file) =>
        readFileSync(file, "utf8")
          .split("\n")
          .flatMap((line) => (untypedRead.test(line) ? `${file}: ${line.trim()}` : [])),
      );
    expect(found).toEqual([]);
  });

  it.each([
    'if (finding.facts["error"] !== "NOPERM") return {};',
    "return String(reason.facts.problem);",
    'if ("fencedAt" in finding.facts) return null;',
    "const { node } = inquiry.finding.facts;",
    "goal.map(({ facts: { member } }) => member);",
  ])("cannot be read as in %s", (line) => {
    expect(line).toMatch(untypedRead);
  });
});

describe("import cycles", () => {
  /** Removes the files that import none of the remaining ones, until only cycles and their importers are left. */
  function findCycles(graph) {
    let left = new Set(graph.keys());
    for (;;) {
      const isLeft = (to) => [to, `${to}.ts`, `${to}.tsx`, `${to}/index.ts`].some((path) => left.has(path));
      const bound = [...left].filter((file) => graph.get(file).some(isLeft));
      if (bound.length === left.size) return bound;
      left = new Set(bound);
    }
  }

  it("do not exist", () => {
    expect(findCycles(imports)).toEqual([]);
  });

  it("would be found", () => {
    expect(findCycles(new Map(Object.entries({ "a.ts": ["b"], "b.ts": ["a"], "c.ts": [] })))).toEqual(["a.ts", "b.ts"]);
  });
});
