import type { Cluster } from "../../contract/model/inventory";
import type { PlanStep } from "../../contract/model/recovery";
import type { Message } from "../../contract/i18n/message";
import type { StepEffect } from "../engine/api/recovery";
import type { Engine } from "../engine/api/engine";
import type { SettingFields } from "../engine/api/member";
import type { Probes } from "../probe/probe";

/** The result of one poll of a whole cluster, with no readings reused from earlier polls. */
export interface Observation<S> {
  readonly snapshot: S;
  /** The local wall-clock time of the oldest reading in the snapshot. */
  readonly takenAt: number;
}

export interface ClusterObserver {
  observe<F extends SettingFields, P extends Probes, S>(
    engine: Engine<F, P, S>,
    cluster: Cluster,
  ): Promise<Observation<S>>;
}

/** The outcome of sending a change to a node. */
export type StepOutcome =
  /**
   * The node reported that the operation finished. `problem` is the error that it reported, if any. Success must still
   * be verified with fresh readings.
   */
  | { readonly kind: "answered"; readonly output: string; readonly problem: Message | null }
  /** The operation is known not to have run on the node. */
  | {
      readonly kind: "not-sent";
      readonly reason: Message;
      /** Set if the node itself refused, for example for lack of privileges, so a retry would fail too. */
      readonly isRefused?: true;
    }
  /** The operation may or may not have run. */
  | { readonly kind: "unknown"; readonly reason: Message };

export interface StepPerformer {
  /** Returns the exact text that `perform` would send, for display and for the plan fingerprint. */
  show(node: string, effect: StepEffect): string;
  /** Returns the account that the effect runs as. */
  account(node: string, effect: StepEffect): string;
  /**
   * Checks on the node, without changing anything, that these effects are permitted and that each stop and start can
   * work. Returns the blockers.
   */
  verify(node: string, effects: readonly StepEffect[]): Promise<readonly Message[]>;
  /**
   * If the server that the effect started `elapsedMs` ago has exited, returns its initial output. Otherwise returns
   * null.
   */
  readStartFailure(
    step: Pick<SentStep, "node" | "reachedAs">,
    effect: StepEffect,
    elapsedMs: number,
  ): Promise<string | null>;
  /** Returns the reason that a node cannot record commands and would therefore refuse them, or null if it can. */
  whyNoRecord(step: Pick<SentStep, "node" | "reachedAs">): Promise<Message | null>;
  /**
   * Sends a step at most once. `id` permanently identifies the step, and the node records it for shell commands. Only
   * the SSH route `reachedAs` is used, even after a reconnect. Returns `not-sent` if the text to send differs from
   * `shown`, if the node no longer holds the run's lease, or if `latestAt` (local wall-clock time) has passed. The node
   * checks the lease for a shell command; for an API call it is checked just before sending.
   */
  perform(id: string, step: SentStep, effect: StepEffect, leaseId: string, latestAt: number): Promise<StepOutcome>;
  /**
   * Asks the node for the outcome of the command sent under `id`, waiting up to `withinMs`. Sends nothing that changes
   * the cluster. Do not use this for API calls, because the node does not record them and would report that they never
   * ran.
   */
  recall(id: string, step: Pick<SentStep, "node" | "reachedAs" | "reboots">, withinMs: number): Promise<StepOutcome>;
}

/** The fields of an approved step that are needed to send it. */
export type SentStep = Pick<PlanStep, "node" | "reachedAs" | "shown" | "deadlineMs" | "reboots">;

/** Identifies the run that is changing a cluster. Shown to other operators whose runs are refused. */
export interface LeaseHolder {
  readonly runId: string;
  /** The operator's local account name. `desktop` is the host name of the operator's computer. */
  readonly operator: string;
  readonly desktop: string;
  readonly action: string;
  readonly cluster: string;
}

/** Prevents other Evenkeel instances from changing a cluster's hosts during a run. */
export interface LeaseManager {
  /**
   * Acquires the lease on the cluster's hosts, or reports the current holder. `needed` lists the hosts that the run
   * sends commands to. `isOver` returns true for a run of this instance that is no longer executing; its lease is taken
   * over immediately.
   */
  take(
    cluster: Cluster,
    needed: readonly string[],
    holder: LeaseHolder,
    isOver: (runId: string) => boolean,
  ): Promise<Lease | { readonly refused: Message }>;
  /**
   * Resumes the lease `id` after a restart of the app. Returns null if a majority of the hosts, or any host in
   * `needed`, no longer holds it, because another instance may have made changes since.
   */
  resume(cluster: Cluster, needed: readonly string[], holder: LeaseHolder, id: string): Promise<Lease | null>;
  /**
   * Describes the current lease holder on any host of the cluster, or returns null if none is found. Acquires nothing.
   */
  rival(cluster: Cluster, holder: LeaseHolder, isOver: (runId: string) => boolean): Promise<Message | null>;
}

export interface Lease {
  readonly id: string;
  /** Describes which hosts the lease covers and which it does not. */
  readonly reach: Message;
  /**
   * Returns null if the run holds the lease on every host that was reachable since `lookBegunAt` (local wall-clock
   * time). Returns `again` if a host connected or disconnected meanwhile, so the poll must be repeated. Otherwise
   * returns the reason that nothing more may be sent. With `isAskedAnew`, every host is queried now instead of relying
   * on the last renewal.
   */
  confirm(pollStartedAt: number, forceRenew?: boolean): Promise<Message | "again" | null>;
  /**
   * Call this after the run reboots a host, which ends the lease there. The lease is then acquired again as on a new
   * host.
   */
  forget(node: string): void;
  /**
   * Releases the lease, except on hosts where a command of the run may still be running. There the lease expires on its
   * own.
   */
  release(busyNodes: readonly string[]): Promise<void>;
}
