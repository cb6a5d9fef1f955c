import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, posix, relative, resolve } from "node:path";
import { describe, expect, it } from "vitest";

/** What the files that connect a feature to the running core may import. `features` narrows it. */
const wiring = ["contract/", "main/", "zod", "node:"];
const wire = (folder, files) => Object.fromEntries(files.map((file) => [`main/${folder}/${file}.ts`, wiring]));

/**
 * The feature folders under `main`, lowest first, each with the files that other folders may import. A feature may use
 * only those above it in this list.
 */
const features = {
  inventory: [
    "dependencies",
    "edit-cluster",
    "find-by-address",
    "logins",
    "member-settings",
    "read-only",
    "thresholds",
    "request-helpers",
    "summary",
    "windows",
  ],
  credentials: [
    "certificate-handlers",
    "connections",
    "handlers",
    "password-file",
    "saved-secrets",
    "unmatched-passwords",
  ],
  "client-check": ["canary/approval", "handlers", "interruption/", "query/statement", "silence", "start"],
  attach: ["control-server", "open-stream", "restrict-reply", "roles", "server-session", "tickets", "within-role"],
  discover: ["find-cluster", "follow/start", "merge", "preview-cluster", "rediscover"],
  import: ["handlers", "read-hosts", "yaml-reader"],
  preflight: ["plan-summary", "preflight", "suggestion-checker", "trials"],
  load: ["activity-document", "activity-report", "handlers", "server-load"],
  investigate: ["blind-spots", "investigator", "rejected-file", "start", "start-obstacles"],
  verify: ["deps", "drift", "io", "start", "store"],
  operation: ["controller", "debts", "execution", "ledger", "record", "rolling", "rules", "runs"],
  rehearsal: ["route", "start"],
  backups: ["handlers", "start", "wal-chain"],
  restore: ["handlers", "scheduler", "tracker"],
  platform: ["circumstances", "dependents", "graph", "handlers", "operation", "planned-stops", "stop-store"],
  jobs: ["handlers", "plan-warning", "start"],
  leaders: ["failover-readiness", "last-leader", "store"],
  team: ["after-run", "fact-rules", "references", "shared-facts"],
  maintenance: ["handlers"],
  readiness: ["checker", "domains", "duties/", "facts", "handlers", "loss", "next-boot", "store", "survey"],
  patch: ["start"],
  acceptance: ["events", "handlers", "store", "subjects"],
  report: [
    "export-metrics",
    "export-readiness",
    "first-page/model",
    "export-report",
    "formatter",
    "html/document",
    "html/first-page",
    "markdown-text",
    "pdf-printer",
    "scheduled/",
  ],
  alerts: [
    "alerting",
    "channel-check",
    "concerns",
    "mutes",
    "next-step",
    "notifier",
    "prometheus",
    "reminders",
    "secrets",
    "services/http",
    "track",
  ],
  config: ["handlers", "schema", "yaml-file"],
  automatic: ["fence-watcher", "handlers", "scheduler", "sign-of-life", "start"],
  incidents: ["activity", "export", "handlers", "html", "read-pasts", "service-report"],
};

/** The folders of `main/engine/shared` that engines may import whole. See docs/development/adding-an-engine.md. */
const openSharedFolders = [
  "advertised-addresses",
  "canary",
  "config-files",
  "daemons",
  "hadoop",
  "hbase-launch",
  "health",
  "load",
  "logs",
  "plans",
  "postgresql-server",
  "quorum",
  "redis-server",
  "rest",
  "storage",
  "verify",
  "views",
  "yarn-applications",
  "job-runs",
];

/** The modules that engines may import from its other folders. A module that is not listed is internal. */
const openSharedModules = {
  ".": ["findings", "login-failure", "majority", "memoize", "merge-discovery-results", "messages", "paths", "versions"],
  "client-routing": ["findings", "postgresql", "redis", "routing", "settings", "with-client-routing"],
  connections: ["client", "quorum", "rule", "try"],
  control: [
    "configuration-manager",
    "container",
    "host-access",
    "launch",
    "launch-commands",
    "logs",
    "portable-shell",
    "prerequisites",
    "service",
    "service-control",
    "service-manager",
    "systemd",
  ],
  investigate: [
    "causes",
    "check-backup",
    "check-clients",
    "check-disk",
    "check-exit",
    "check-host",
    "check-job-log",
    "check-client-errors",
    "check-link",
    "check-logs",
    "check-new-errors",
    "check-master-address",
    "check-paths",
    "check-peers",
    "check-process",
    "check-server-disk",
    "check-tls",
    "disk-usage",
    "locate-tool",
    "path-state",
    "refine",
  ],
  network: ["host-addresses", "loopback", "peer-links", "port-conflict", "tls"],
  prediction: ["listeners", "write-quorum"],
  process: [
    "blocked-threads",
    "exit-checks",
    "java-process",
    "java-programs",
    "member-process",
    "process-activity",
    "process-liveness",
    "read-as-owner",
  ],
  safety: [
    "candidate-ranking",
    "enforce",
    "failed-check",
    "failover-impact",
    "fencing",
    "last-leader",
    "leader-lock",
    "leader-replacement",
    "other-managers",
    "proof-limits",
    "salvage",
    "split-brain",
    "takeover",
    "total-loss",
    "unreadable-replicas",
    "work-in-flight",
  ],
  start: [
    "cold-start/bootstrap",
    "cold-start/copy-data",
    "cold-start/fence-lost",
    "cold-start/lost-majority",
    "cold-start/positions",
    "cold-start/start-cluster",
    "cold-start/steps",
    "next-start/checks",
    "next-start/mounts",
    "next-start/wrong-role",
    "peer-check/actions",
    "rules",
    "server-files/binary-scan",
    "server-files/configuration",
    "server-files/launch-options",
    "server-files/read",
    "server-files/start-facts",
  ],
};

/** The folders that put the features together, lowest first. */
const entryFolders = ["core", "cli"];

/**
 * The imports that each path prefix may use. The longest matching prefix applies; `self` means the file's own folder
 * under that prefix.
 */
const mayImport: Readonly<Record<string, readonly string[]>> = {
  "contract/": ["contract/", "intl-messageformat", "zod"],
  "preload/": ["contract/ipc/channel-names", "electron"],
  "renderer/": [
    "contract/",
    "renderer/",
    "react",
    "react-dom/client",
    "react-error-boundary",
    "@mantine/core",
    "@mantine/hooks",
    "@mantine/spotlight",
    "@tabler/icons-react",
    "@tanstack/react-table",
    "@tanstack/react-virtual",
    "recharts",
    "zustand",
  ],
  // This folder reads files that users name or can modify, without blocking indefinitely.
  "main/files/": ["main/files/", "@exodus/bytes/encoding.js", "node:"],
  "main/ssh/": [
    "contract/",
    "main/clock",
    "main/cork",
    "main/files/",
    "main/limiter",
    "main/ssh/",
    "ssh2",
    "@exodus/bytes/encoding.js",
    "bcrypt-pbkdf",
    "hash-wasm/dist/argon2.umd.min.js?raw",
    "node:",
  ],
  "main/probe/": [
    "contract/",
    "main/clock",
    "main/cork",
    "main/files/",
    "main/probe/",
    "main/ssh/access",
    "main/ssh/quote",
    "main/ssh/script",
    "main/ssh/ssh-error",
    "mysql2",
    "pg",
    "zod",
    "node:",
  ],
  "main/engine/": [
    "contract/",
    "main/probe/probe",
    "main/probe/wire-error",
    "main/probe/shapes/",
    "main/probe/parse/",
    "main/ssh/access",
    "main/ssh/quote",
    "main/ssh/script",
    "main/ssh/visit-table",
    "main/engine/api/",
    "main/engine/shared/",
  ],
  "main/engine/shared/config-files/": [
    "main/engine/shared/config-files/",
    "main/ssh/quote",
    "main/ssh/script",
    "dot-properties",
    "yaml",
  ],
  // What an engine remembers is validated when it is loaded.
  "main/engine/kafka/rejoins": ["main/engine/kafka/", "zod"],
  "main/engine/flink/memory": ["zod"],
  "main/engine/elasticsearch/recent-events": ["zod"],
  "main/engine/shared/views/counter-rates": ["zod"],
  "main/engine/shared/health/recent-events": ["zod"],
  "main/engine/shared/safety/last-leader": ["main/engine/api/", "zod"],
  "main/engine/mysql/recovery/memory": ["main/engine/api/", "main/engine/shared/", "main/engine/mysql/", "zod"],
  "main/engine/shared/hadoop/configuration": ["fast-xml-parser"],
  // The process-control model also prints the sudoers lines that a login lacks.
  "main/engine/shared/control/host-access": [
    "contract/",
    "main/engine/api/",
    "main/ssh/access",
    "main/ssh/quote",
    "main/ssh/script",
    "main/ssh/shell/sudo",
  ],
  // A plan's prerequisites include connections between hosts.
  "main/engine/shared/control/prerequisites": [
    "contract/",
    "main/engine/api/",
    "main/engine/shared/control/",
    "main/probe/dial-from-peer",
    "main/ssh/access",
  ],
  "main/discover/processes": [
    "main/ssh/script",
    "contract/",
    "main/discover/",
    "main/engine/api/",
    "main/engine/registry",
    "main/engine/shared/control/",
    "main/engine/shared/control/service-control",
    "main/probe/parse/",
    "main/ssh/access",
    "main/ssh/ssh-error",
  ],
  "main/engine/registry": ["main/engine/"],
  "main/alerts/": [
    "contract/",
    "main/alerts/",
    "main/files/",
    "main/problems/aftermath",
    "main/problems/due",
    "main/problems/events/findings",
    "main/problems/events/record",
    "main/problems/scene",
    "main/ssh/quote",
    "http-proxy-agent",
    "https-proxy-agent",
    "nodemailer",
    "zod",
    "node:",
  ],
  "main/jobs/": [
    "contract/",
    "main/jobs/",
    "main/clock",
    "main/engine/api/",
    "main/engine/shared/logs/",
    "main/probe/probe",
    "main/probe/shapes/",
  ],
  "main/backups/": [
    "contract/",
    "main/backups/",
    "main/clock",
    "main/engine/api/",
    "main/limiter",
    "main/probe/probe",
    "main/probe/parse/",
    "main/ssh/access",
    "main/ssh/quote",
    "main/ssh/script",
    "zod",
    "node:util",
  ],
  "main/limits/": ["contract/", "main/engine/api/"],
  "main/assess/": [
    "contract/",
    "main/assess/",
    "main/engine/api/",
    "main/limits/",
    "main/probe/probe",
    "main/ssh/quote",
  ],
  // The problems of a poll are built without I/O. Only the files that are wired below gather what they need.
  "main/problems/": [
    "contract/",
    "main/assess/",
    "main/engine/api/",
    "main/engine/shared/findings",
    "main/engine/shared/process/read-exit",
    "main/monitor/server-readings",
    "main/probe/probe",
    "main/problems/",
    "main/ssh/quote",
    "node:crypto",
    "zod",
  ],
  "main/discover/": [
    "contract/",
    "main/discover/",
    "main/engine/api/",
    "main/engine/shared/network/host-addresses",
    "main/engine/shared/control/service-control",
    "main/ssh/access",
  ],
  "main/import/": [
    "contract/",
    "main/files/",
    "main/import/",
    "csv-parse/sync",
    "smol-toml",
    "yaml",
    "fast-xml-parser",
    "fflate",
    "read-excel-file/node",
    "node:",
  ],
  "main/logs/": [
    "contract/",
    "main/engine/api/",
    "main/limiter",
    "main/logs/",
    "main/probe/probe",
    "zod",
    "main/ssh/access",
    "main/ssh/script",
    "main/ssh/ssh-error",
  ],
  "main/recovery/": [
    "contract/",
    "main/migrations/journal-lines",
    "main/clock",
    "main/engine/api/",
    "main/engine/shared/safety/catch-up",
    "main/engine/shared/safety/enforce",
    "main/engine/shared/safety/salvage",
    "main/files/",
    "main/probe/",
    "main/recovery/",
    "main/ssh/script",
    "node:",
  ],
  // These files send the commands that change a cluster. They are the only files of the runner that access a node.
  "main/recovery/execute/perform": [
    "contract/",
    "main/engine/shared/control/",
    "main/clock",
    "main/engine/api/",
    "main/probe/",
    "main/recovery/",
    "main/ssh/access",
    "main/ssh/ssh-error",
    "node:",
  ],
  "main/recovery/journal/open-journal": [
    "contract/",
    "main/clock",
    "main/files/",
    "main/recovery/",
    "main/store/",
    "node:",
  ],
  "main/store/": ["contract/", "main/files/", "main/store/", "@photostructure/sqlite", "zod", "node:"],
  "main/migrations/": ["contract/", "main/files/", "main/migrations/", "main/store/", "zod", "node:"],
  "main/verify/": [
    "contract/",
    "main/engine/api/",
    "main/engine/shared/majority",
    "main/engine/shared/verify/",
    "main/limiter",
    "main/probe/",
    "main/ssh/access",
    "main/verify/",
    "zod",
    "node:",
  ],
  "main/report/": ["contract/", "main/problems/origins", "main/report/", "node:crypto", "node:net"],
  "main/report/html/": ["contract/", "main/report/", "node:crypto", "node:fs", "react", "react-dom/server"],
  "main/monitor/": [
    "contract/",
    "main/assess/",
    "main/clock",
    "main/engine/api/",
    "main/limiter",
    "main/monitor/",
    "main/probe/",
    "main/problems/build",
    "main/recovery/ports",
    "main/ssh/access",
    "main/ssh/ssh-error",
  ],
  "main/monitor/server-readings": ["main/engine/api/", "zod"],
  "main/incidents/": [
    "contract/",
    "main/incidents/",
    "main/load/activity-document",
    "main/report/",
    "node:crypto",
    "react",
  ],
  "main/ipc/": ["contract/", "main/files/", "main/ipc/", "main/store/lock", "main/store/secrets", "zod", "node:"],
  "main/attach/": wiring,
  "main/automatic/": wiring,
  "main/client-check/": wiring,
  "main/credentials/": wiring,
  "main/assess/acceptance": [
    "contract/",
    "main/engine/api/",
    "main/engine/shared/verify/known-differences",
    "node:crypto",
  ],
  "main/acceptance/": wiring,
  "main/config/": [...wiring, "yaml"],
  "main/inventory/": wiring,
  "main/investigate/": [...wiring, "fast-xml-parser"],
  "main/leaders/": wiring,
  "main/load/": wiring,
  "main/maintenance/": wiring,
  "main/operation/": wiring,
  "main/patch/": wiring,
  "main/platform/": wiring,
  "main/preflight/": wiring,
  "main/readiness/": wiring,
  "main/rehearsal/": wiring,
  "main/restore/": wiring,
  "main/team/": wiring,
  ...wire("alerts", ["alerting", "concerns", "notifier", "report-schedule"]),
  ...wire("backups", ["handlers", "start"]),
  ...wire("discover", [
    "find-cluster",
    "follow/start",
    "follow/store",
    "preview-cluster",
    "rediscover",
    "unattended-access",
  ]),
  ...wire("monitor", ["signs-of-life"]),
  ...wire("import", ["handlers", "service"]),
  ...wire("incidents", ["activity", "handlers", "inspect", "read-pasts", "service-report"]),
  ...wire("jobs", ["handlers", "related", "start"]),
  ...wire("logs", ["start"]),
  ...wire("problems", ["events/read-exit", "events/tracker", "start", "work/backup-search"]),
  ...wire("report", ["export-metrics", "export-readiness", "export-report", "pdf-printer", "read-history"]),
  ...wire("verify", ["deps", "drift-reader", "run-verification", "start", "store", "verifier"]),
  "main/services.ts": ["contract/", "main/"],
  "main/catalogue.ts": ["contract/", "main/engine/api/", "main/common-messages", "main/engine/registry"],
  "main/common-messages.ts": ["contract/"],
  "main/message-codes.d.ts": ["main/engine/shared/"],
  "main/engine/find-engine": ["contract/", "main/engine/api/", "main/engine/registry", "main/engine/unknown-engine"],
  "main/cli/": ["contract/", "main/", "commander", "zod", "package.json", "node:"],
  "main/cli/mcp/": [...wiring, "@modelcontextprotocol/server", "@modelcontextprotocol/server/stdio"],
  "main/core/": wiring,
  "main/core/load-parts": [...wiring, "mysql2", "nodemailer"],
  "main/clock": [],
  "main/cork": ["node:stream"],
  "main/limiter": [],
  "main/electron/": [
    "contract/",
    "main/cli/commands",
    "main/cli/output-relay",
    "main/ipc/build",
    "main/ipc/port",
    "main/ipc/process-protocol",
    "main/files/format-version",
    "main/store/data-directory",
    "main/store/directory-format",
    "main/electron/",
    "package.json",
    "electron",
    "electron-store",
    "@fontsource-variable/inter/",
    "node:",
  ],
};

const root = resolve(import.meta.dirname, "../..");

const libraryImport = /(?:^import |^(?:import |export |\}).* ?from |\bimport\()"(?!node:|\.)((?:@[\w-]+\/)?[\w.-]+)/gm;

function sources(directory: string): readonly string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    if (statSync(path).isDirectory()) return sources(path);
    return /(?<!\.d)\.(tsx?|mjs)$/.test(name) ? [relative(root, path)] : [];
  });
}

/** Returns the imports of a source file that the table does not allow. */
function findForbiddenImports(file: string, text: string): readonly string[] {
  const prefix = Object.keys(mayImport)
    .filter((one) => file.startsWith(one))
    .sort((one, other) => other.length - one.length)[0];
  if (prefix === undefined) return [`${file}: no rule covers it`];
  const own = prefix === "main/engine/" ? `main/engine/${file.split("/")[2] ?? ""}/` : null;
  return [...text.matchAll(/(?:from\s+|import\s+|import\()"([^"]+)"/g)]
    .map((found) => found[1] ?? "")
    .map((to) => (to.startsWith(".") ? posix.normalize(posix.join(dirname(file), to)) : to))
    .filter(
      (to) =>
        !(mayImport[prefix] ?? []).some(
          (allowed) => to === allowed || (/[/:]$/.test(allowed) && to.startsWith(allowed)),
        ),
    )
    .filter((to) => !(own !== null && to.startsWith(own)) && !to.endsWith(".json") && !to.endsWith(".css"))
    .map((to) => `${file} must not import ${to}`);
}

/** Returns why a file may not import another across the feature folders, or null if it may. */
function findLayerViolation(file, imported) {
  const layers = [...Object.keys(features), ...entryFolders];
  const [, ownFolder] = file.split("/");
  const [top, folder, ...rest] = imported.replace(/\.tsx?$/, "").split("/");
  if (top !== "main" || folder === ownFolder || !layers.includes(folder)) return null;
  if (layers.indexOf(ownFolder) < layers.indexOf(folder)) return `${file} is below ${imported}`;
  if (entryFolders.includes(folder)) return null;
  const path = rest.join("/");
  const isExposed = features[folder].some((one) => path === one || (one.endsWith("/") && path.startsWith(one)));
  return isExposed ? null : `${file} imports ${imported}, which is private to its feature`;
}

/** Returns the modules of `main/engine/shared` that an engine's source imports although they are internal. */
function findInternalImports(text) {
  const open = Object.entries(openSharedModules).flatMap(([folder, names]) =>
    names.map((name) => posix.join(folder, name)),
  );
  return [...text.matchAll(/"\.[^"\n]*\/shared\/([^"]+)"/g)]
    .map(([, path]) => posix.normalize(path))
    .filter((path) => !openSharedFolders.includes(path.split("/")[0]) && !open.includes(path));
}

/** Returns the project files that a file imports, including type-only and dynamic imports. */
function listProjectImports(file: string, files: readonly string[]): readonly string[] {
  return [...readFileSync(join(root, file), "utf8").matchAll(/(?:from\s+|\bimport\()"(\.[^"]+)"/g)]
    .map((found) => posix.normalize(posix.join(dirname(file), found[1] ?? "")))
    .flatMap((to) => [to, `${to}.ts`, `${to}.tsx`].filter((path) => files.includes(path)));
}

/** Finds files in import cycles by repeatedly removing files that import none of the remaining files. */
function findImportCycles(imports: ReadonlyMap<string, readonly string[]>): readonly string[] {
  let left = new Set(imports.keys());
  for (;;) {
    const bound = [...left].filter((file) => imports.get(file)?.some((to) => left.has(to)));
    if (bound.length === left.size) return bound;
    left = new Set(bound);
  }
}

describe("import rules", () => {
  it("every file imports only from the layers that it may use", () => {
    const found = ["contract", "main", "preload", "renderer"]
      .flatMap((top) => sources(join(root, top)))
      .flatMap((file) => findForbiddenImports(file, readFileSync(join(root, file), "utf8")));
    expect(found).toEqual([]);
  });

  it("a feature uses only the interfaces of lower features, and never the core", () => {
    const files = sources(join(root, "main"));
    const violations = files
      // The Electron main process shares only the command list and the output relay with the CLI; see `mayImport`.
      .filter((file) => !file.startsWith("main/electron/"))
      .flatMap((file) => listProjectImports(file, files).map((imported) => findLayerViolation(file, imported)));
    expect(violations.filter((one) => one !== null)).toEqual([]);
  });

  it("the check detects an import against the layers", () => {
    expect(findLayerViolation("main/alerts/track.ts", "main/automatic/start.ts")).toContain("is below");
    expect(findLayerViolation("main/verify/start.ts", "main/core/context.ts")).toContain("is below");
    expect(findLayerViolation("main/services.ts", "main/verify/store.ts")).toContain("is below");
    expect(findLayerViolation("main/core/core.ts", "main/verify/throttle.ts")).toContain("private");
    expect(findLayerViolation("main/automatic/start.ts", "main/alerts/notifier.ts")).toBeNull();
  });

  it("an engine uses only the interface of the shared code", () => {
    const files = sources(join(root, "main/engine")).filter((file) => !/^main\/engine\/(api|shared)\//.test(file));
    expect(files).toContain("main/engine/etcd/index.ts");
    const found = files.flatMap((file) =>
      findInternalImports(readFileSync(join(root, file), "utf8")).map((path) => `${file} imports shared/${path}`),
    );
    expect(found).toEqual([]);
  });

  it("the check detects an engine's import of an internal module", () => {
    const internal = ["control/verify-control", "safety/takeover-findings", "start/next-start/shell-syntax"];
    const open = ["control/service-control", "plans/member-action", "versions"];
    const text = [...internal, ...open].map((path) => `import { x } from "../../shared/${path}";`).join("\n");
    expect(findInternalImports(text)).toEqual(internal);
  });

  it("every library that the app imports is listed in dependencies", () => {
    const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    const imported = ["contract", "main", "preload", "renderer"]
      .flatMap((top) => sources(join(root, top)))
      .flatMap((file) => [...readFileSync(join(root, file), "utf8").matchAll(libraryImport)].map(([, name]) => name));
    // Electron is the runtime, and electron-builder requires it in devDependencies.
    expect([...new Set(imported)].filter((name) => !Object.hasOwn(dependencies, name))).toEqual(["electron"]);
  });

  it("there are no import cycles", () => {
    const files = ["contract", "main", "preload", "renderer", "tools"].flatMap((top) => sources(join(root, top)));
    expect(findImportCycles(new Map(files.map((file) => [file, listProjectImports(file, files)])))).toEqual([]);
  });

  it("the check detects a forbidden import", () => {
    expect(
      findForbiddenImports("main/engine/linux/health.ts", 'import { x } from "../postgresql/health";'),
    ).toHaveLength(1);
    expect(findForbiddenImports("main/engine/linux/health.ts", 'import { readFile } from "node:fs";')).toHaveLength(1);
    expect(findForbiddenImports("renderer/app.tsx", 'import { x } from "../../main/core/core";')).toHaveLength(1);
    expect(
      findImportCycles(
        new Map([
          ["a", ["b"]],
          ["b", ["a"]],
          ["c", []],
        ]),
      ),
    ).toEqual(["a", "b"]);
    expect(findForbiddenImports("main/recovery/runner.ts", 'import { Client } from "ssh2";')).toHaveLength(1);
  });
});
