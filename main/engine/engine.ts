import type { AutoRecoveryKind } from "../../contract/model/automatic";
import type { Balance } from "../../contract/model/balance";
import type { Consistency } from "../../contract/model/consistency";
import type { EvidenceId, ObservedMetric } from "../../contract/model/metric";
import type { FindingCode, HealthLevel, NamedMetric, Reachability, FindingSubject } from "../../contract/model/health";
import type { Member, ServiceAccess, SettingValue } from "../../contract/model/inventory";
import type { Risk } from "../../contract/model/recovery";
import {
  createMessage,
  type Catalogue,
  type MessageCode,
  type MessageParam,
  type Language,
  type Message,
} from "../../contract/i18n/message";
import type { FailureImpact, FaultTolerance } from "../../contract/model/tolerance";
import type { TopologyLayout } from "../../contract/model/topology";
import type {
  ForwardedCall,
  HadoopCall,
  HttpCall,
  KafkaCall,
  PostgresCall,
  Probes,
  Reading,
  Readings,
  RedisCall,
  ServiceCertificate,
} from "../probe/probe";
import type { Command, NodeAccess } from "../ssh/access";
import { commandSettings, type Container, type ServiceControl } from "./shared/service-control";
import type { PreflightSupport } from "./shared/preflight";
import { createVersionRule, gateByVersion, type VersionSupport } from "./shared/versions";

export { applyOperatorCommands } from "./shared/service-control";

/**
 * A member setting that discovery finds and the user can override. Its label is the message `<engine>/setting.<name>`.
 * Settings never contain secrets.
 */
export interface SettingField {
  readonly kind: "text" | "number" | "flag";
  /** Null means that the value must be discovered or entered by the user. */
  readonly default: SettingValue | null;
}
export type SettingFields = Readonly<Record<string, SettingField>>;

/** A member with its settings, validated against the engine's setting fields. */
export interface MemberConfig<F extends SettingFields> {
  readonly member: string;
  readonly node: string;
  readonly settings: {
    readonly [N in keyof F]: F[N]["kind"] extends "number" ? number : F[N]["kind"] extends "flag" ? boolean : string;
  };
}

/** One member with its readings from this polling cycle. */
export interface MemberReadings<F extends SettingFields, P extends Probes> {
  readonly memberConfig: MemberConfig<F>;
  readonly reachability: Reachability;
  readonly readings: Readings<P>;
  /**
   * The previous reading of each probe, used to compute rates from counters. It may be older than one cycle if the
   * reading was cached.
   */
  readonly previous?: Readings<P>;
  /** The certificates of the services that are queried over TLS. */
  readonly certificates?: readonly Reading<ServiceCertificate>[];
}

/**
 * The interface that every engine implements. `F` is its settings, `P` the probes run on each member, and `S` the
 * cluster snapshot built from all readings.
 */
export interface Engine<F extends SettingFields, P extends Probes, S> {
  readonly id: string;
  readonly settings: F;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  /** Null for engines that are not discovered as clusters, such as the host itself. */
  readonly discovery: EngineDiscovery | null;
  /** The supported versions. Every engine in the registry declares them; the host engine does not. */
  readonly versions?: VersionSupport<S>;
  probes(memberConfig: MemberConfig<F>): P;
  /**
   * Builds the snapshot without side effects. A failed reading stays missing with its reason and never becomes zero.
   */
  snapshot(members: readonly MemberReadings<F, P>[]): S;
  /** Returns one entry per member, in inventory order. */
  members(snapshot: S): readonly EngineMember[];
  /**
   * Returns layout hints for the topology diagram. Omit it if the tables in `consistency` fully describe replication.
   */
  drawing?(snapshot: S): TopologyLayout;
  readonly health: readonly HealthRule<S>[];
  balance(snapshot: S): readonly Balance[];
  consistency(snapshot: S): Consistency;
  tolerance(snapshot: S): readonly FaultTolerance[];
  /**
   * Predicts the impact of each member failing together with the `ended` members, such as those on the same host.
   * Members that are already down, or whose impact is unknown, are omitted.
   */
  ifGone(snapshot: S, ended: ReadonlySet<string>): readonly FailureImpact[];
  /** Null if the engine has no useful logs. */
  readonly logs: EngineLogs<F> | null;
  readonly recoveries: readonly RecoveryAction<S>[];
  readonly preflight?: PreflightSupport<S>;
  /** Evaluates a recovery condition against a snapshot, without side effects. Create it with `createConditionEvaluator`. */
  judge(snapshot: S, claim: Condition): Message | null;
}

/**
 * Describes where an engine's members write their logs and what known lines mean. Logs are read on request, never
 * during polling.
 */
export interface EngineLogs<F extends SettingFields> {
  /** Returns the log sources, which are tried in order until one can be read. */
  sources(memberConfig: MemberConfig<F>): readonly LogSource[];
  /**
   * Extracts a line's timestamp as written, such as `2026-11-24T10:58:12.345Z`, or null if it has none. The zone may
   * also be `+08` or `CST`; without a zone, the host's local time is assumed.
   */
  timeOf(line: string): string | null;
  /** The first matching pattern explains a line. Patterns must run in linear time. */
  readonly patterns: readonly LogPattern[];
}

export type LogSource =
  | { readonly kind: "file"; readonly path: string }
  /**
   * A rotated log file. Its current path follows `word` in the file `list`; a relative path is resolved against the
   * directory of `list`.
   */
  | { readonly kind: "listed"; readonly list: string; readonly word: string }
  /** `uid` is the owner of a user unit. */
  | { readonly kind: "journal"; readonly unit: string; readonly uid?: number }
  /** `command` is the runtime's `logs` command without options. */
  | { readonly kind: "container"; readonly command: Command; readonly name: string };

export interface LogPattern {
  /** The message code, in the form `<engine>/log.<name>`. That message and its `.remedy` explain the line. */
  readonly code: string;
  readonly level: HealthLevel;
  readonly pattern: RegExp;
  /**
   * Set if the line shows that the member has detected the loss of the leader. If a lock simply expires, mark the line
   * of the member that reacts to it. Do not set it on lines that repeat while a member is down. Use a RegExp if only
   * some matching lines concern the leader.
   */
  readonly noticesLoss?: true | RegExp;
}

export interface EngineMember {
  readonly member: string;
  readonly node: string;
  readonly role: ObservedMetric;
  readonly figures: readonly NamedMetric[];
}

type ConfirmedLevel = Exclude<HealthLevel, "ok" | "unknown">;

interface BaseRule<S, D> {
  /** The codes of findings that this finding causes. The UI nests them under it. */
  readonly explains?: readonly FindingCode[];
  /** Set by `shared/unmonitored.ts`. */
  readonly findsUnmonitored?: true;
  /**
   * Returns the occurrences of the problem, without side effects. An empty list means that the problem was checked for
   * and is absent.
   */
  find(snapshot: S): readonly D[];
}

/** A rule that reports only confirmed findings. */
interface ConfirmedRule<S> extends BaseRule<S, Detection> {
  readonly code: FindingCode;
  readonly level: ConfirmedLevel;
}

/**
 * A rule that may lack the readings to confirm its finding. Its `.doubt` messages then explain this and give a
 * read-only remedy.
 */
interface PossiblyUnconfirmedRule<S> extends BaseRule<S, TentativeDetection> {
  readonly code: UnconfirmedFindingCode;
  readonly level: ConfirmedLevel;
}

/** A rule that only reports what could not be read. */
interface MissingReadingRule<S> extends BaseRule<S, UnconfirmedDetection> {
  readonly code: FindingCode;
  readonly level: "unknown";
}

/**
 * A rule that detects one kind of problem. A rule that can be unconfirmed does not compile without its `.doubt`
 * messages.
 */
export type HealthRule<S> = ConfirmedRule<S> | PossiblyUnconfirmedRule<S> | MissingReadingRule<S>;

/** The codes of findings that have messages for the unconfirmed case: `<code>.doubt` and `<code>.doubt.remedy`. */
export type UnconfirmedFindingCode = {
  [C in MessageCode]: [`${C}.doubt`, `${C}.doubt.remedy`] extends readonly MessageCode[] ? C : never;
}[MessageCode];

/** A confirmed occurrence of a problem. */
export interface Detection {
  readonly subject: FindingSubject;
  readonly facts: Readonly<Record<string, MessageParam>>;
  readonly evidence: readonly EvidenceId[];
  /** Overrides the rule's level for this detection, based on the rule's thresholds. */
  readonly level?: ConfirmedLevel;
  readonly cannotTell?: never;
}

/** A detection that may lack the readings needed to confirm it. */
export interface TentativeDetection extends Omit<Detection, "cannotTell"> {
  /**
   * Describes the missing readings. If set, the finding has the level unknown and suggests no changes to the cluster.
   */
  readonly cannotTell?: Message;
}
export type UnconfirmedDetection = TentativeDetection & { readonly cannotTell: Message };

/** `kill` terminates a hung server so that it can be restarted; `fence` prevents a replaced server from running. */
export type ServiceControlAction = "start" | "stop" | "kill" | "fence";

/** Marks a command as stopping or starting a member, so that the planner verifies it. Created by `createControlEffect`. */
export interface ControlTag {
  readonly act: ServiceControlAction;
  /** The member's serialized `control` setting. */
  readonly control: string;
  readonly account: string;
  /** The process ID; 0 if it is unknown. */
  readonly pid: number;
}

/** The command or service call that a recovery step sends. */
export type StepEffect =
  | {
      readonly kind: "run";
      readonly command: Command;
      readonly controls?: ControlTag;
      readonly secretInput?: SecretInput;
    }
  | StepServiceCall
  /** Calls that are sent in order, each only after the previous one has succeeded. */
  | { readonly kind: "calls"; readonly calls: readonly [StepServiceCall, ...StepServiceCall[]] };
/**
 * A secret that a command needs but that must not appear in a plan or the journal. The query runs just before the
 * command is sent and returns one row with the column `secret`, which is prepended to the command's standard input.
 */
export interface SecretInput {
  readonly node: string;
  readonly call: PostgresCall;
}
export type StepServiceCall = PostgresCall | RedisCall | HttpCall | KafkaCall | HadoopCall;

/**
 * A condition on a snapshot. Its code selects both the engine's check and the message for the user. Because its
 * parameters are plain data, it can be shown before a run, stored in the journal and evaluated again later.
 */
export type Condition = Message;

/**
 * Returns null if the snapshot satisfies the condition, or otherwise a message that describes the actual state. A
 * missing reading never satisfies a condition.
 */
export type ConditionCheck<S> = (snapshot: S, facts: Readonly<Record<string, MessageParam>>) => Message | null;

/** Creates an evaluator that selects the check by condition code. A condition with an unknown code never passes. */
export function createConditionEvaluator<S>(
  checks: Readonly<Record<string, ConditionCheck<S>>>,
): Engine<SettingFields, Probes, S>["judge"] {
  return (snapshot, claim) => {
    const judge = Object.hasOwn(checks, claim.code) ? checks[claim.code] : undefined;
    return judge === undefined
      ? createMessage("recovery/claim-unknown", { claim: claim.code })
      : judge(snapshot, claim.facts);
  };
}

/**
 * A command or call for a node, with its preconditions and postconditions, all as plain data. A rollback without
 * postconditions is always sent.
 */
export interface Operation {
  readonly title: Message;
  readonly node: string;
  readonly effect: StepEffect;
  readonly deadlineMs: number;
  readonly preconditions: readonly Condition[];
  /**
   * Preconditions that may take time to become true and are waited for, such as the exit of a server that was told to
   * stop.
   */
  readonly awaited?: readonly Condition[];
  readonly postconditions: readonly Condition[];
}

export interface Step extends Operation {
  /** False for a read-only step. */
  readonly changes: boolean;
  readonly undo: Undo;
  /**
   * The run must not end right after this step. If any step from here to the next irreversible step definitely fails,
   * the steps already sent are rolled back immediately. Approving the plan also approves this rollback.
   */
  readonly takesBack?: true;
  /**
   * The step must be sent within this time after the previous step, whose effect (such as a write pause) expires by
   * then.
   */
  readonly withinMs?: number;
  /**
   * In a rolling operation, the member that this step applies to. Each member's steps must be independent of those for
   * earlier members.
   */
  readonly turnOf?: string;
  /** Set if the step reboots its host. The step finishes when the host is back. */
  readonly reboots?: true;
}

/** The conditions that govern the immediate rollback of a step. */
export interface RollbackConditions {
  /**
   * Replaces the preconditions in an immediate rollback, because they may need readings that are unavailable. Also
   * applies to a later rollback if the operator takes responsibility for what cannot be read.
   */
  readonly atOnce?: readonly Condition[];
  /**
   * If any of these is observed once after the run has started, rollback is ruled out permanently, even if later
   * readings no longer show it.
   */
  readonly endedBy?: readonly Condition[];
}

export type Undo =
  | ({ readonly kind: "by" } & Operation & RollbackConditions)
  /** The step needs no rollback. */
  | { readonly kind: "needless"; readonly reason: Message }
  /**
   * The step cannot be rolled back, which also prevents rolling back earlier steps. A response that contains
   * `unlessSaid` proves that the step changed nothing.
   */
  | { readonly kind: "none"; readonly reason: Message; readonly unlessSaid?: string };

export interface RecoveryAction<S> {
  /** The recovery's ID, in the form `<engine>/<action-name>`. */
  readonly action: string;
  readonly risk: Risk;
  readonly answers: readonly FindingCode[];
  /**
   * Lists the possible targets, each with its blockers. If the list is empty, `objections` gives the reason. Has no
   * side effects.
   */
  targets(snapshot: S): readonly {
    readonly target: string;
    readonly objections: readonly Message[];
    /** The member that gives up its leader role through this recovery, as is needed before stopping it. */
    readonly relieves?: string | undefined;
  }[];
  objections(snapshot: S): readonly Message[];
  /** Builds the steps; the same snapshot must always give the same steps. Called only if there are no blockers. */
  plan(snapshot: S, target: string): PlannedSteps;
  /** How long to wait for fresh readings to show that the goal was reached. */
  readonly verifyWithinMs: number;
  /**
   * The findings that can trigger this recovery automatically if its kind is enabled. Absent if it can only be started
   * manually.
   */
  readonly byItself?: { readonly kind: AutoRecoveryKind; readonly answers: readonly FindingCode[] };
}

export interface PlannedSteps {
  readonly steps: readonly Step[];
  readonly warnings: readonly Message[];
  /** Conditions in the snapshot that the plan depends on. A rollback must restore them. */
  readonly assumptions: readonly Condition[];
  /** Conditions that must hold when the plan has finished. */
  readonly goal: readonly Condition[];
  /** Blockers that only became apparent while the plan was being built. */
  readonly objections?: readonly Message[];
  /** Set if this target makes the recovery riskier than usual. */
  readonly risk?: Risk;
  /** How long the goal must hold before the run is done. The default is two consecutive polls. */
  readonly watchMs?: number;
}

/** Finds an engine's members on one host, and further hosts to search, using processes, files and service calls. */
export interface EngineDiscovery {
  /** Names of processes, as shell patterns over /proc/<pid>/comm, that `processes` must list for this engine. */
  readonly processNames: readonly string[];
  /** Searches the host. Throws SshError only if the connection fails; anything unreadable is reported in `problems`. */
  look(access: NodeAccess, ask: DiscoveryContext): Promise<HostDiscoveryResult>;
}

/**
 * The host information and service calls available to discovery. They are injected so that engines do not depend on
 * client libraries.
 */
export interface DiscoveryContext {
  /** The address at which this computer reaches the host. */
  readonly address: string;
  /** All of the host's own addresses. They include `address` unless the host is behind a gateway. */
  readonly addresses: readonly string[];
  /** The service credentials that the user entered; any field may be empty. */
  readonly given: ServiceAccess;
  /** Returns the host's processes, listed once for all engines. Processes of other accounts may have fewer details. */
  processes(): Promise<readonly HostProcess[]>;
  /** Makes a service call and returns the raw response, in the format documented on `ForwardedCall`. */
  call(call: ForwardedCall): Promise<string>;
  /** Converts the error of a failed call into a message for the user. */
  reasonOf(error: unknown): Message;
}

/** One process on a host. Fields that the login user cannot read are empty. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  /** The process name as in /proc/<pid>/comm, at most 15 characters long. */
  readonly name: string;
  readonly argv: readonly string[];
  readonly account: string;
  readonly program: string;
  readonly workingDirectory: string;
  /** The file that receives the process's standard output, if any. */
  readonly outputFile: string;
  /** How the process is started and stopped. */
  readonly service: ServiceControl;
  /** The prefix through which the host reaches the process's files: `/proc/PID/root` in a container, otherwise empty. */
  readonly root?: string;
  /** The PID inside the process's own namespace, as written to its pid file. `pid` is the PID on the host. */
  readonly namespacePid?: number;
  /** The server-related environment variables that contain no secret. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly container?: Container | null;
}

export interface HostDiscoveryResult {
  /**
   * The members found on this host. Members that share one of their `clusterKeys`, directly or through other members,
   * form one cluster.
   */
  readonly members: readonly {
    readonly clusterKeys: readonly string[];
    readonly clusterName: string;
    /**
     * A name suffix that distinguishes members of one cluster on the same host, such as `namenode`. The default is the
     * port, if a suffix is needed.
     */
    readonly part?: string;
    /**
     * The cluster configuration of a member that does not respond, used only if no cluster lists the member. Such
     * members are grouped if they share an address in `places`. They are also grouped by `name`, unless their addresses
     * conflict or a cluster with this `clusterName` responds.
     */
    readonly configured?: { readonly name: string; readonly places: readonly string[] };
    readonly member: Omit<Member, "member">;
  }[];
  /**
   * Other hosts that this host reports. Each has a list of names to try; the first name that the user's ssh_config
   * knows is preferred.
   */
  readonly peers: readonly { readonly names: readonly string[] }[];
  readonly problems: readonly Message[];
}

/** An engine with its type parameters hidden. `open` passes the fully typed engine to generic code. */
export interface AnyEngine {
  readonly id: string;
  readonly settings: SettingFields;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  readonly discovery: EngineDiscovery | null;
  readonly findings: readonly FindingCode[];
  readonly logCodes: readonly string[];
  readonly recoveries: readonly string[];
  open<R>(use: <F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>) => R): R;
}

export function defineEngine<const F extends SettingFields, P extends Probes, S>(engine: Engine<F, P, S>): AnyEngine {
  const { versions } = engine;
  const gated: Engine<F, P, S> =
    versions === undefined
      ? engine
      : {
          ...engine,
          health: [...engine.health, createVersionRule(versions)],
          recoveries: engine.recoveries.map((recovery) => gateByVersion(versions, recovery)),
        };
  return {
    id: engine.id,
    settings: "control" in engine.settings ? { ...engine.settings, ...commandSettings } : engine.settings,
    messages: engine.messages,
    discovery: engine.discovery,
    findings: engine.health.map((rule) => rule.code),
    logCodes: engine.logs?.patterns.map(({ code }) => code) ?? [],
    recoveries: engine.recoveries.map((recovery) => recovery.action),
    open: (use) => use(gated),
  };
}
