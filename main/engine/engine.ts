import type { AutomaticKind } from "../../contract/model/automatic";
import type { Balance } from "../../contract/model/balance";
import type { Consistency } from "../../contract/model/consistency";
import type { EvidenceId, Figure } from "../../contract/model/figure";
import type { FindingCode, Level, NamedFigure, Reachability, Subject } from "../../contract/model/health";
import type { Member, ServiceAccess, SettingValue } from "../../contract/model/inventory";
import type { Risk } from "../../contract/model/recovery";
import {
  sentence,
  type Catalogue,
  type Code,
  type Fact,
  type Language,
  type Sentence,
} from "../../contract/i18n/message";
import type { IfGone, Tolerance } from "../../contract/model/tolerance";
import type { Drawing } from "../../contract/model/topology";
import type {
  Call,
  HadoopCall,
  HttpCall,
  KafkaCall,
  PostgresCall,
  Probes,
  Reading,
  Readings,
  RedisCall,
  SeenCertificate,
} from "../probe/probe";
import type { Command, NodeAccess } from "../ssh/access";
import { commandSettings, type Container, type ServiceControl } from "./shared/service-control";
import type { PreflightSupport } from "./shared/preflight";
import { createVersionRule, gateByVersion, type VersionSupport } from "./shared/versions";

export { applyOperatorCommands } from "./shared/service-control";

/** A setting of one member, found by discovery and correctable by hand: its label is the message `<engine>/setting.<name>`. No secret is one. */
export interface SettingField {
  readonly kind: "text" | "number" | "flag";
  /** Null: must be found or given. */
  readonly default: SettingValue | null;
}
export type SettingFields = Readonly<Record<string, SettingField>>;

/** A member whose settings were checked against the engine's fields. */
export interface Site<F extends SettingFields> {
  readonly member: string;
  readonly node: string;
  readonly settings: {
    readonly [N in keyof F]: F[N]["kind"] extends "number" ? number : F[N]["kind"] extends "flag" ? boolean : string;
  };
}

/** One member with what was read of it in this cycle. */
export interface MemberReadings<F extends SettingFields, P extends Probes> {
  readonly site: Site<F>;
  readonly reachability: Reachability;
  readonly readings: Readings<P>;
  /** Of each probe the reading before this one, which rates of counters are made from: of the cycle before, or older where this one was kept. */
  readonly previous?: Readings<P>;
  /** Of the services that are asked over TLS. */
  readonly certificates?: readonly Reading<SeenCertificate>[];
}

/** An engine: its settings `F`, the probes `P` put to a member, and the snapshot `S` of its cluster joined from all readings. */
export interface Engine<F extends SettingFields, P extends Probes, S> {
  readonly id: string;
  readonly settings: F;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  /** Null for engines that are not discovered as clusters, such as the host itself. */
  readonly discovery: Discovery | null;
  /** Every engine in the registry declares them; the host engine has none. */
  readonly versions?: VersionSupport<S>;
  probes(site: Site<F>): P;
  /** Pure. A reading that failed stays missing with its reason; it never becomes zero. */
  snapshot(members: readonly MemberReadings<F, P>[]): S;
  /** One entry a member, in the order of the inventory. */
  members(snapshot: S): readonly EngineMember[];
  /** Left out where the tables of `consistency` tell who copies from whom, and that is all. */
  drawing?(snapshot: S): Drawing;
  readonly health: readonly HealthRule<S>[];
  balance(snapshot: S): readonly Balance[];
  consistency(snapshot: S): Consistency;
  tolerance(snapshot: S): readonly Tolerance[];
  /**
   * What the end of each member would mean while the `ended` ones are gone with it, as the others of its host are; one that is gone already,
   * or that nothing certain can be said of, is left out.
   */
  ifGone(snapshot: S, ended: ReadonlySet<string>): readonly IfGone[];
  /** Null where the engine keeps none that is worth reading. */
  readonly logs: EngineLogs<F> | null;
  readonly recoveries: readonly RecoveryAction<S>[];
  readonly preflight?: PreflightSupport<S>;
  /** Pure. Holds a claim of its recoveries against a snapshot; made by `checkBy`. */
  judge(snapshot: S, claim: Condition): Sentence | null;
}

/** Where an engine's members write their logs, and what known lines mean. Read when a person asks, never in a cycle. */
export interface EngineLogs<F extends SettingFields> {
  /** Tried in order until one can be read. */
  sources(site: Site<F>): readonly LogSource[];
  /**
   * The time of a line as it is written there, such as `2026-11-24T10:58:12.345Z`, or null where it tells none. `+08` or `CST` may stand in
   * place of the `Z`; without a zone it is the host's own time. Pure.
   */
  timeOf(line: string): string | null;
  /** The first that matches explains a line. Patterns must be linear in time. */
  readonly patterns: readonly LogPattern[];
}

export type LogSource =
  | { readonly kind: "file"; readonly path: string }
  /** A file that gets a new name from time to time: the file `list` names it after `word`, from its own directory if it is relative. */
  | { readonly kind: "listed"; readonly list: string; readonly word: string }
  /** `uid` is the owner of a user unit. */
  | { readonly kind: "journal"; readonly unit: string; readonly uid?: number }
  /** `command` is the runtime's `logs` command without options. */
  | { readonly kind: "container"; readonly command: Command; readonly name: string };

export interface LogPattern {
  /** `<engine>/log.<what-it-means>`; the message and its `.remedy` explain the line. */
  readonly code: string;
  readonly level: Level;
  readonly pattern: RegExp;
  /**
   * Who writes it has noticed that the leader is gone. Where a lock runs out nobody writes of a loss, and it is the line of who acts on it.
   * Not for a line that is repeated for as long as somebody is away.
   * A pattern where only some of its lines are about a leader.
   */
  readonly noticesLoss?: true | RegExp;
}

export interface EngineMember {
  readonly member: string;
  readonly node: string;
  readonly role: Figure;
  readonly figures: readonly NamedFigure[];
}

type SeenLevel = Exclude<Level, "ok" | "unknown">;

interface RuleOf<S, Seen> {
  /** Codes this finding explains; the view folds those under it. */
  readonly explains?: readonly FindingCode[];
  /** Set by `shared/unmonitored.ts`. */
  readonly findsUnmonitored?: true;
  /** Pure. Where it is seen: an empty list means it was looked for and is not so. */
  find(snapshot: S): readonly Seen[];
}

/** A rule whose readings are there or whose finding is not made. */
interface CertainRule<S> extends RuleOf<S, Detection> {
  readonly code: FindingCode;
  readonly level: SeenLevel;
}

/** A rule that may not be able to tell: its `.doubt` words say so, and what to do that changes nothing. */
interface DoubtfulRule<S> extends RuleOf<S, DoubtfulDetection> {
  readonly code: DoubtfulCode;
  readonly level: SeenLevel;
}

/** A rule that only says what could not be read. */
interface UnreadRule<S> extends RuleOf<S, Doubt> {
  readonly code: FindingCode;
  readonly level: "unknown";
}

/** Says what is wrong. One that may be in doubt does not compile without its words for the doubt. */
export type HealthRule<S> = CertainRule<S> | DoubtfulRule<S> | UnreadRule<S>;

/** Findings with a text for when they cannot be told: `<code>.doubt` and `<code>.doubt.remedy`. */
export type DoubtfulCode = {
  [C in Code]: [`${C}.doubt`, `${C}.doubt.remedy`] extends readonly Code[] ? C : never;
}[Code];

/** Something seen for certain. */
export interface Detection {
  readonly subject: Subject;
  readonly facts: Readonly<Record<string, Fact>>;
  readonly evidence: readonly EvidenceId[];
  /** Raises or lowers the rule's own level for this detection, by thresholds the rule states. */
  readonly level?: SeenLevel;
  readonly cannotTell?: never;
}

/** One that may lack the readings which would tell. */
export interface DoubtfulDetection extends Omit<Detection, "cannotTell"> {
  /** What is missing; the finding is then of level unknown, and offers nothing that changes a cluster. */
  readonly cannotTell?: Sentence;
}
export type Doubt = DoubtfulDetection & { readonly cannotTell: Sentence };

/** `kill` ends a hung server that is to be started again; `fence` keeps a replaced server down. */
export type ControlAct = "start" | "stop" | "kill" | "fence";

/** Marks a command as the stop or start of a member, so that the planner verifies it. Made by `controlEffect`. */
export interface ControlTag {
  readonly act: ControlAct;
  /** The member's control text. */
  readonly control: string;
  readonly account: string;
  /** 0 if the process is not known. */
  readonly pid: number;
}

/** What a step of a recovery sends. */
export type Effect =
  | {
      readonly kind: "run";
      readonly command: Command;
      readonly controls?: ControlTag;
      readonly secretInput?: SecretInput;
    }
  | SentCall
  /** One after the other, each sent when the one before has succeeded. */
  | { readonly kind: "calls"; readonly calls: readonly [SentCall, ...SentCall[]] };
/**
 * A secret that a command needs and that no plan or journal may contain. The query runs just before the command is sent. It returns one row
 * with the column `secret`, whose text goes in front of the command's standard input.
 */
export interface SecretInput {
  readonly node: string;
  readonly call: PostgresCall;
}
export type SentCall = PostgresCall | RedisCall | HttpCall | KafkaCall | HadoopCall;

/**
 * Something a snapshot shows or does not show. Its code names a judge of the engine and has words for people, its facts are plain data:
 * so it is shown before a run, kept in the journal, and held against fresh readings at any later time.
 */
export type Condition = Sentence;

/** Pure. Null when the snapshot shows the claim, else what it shows instead. A missing reading never shows anything. */
export type Check<S> = (snapshot: S, facts: Readonly<Record<string, Fact>>) => Sentence | null;

/** Judges claims by their codes; a claim that no judge knows is never shown. */
export function checkBy<S>(judges: Readonly<Record<string, Check<S>>>): Engine<SettingFields, Probes, S>["judge"] {
  return (snapshot, claim) => {
    const judge = Object.hasOwn(judges, claim.code) ? judges[claim.code] : undefined;
    return judge === undefined
      ? sentence("recovery/claim-unknown", { claim: claim.code })
      : judge(snapshot, claim.facts);
  };
}

/** Something sent to a node, with what must be seen before it and after it. Plain data throughout. An undo that nothing can show is always sent. */
export interface Operation {
  readonly title: Sentence;
  readonly node: string;
  readonly effect: Effect;
  readonly deadlineMs: number;
  readonly preconditions: readonly Condition[];
  /** Must be seen as well, and is waited for: it may take its time to come about, as the end of a server that was told to stop. */
  readonly awaited?: readonly Condition[];
  readonly postconditions: readonly Condition[];
}

export interface Step extends Operation {
  /** False for a step that only looks. */
  readonly changes: boolean;
  readonly undo: Undo;
  /**
   * It must not stay as the last one. From it to the next step that cannot be taken back, where one certainly comes to nothing, those sent are
   * taken back at once: that is approved with the plan.
   */
  readonly takesBack?: true;
  /** It must leave so soon after the step before it was sent, which holds something back for no longer. */
  readonly withinMs?: number;
  /** In work that goes from member to member: whose turn it belongs to. Each turn can be done without those before it. */
  readonly turnOf?: string;
  /** It restarts its host, and is over when that is back. */
  readonly reboots?: true;
}

/** What matters where a step is taken back at once. */
export interface WayBack {
  /**
   * What does then in place of the preconditions, which may ask for readings that nobody can have. Later it does where a person answers for
   * what is not read.
   */
  readonly atOnce?: readonly Condition[];
  /** Any of these, seen once since the run began, ends the way back for good: later readings may only have missed it. */
  readonly endedBy?: readonly Condition[];
}

export type Undo =
  | ({ readonly kind: "by" } & Operation & WayBack)
  /** There is nothing to take back. */
  | { readonly kind: "needless"; readonly reason: Sentence }
  /** It cannot be taken back, and so neither can any step before it; `unlessSaid`: an answer with these words proves that it did nothing. */
  | { readonly kind: "none"; readonly reason: Sentence; readonly unlessSaid?: string };

export interface RecoveryAction<S> {
  /** `<engine>/<what-is-done>` */
  readonly action: string;
  readonly risk: Risk;
  readonly answers: readonly FindingCode[];
  /** Pure. Whom it could act on, each with the reasons not to; an empty list with `objections` says why nobody. */
  targets(snapshot: S): readonly {
    readonly target: string;
    readonly objections: readonly Sentence[];
    /** The member that gives its leading role up by it, as is wanted before that one is stopped. */
    readonly relieves?: string | undefined;
  }[];
  objections(snapshot: S): readonly Sentence[];
  /** Pure: the same snapshot gives the same steps. Called only where there are no objections. */
  plan(snapshot: S, target: string): PlannedSteps;
  /** How long fresh readings may take to show the goal. */
  readonly verifyWithinMs: number;
  /** What it may answer by itself, where a person allowed that kind; left out: only a person starts it. */
  readonly byItself?: { readonly kind: AutomaticKind; readonly answers: readonly FindingCode[] };
}

export interface PlannedSteps {
  readonly steps: readonly Step[];
  readonly warnings: readonly Sentence[];
  /** What the snapshot shows that the plan rests on; it is also what an undo has to bring back. */
  readonly assumptions: readonly Condition[];
  /** What will be so in the end. */
  readonly goal: readonly Condition[];
  /** Why it cannot be done after all, where only the making of the plan shows it. */
  readonly objections?: readonly Sentence[];
  /** Where this target makes the action riskier than it is in general. */
  readonly risk?: Risk;
  /** The goal must be seen to hold for so long before the run is done; two looks where nothing is said. */
  readonly watchMs?: number;
}

/** From the processes and files of one host, and calls to what they serve, to members and to hosts that should be asked next. */
export interface Discovery {
  /** Names of processes, as shell patterns over /proc/<pid>/comm, that `processes` must list for this engine. */
  readonly processNames: readonly string[];
  /** Asks the host; throws SshError only for what befalls the link. What it cannot read it says in `problems`. */
  look(access: NodeAccess, ask: DiscoveryAsk): Promise<Discovered>;
}

/** The calls a discovery may make beyond the shell, given to it so that an engine stays free of libraries. */
export interface DiscoveryAsk {
  /** The address this desktop reaches the host at. */
  readonly address: string;
  /** All that the host has, that one among them where no gateway stands between. */
  readonly addresses: readonly string[];
  /** What a person gave to be let in by the services; each part may be empty. */
  readonly given: ServiceAccess;
  /** The host's processes, listed once for all engines; those of other accounts may show less of themselves. */
  processes(): Promise<readonly HostProcess[]>;
  /** The raw answer, in the form `Call` tells. */
  call(call: Call): Promise<string>;
  /** What went wrong with a call, for people. */
  reasonOf(error: unknown): Sentence;
}

/** One process of a host; what the login may not see of it is empty. */
export interface HostProcess {
  readonly pid: number;
  readonly parentPid: number;
  /** As in /proc/<pid>/comm, at most 15 characters. */
  readonly name: string;
  readonly argv: readonly string[];
  readonly account: string;
  readonly program: string;
  readonly workingDirectory: string;
  /** Where its output goes, when that is a file. */
  readonly outputFile: string;
  /** What starts and stops it. */
  readonly service: ServiceControl;
  /** The prefix through which the host reaches the process's files: `/proc/PID/root` in a container, otherwise empty. */
  readonly root?: string;
  /** The ID by which the process knows itself, as in its pid file. `pid` is the ID on the host. */
  readonly namespacePid?: number;
  /** Its server-related variables that hold no secret. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly container?: Container | null;
}

export interface Discovered {
  /** Members found on this host. Those that share one of their `clusterKeys`, be it through others, belong together. */
  readonly members: readonly {
    readonly clusterKeys: readonly string[];
    readonly clusterName: string;
    /** What tells it apart from others of its cluster on this host, such as `namenode`; its port where left out, if there is another. */
    readonly part?: string;
    /**
     * What the configuration of one that does not answer tells of its cluster. It counts among those that nobody lists: they belong together
     * that share one of the `places`, or the `name` where no two of it tell different places and no cluster of this `clusterName` answers.
     */
    readonly configured?: { readonly name: string; readonly places: readonly string[] };
    readonly member: Omit<Member, "member">;
  }[];
  /** Other hosts this one speaks of: names to try in order, the first that the user's own ssh_config knows is preferred. */
  readonly peers: readonly { readonly names: readonly string[] }[];
  readonly problems: readonly Sentence[];
}

/** An engine whose own types stay its own business; `open` hands them to code that is generic over them. */
export interface AnyEngine {
  readonly id: string;
  readonly settings: SettingFields;
  readonly messages: Readonly<Record<Language, Catalogue>>;
  readonly discovery: Discovery | null;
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
