import type { ClusterLoadDistribution, RunningDataTransfer, LoadTable } from "../../../contract/model/balance";
import type { ClientQuery } from "../../../contract/model/client-check";
import type { ClusterConsistencyReport } from "../../../contract/model/consistency";
import type { LimitReading } from "../../../contract/model/limits";
import { declareRepairedSettings } from "../../../contract/logic/setting-change";
import type { FindingCode } from "../../../contract/model/health";
import type { Catalogue, Language, Message } from "../../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../../contract/model/tolerance";
import type { TopologyLayout } from "../../../contract/model/topology";
import type { RecoveryTrait, TraitTable } from "../../../contract/model/traits";
import type { GreetingProtocol, Probes } from "../../remote/probe/probe";
import { customStopStartCommandSettings } from "../shared/control/service-control";
import { commonTotals } from "../shared/load/totals";
import type { TotalsTable } from "./totals";
import type { EnginePreflightConfig } from "../shared/plans/preflight";
import { declareVersionFindings, addVersionChecksToRecovery, type EngineVersionPolicy } from "../shared/versions";
import { dataDifferenceFindings, heedDataDifferences } from "../shared/verify/known-differences";
import type { EngineComparison } from "../shared/verify/api";
import { evaluateSettingCondition, isSettingCondition } from "../shared/settings/conditions";
import type { HostActivity, ServerActivity } from "./activity";
import type { ClientProgram } from "./client-program";
import type { ClientEndpoint, ClientQueryRequest, EngineCanary } from "./clients";
import type { DataPosition, ReplicaPosition, UnreadData } from "./data-position";
import {
  collectConsequences,
  collectInvestigations,
  collectTraits,
  appendFindings,
  listRules,
  type FindingTable,
  type HealthRule,
} from "./findings";
import type { EngineDiagnostics, InvestigationTable } from "./investigation";
import type { EngineConsumers } from "./consumers";
import type { EngineSessions } from "./sessions";
import { evaluateSessionCondition, isSessionCondition } from "../shared/sessions/plan";
import type { LoadReader } from "./load-reader";
import type { SettingFields, MemberConfig, MemberProbeResults, EngineMember, ReplicationConnection } from "./member";
import type { EngineBackups } from "./backups";
import type { JobSource, RunArchive } from "./jobs";
import type { ConsequenceTable } from "./consequences";
import type { EngineLogs } from "./logs";
import type { Condition, PlanLookup, RecoveryAction } from "./recovery";
import type { EngineDiscovery } from "./discovery";
import type { EngineSafetyFacts } from "./safety";
import { enforceSafetyRules, enforceTakeoverRule, addVerifiedTolerances } from "../shared/safety/enforce";
import { addStartCheckPasses } from "../shared/start/peer-check/pass";
import { declareTakeoverFindings } from "../shared/safety/takeover-findings";
import { rankTakeoverGroups } from "../shared/safety/candidate-ranking";
import type { RebootInspection } from "./reboot";
import { heedRefusedClients } from "../shared/prediction/refused-clients";

export {
  createProcessDirectoryProbe,
  findConfigurationManager,
  moveToProcessDirectory,
} from "../shared/control/configuration-manager";
export { applyCustomStopStartCommands } from "../shared/control/service-control";

/**
 * The interface that every engine implements. `F` is its settings, `P` the probes run on each member, and `S` the
 * cluster snapshot built from all readings.
 */
export interface EngineDefinition<F extends SettingFields, P extends Probes, S> {
  readonly id: string;
  readonly settings: F;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  /** What the engine's roles, metrics and tables mean. Create it with `declareTraits`. */
  readonly traits: TraitTable;
  /** Each finding with its rule, level, consequences and checks, in the order in which they are reported. */
  readonly findings: FindingTable<NoInfer<S>>;
  /**
   * Orders the clusters of a platform where no dependency does: lower ranks start first and stop last. The default is that
   * of a database. Engines that run jobs come after it, because their settings do not name the databases that the jobs use.
   */
  readonly startRank?: number;
  /** Set if a server holds it against a host when a connection closes before this protocol's greeting is complete. */
  readonly greeting?: GreetingProtocol;
  /**
   * How to discover this engine's clusters. Null for an engine that is not a cluster type, such as the one that
   * monitors the hosts themselves.
   */
  readonly discovery: EngineDiscovery | null;
  /**
   * The supported versions of the database or service. Absent only for the engine that monitors the hosts themselves.
   */
  readonly versions?: EngineVersionPolicy<S>;
  /** The metrics that Health's tiles and the charts show first, by the ends of their IDs, such as `figure.connections`. */
  readonly keyMetrics?: readonly string[];
  /** Set if the probes heed `MemberConfig.readsShapes`. Only such clusters have the switch. */
  readonly hasShapes?: true;
  probes(memberConfig: MemberConfig<F>): P;
  /**
   * Combines the poll results of all servers into a cluster snapshot, without side effects. A value that could not be
   * read must stay missing and never become zero.
   */
  snapshot(members: readonly MemberProbeResults<F, P>[]): S;
  /**
   * Returns what later snapshots of the cluster need and cannot read again. They receive it as each member's `memory`.
   * Building a snapshot twice from the same poll must give the same memory.
   */
  remember?(snapshot: S): EngineMemory;
  /** Returns one entry per member, in inventory order. */
  members(snapshot: S): readonly EngineMember[];
  /**
   * Returns layout hints for the topology diagram. Omit this method if the diagram can be drawn from the replication
   * tables that `consistency` returns.
   */
  drawing?(snapshot: S): TopologyLayout;
  /**
   * Lists the replication connections between hosts. Implement this for an engine that has a leader. The monitor then
   * tests from the followers' hosts whether the leader's host is reachable. Include the connections that are configured
   * but down, because a command that starts during an outage sees no others.
   */
  peerLinks?(snapshot: S): readonly ReplicationConnection[];
  /** Added by `withClientRouting`: where the other members reach this one. The default is its `host` and `port` settings. */
  locateServer?(memberConfig: MemberConfig<F>): { readonly host: string; readonly port: number } | null;
  /** Lists where the running servers take clients, with those that carry their work first. Other hosts then try to connect. */
  listEndpoints?(snapshot: S): readonly ClientEndpoint[];
  readonly canary?: EngineCanary<S>;
  /** The interactive client that a terminal starts. Returns null for a member that takes none. */
  client?(memberConfig: MemberConfig<F>): ClientProgram | null;
  /** Added by `withClientRouting` for the SQL engines. Returns null if no server leads. */
  buildClientQuery?(snapshot: S, query: ClientQuery): ClientQueryRequest | null;
  /** Lists the clusters of other engines that a member relies on, so that the platform view can name one as a cause. */
  dependencies?(memberConfig: MemberConfig<F>): MemberDependencies;
  /** The engine whose service this one provides too. A dependency on that engine can then be on a cluster of this one. */
  readonly provides?: string;
  /** Lists the names that other clusters' settings may use in place of this cluster's hosts, such as an HDFS nameservice. */
  aliases?(memberConfig: MemberConfig<F>): readonly string[];
  /** Where the largest parts of its findings come from. `defineEngine` adds those of the common findings. */
  readonly totals: TotalsTable<NoInfer<S>>;
  /** What the checks of the findings need to know of the servers. Absent only for an engine that has no servers. */
  readonly diagnostics?: EngineDiagnostics<F, S>;
  /**
   * Returns true if nothing in a first poll could become a finding or change a verdict in a second one, a second later.
   * `status` and `check` then poll only once. Omit it if a rule reads the growth of a counter.
   */
  isSettledByOnePoll?(snapshot: S): boolean;
  /**
   * Returns true while a state may be going round in a loop. The polls then leave their usual interval, because a loop
   * of the same length would look the same in each of them.
   */
  mayOscillate?(snapshot: S): boolean;
  /**
   * The text setting in which a snapshot gets the codes of the events that are accepted without an end, separated by
   * commas. A finding is about an event if it has the fact `dismissalCode`. Rules need not hide accepted findings.
   */
  readonly dismissalSetting?: string;
  balance(snapshot: S): readonly ClusterLoadDistribution[];
  /** Says what each server does for its clients. The findings about slow and failing requests follow from it. */
  activity?(snapshot: S): readonly ServerActivity[];
  /** Says how far the data has come. Omit it if the engine has no position that only lost data can set back. */
  listPositions?(snapshot: S): readonly DataPosition[];
  /** For an engine that deletes data whether or not its readers have had it. */
  listUnreadData?(snapshot: S): readonly UnreadData[];
  /** Omit it if the engine's own conditions call no replica in sync while it is behind. */
  listReplicaPositions?(snapshot: S): readonly ReplicaPosition[];
  /** Lists how much of each limit is used. Every poll calls it, and `main/monitor/assess/limits` makes the findings. */
  limits?(snapshot: S): readonly LimitReading[];
  /** Only for the engine that monitors the hosts themselves. */
  hostActivity?(snapshot: S): readonly HostActivity[];
  /** How to list single sessions, and to cancel or end one. Polls never do. */
  readonly sessions?: EngineSessions<MemberConfig<NoInfer<F>>, NoInfer<S>>;
  /** How to read one consumer group, and to reset its offsets. */
  readonly consumers?: EngineConsumers<MemberConfig<NoInfer<F>>, NoInfer<S>>;
  /** Lists what loads a server: its largest and busiest objects. Polls never call it. */
  readLoad?(memberConfig: MemberConfig<F>, reader: LoadReader): Promise<readonly LoadTable[]>;
  /** Lists the running data transfers, including those that Evenkeel did not start. */
  moves?(snapshot: S): readonly RunningDataTransfer[];
  consistency(snapshot: S): ClusterConsistencyReport;
  tolerance(snapshot: S): readonly FaultTolerance[];
  /**
   * Predicts, for each server, the impact of that server failing together with the servers in `ended`. Servers that are
   * already down, or whose impact is unknown, are omitted.
   */
  failureImpact(snapshot: S, ended: ReadonlySet<string>): readonly FailureImpact[];
  /**
   * Returns true if clients are still served while a service in `dependencies` is down, together with the servers in
   * `ended`. Without this method, the cluster is taken to stop with any of them.
   */
  survivesWithout?(snapshot: S, service: string, ended: ReadonlySet<string>): boolean;
  /** Added by `withClientRouting`. Without it, clients are taken to find the leader through the protocol. */
  describeClients?(snapshot: S): ClientPath;
  /** Compares a running server with what it would be after a reboot. It needs the readings of a recovery. */
  inspectReboot?(snapshot: S, member: string, lookUp: PlanLookup): RebootInspection;
  /** Lists the servers whose saved settings make them refuse writes after a restart, even as the leader. */
  listStartingReadOnly?(snapshot: S): readonly string[];
  /** Lists the other tools on the hosts that may replace a failed leader, such as repmgrd. It needs the readings of a recovery. */
  listFailoverTools?(snapshot: S): readonly string[];
  /** Absent if the engine supplies no runs of batch jobs. Returns null while no server can list them. */
  findJobSource?(snapshot: S): JobSource | null;
  /** Returns null unless the member is a history server. The clusters of its platform may use it too. */
  findRunArchive?(memberConfig: MemberConfig<F>): RunArchive | null;
  /** Returns true if the member's runs are applications of the cluster that it relies on, which lists them too. */
  sharesRuns?(memberConfig: MemberConfig<F>): boolean;
  /** Absent if Evenkeel reads no backups for the engine. */
  readonly backups?: EngineBackups<S>;
  /** Null if the engine has no useful logs. */
  readonly logs: EngineLogs<F> | null;
  readonly recoveries: readonly RecoveryAction<S>[];
  /** The facts on which the shared safety rules decide. Absent only for an engine that has no servers to start or promote. */
  readonly safety?: EngineSafetyFacts<S>;
  readonly preflight?: EnginePreflightConfig<S>;
  /** Returns what data verification and configuration drift need. No poll calls it. */
  comparison?(): EngineComparison<S>;
  /** Evaluates a recovery condition against a snapshot, without side effects. Create it with `createConditionEvaluator`. */
  evaluateCondition(snapshot: S, condition: Condition, lookUp?: PlanLookup): Message | null;
}

/** An engine as the rest of Evenkeel sees it, with its findings arranged for those who read them. */
export interface Engine<F extends SettingFields, P extends Probes, S> extends Omit<
  EngineDefinition<F, P, S>,
  "findings"
> {
  /** Includes the traits of the findings. */
  readonly traits: TraitTable;
  readonly consequences: ConsequenceTable;
  readonly health: readonly HealthRule<S>[];
  readonly diagnostics?: EngineDiagnostics<F, S> & { readonly investigations: InvestigationTable<S> };
}

/**
 * Maps an engine's ID to the addresses at which a member uses that service, such as `z1:2181,z2:2181/kafka`. With an
 * empty string, the addresses are unknown and any cluster of that engine on the same hosts is assumed.
 */
export type MemberDependencies = Readonly<Record<string, string>>;

/** How clients would find a new leader. `routers` names the proxies and virtual IP managers on the hosts, if any. */
export type ClientPath =
  | { readonly kind: "by-protocol" }
  | { readonly kind: "no-address"; readonly routers: string }
  | { readonly kind: "misdirected" | "untested"; readonly address: string; readonly problem: Message }
  /** The address belongs to the leader's host, and nothing there would move it. */
  | { readonly kind: "fixed"; readonly address: string; readonly leader: string }
  | { readonly kind: "may-move"; readonly address: string; readonly routers: string; readonly hasCommands: boolean };

export const defaultStartRank = 70;

export interface EngineMemory {
  /** Plain data, which is stored as JSON. */
  readonly value: unknown;
  /** A summary of the parts of `value` that must be saved at once. Other changes are saved within a minute. */
  readonly digest: string;
}

/** An engine with its type parameters hidden. `open` passes the fully typed engine to generic code. */
export interface AnyEngine {
  readonly id: string;
  readonly settings: SettingFields;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  readonly discovery: EngineDiscovery | null;
  readonly findings: readonly FindingCode[];
  /** For the reference of findings. The checks cannot be run through this table. */
  readonly declarations: FindingTable<never>;
  readonly logCodes: readonly string[];
  readonly recoveries: readonly string[];
  listRecoveryTraits(action: string): readonly RecoveryTrait[];
  open<R>(use: <F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>) => R): R;
}

export function defineEngine<const F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): AnyEngine {
  const extended = addVersionChecks(addSafetyRules(addSessionConditions(addSettingChanges(engine))));
  const gated = arrangeFindings(extended);
  return {
    id: engine.id,
    settings:
      "control" in engine.settings ? { ...engine.settings, ...customStopStartCommandSettings } : engine.settings,
    messages: engine.messages,
    discovery: engine.discovery,
    findings: listRules(engine.findings).map((rule) => rule.code),
    declarations: extended.findings,
    logCodes: engine.logs?.patterns.map(({ code }) => code) ?? [],
    recoveries: engine.recoveries.map((recovery) => recovery.action),
    listRecoveryTraits: (action) => engine.recoveries.find((one) => one.action === action)?.traits ?? [],
    open: (use) => use(gated),
  };
}

function arrangeFindings<F extends SettingFields, P extends Probes, S>({
  findings,
  diagnostics,
  ...engine
}: EngineDefinition<F, P, S>): Engine<F, P, S> {
  return {
    ...engine,
    health: listRules(findings),
    traits: { ...engine.traits, ...collectTraits(findings) },
    consequences: collectConsequences(findings),
    totals: { ...commonTotals, ...engine.totals },
    // `findInvestigation` adds the checks of the common findings.
    ...(diagnostics && { diagnostics: { ...diagnostics, investigations: collectInvestigations(findings) } }),
  };
}

function addSessionConditions<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { sessions } = engine;
  if (sessions === undefined) return engine;
  return {
    ...engine,
    evaluateCondition: (snapshot, condition, lookUp) =>
      isSessionCondition(condition)
        ? evaluateSessionCondition(sessions, snapshot, condition, lookUp)
        : engine.evaluateCondition(snapshot, condition, lookUp),
  };
}

function addSettingChanges<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const editor = engine.comparison?.().editor;
  if (editor === undefined) return engine;
  return {
    ...engine,
    traits: { ...engine.traits, ...declareRepairedSettings(engine.id, editor.repairs ?? {}) },
    evaluateCondition: (snapshot, condition, lookUp) =>
      isSettingCondition(condition)
        ? evaluateSettingCondition(editor, snapshot, condition, lookUp ?? (() => null))
        : engine.evaluateCondition(snapshot, condition, lookUp),
  };
}

function addSafetyRules<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  if (engine.safety === undefined) return engine;
  const { safety } = engine;
  const facts = {
    ...safety,
    listTakeoverGroups: rankTakeoverGroups((snapshot: S) => safety.listTakeoverGroups(snapshot)),
  };
  return {
    ...engine,
    findings: appendFindings(engine.findings, {
      ...declareTakeoverFindings((snapshot: S) => facts.listTakeoverGroups(snapshot)),
      ...dataDifferenceFindings,
    }),
    tolerance: (snapshot) => addVerifiedTolerances(facts.listTakeoverGroups(snapshot), engine.tolerance(snapshot)),
    failureImpact: (snapshot, ended) =>
      engine
        .failureImpact(snapshot, ended)
        .map((impact) => enforceTakeoverRule(facts.listTakeoverGroups(snapshot), impact))
        .map((impact) => heedRefusedClients(facts.listTakeoverGroups(snapshot), impact, ended)),
    recoveries: addStartCheckPasses(engine).map((recovery) =>
      enforceSafetyRules(facts, heedDataDifferences(facts, recovery)),
    ),
  };
}

function addVersionChecks<F extends SettingFields, P extends Probes, S>(
  engine: EngineDefinition<F, P, S>,
): EngineDefinition<F, P, S> {
  const { versions } = engine;
  if (versions === undefined) return engine;
  return {
    ...engine,
    findings: appendFindings(engine.findings, declareVersionFindings(versions)),
    recoveries: engine.recoveries.map((recovery) => addVersionChecksToRecovery(versions, recovery)),
  };
}
