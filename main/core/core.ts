import { randomUUID } from "node:crypto";
import { homedir, hostname, tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { z } from "zod";
import type { ClusterSummary } from "../../contract/model/assessment";
import { automaticRecordSchema } from "../../contract/model/automatic";
import {
  certificateRecordSchema,
  knownCertificateSchema,
  type KnownCertificate,
} from "../../contract/model/certificates";
import type { EventName, EventPayload } from "../../contract/ipc/channels";
import { saidOf } from "../../contract/logic/findings";
import { hostKeyRecordSchema } from "../../contract/model/host-keys";
import type { Cluster, Login } from "../../contract/model/inventory";
import { say, wordsOf } from "../../contract/i18n/format-message";
import { sentence } from "../../contract/i18n/message";
import { clusterChangeSchema } from "../../contract/model/settings";
import { systemClock } from "../clock";
import { maintainedAt } from "../assess/maintenance";
import { openCoreJournal } from "../recovery/journal/open-journal";
import type { Core, CoreListener, CoreParts } from "./ipc/port";
import type { AnyEngine } from "../engine/engine";
import { engines, hostEngine } from "../engine/registry";
import { askHowEnded, parseHowEnded } from "../engine/shared/how-ended";
import { unknownEngine } from "../engine/unknown-engine";
import { answer, RequestError, spokenBy } from "./ipc/dispatch";
import { startAlerting } from "./alerts/alerting";
import { attentionOf } from "./alerts/attention";
import { alarmWords, createAlarms, isQuietNow } from "./alerts/alarms";
import { createByItself } from "./automatic/scheduler";
import { catalogues } from "./catalogue";
import { createCertificateDesk } from "./credentials/certificates";
import { clusterAt } from "./handlers/cluster";
import { serveControl } from "./ipc/control-server";
import { followLinks, hastenOn } from "./follow-links";
import { createHandlers } from "./handlers/handlers";
import { createHostKeyDesk } from "./credentials/host-keys";
import { muteAt } from "./handlers/mutes";
import { withImported } from "./handlers/imports";
import { answerFromKept } from "./credentials/kept-secrets";
import { answerFromPasswordFile, listClusterNames } from "./credentials/password-file";
import { createPasswords } from "./credentials/passwords";
import { createQuestions } from "./credentials/questions";
import { findDataHold, openDataDirectory, openStores } from "./stores";
import { windowFirst } from "./window-first";
import { keepPastFigures } from "../monitor/past-figures";
import { createMonitor } from "../monitor/monitor";
import { createLeases } from "../recovery/lease/lease";
import { createPerformer } from "../recovery/execute/perform";
import { createLeaseAsks } from "../recovery/execute/perform-lease";
import { createTakeReadings, reasonOf } from "../probe/run-probes";
import { createWire } from "../probe/wire/wire";
import { createRunner } from "../recovery/runner";
import { beatMs, createTrust } from "../recovery/execute/trust";
import { hostKeyCheck } from "../ssh/host-keys/host-keys";
import { hasTicket } from "../ssh/keys/kerberos-ticket";
import { createAccess } from "../ssh/pool";
import { createSessionSecrets } from "../ssh/session-secrets";
import type { ResolvedLogin } from "../ssh/config/resolved-login";
import { resolveLogin } from "../ssh/config/resolve-login";
import { configFiles, readSshConfig } from "../ssh/config/ssh-config";
import { withSecurityKeys } from "../ssh/keys/security-keys";
import { createSystemSsh } from "../ssh/system/system-ssh";
import { reachedAs } from "../ssh/config/route";
import { openAuditLog } from "../store/audit-log";
import { openDocument } from "../store/durable-file";
import { createSecretVault } from "../store/secrets";

/** How long a password or host key prompt waits for the user's response. */
const questionWaitMs = 60_000;
const lookEveryMs = 500;
const howEndedLimits = {
  deadlineMs: 10_000,
  maxBytes: 4_096,
};

/**
 * Creates and connects all core services, in dependency order. No other code instantiates them. Throws if the data
 * directory is unusable.
 */
export function createCore(parts: CoreParts): Core & { readonly resumed: Promise<void> } {
  const clock = systemClock;
  const listeners = new Set<CoreListener>();
  const announce = <N extends EventName>(name: N, payload: EventPayload<N>): void =>
    listeners.forEach((listener) => listener(name, payload));

  const at = (file: string): string => join(parts.userDataDirectory, file);
  const { damage, care } = openDataDirectory(parts.userDataDirectory, clock, () =>
    announce("damage:changed", [...damage.unseen()]),
  );
  const stores = openStores(at, clock, care);
  const dataHold = (): ReturnType<typeof findDataHold> => findDataHold(parts.userDataDirectory, stores, damage);
  const { inventory, preferences, debugLog, history, past, knownThen, hosts, mutes, maintenance } = stores;
  const questions = createQuestions({
    newId: randomUUID,
    raised: (question) => announce("question:raised", question),
    settled: (questionId) => announce("question:settled", { questionId }),
    waitMs: parts.interactive ? questionWaitMs : 0,
  });

  const vault = createSecretVault({
    path: at("secrets.json"),
    storage: parts.shell.keyStorage,
    nowMs: () => clock.nowMs(),
  });
  const clusterIdAt = (node: string, target: string): string | null =>
    clusterAt(inventory.read(), { node, target })?.clusterId ?? null;
  const alerting = startAlerting({ ...stores, core: parts, clock, vault, care, announce });
  const fromFile = answerFromPasswordFile(
    questions,
    process.env,
    (node, target) => listClusterNames(inventory.read(), node, target),
    (problem) => console.error(say(catalogues.en, "en", problem)),
  );
  const kept = answerFromKept(fromFile, vault, (why) => announce("secret:not-kept", why), clusterIdAt);

  const desktop = { homeDirectory: homedir(), user: userInfo().username, environment: process.env };
  const config = (): ReturnType<typeof readSshConfig> => readSshConfig(parts.sshConfigPath, desktop);
  const resolve = async (login: Login): Promise<ResolvedLogin> =>
    resolveLogin(await config(), withImported(hosts.read(), login));
  const secrets = createSessionSecrets();
  const access = createAccess({
    clock,
    secrets,
    random: Math.random,
    newNonce: randomUUID,
    prompter: kept,
    hostKeys: hostKeyCheck,
    // The login passed here already includes its imported settings. The system ssh client is started with the same
    // login.
    resolve: async (login) => withSecurityKeys(resolveLogin(await config(), login)),
    hasTicket: () => hasTicket(process.env),
    systemSsh: createSystemSsh({
      configFiles: configFiles(parts.sshConfigPath, desktop),
      runtimeDirectory: process.env.XDG_RUNTIME_DIR ?? tmpdir(),
      environment: process.env,
      platform: process.platform,
    }),
  });
  /** Maps each host to the discovery that last reached it. Until a cluster is saved, this ID groups its servers. */
  const walks = new Map<string, string>();
  const passwords = createPasswords(
    kept,
    (node, target) => clusterIdAt(node, target) ?? `discovery ${walks.get(node) ?? node}`,
  );
  const certificates = createCertificateDesk({
    clock,
    operator: desktop.user,
    document: openDocument<KnownCertificate[]>(at("certificates.json"), z.array(knownCertificateSchema), [], care),
    log: openAuditLog(at("certificates.log"), certificateRecordSchema),
    clusterAt: (place) => clusterAt(inventory.read(), place),
  });
  const wire = createWire(passwords, certificates, (node) => hastenOn(rows.values(), monitor, node));
  let proven: Promise<void> | undefined;
  const trust = createTrust({
    clock,
    tilted: () => {
      runner.dropPlans();
      byItself.distrust();
      monitor.distrust(proven);
    },
  });
  const beat = setInterval(() => trust.beat(), beatMs);
  const isMuted = (clusterId: string): boolean => muteAt(mutes.read(), clusterId, clock.nowMs()) !== null;
  const isQuiet = (): boolean => {
    const now = new Date(clock.nowMs());
    return isQuietNow(preferences.read(), now.getHours() * 60 + now.getMinutes());
  };
  const alarmOn = createAlarms(isQuiet, isMuted);
  let toldAttention = "";
  const tellAttention = (fleet: readonly ClusterSummary[]): void => {
    const { language } = preferences.read();
    const attention = attentionOf(fleet, clock.nowMs(), catalogues[language], language);
    const told = JSON.stringify(attention);
    if (told !== toldAttention) announce("attention:changed", attention);
    toldAttention = told;
  };
  const rows = new Map<string, ClusterSummary>();
  listeners.add((name, payload) => {
    if (name !== "fleet:changed" && name !== "cluster:changed") return;
    if (name === "fleet:changed") rows.clear();
    for (const row of [payload as ClusterSummary | readonly ClusterSummary[]].flat()) rows.set(row.clusterId, row);
    tellAttention([...rows.values()]);
  });
  const start = windowFirst(parts.interactive ? inventory.read().flatMap(({ nodes }) => nodes).length : 0);
  const monitor = createMonitor({
    clock,
    access,
    take: createTakeReadings({ clock, wire }),
    engineOf,
    host: hostEngine,
    inMaintenance: () => maintainedAt(maintenance.read(), clock.nowMs()),
    pastFigures: keepPastFigures(clock, history),
    pauseMs: () => preferences.read().cycleSeconds * 1000,
    usedMs: () => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    },
    watch: parts.watch,
    beginsAfter: start.painted,
    announce: (assessment, begunAt) => {
      if (begunAt !== null) trust.roundRead(assessment.clusterId, begunAt);
      // A one-shot CLI command does not write metric history, because the app may be running at the same time and
      // writing it.
      if (parts.watch) history.note(assessment);
      if (parts.watch && begunAt !== null) {
        const changedAtMs = past.note(assessment, (id) => monitor.evidence(assessment.clusterId, id));
        knownThen.note(assessment, changedAtMs);
        alerting.notePoll(assessment);
        const alarm = alarmOn(assessment);
        const { language } = preferences.read();
        if (alarm !== null) announce("alarm:raised", alarmWords(alarm, catalogues[language], language));
        if (parts.mayRecover) void byItself.seen(assessment);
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
  const recovery = openCoreJournal(parts.userDataDirectory, parts.mayRecover, clock);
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
      if (login === undefined) throw new RequestError("not-found", sentence("request/node-unknown", { node }));
      return reachedAs(access.node(node), () => resolve(login));
    },
    operator: desktop.user,
    desktop: hostname(),
    leases: createLeases({
      ...createLeaseAsks(access),
      clock,
      newId: randomUUID,
      pause,
      every: (ms, work) => {
        const timer = setInterval(work, ms);
        return () => clearInterval(timer);
      },
    }),
    isReadOnly: () => preferences.read().readOnly || dataHold() === "newer",
    engineOf,
    announce: (run) => {
      const { runId, action, target, state, steps } = run;
      debugLog.note("run", { runId, action, target, state, steps: steps.map((one) => one.state) });
      announce("run:changed", run);
      byItself.told(run);
    },
    lookEveryMs,
    barred: parts.plansOnly === true ? null : recovery.barred,
    isAlone: recovery.isAlone,
  });
  if (parts.watch) access.onChange(followLinks({ fleet: () => rows.values(), monitor, runner }));
  const byItself = createByItself({
    clock,
    runner,
    log: openAuditLog(at("by-itself.log"), automaticRecordSchema),
    clusterOf,
    fleet: () => [...rows.values()],
    isOff: () => preferences.read().readOnly || preferences.read().automaticOff === true || dataHold() !== null,
    howEnded: async ({ members }, name) => {
      const member = members.find((one) => one.member === name);
      if (member === undefined) return "untold";
      const command = askHowEnded(String(member.settings["control"] ?? ""));
      if (command === null) return "untold";
      return parseHowEnded((await access.node(member.node).run(command, howEndedLimits)).stdout);
    },
    isMaintained: ({ nodes }) => {
      const maintained = maintainedAt(maintenance.read(), clock.nowMs());
      return nodes.some(({ node }) => maintained.has(node));
    },
    spoken: (error) => spokenBy(error) ?? reasonOf(error, desktop.user),
    reasonOf: ({ finding }) => {
      const { language } = preferences.read();
      const catalogue = catalogues[language];
      return say(
        catalogue,
        language,
        saidOf(finding, (code) => wordsOf(catalogue, code) !== undefined),
      );
    },
    upcoming: (clusterId, upcoming) => announce("automatic:changed", { clusterId, upcoming }),
    call: (cluster, what, isUrgent) => {
      alerting.noteRecovery(cluster, what, isUrgent);
      const { clusterId, name } = cluster;
      const { language, notifies } = preferences.read();
      const body = what.map((one) => say(catalogues[language], language, one)).join(" ");
      const isCalled = isUrgent ? notifies !== false : !isQuiet() && !isMuted(clusterId);
      if (isCalled) announce("alarm:raised", { clusterId, kind: "by-itself", isUrgent, title: name, body });
    },
  });
  const handlers = createHandlers({
    core: parts,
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
    hostKeys: createHostKeyDesk({
      clock,
      prompter: kept,
      secrets,
      resolve,
      log: openAuditLog(at("host-keys.log"), hostKeyRecordSchema),
      operator: desktop.user,
    }),
    certificates,
    walks,
    log: openAuditLog(at("changes.log"), clusterChangeSchema),
    operator: desktop.user,
    engineOf,
    config,
    sshConfigPath: parts.sshConfigPath ?? join(desktop.homeDirectory, ".ssh", "config"),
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
      proven = access.revalidate().finally(() => (proven = undefined));
      trust.resumed();
    },
    handle: async (name, argument) => {
      const askedAt = clock.nowMs();
      const reply = await answer(handlers.requests, name, argument);
      if (name === "fleet:read") start.told();
      // Never log the argument, because it may contain a password.
      debugLog.note("request", {
        name,
        tookMs: clock.nowMs() - askedAt,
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
      await kept.close();
      vault.close();
      recovery.close();
    },
  };
  const closeControl = recovery.isAlone
    ? serveControl({
        directory: parts.userDataDirectory,
        core,
        isWatching: parts.watch,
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
  return engines.find(({ id }) => id === engine) ?? unknownEngine(engine);
}
