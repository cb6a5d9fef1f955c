// What a recovery asks of the monitor.
import type { Cluster } from "../../../contract/model/inventory";
import type { Engine } from "../../engines/api/engine";
import type { SettingFields } from "../../engines/api/member";
import type { Probes } from "../../remote/probe/probe";

/** The result of one poll of a whole cluster, with no data reused from earlier polls. */
export interface FreshClusterSnapshot<S> {
  readonly snapshot: S;
  /** The local wall-clock time at which the oldest data in this snapshot was collected. */
  readonly takenAt: number;
}

export interface ClusterObserver {
  observe<F extends SettingFields, P extends Probes, S>(
    engine: Engine<F, P, S>,
    cluster: Cluster,
  ): Promise<FreshClusterSnapshot<S>>;
}
