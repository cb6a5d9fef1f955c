import { randomUUID } from "node:crypto";
import { homedir, hostname, tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { z } from "zod";
import type { ClusterSummary } from "../../contract/model/assessment";
import { autoRecoveryRecordSchema } from "../../contract/model/automatic";
import {
  certificateRecordSchema,
  knownCertificateSchema,
  type KnownCertificate,
} from "../../contract/model/certificates";
import type { EventName, EventPayload } from "../../contract/ipc/channels";
import { getFindingMessage } from "../../contract/logic/findings";
import { hostKeyRecordSchema } from "../../contract/model/host-keys";
import type { Cluster, Login } from "../../contract/model/inventory";
import { formatMessage, getMessageTemplate } from "../../contract/i18n/format-message";
import { createMessage } from "../../contract/i18n/message";
import { clusterChangeSchema } from "../../contract/model/settings";
import { systemClock } from "../clock";
import { getActiveMaintenance } from "../assess/maintenance";
import { openCoreJournal } from "../recovery/journal/open-journal";
import type { Core, CoreListener, CoreDeps } from "./ipc/port";
import type { AnyEngine } from "../engine/engine";
import { engines, hostEngine } from "../engine/registry";
import { buildExitReasonCommand, parseExitReason } from "../engine/shared/exit-reason";
import { createUnknownEngine } from "../engine/unknown-engine";
import { dispatchRequest, RequestError, getUserFacingMessage } from "./ipc/dispatch";
import { startAlerting } from "./alerts/alerting";
import { buildAttentionSummary } from "./alerts/attention";
import { buildAlarmNotification, createAlarms, isQuietNow } from "./alerts/alarms";
import { createAutoRecoveryScheduler } from "./automatic/scheduler";
import { catalogues } from "./catalogue";
import { createCertificateStore } from "./credentials/certificates";
import { findClusterByAddress } from "./handlers/cluster";
import { serveControl } from "./ipc/control-server";
import { createConnectionListener, pollHostClustersSoon } from "./connection-listener";
import { createHandlers } from "./handlers/handlers";
import { createHostKeyService } from "./credentials/host-keys";
import { findActiveMute } from "./handlers/mutes";
import { applyImportedLogin } from "./handlers/imports";
import { createSavedSecretPrompter } from "./credentials/saved-secrets";
import { createPasswordFilePrompter, listClusterNames } from "./credentials/password-file";
import { createPasswordCache } from "./credentials/passwords";
import { createPromptQueue } from "./credentials/prompts";
import { findDataBlocker, openDataDirectory, openStores } from "./stores";
import { createStartupDelay } from "./startup-delay";
import { createMetricHistoryCache } from "../monitor/metric-history-cache";
import { createMonitor } from "../monitor/monitor";
import { createLeases } from "../recovery/lease/lease";
import { createPerformer } from "../recovery/execute/perform";
import { createLeaseTransport } from "../recovery/execute/perform-lease";
import { createProbeRunner, describeProbeError } from "../probe/run-probes";
import { createServiceClient } from "../probe/wire/wire";
import { createRunner } from "../recovery/runner";
import { heartbeatIntervalMs, createFreshnessTracker } from "../recovery/execute/freshness";
import { hostKeyCheck } from "../ssh/host-keys/host-keys";
import { hasKerberosTicket } from "../ssh/keys/kerberos-ticket";
import { createSshAccess } from "../ssh/pool";
import { createSessionSecrets } from "../ssh/session-secrets";
import type { ResolvedLogin } from "../ssh/config/resolved-login";
import { resolveLogin } from "../ssh/config/resolve-login";
import { listConfigFiles, readSshConfig } from "../ssh/config/ssh-config";
import { detectSecurityKeyNeed } from "../ssh/keys/security-keys";
import { createSystemSsh } from "../ssh/system/system-ssh";
import { getNodeRoute } from "../ssh/config/route";
import { openAuditLog } from "../store/audit-log";
import { openDocument } from "../store/durable-file";
import { createSecretVault } from "../store/secrets";

/** How long a password or host key prompt waits for the user's response. */
const promptTimeoutMs = 60_000;
const lookEveryMs = 500;
const exitStatusQueryLimits = {
  deadlineMs: 10_000,
  maxBytes: 4_096,
};

/**
 * Creates and connects all core services, in dependency order. No other code instantiates them. Throws if the data
 * directory is unusable.
 */
export function createCore(deps: CoreDeps): Core & { readonly resumed: Promise<void> } {
  const clock = systemClock;
  const listeners = new Set<CoreListener>();
  const announce = <N extends EventName>(name: N, payload: EventPayload<N>): void =>
    listeners.forEach((listener) => listener(name, payload));

  const getDataPath = (file: string): string => join(deps.userDataDirectory, file);
  const { damage, care } = openDataDirectory(deps.userDataDirectory, clock, () =>
    announce("damage:changed", [...damage.unseen()]),
  );
  const stores = openStores(getDataPath, clock, care);
  const getDataHold = (): ReturnType<typeof findDataBlocker> => findDataBlocker(deps.userDataDirectory, stores, damage);
  const { inventory, preferences, debugLog, history, past, knownThen, hosts, mutes, maintenance } = stores;
  const questions = createPromptQueue({
    newId: randomUUID,
    raised: (question) => announce("question:raised", question),
    settled: (questionId) => announce("question:settled", { questionId }),
    waitMs: deps.interactive ? promptTimeoutMs : 0,
  });

  const vault = createSecretVault({
    path: getDataPath("secrets.json"),
    storage: deps.shell.keyStorage,
    nowMs: () => clock.nowMs(),
  });
  const findClusterId = (node: string, target: string): string | null =>
    findClusterByAddress(inventory.read(), { node, target })?.clusterId ?? null;
  const alerting = startAlerting({ ...stores, core: deps, clock, vault, care, announce });
  const fromFile = createPasswordFilePrompter(
    questions,
    process.env,
    (node, target) => listClusterNames(inventory.read(), node, target),
    (problem) => console.error(formatMessage(catalogues.en, "en", problem)),
  );
  const savedSecretPrompter = createSavedSecretPrompter(
    fromFile,
    vault,
    (why) => announce("secret:not-kept", why),
    findClusterId,
  );

  const desktop = { homeDirectory: homedir(), user: userInfo().username, environment: process.env };
  const config = (): ReturnType<typeof readSshConfig> => readSshConfig(deps.sshConfigPath, desktop);
  const resolve = async (login: Login): Promise<ResolvedLogin> =>
    resolveLogin(await config(), applyImportedLogin(hosts.read(), login));
  const secrets = createSessionSecrets();
  const access = createSshAccess({
    clock,
    secrets,
    random: Math.random,
    newNonce: randomUUID,
    prompter: savedSecretPrompter,
    hostKeys: hostKeyCheck,
    // The login passed here already includes its imported settings. The system ssh client is started with the same
    // login.
    resolve: async (login) => detectSecurityKeyNeed(resolveLogin(await config(), login)),
    hasTicket: () => hasKerberosTicket(process.env),
    systemSsh: createSystemSsh({
      configFiles: listConfigFiles(deps.sshConfigPath, desktop),
      runtimeDirectory: process.env.XDG_RUNTIME_DIR ?? tmpdir(),
      environment: process.env,
      platform: process.platform,
    }),
  });
  /** Maps each host to the discovery that last reached it. Until a cluster is saved, this ID groups its servers. */
  const walks = new Map<string, string>();
  const passwords = createPasswordCache(
    savedSecretPrompter,
    (node, target) => findClusterId(node, target) ?? `discovery ${walks.get(node) ?? node}`,
  );
  const certificates = createCertificateStore({
    clock,
    operator: desktop.user,
    document: openDocument<KnownCertificate[]>(
      getDataPath("certificates.json"),
      z.array(knownCertificateSchema),
      [],
      care,
    ),
    log: openAuditLog(getDataPath("certificates.log"), certificateRecordSchema),
    clusterAt: (place) => findClusterByAddress(inventory.read(), place),
  });
  const wire = createServiceClient(passwords, certificates, (node) =>
    pollHostClustersSoon(rows.values(), monitor, node),
  );
  let revalidation: Promise<void> | undefined;
  const trust = createFreshnessTracker({
    clock,
    tilted: () => {
      runner.dropPlans();
      byItself.distrust();
      monitor.distrust(revalidation);
    },
  });
  const beat = setInterval(() => trust.beat(), heartbeatIntervalMs);
  const isMuted = (clusterId: string): boolean => findActiveMute(mutes.read(), clusterId, clock.nowMs()) !== null;
  const isQuiet = (): boolean => {
    const now = new Date(clock.nowMs());
    return isQuietNow(preferences.read(), now.getHours() * 60 + now.getMinutes());
  };
  const checkAlarm = createAlarms(isQuiet, isMuted);
  let lastAttentionJson = "";
  const emitAttention = (fleet: readonly ClusterSummary[]): void => {
    const { language } = preferences.read();
    const attention = buildAttentionSummary(fleet, clock.nowMs(), catalogues[language], language);
    const attentionJson = JSON.stringify(attention);
    if (attentionJson !== lastAttentionJson) announce("attention:changed", attention);
    lastAttentionJson = attentionJson;
  };
  const rows = new Map<string, ClusterSummary>();
  listeners.add((name, payload) => {
    if (name !== "fleet:changed" && name !== "cluster:changed") return;
    if (name === "fleet:changed") rows.clear();
    for (const row of [payload as ClusterSummary | readonly ClusterSummary[]].flat()) rows.set(row.clusterId, row);
    emitAttention([...rows.values()]);
  });
  const start = createStartupDelay(deps.interactive ? inventory.read().flatMap(({ nodes }) => nodes).length : 0);
  const monitor = createMonitor({
    clock,
    access,
    take: createProbeRunner({ clock, wire }),
    engineOf,
    host: hostEngine,
    inMaintenance: () => getActiveMaintenance(maintenance.read(), clock.nowMs()),
    pastFigures: createMetricHistoryCache(clock, history),
    pauseMs: () => preferences.read().cycleSeconds * 1000,
    usedMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    watch: deps.watch,
    beginsAfter: start.painted,
    announce: (assessment, begunAt) => {
      if (begunAt !== null) trust.roundRead(assessment.clusterId, begunAt);
      // A one-shot CLI command does not write metric history, because the app may be running at the same time and
      // writing it.
      if (deps.watch) history.note(assessment);
      if (deps.watch && begunAt !== null) {
        const changedAtMs = past.note(assessment, (id) => monitor.evidence(assessment.clusterId, id));
        knownThen.note(assessment, changedAtMs);
        alerting.notePoll(assessment);
        const alarm = checkAlarm(assessment);
        const { language } = preferences.read();
        if (alarm !== null) announce("alarm:raised", buildAlarmNotification(alarm, catalogues[language], language));
        if (deps.mayRecover) void byItself.seen(assessment);
      }
      debugLog.note("cycle", {
        cluster: assessment.name,
        tookMs: assessment.tookMs,
        level: assessment.level,
        findings: assessment.findings.map(({ code }) => code),
        nodes: assessment.nodes,
      });
      handlers.tellRead(assessment.clusterId);
    },
  });
  const recovery = openCoreJournal(deps.userDataDirectory, deps.mayRecover, clock);
  const clusterOf = (clusterId: string): Cluster | null =>
    inventory.read().find((cluster) => cluster.clusterId === clusterId) ?? null;
  const runner = createRunner({
    journal: recovery.journal,
    observer: monitor,
    performer: createPerformer({ access, wire, clock }),
    newId: randomUUID,
    clock,
    trust,
    pause,
    clusterOf,
    serversOn: (node) =>
      inventory
        .read()
        .flatMap(({ name, members }) =>
          members.filter((one) => one.node === node).map(({ member }) => `${member} (${name})`),
        ),
    reachedAs: async (cluster, node) => {
      const login = cluster.nodes.find((one) => one.node === node)?.login;
      if (login === undefined) throw new RequestError("not-found", createMessage("request/node-unknown", { node }));
      return getNodeRoute(access.node(node), () => resolve(login));
    },
    operator: desktop.user,
    desktop: hostname(),
    leases: createLeases({
      ...createLeaseTransport(access),
      clock,
      newId: randomUUID,
      pause,
      every: (ms, work) => {
        const timer = setInterval(work, ms);
        return () => clearInterval(timer);
      },
    }),
    isReadOnly: () => preferences.read().readOnly || getDataHold() === "newer",
    engineOf,
    announce: (run) => {
      const { runId, action, target, state, steps } = run;
      debugLog.note("run", { runId, action, target, state, steps: steps.map((one) => one.state) });
      announce("run:changed", run);
      byItself.told(run);
    },
    lookEveryMs,
    barred: deps.plansOnly === true ? null : recovery.barred,
    isAlone: recovery.isAlone,
  });
  if (deps.watch) access.onChange(createConnectionListener({ fleet: () => rows.values(), monitor, runner }));
  const byItself = createAutoRecoveryScheduler({
    clock,
    runner,
    log: openAuditLog(getDataPath("by-itself.log"), autoRecoveryRecordSchema),
    clusterOf,
    fleet: () => [...rows.values()],
    isOff: () => preferences.read().readOnly || preferences.read().automaticOff === true || getDataHold() !== null,
    howEnded: async ({ members }, name) => {
      const member = members.find((one) => one.member === name);
      if (member === undefined) return "untold";
      const command = buildExitReasonCommand(String(member.settings["control"] ?? ""));
      if (command === null) return "untold";
      return parseExitReason((await access.node(member.node).run(command, exitStatusQueryLimits)).stdout);
    },
    isMaintained: ({ nodes }) => {
      const maintained = getActiveMaintenance(maintenance.read(), clock.nowMs());
      return nodes.some(({ node }) => maintained.has(node));
    },
    spoken: (error) => getUserFacingMessage(error) ?? describeProbeError(error, desktop.user),
    reasonOf: ({ finding }) => {
      const { language } = preferences.read();
      const catalogue = catalogues[language];
      return formatMessage(
        catalogue,
        language,
        getFindingMessage(finding, (code) => getMessageTemplate(catalogue, code) !== undefined),
      );
    },
    upcoming: (clusterId, upcoming) => announce("automatic:changed", { clusterId, upcoming }),
    call: (cluster, what, isUrgent) => {
      alerting.noteRecovery(cluster, what, isUrgent);
      const { clusterId, name } = cluster;
      const { language, notifies } = preferences.read();
      const body = what.map((one) => formatMessage(catalogues[language], language, one)).join(" ");
      const shouldNotify = isUrgent ? notifies !== false : !isQuiet() && !isMuted(clusterId);
      if (shouldNotify) announce("alarm:raised", { clusterId, kind: "by-itself", isUrgent, title: name, body });
    },
  });
  const handlers = createHandlers({
    core: deps,
    alerting,
    byItself,
    clock,
    ...stores,
    damage,
    questions,
    access,
    secrets,
    passwords,
    vault,
    hostKeys: createHostKeyService({
      clock,
      prompter: savedSecretPrompter,
      secrets,
      resolve,
      log: openAuditLog(getDataPath("host-keys.log"), hostKeyRecordSchema),
      operator: desktop.user,
    }),
    certificates,
    walks,
    log: openAuditLog(getDataPath("changes.log"), clusterChangeSchema),
    operator: desktop.user,
    engineOf,
    config,
    sshConfigPath: deps.sshConfigPath ?? join(desktop.homeDirectory, ".ssh", "config"),
    wire,
    monitor,
    runner,
    announce,
  });
  for (const cluster of inventory.read()) handlers.begin(cluster);
  // Resolves once the runs that were interrupted between two steps have been rolled back.
  const resumed = runner.takeUpLeft();

  const core: Core = {
    power: (state) => {
      if (state === "suspended") return trust.suspended();
      // After a suspend, a connection can look open but be dead, and a probe that used it would wait for its full
      // timeout.
      revalidation = access.revalidate().finally(() => (revalidation = undefined));
      trust.resumed();
    },
    handle: async (name, argument) => {
      const requestedAt = clock.nowMs();
      const reply = await dispatchRequest(handlers.requests, name, argument);
      if (name === "fleet:read") start.told();
      // Never log the argument, because it may contain a password.
      debugLog.note("request", {
        name,
        tookMs: clock.nowMs() - requestedAt,
        ...(!reply.ok && { failure: reply.kind, sentence: reply.sentence }),
      });
      return reply;
    },
    onEvent: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: async () => {
      clearInterval(beat);
      monitor.close();
      questions.close();
      await closeControl?.();
      // Flush the stores first, so that pending writes do not wait for hosts that may be unresponsive.
      await alerting.close();
      await history.close();
      await past.close();
      await knownThen.close();
      await runner.givenBack();
      wire.close();
      await access.close();
      secrets.wipe();
      await savedSecretPrompter.close();
      vault.close();
      recovery.close();
    },
  };
  const closeControl = recovery.isAlone
    ? serveControl({
        directory: deps.userDataDirectory,
        core,
        isWatching: deps.watch,
        failed: (error) => debugLog.note("control-socket", { problem: String(error) }),
      })
    : null;
  return { ...core, resumed };
}

/**
 * Returns the cluster's engine, or a placeholder if the engine is unknown, so that a cluster saved by a newer version
 * does not stop the others from being polled.
 */
function engineOf({ engine }: Cluster): AnyEngine {
  return engines.find(({ id }) => id === engine) ?? createUnknownEngine(engine);
}
