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

/** The folders of `main/engines/shared` that engines may import whole. See docs/development/adding-an-engine.md. */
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
  "main/base/files/": ["main/base/files/", "@exodus/bytes/encoding.js", "node:"],
  "main/remote/ssh/": [
    "contract/",
    "main/base/clock",
    "main/base/cork",
    "main/base/files/",
    "main/base/limiter",
    "main/remote/ssh/",
    "ssh2",
    "@exodus/bytes/encoding.js",
    "bcrypt-pbkdf",
    "hash-wasm/dist/argon2.umd.min.js?raw",
    "node:",
  ],
  "main/remote/probe/": [
    "contract/",
    "main/base/clock",
    "main/base/cork",
    "main/base/files/",
    "main/remote/probe/",
    "main/remote/ssh/access",
    "main/remote/ssh/quote",
    "main/remote/ssh/script",
    "main/remote/ssh/ssh-error",
    "mysql2",
    "pg",
    "zod",
    "node:",
  ],
  "main/engines/": [
    "contract/",
    "main/remote/probe/probe",
    "main/remote/probe/wire-error",
    "main/remote/probe/shapes/",
    "main/remote/probe/parse/",
    "main/remote/ssh/access",
    "main/remote/ssh/quote",
    "main/remote/ssh/script",
    "main/remote/ssh/visit-table",
    "main/engines/api/",
    "main/engines/shared/",
  ],
  "main/engines/shared/config-files/": [
    "main/engines/shared/config-files/",
    "main/remote/ssh/quote",
    "main/remote/ssh/script",
    "dot-properties",
    "yaml",
  ],
  // What an engine remembers is validated when it is loaded.
  "main/engines/kafka/rejoins": ["main/engines/kafka/", "zod"],
  "main/engines/flink/memory": ["zod"],
  "main/engines/elasticsearch/recent-events": ["zod"],
  "main/engines/shared/views/counter-rates": ["zod"],
  "main/engines/shared/health/recent-events": ["zod"],
  "main/engines/shared/safety/last-leader": ["main/engines/api/", "zod"],
  "main/engines/mysql/recovery/memory": ["main/engines/api/", "main/engines/shared/", "main/engines/mysql/", "zod"],
  "main/engines/shared/hadoop/configuration": ["fast-xml-parser"],
  // The process-control model also prints the sudoers lines that a login lacks.
  "main/engines/shared/control/host-access": [
    "contract/",
    "main/engines/api/",
    "main/remote/ssh/access",
    "main/remote/ssh/quote",
    "main/remote/ssh/script",
    "main/remote/ssh/shell/sudo",
  ],
  // A plan's prerequisites include connections between hosts.
  "main/engines/shared/control/prerequisites": [
    "contract/",
    "main/engines/api/",
    "main/engines/shared/control/",
    "main/remote/probe/dial-from-peer",
    "main/remote/ssh/access",
  ],
  "main/fleet/discover/processes": [
    "main/remote/ssh/script",
    "contract/",
    "main/fleet/discover/",
    "main/engines/api/",
    "main/engines/registry",
    "main/engines/shared/control/",
    "main/engines/shared/control/service-control",
    "main/remote/probe/parse/",
    "main/remote/ssh/access",
    "main/remote/ssh/ssh-error",
  ],
  "main/engines/registry": ["main/engines/"],
  "main/reporting/alerts/": [
    "contract/",
    "main/reporting/alerts/",
    "main/base/files/",
    "main/monitor/problems/aftermath",
    "main/monitor/problems/due",
    "main/monitor/problems/events/findings",
    "main/monitor/problems/events/record",
    "main/monitor/problems/scene",
    "main/remote/ssh/quote",
    "http-proxy-agent",
    "https-proxy-agent",
    "nodemailer",
    "zod",
    "node:",
  ],
  "main/monitor/jobs/": [
    "contract/",
    "main/monitor/jobs/",
    "main/base/clock",
    "main/engines/api/",
    "main/engines/shared/logs/",
    "main/remote/probe/probe",
    "main/remote/probe/shapes/",
  ],
  "main/monitor/backups/": [
    "contract/",
    "main/monitor/backups/",
    "main/base/clock",
    "main/engines/api/",
    "main/base/limiter",
    "main/remote/probe/probe",
    "main/remote/probe/parse/",
    "main/remote/ssh/access",
    "main/remote/ssh/quote",
    "main/remote/ssh/script",
    "zod",
    "node:util",
  ],
  "main/monitor/assess/limits/": ["contract/", "main/engines/api/"],
  "main/monitor/assess/": [
    "contract/",
    "main/monitor/assess/",
    "main/engines/api/",
    "main/monitor/assess/limits/",
    "main/remote/probe/probe",
    "main/remote/ssh/quote",
  ],
  // The problems of a poll are built without I/O. Only the files that are wired below gather what they need.
  "main/monitor/problems/": [
    "contract/",
    "main/monitor/assess/",
    "main/engines/api/",
    "main/engines/shared/findings",
    "main/engines/shared/process/read-exit",
    "main/monitor/poll/server-readings",
    "main/remote/probe/probe",
    "main/monitor/problems/",
    "main/remote/ssh/quote",
    "node:crypto",
    "zod",
  ],
  "main/fleet/discover/": [
    "contract/",
    "main/fleet/discover/",
    "main/engines/api/",
    "main/engines/shared/network/host-addresses",
    "main/engines/shared/control/service-control",
    "main/remote/ssh/access",
  ],
  "main/fleet/import/": [
    "contract/",
    "main/base/files/",
    "main/fleet/import/",
    "csv-parse/sync",
    "smol-toml",
    "yaml",
    "fast-xml-parser",
    "fflate",
    "read-excel-file/node",
    "node:",
  ],
  "main/monitor/logs/": [
    "contract/",
    "main/engines/api/",
    "main/base/limiter",
    "main/monitor/logs/",
    "main/remote/probe/probe",
    "zod",
    "main/remote/ssh/access",
    "main/remote/ssh/script",
    "main/remote/ssh/ssh-error",
  ],
  "main/recovery/runner/": [
    "contract/",
    "main/base/migrations/journal-lines",
    "main/base/clock",
    "main/engines/api/",
    "main/engines/shared/safety/catch-up",
    "main/engines/shared/safety/enforce",
    "main/engines/shared/safety/salvage",
    "main/base/files/",
    "main/remote/probe/",
    "main/recovery/runner/",
    "main/remote/ssh/script",
    "node:",
  ],
  // These files send the commands that change a cluster. They are the only files of the runner that access a node.
  "main/recovery/runner/execute/perform": [
    "contract/",
    "main/engines/shared/control/",
    "main/base/clock",
    "main/engines/api/",
    "main/remote/probe/",
    "main/recovery/runner/",
    "main/remote/ssh/access",
    "main/remote/ssh/ssh-error",
    "node:",
  ],
  "main/recovery/runner/journal/open-journal": [
    "contract/",
    "main/base/clock",
    "main/base/files/",
    "main/recovery/runner/",
    "main/base/store/",
    "node:",
  ],
  "main/base/store/": ["contract/", "main/base/files/", "main/base/store/", "@photostructure/sqlite", "zod", "node:"],
  "main/base/migrations/": [
    "contract/",
    "main/base/files/",
    "main/base/migrations/",
    "main/base/store/",
    "zod",
    "node:",
  ],
  "main/monitor/verify/": [
    "contract/",
    "main/engines/api/",
    "main/engines/shared/majority",
    "main/engines/shared/verify/",
    "main/base/limiter",
    "main/remote/probe/",
    "main/remote/ssh/access",
    "main/monitor/verify/",
    "zod",
    "node:",
  ],
  "main/reporting/report/": [
    "contract/",
    "main/monitor/problems/origins",
    "main/reporting/report/",
    "node:crypto",
    "node:net",
  ],
  "main/reporting/report/html/": [
    "contract/",
    "main/reporting/report/",
    "node:crypto",
    "node:fs",
    "react",
    "react-dom/server",
  ],
  "main/monitor/poll/": [
    "contract/",
    "main/monitor/assess/",
    "main/base/clock",
    "main/engines/api/",
    "main/base/limiter",
    "main/monitor/poll/",
    "main/remote/probe/",
    "main/monitor/problems/build",
    "main/recovery/runner/ports",
    "main/remote/ssh/access",
    "main/remote/ssh/ssh-error",
  ],
  "main/monitor/poll/server-readings": ["main/engines/api/", "zod"],
  "main/reporting/incidents/": [
    "contract/",
    "main/reporting/incidents/",
    "main/monitor/activity/activity-document",
    "main/reporting/report/",
    "node:crypto",
    "react",
  ],
  "main/base/ipc/": [
    "contract/",
    "main/base/files/",
    "main/base/ipc/",
    "main/base/store/lock",
    "main/base/store/secrets",
    "zod",
    "node:",
  ],
  "main/app/attach/": wiring,
  "main/operations/automatic/": wiring,
  "main/recovery/client-check/": wiring,
  "main/fleet/credentials/": wiring,
  "main/monitor/assess/acceptance": [
    "contract/",
    "main/engines/api/",
    "main/engines/shared/verify/known-differences",
    "node:crypto",
  ],
  "main/operations/acceptance/": wiring,
  "main/app/config/": [...wiring, "yaml"],
  "main/fleet/inventory/": wiring,
  "main/monitor/investigate/": [...wiring, "fast-xml-parser"],
  "main/monitor/poll/": wiring,
  "main/monitor/activity/": wiring,
  "main/recovery/team/": wiring,
  "main/operations/shared/": wiring,
  "main/operations/patch/": wiring,
  "main/operations/platform/": wiring,
  "main/recovery/preflight/": wiring,
  "main/operations/readiness/": wiring,
  "main/operations/rehearsal/": wiring,
  "main/operations/restore/": wiring,
  "main/recovery/team/": wiring,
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
  "main/catalogue.ts": ["contract/", "main/engines/api/", "main/common-messages", "main/engines/registry"],
  "main/common-messages.ts": ["contract/"],
  "main/message-codes.d.ts": ["main/engines/shared/"],
  "main/engines/find-engine": [
    "contract/",
    "main/engines/api/",
    "main/engines/registry",
    "main/engines/unknown-engine",
  ],
  "main/app/cli/": ["contract/", "main/", "commander", "zod", "package.json", "node:"],
  "main/app/cli/mcp/": [...wiring, "@modelcontextprotocol/server", "@modelcontextprotocol/server/stdio"],
  "main/app/core/": wiring,
  "main/app/core/load-parts": [...wiring, "mysql2", "nodemailer"],
  "main/base/clock": [],
  "main/base/cork": ["node:stream"],
  "main/base/limiter": [],
  "main/app/electron/": [
    "contract/",
    "main/app/cli/commands",
    "main/app/cli/output-relay",
    "main/base/ipc/build",
    "main/base/ipc/port",
    "main/base/ipc/process-protocol",
    "main/base/files/format-version",
    "main/base/store/data-directory",
    "main/base/store/directory-format",
    "main/app/electron/",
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
  const own = prefix === "main/engines/" ? `main/engines/${file.split("/")[2] ?? ""}/` : null;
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

/** Returns the modules of `main/engines/shared` that an engine's source imports although they are internal. */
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
      .filter((file) => !file.startsWith("main/app/electron/"))
      .flatMap((file) => listProjectImports(file, files).map((imported) => findLayerViolation(file, imported)));
    expect(violations.filter((one) => one !== null)).toEqual([]);
  });

  it("the check detects an import against the layers", () => {
    expect(findLayerViolation("main/reporting/alerts/track.ts", "main/operations/automatic/start.ts")).toContain(
      "is below",
    );
    expect(findLayerViolation("main/monitor/verify/start.ts", "main/app/core/context.ts")).toContain("is below");
    expect(findLayerViolation("main/services.ts", "main/monitor/verify/store.ts")).toContain("is below");
    expect(findLayerViolation("main/app/core/core.ts", "main/monitor/verify/throttle.ts")).toContain("private");
    expect(findLayerViolation("main/operations/automatic/start.ts", "main/reporting/alerts/notifier.ts")).toBeNull();
  });

  it("an engine uses only the interface of the shared code", () => {
    const files = sources(join(root, "main/engines")).filter((file) => !/^main\/engine\/(api|shared)\//.test(file));
    expect(files).toContain("main/engines/etcd/index.ts");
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
      findForbiddenImports("main/engines/linux/health.ts", 'import { x } from "../postgresql/health";'),
    ).toHaveLength(1);
    expect(findForbiddenImports("main/engines/linux/health.ts", 'import { readFile } from "node:fs";')).toHaveLength(1);
    expect(findForbiddenImports("renderer/app.tsx", 'import { x } from "../../main/app/core/core";')).toHaveLength(1);
    expect(
      findImportCycles(
        new Map([
          ["a", ["b"]],
          ["b", ["a"]],
          ["c", []],
        ]),
      ),
    ).toEqual(["a", "b"]);
    expect(findForbiddenImports("main/recovery/runner/runner.ts", 'import { Client } from "ssh2";')).toHaveLength(1);
  });
});
