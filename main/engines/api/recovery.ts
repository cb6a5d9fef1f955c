import type { AutoRecoveryKind } from "../../../contract/model/automatic";
import type { FindingCode } from "../../../contract/model/health";
import type { LossComparison, PlanEffect, PlanEffectKind } from "../../../contract/model/plan-effects";
import type {
  ServerAwaitingFencing,
  RecoveryOptionValues,
  RecoveryOption,
  StepTask,
} from "../../../contract/model/recovery";
import type { RecoveryTrait } from "../../../contract/model/traits";
import { createMessage, type MessageParam, type Message } from "../../../contract/i18n/message";
import type { Warning } from "../../../contract/model/warning";
import type {
  CqlCall,
  ZookeeperCall,
  HadoopCall,
  HbaseCall,
  HttpCall,
  KafkaCall,
  MysqlCall,
  PostgresCall,
  Probe,
  Reading,
  RedisCall,
  SecretQuery,
} from "../../remote/probe/probe";
import type { Command, DialTarget } from "../../remote/ssh/access";
import type { StartCheck } from "./start-checks";

/** `kill` terminates a hung server so that it can be restarted; `fence` prevents a replaced server from running. */
export type ServiceControlAction = "start" | "stop" | "kill" | "fence";

/**
 * Describes a recovery command that stops or starts a server, so that the planner can verify the command. Created by
 * `createServiceControlStepCommand`.
 */
export interface StartStopCommandDescription {
  readonly act: ServiceControlAction;
  /**
   * How the server is started and stopped, in the text form of its `control` setting, such as `systemd:etcd.service`.
   */
  readonly control: string;
  readonly account: string;
  /** The process ID; 0 if it is unknown. */
  readonly pid: number;
}

/**
 * Something that a command needs and that no poll can show. It is tested on the command's host when the plan is made
 * and again when it is approved. The plan is refused with `blocker` only if the test proves that the need is not met.
 */
export type HostPrerequisite = CommandPrerequisite | StartCheck;

type CommandPrerequisite = { readonly blocker: Message } & (
  | { readonly kind: "reaches-any"; readonly targets: readonly Extract<DialTarget, { kind: "tcp" }>[] }
  /** A read-only command that exits with 0 if it finds the obstacle. */
  | { readonly kind: "finds-nothing"; readonly command: Command }
  /**
   * Like `finds-nothing`, for a login. The command's output becomes the parameter `problem` of the blocker. A secret goes
   * to its standard input, and the plan is refused with `withoutSecret` if that cannot be read.
   */
  | ({ readonly kind: "logs-in"; readonly command: Command } & (
      | { readonly secretInput: SecretLookupQuery; readonly withoutSecret: Message }
      | { readonly secretInput?: undefined }
    ))
);

/**
 * Returns the result of a read that only one plan needs, such as a directory listing. Returns null if the read has not
 * been made yet; the planner then makes it and builds the plan again.
 */
export type PlanLookup = <T>(node: string, probe: Probe<T>) => Reading<T> | null;

/** In a step with `usesUniqueId`, this text stands for 32 hexadecimal digits that are unique to the run. */
export const uniqueIdPlaceholder = "<unique-id>";

/** What a step's output shows: a failure, or a value with a description for the operator. */
export type StepResult = { readonly problem: Message } | { readonly value: string; readonly description: Message };

/** Describes how to wait for an operation that an HTTP request only starts. */
export interface AsynchronousOperation {
  /** The path that is polled, as the plan shows it. */
  readonly shownPath: string;
  /** Returns the path to poll, or null if it is unknown. `response` is null if the request got no response. */
  findStatusPath(response: string | null, request: HttpCall): string | null;
  /** Returns null if the response says nothing about the operation. */
  isFinished(statusResponse: string): boolean | null;
}

export interface PoweredOffHost {
  readonly node: string;
  /** The address at which the other hosts reach it. */
  readonly address: string;
}

/** Optional properties of any step's command. Those that are functions are not allowed in a rollback, which is stored. */
interface StepCommandExtras {
  /** For a script that guards one command: that command in short, which a plan shows first. `<…>` stands for what has no short form. */
  readonly essence?: string;
  readonly prerequisites?: readonly HostPrerequisite[];
  /** Set by the planner, for its host checks, on a command that is sent only after a failure. */
  readonly isContingent?: true;
  readonly usesUniqueId?: true;
  /** For a fencing command: the step fails unless this host stops answering. */
  readonly powersOff?: PoweredOffHost;
  /** For an HTTP request: the step's output is the operation's final status. */
  readonly operation?: AsynchronousOperation;
  /** Interprets the output, for a service whose status code does not show a failure. Null means no finding. */
  readonly readResult?: (output: string) => StepResult | null;
  /**
   * The placeholder that stands in the plan for the value from `readResult`. The runner writes the value to the journal
   * and puts it into the later steps and the goal. Without a value, the run ends at this step.
   */
  readonly yields?: string;
  /** The step is sent only if the values, with their placeholders filled in, compare like this. Its title must say so. */
  readonly onlyIf?: { readonly values: readonly [string, string]; readonly isEqual: boolean };
  /** Set if the step is not sent when its postconditions already hold. */
  readonly isSkippedIfDone?: true;
}

/**
 * A read-only command whose output is appended to the standard input of a step on another host. The data passes through
 * Evenkeel's memory only. The step is sent only if the command exits with 0 after at most `maxRelayedBytes` of ASCII text.
 */
export interface RelayedInput {
  readonly node: string;
  readonly command: Command;
}
export const maxRelayedBytes = 64 << 20;

/** The command or service call that a recovery step sends. */
export type RecoveryStepCommand = StepCommandExtras &
  (
    | {
        readonly kind: "run";
        readonly command: Command;
        readonly controls?: StartStopCommandDescription;
        readonly secretInput?: SecretLookupQuery;
        readonly relayedInput?: RelayedInput;
        /** Secrets that the operator has typed. Each is a line of standard input, and is removed from the output. */
        readonly typedSecrets?: readonly { readonly name: string; readonly value: string }[];
        /**
         * Sent if the command ends with an error, with the command's output appended to its input. Exit code 0 proves that the
         * command has had no effect and never will, so the run can roll back. A plan does not depend on being allowed to run it.
         */
        readonly withdrawal?: Command;
      }
    | RecoveryStepServiceRequest
    /** Calls that are sent in order, each only after the previous one has succeeded. */
    | { readonly kind: "calls"; readonly calls: readonly [RecoveryStepServiceRequest, ...RecoveryStepServiceRequest[]] }
  );
/** A step's secret, which never appears in a plan or the journal. */
export interface SecretLookupQuery extends SecretQuery {
  /** If set, the command is sent with an empty secret when the query fails. The command then reports the failure. */
  readonly isOptional?: true;
}
/** With `secretInput`, the secret replaces the `?` at the end of `statement` or of a `prelude` statement, as a string literal. */
export type MysqlStepCall = MysqlCall & { readonly secretInput?: SecretLookupQuery };
export type RecoveryStepServiceRequest =
  | PostgresCall
  | MysqlStepCall
  | RedisCall
  | HttpCall
  | KafkaCall
  | HadoopCall
  | HbaseCall
  | CqlCall
  | ZookeeperCall;

/**
 * A condition that a recovery checks against the cluster's state. Its code identifies both the check function and the
 * text shown to the user. It is plain data, so it can be stored in the journal and evaluated again later.
 */
export type Condition = Message;

/**
 * Returns null if the snapshot satisfies the condition, or otherwise a message that describes the actual state. A
 * missing reading never satisfies a condition. `lookUp` reads what no poll includes, such as one session; only the runner
 * supplies it.
 */
export type ConditionCheck<S> = (
  snapshot: S,
  params: Readonly<Record<string, MessageParam>>,
  lookUp?: PlanLookup,
) => Message | null;

/** Creates an evaluator that selects the check by condition code. A condition with an unknown code never passes. */
export function createConditionEvaluator<S>(
  checks: Readonly<Record<string, ConditionCheck<S>>>,
): (snapshot: S, condition: Condition, lookUp?: PlanLookup) => Message | null {
  return (snapshot, condition, lookUp) => {
    const check = Object.hasOwn(checks, condition.code) ? checks[condition.code] : undefined;
    return check === undefined
      ? createMessage("recovery/claim-unknown", { claim: condition.code })
      : check(snapshot, condition.facts, lookUp);
  };
}

/**
 * A shell command or service call to run on a host, with the conditions to check before and after it, all as plain
 * data. A rollback operation without postconditions is always sent, because nothing can show that it is already done.
 */
export interface CommandWithConditions {
  readonly title: Message;
  readonly node: string;
  readonly effect: RecoveryStepCommand;
  readonly deadlineMs: number;
  readonly preconditions: readonly Condition[];
  /**
   * Preconditions that may take time to become true and are waited for, such as the exit of a server that was told to
   * stop.
   */
  readonly awaited?: readonly Condition[];
  readonly postconditions: readonly Condition[];
}

/** Declares that a leader that does not serve is replaced, which needs proof of its death. */
export interface Replacement {
  /** Absent if the cluster has one leader, and whoever led last is meant. */
  readonly member?: string;
  /** True if the operator's approval attests that a host that does not respond is off. */
  readonly isAttested: boolean;
}

export interface Joining {
  readonly member: string;
  readonly source: string;
  /** Set if a replica goes on with the login that it has, instead of being set up again. */
  readonly keepsLogin?: true;
}

/** Says which safety rules apply to a target or a step. Members are given by name. */
export interface RoleChange {
  /** The member that becomes the leader. */
  readonly promotes?: string | undefined;
  /** The serving leader that gives way to a successor that the cluster chooses. */
  readonly replacesByElection?: string | undefined;
  readonly replaces?: Replacement | undefined;
  /** The one of several leaders that is made to stop accepting writes. */
  readonly fences?: string | undefined;
  /** The member whose process is started. */
  readonly starts?: string | undefined;
  /** The member that is made a replica, while the leader stays. */
  readonly joins?: Joining | undefined;
}

export interface Step extends CommandWithConditions, RoleChange {
  /** The member whose working process is stopped. */
  readonly stops?: string;
  /** The member whose clients all lose their sessions in another way. */
  readonly disconnects?: string;
  /** The member whose data is replaced by its leader's. With `keepsOldData`, the step itself sets the old files aside. */
  readonly overwrites?: { readonly member: string; readonly keepsOldData?: true };
  /**
   * Names a part of the plan that the rest does not depend on, such as the steps that repoint one replica. If a step of the
   * part fails, the run skips the part's other steps, continues, and reports the part as left undone. Rollback stays within the
   * part. The goal loses the part's postconditions and, if the part is named after a member, the conditions on that member.
   */
  readonly independentPart?: string;
  /** Set on a step after the promotion that is left out whenever the plan's log salvage is. */
  readonly followsSalvage?: true;
  /** For a start: if any condition in `when` holds before the step is done, the runner sends `stop` at once and the step fails. */
  readonly wrongRole?: { readonly when: readonly Condition[]; readonly stop: CommandWithConditions };
  /** For a start: a pattern for the complaint of a start check whose cause an earlier step of the plan removes. */
  readonly outdatedComplaint?: string;
  /** For a start: set if the follower's files did not keep it from accepting writes even before its stop. */
  readonly hasUnsavedRole?: true;
  /** Set if the step holds writes back in a way that no reading shows. A rehearsal counts its interruption from there. */
  readonly pausesWrites?: true;
  /** Set if no client can write from this step until a later one, so that the plan names the clusters that rely on this one. */
  readonly makesReadOnly?: true;
  /** False for a read-only step. */
  readonly changes: boolean;
  readonly undo: StepRollback;
  /**
   * Set if the cluster must not be left in the state after this step, as when the leader has been stopped. If this step
   * or a later one fails, the steps already sent are rolled back without further approval, unless the run has reached
   * an irreversible step.
   */
  readonly rollsBackOnFailure?: true;
  /**
   * Set if the step changes a setting only for the duration of the run. A later step restores it, with the same command as
   * this step's `undo`. If the run ends before that for any reason, the runner sends `undo`, which must be safe at any time.
   */
  readonly isTemporary?: true;
  /**
   * The maximum time between sending the previous step and sending this one. Use it if the previous step's effect
   * expires, as a write pause does.
   */
  readonly withinMs?: number;
  /**
   * In a rolling operation, the member that this step applies to. Each member's steps must be independent of those for
   * earlier members.
   */
  readonly rollingMember?: string;
  /** Set if the step reboots its host. The step finishes when the host is back. */
  readonly reboots?: true;
  readonly task?: StepTask;
}

/** The conditions that govern the immediate rollback of a step. */
export interface RollbackConditions {
  /**
   * The conditions to check instead of the normal preconditions if some servers may be unreadable: when the rollback
   * runs right after a failure, or when the operator has accepted that risk.
   */
  readonly atOnce?: readonly Condition[];
  /**
   * Conditions that make a rollback unsafe. Once any of them is observed during the run, rollback stays disabled even
   * if the condition clears.
   */
  readonly endedBy?: readonly Condition[];
}

export type StepRollback =
  | ({ readonly kind: "by" } & CommandWithConditions & RollbackConditions)
  /** The step needs no rollback. */
  | { readonly kind: "needless"; readonly reason: Message }
  /**
   * The step cannot be rolled back, which also prevents rolling back earlier steps. Earlier steps can still be rolled
   * back if this step's output contains the text `unlessSaid`, which proves that it changed nothing. So do the
   * conditions `unlessSeen`, if they hold after the command has ended with an error. Use them only for a command that
   * cannot take effect later. For a promotion by a MySQL or Redis call, they default to the step's preconditions.
   */
  | {
      readonly kind: "none";
      readonly reason: Message;
      readonly unlessSaid?: string;
      readonly unlessSeen?: readonly Condition[];
      /** Nothing is lost for good: another recovery or command restores the earlier state. */
      readonly isReversible?: true;
    };

export interface RecoveryTarget extends RoleChange {
  readonly target: string;
  readonly blockers: readonly Message[];
  /**
   * The name of the current leader, if this recovery would move leadership away from that server so that it can be
   * stopped.
   */
  readonly replacedLeader?: string | undefined;
  /**
   * The data transfer rate limit per server. Set only for recoveries whose selectable targets are bandwidth limits
   * rather than servers.
   */
  readonly bytesPerSecond?: number;
  /** The ID by which findings refer to the target, if `target` is a more readable name. */
  readonly objectId?: string;
  /** Set if the recovery would restart a server that is running and answers. */
  readonly isRunning?: true;
}

/** The option with which a rehearsal asks an election for its former leader. Operators cannot set it. */
export const preferredSuccessorOption = "preferred-successor";

/** What one poll shows about handing the leadership back after a switchover. */
export interface WayBack {
  /** What would keep the leader from taking over again, or a successor from giving way. */
  readonly blockers: readonly Message[];
  /** Set if the cluster chooses the successor, and the plan can make it choose `preferredSuccessorOption`. */
  readonly isSteered?: true;
  /** What the way back does that the first half does not. */
  readonly notes?: readonly Message[];
}

export interface RecoveryAction<S> {
  /** The recovery's ID, in the form `<engine>/<action-name>`. */
  readonly action: string;
  /** What kind of recovery this is, for the views, the reports and the `failover` and `switchover` commands. */
  readonly traits?: readonly RecoveryTrait[];
  /** What every plan of this recovery does. Together with a plan's own effects, it determines the risk level. */
  readonly baseEffect: PlanEffectKind | "none";
  /**
   * Set if the plan replaces or reconfigures a member's data before it starts the member, as a rebuild does. The rules for a
   * start would otherwise judge a directory that is never used.
   */
  readonly preparesMembers?: true;
  /** Set for an optional installation or copy on the hosts. No outage needs it, so the preflight check leaves it out. */
  readonly isSetup?: true;
  /** Set by `shared/start/cold-start`, which applies the rules for a start to the cluster as it will be at each member's turn. */
  readonly ordersStarts?: true;
  /** Set if every plan replaces the cluster's last leader. */
  readonly replaces?: Replacement;
  readonly answers: readonly FindingCode[];
  /** Returns false if the recovery is possible now, but is no answer to its findings. */
  isSuggested?(snapshot: S): boolean;
  /**
   * Lists the targets that this recovery could act on, each with the reasons that block it. If there are no targets,
   * the `blockers` method explains why. Has no side effects.
   */
  targets(snapshot: S): readonly RecoveryTarget[];
  /**
   * The options that the operator can set for this recovery. Their values are validated before they are passed to
   * `plan`.
   */
  readonly options?: readonly RecoveryOption[];
  /** The names of the options whose value is one line of text. */
  readonly textOptions?: readonly string[];
  blockers(snapshot: S, options?: RecoveryOptionValues): readonly Message[];
  /** Builds the steps; the same snapshot must always give the same steps. Called only if there are no blockers. */
  plan(snapshot: S, target: string, options?: RecoveryOptionValues, lookUp?: PlanLookup): PlannedSteps;
  /**
   * Plans how to fence (keep from running) an old leader that could not be reached during a failover. A plan with no
   * steps and no blockers means that no fencing is needed. The plan runs unattended, so it must not delete data.
   */
  planDeferredFence?(snapshot: S, member: string, promoted?: string, lookUp?: PlanLookup): PlannedSteps;
  /** For a switchover that needs more of the two members in exchanged roles than that the successor can be restarted. */
  assessWayBack?(snapshot: S, leader: string, successors: readonly string[]): WayBack;
  /** For a rolling operation: what must hold before each server's turn. */
  listSyncConditions?(snapshot: S): readonly Condition[];
  /**
   * For a restart: the conditions of the stop that keep the cluster in service and protect no data. They are waived for
   * an outage that the operator has accepted.
   */
  listServiceConditions?(member: string): readonly Condition[];
  /** Lists the unreachable hosts that the plan would power off. Returns null if no fencing command is set. */
  listHostsToPowerOff?(snapshot: S): readonly string[] | null;
  /** How long to wait for fresh readings to show that the goal was reached. */
  readonly verifyWithinMs: number;
  /**
   * Allows this recovery to start automatically; absent if it can only be started manually. `answers` lists the
   * findings that trigger it, and `kind` is the type of automatic recovery that the user must have enabled.
   */
  readonly automatic?: { readonly kind: AutoRecoveryKind; readonly answers: readonly FindingCode[] };
}

export interface PlannedSteps {
  readonly steps: readonly Step[];
  readonly warnings: readonly Warning[];
  /**
   * Conditions that describe the cluster's state at planning time and that the plan relies on. A rollback must make
   * them true again.
   */
  readonly assumptions: readonly Condition[];
  /** Conditions that must hold when the plan has finished. */
  readonly goal: readonly Condition[];
  /** Those that this plan has beyond its recovery's. */
  readonly traits?: readonly RecoveryTrait[];
  /** Blockers that only became apparent while the plan was being built. */
  readonly blockers?: readonly Message[];
  /**
   * The unreachable servers that must be fenced (kept from running) later, when they can be reached again, because each
   * could return as a second leader.
   */
  readonly deferredFences?: readonly ServerAwaitingFencing[];
  /**
   * The name of the old leader's host, if the plan's only risk of data loss is that this host is unreachable and the
   * old leader may still be running there.
   */
  readonly attestedNode?: string;
  /**
   * The name of the old leader's host, if the plan starts by powering off that host and no other. It must be the same
   * host as `attestedNode`.
   */
  readonly powersOff?: string;
  /** What the plan does to clients and data. Build them with `stateEffect`. */
  readonly effects?: readonly PlanEffect[];
  /** What the former leaders that the plan starts hold, and their successors lack. The planner adds the time. */
  readonly comparisons?: readonly Omit<LossComparison, "measuredMs">[];
  /**
   * How long the `goal` conditions must remain true before the run counts as successful. The default is two consecutive
   * polls.
   */
  readonly watchMs?: number;
}
