// What the monitor hands to the client check, and gets back.
import type { Assessment } from "../../../contract/model/assessment";
import type { ClientCheckStatus } from "../../../contract/model/client-check";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import type { JudgedServer } from "../assess/activity/findings";
import type { ServerActivity } from "../../engines/api/activity";
import type { Engine } from "../../engines/api/engine";
import type { SettingFields } from "../../engines/api/member";
import type { Probes } from "../../remote/probe/probe";
import type { LostWrites, ServerReadings } from "./server-readings";

export interface ClientCheckPort {
  /** Gets every snapshot, also those of a recovery, so that the canary follows a new leader at once. */
  noteSnapshot<F extends SettingFields, P extends Probes, S>(
    cluster: Cluster,
    engine: Engine<F, P, S>,
    snapshot: S,
  ): void;
  subtractOwnRequests(cluster: Cluster, servers: readonly ServerActivity[]): readonly ServerActivity[];
  notePoll(
    cluster: Cluster,
    poll: {
      readonly servers: readonly JudgedServer[];
      readonly leaders: readonly string[];
      readonly processes: ServerReadings["processes"];
      readonly previous: Assessment | null;
    },
  ): Promise<{
    readonly findings: readonly Finding[];
    readonly status: ClientCheckStatus;
    readonly losses: readonly LostWrites[];
  }>;
  /** Returns for how long the canary's requests from one host to another have got no answer, or 0. */
  measureSilenceMs(clusterId: string, tester: string, node: string): number;
  remove(clusterId: string): void;
}
