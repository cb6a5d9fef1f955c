import type { Cluster } from "../../contract/model/inventory";
import type { PlanStep } from "../../contract/model/recovery";
import type { Sentence } from "../../contract/i18n/message";
import type { Effect, Engine, SettingFields } from "../engine/engine";
import type { Probes } from "../probe/probe";

/** One look at a whole cluster with nothing taken from an earlier cycle. */
export interface Observation<S> {
  readonly snapshot: S;
  /** When the oldest reading in it was taken, desktop wall clock. */
  readonly takenAt: number;
}

export interface Observer {
  observe<F extends SettingFields, P extends Probes, S>(
    engine: Engine<F, P, S>,
    cluster: Cluster,
  ): Promise<Observation<S>>;
}

/** What became of something that was to change a node. */
export type Performed =
  /** The node's end was seen. `problem` is what it says went wrong; success is still for fresh readings to tell. */
  | { readonly kind: "answered"; readonly output: string; readonly problem: Sentence | null }
  /** Proven that nothing reached the node. */
  | {
      readonly kind: "not-sent";
      readonly reason: Sentence;
      /** The node itself refused, as where the login may not do it, and would again. */
      readonly isRefused?: true;
    }
  /** It may or may not have happened. */
  | { readonly kind: "unknown"; readonly reason: Sentence };

export interface Performer {
  /** The bytes `perform` would send, for showing and for the fingerprint. */
  show(node: string, effect: Effect): string;
  /** The account it runs as. */
  account(node: string, effect: Effect): string;
  /** Checks on the node, without changing it, that these effects may be run and that each stop and start can work. Returns the objections. */
  verify(node: string, effects: readonly Effect[]): Promise<readonly Sentence[]>;
  /** The first output of a server that the effect started `elapsedMs` ago, if the server has exited since; otherwise null. */
  readStartFailure(
    step: Pick<SentStep, "node" | "reachedAs">,
    effect: Effect,
    elapsedMs: number,
  ): Promise<string | null>;
  /** Why a node could keep no record of a command, and so would refuse it; null where it can. */
  whyNoRecord(step: Pick<SentStep, "node" | "reachedAs">): Promise<Sentence | null>;
  /**
   * Sends once and never again: `id` names this step of this run for ever, and a command's node remembers it. Refuses (not-sent)
   * when what it would send is not byte for byte `shown`, and sends and asks by the way `reachedAs` alone, also after a lost link.
   * Refuses too where the node no longer has the run's lease: its node says so of a command, and is asked right before a call. Nothing begins to
   * leave after `latestAt` (desktop wall clock).
   */
  perform(id: string, step: SentStep, effect: Effect, leaseId: string, latestAt: number): Promise<Performed>;
  /**
   * What became of a command sent under `id`, as its node tells within `withinMs`; sends nothing that changes the cluster. Not for calls
   * to a service: the node would tell that it never had one.
   */
  recall(id: string, step: Pick<SentStep, "node" | "reachedAs" | "reboots">, withinMs: number): Promise<Performed>;
}

/** What was approved of a step that is of matter to who sends it. */
export type SentStep = Pick<PlanStep, "node" | "reachedAs" | "shown" | "deadlineMs" | "reboots">;

/** Who changes a cluster, for the person who is refused meanwhile. */
export interface LeaseHolder {
  readonly runId: string;
  /** The desktop account, and the name of its machine. */
  readonly operator: string;
  readonly desktop: string;
  readonly action: string;
  readonly cluster: string;
}

/** Keeps every other desktop from a cluster's hosts while a run changes it. */
export interface Leases {
  /**
   * Has the hosts to itself, or says who has them. `needed` are those that the run sends something to. `isOver` tells of a run whether it was
   * this desktop's and is carried out by nobody any more: what it left is taken over at once.
   */
  take(
    cluster: Cluster,
    needed: readonly string[],
    holder: LeaseHolder,
    isOver: (runId: string) => boolean,
  ): Promise<Lease | { readonly refused: Sentence }>;
  /**
   * Has the hosts again that `id` was given, for a desktop that was started anew. Null where most of them, or one of `needed`, do not keep it any
   * more: another may have been at work since.
   */
  resume(cluster: Cluster, needed: readonly string[], holder: LeaseHolder, id: string): Promise<Lease | null>;
  /** Who has a host of the cluster now; null where nobody is seen. Takes nothing. */
  rival(cluster: Cluster, holder: LeaseHolder, isOver: (runId: string) => boolean): Promise<Sentence | null>;
}

export interface Lease {
  readonly id: string;
  /** On which hosts others are kept out, and on which they are not. */
  readonly reach: Sentence;
  /**
   * Why nothing more may be sent; null while every host that could be read since `lookBegunAt` (desktop wall clock) is the run's own. `again`:
   * one came or went meanwhile, and only a new look tells what was read of it. `isAskedAnew`: every host says so now, and not when it was
   * renewed last.
   */
  confirm(lookBegunAt: number, isAskedAnew?: boolean): Promise<Sentence | "again" | null>;
  /** The run itself has rebooted this host, which ended the lease there: it is taken like one that the run never had. */
  forget(node: string): void;
  /** Gives the hosts back, but those where something of the run may still go on: there it ends by itself. */
  release(stillAtWork: readonly string[]): Promise<void>;
}
