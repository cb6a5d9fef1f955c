// Evenkeel must not make a sound server log a warning or an error, apart from those that docs/investigating.md lists.
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished, vi } from "vitest";
import * as investigations from "../../../main/monitor/investigate/start";
import { openLabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";

/** These follow the load of the machine that runs the lab. */
const machinePattern =
  /pause in JVM|fsync-ing|took too long|slow fdatasync|heartbeat on time|likely overloaded|\[gc\]|overhead, spent|Took \d+ms to send/;
/** The first polls of `watch` test the ports and take the fingerprints. */
const watchMs = 8_000;

const startInvestigations = vi.spyOn(investigations, "startInvestigations");

/** `login` is for a recipe whose servers ask for one. */
export function expectNoTraces(rows) {
  for (const { engine, recipe = engine, login } of rows)
    it.skipIf(checkLabRequirements(recipe) !== null)(
      `live: ${engine} / no-traces: watch, status, an examination and readiness cause no warning on ${recipe}`,
      { timeout: 600_000 },
      async () => {
        const lab = await startLab(recipe);
        onTestFinished(() => lab.stop());
        await expectNoTracesOn(lab, engine, login);
      },
    );
}

/** The cluster must be sound, and must have had no fault whose warnings could still arrive. */
export async function expectNoTracesOn(lab, engine, login?) {
  const app = openConsole(lab, login, true);
  const [deps] = startInvestigations.mock.lastCall;
  const { clusters } = await app.ask("discovery:start", {
    discoveryId: "traces",
    login: { host: lab.hosts[0].name },
    ...(login && { service: { user: login.user, certFile: "", keyFile: "" } }),
  });
  // Discovery tries the logins that may work, so a server may log one that it has refused.
  const startedAtMs = Date.now();
  const { clusterId } = await app.keep(
    clusters.find((one) => one.engine === engine),
    engine,
  );
  await useEverything({ lab, login, app, deps, clusterId });

  const report = await app.ask("log-patterns:read", { clusterId, periodMs: Date.now() - startedAtMs });
  expect(report.sources.filter(({ problem, startMs }) => problem !== null || startMs === null)).toEqual([]);
  const unknown = report.patterns
    .filter(({ kind, severity }) => (kind === "other" ? (severity ?? "info") !== "info" : kind.endsWith("error")))
    .map(({ example }) => example.join("\n"))
    .filter((text) => !machinePattern.test(text));
  expect(unknown).toEqual([]);
}

async function useEverything({ lab, login, app, deps, clusterId }) {
  await app.until(({ members }) => members.every(({ role }) => role.state === "known"));
  await pause(watchMs);

  const status = openConsole(lab, login, false);
  const kept = await status.keep(app.cluster(), app.name());
  await status.read();
  await status.ask("findings:investigate", { clusterId: kept.clusterId, maxAgeMs: 0 });

  const { members } = await app.read();
  for (const member of new Map(members.map(({ role, member }) => [JSON.stringify(role.value), member])).values())
    await examine(deps, clusterId, member);
  await app.ask("readiness:check", { clusterIds: [clusterId], maxAgeMs: 0 });
}

function openConsole(lab, login, isWatching) {
  const app = openLabConsole(lab.sshConfigPath, login?.password, isWatching);
  onTestFinished(() => app.close());
  return app;
}

/** A sound server has no finding, so one is made up. Its examination is real. */
async function examine(deps, clusterId, member) {
  const finding = {
    code: "assess/RequestsSlow",
    kind: "other",
    level: "degraded",
    subject: { kind: "member", member },
    facts: { member },
    evidence: [],
    firstSeenAt: Date.now(),
    explainedBy: null,
  };
  const monitor = deps.getMonitor();
  const investigator = investigations.startInvestigations({
    ...deps,
    core: { ...deps.core, watch: false },
    getMonitor: () => ({ ...monitor, latest: (id) => ({ ...monitor.latest(id), findings: [finding] }) }),
  });
  const [{ diagnosis }] = await investigator.investigateNow(clusterId, 0);
  investigator.close();
  expect(diagnosis.unread.filter(({ code }) => code === "investigate/fault")).toEqual([]);
}
