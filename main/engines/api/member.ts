import type { ObservedMetric } from "../../../contract/model/metric";
import type { DiskSpace } from "../../../contract/model/disk";
import type { NamedMetric, Reachability } from "../../../contract/model/health";
import type { SettingValue } from "../../../contract/model/inventory";
import type { GreetingProtocol, Probes, Reading, Readings, ServiceCertificate } from "../../remote/probe/probe";

/**
 * A member setting that discovery finds and the user can override. Its label is the message `<engine>/setting.<name>`.
 * Settings never contain secrets.
 */
export interface SettingField {
  readonly kind: "text" | "number" | "flag";
  /** The setting's default value. Null if the value must be discovered or entered by the user. */
  readonly default: SettingValue | null;
}
export type SettingFields = Readonly<Record<string, SettingField>>;

/** A member with its settings, validated against the engine's setting fields. */
export interface MemberConfig<F extends SettingFields> {
  readonly member: string;
  readonly node: string;
  /** Set if the user lets polls read statements and key names. A probe must reduce them in its `condense`. */
  readonly readsShapes?: true;
  readonly settings: {
    readonly [N in keyof F]: F[N]["kind"] extends "number" ? number : F[N]["kind"] extends "flag" ? boolean : string;
  };
}

/** One server of a cluster, with the results of its queries in the current poll. */
export interface MemberProbeResults<F extends SettingFields, P extends Probes> {
  readonly memberConfig: MemberConfig<F>;
  readonly reachability: Reachability;
  readonly readings: Readings<P>;
  /**
   * The previous result of each query, used to compute rates from counters. It may be more than one poll old if the
   * result was cached.
   */
  readonly previous?: Readings<P>;
  /** The value that the engine's `remember` method last returned for this cluster, possibly before a restart. */
  readonly memory?: unknown;
  /** Present if the cluster has a canary. */
  readonly canary?: CanaryEvidence;
  /** The certificates of the services that are queried over TLS. */
  readonly certificates?: readonly Reading<ServiceCertificate>[];
}

export interface CanaryEvidence {
  /** By host: for how long the canary's requests from this member's host to that one have got no answer at all. */
  readonly unansweredMs: Readonly<Record<string, number>>;
}

/** Longer than a network loss that clients ride out. Both hosts' own connections and the canary's must be silent for this long. */
export const canarySilenceMs = 4_000;

export interface EngineMember {
  readonly member: string;
  readonly node: string;
  readonly role: ObservedMetric;
  readonly figures: readonly NamedMetric[];
  /** True while the cluster counts on this server for a part of the requests, so that they wait if it is gone. */
  readonly isAwaited?: boolean;
  /** Only for the engine that monitors the hosts themselves. */
  readonly disks?: readonly DiskSpace[];
}

/**
 * A replication connection between two hosts. `target` is the address that the host `from` uses to reach the host `to`.
 */
export interface ReplicationConnection {
  readonly from: string;
  readonly to: string;
  readonly target: { readonly kind: "tcp"; readonly host: string; readonly port: number };
  readonly protocol?: GreetingProtocol;
  /** As in `ClientEndpoint`. It is then tested only when its host falls silent. */
  readonly isTestHarmful?: true;
  /** Set if the snapshot proves that it works. An examination then leaves it alone, because the server may log a test. */
  readonly isWorking?: true;
}
