import { setMaxListeners } from "node:events";
import { createMessage } from "../../../contract/i18n/message";
import type { Cluster } from "../../../contract/model/inventory";
import type { Engine } from "../../engines/api/engine";
import type { EngineReading } from "../../engines/api/parts/reading";
import type { Monitor } from "../poll/monitor";
import type { ConnectionsAndCredentials } from "../../fleet/credentials/connections";
import { findEngine } from "../../engines/find-engine";
import type { LocalServices, Services } from "../../services";
import type { DifferingPlaces } from "./differing-places";
import type { ComparisonStore } from "./store";
import { RequestError } from "../../base/ipc/request-error";

export interface ComparisonDeps
  extends
    LocalServices,
    Pick<ConnectionsAndCredentials, "access" | "wire" | "passwords" | "certificates">,
    Pick<Services, "log"> {
  readonly comparisons: ComparisonStore;
  readonly differingPlaces: DifferingPlaces;
  readonly monitor: Monitor;
  readonly runner: { isRecoveryActive(clusterId: string): boolean };
}

interface ComparedEngine<S> extends Pick<Engine<never, never, S>, "health" | "verify"> {
  readonly reading: Pick<EngineReading<never, never, S>, "versions">;
}

/** Passes on the snapshot of the last poll. It is built without stored results. */
export function openLastSnapshot<R>(
  { monitor }: ComparisonDeps,
  cluster: Cluster,
  use: <S>(engine: ComparedEngine<S>, snapshot: S) => R,
): R {
  const members = monitor.findLastReadings(cluster.clusterId);
  if (members === undefined)
    throw new RequestError("unavailable", createMessage("request/nothing-read-yet", { cluster: cluster.name }));
  return findEngine(cluster).open((engine) => use(engine, engine.reading.snapshot(members)));
}

/** Creates a controller on whose signal one query per member may wait. */
export function createAbortController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}
