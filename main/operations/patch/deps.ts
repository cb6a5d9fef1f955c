import type { Message } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { HostLabel } from "../../../contract/model/readiness";
import type { ClientCheck } from "../../recovery/client-check/start";
import type { Engine } from "../../engines/api/engine";
import type { EngineReading } from "../../engines/api/parts/reading";
import type { OperationController } from "../shared/controller";
import type { OperationDeps } from "../shared/execution";
import type { DutyDeps } from "../readiness/duties/read";
import type { Services } from "../../services";

export interface PatchDeps
  extends Services, OperationDeps, DutyDeps, Pick<ClientCheck, "startMeasuring" | "findRegression"> {
  readonly operations: OperationController;
  readonly getCluster: (clusterId: string) => Cluster;
  readonly listHostLabels: () => readonly HostLabel[];
  /** Updates the saved settings of the servers that have restarted, which a package may have changed. */
  readonly followSettings: (clusterId: string) => Promise<unknown>;
  readonly windows: {
    isOpen(node: string): boolean;
    begin(node: string, forMs: number, reason: string): Promise<unknown>;
    end(node: string): Promise<unknown>;
  };
  readonly notify: (cluster: Cluster, messages: readonly Message[]) => void;
}

export interface PatchedEngine<S> extends Pick<
  Engine<never, never, S>,
  "traits" | "model" | "views" | "recovery" | "clients"
> {
  readonly reading: Pick<EngineReading<never, never, S>, "versions">;
}
