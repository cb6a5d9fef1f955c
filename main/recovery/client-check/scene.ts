// Asks an engine what a snapshot means for its clients.
import type { CanaryRoute } from "../../engines/api/clients";
import type { Engine } from "../../engines/api/engine";
import type { SettingFields } from "../../engines/api/member";
import type { Probes } from "../../remote/probe/probe";
import type { ClientScene } from "./cluster-check";

export type SceneBuilder = <F extends SettingFields, P extends Probes, S>(
  engine: Engine<F, P, S>,
  snapshot: S,
) => ClientScene;

/** One builder serves one cluster, because the engine's router keeps its state from poll to poll. */
export function createSceneBuilder(): SceneBuilder {
  let router: ((snapshot: never) => CanaryRoute) | undefined;
  return (engine, snapshot) => {
    let route: CanaryRoute | undefined;
    return {
      endpoints: engine.clients?.listEndpoints?.(snapshot) ?? [],
      links: engine.model.peerLinks?.(snapshot) ?? [],
      depths: [
        ...(engine.clients?.canary ? (["canary"] as const) : []),
        ...(engine.clients?.buildQuery ? (["query"] as const) : []),
      ],
      defaultIntervalMs: engine.clients?.canary?.intervalMs,
      findRoute: () => {
        router ??= engine.clients?.canary?.createRouter();
        // The cast is safe because all snapshots of a cluster come from one engine.
        return (route ??= router?.(snapshot as never) ?? { kind: "open", lanes: [] });
      },
      buildQuery: (query) => engine.clients?.buildQuery?.(snapshot, query) ?? null,
    };
  };
}
