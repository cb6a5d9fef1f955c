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
      endpoints: engine.listEndpoints?.(snapshot) ?? [],
      links: engine.peerLinks?.(snapshot) ?? [],
      depths: [
        ...(engine.canary ? (["canary"] as const) : []),
        ...(engine.buildClientQuery ? (["query"] as const) : []),
      ],
      defaultIntervalMs: engine.canary?.intervalMs,
      findRoute: () => {
        router ??= engine.canary?.createRouter();
        // The cast is safe because all snapshots of a cluster come from one engine.
        return (route ??= router?.(snapshot as never) ?? { kind: "open", lanes: [] });
      },
      buildQuery: (query) => engine.buildClientQuery?.(snapshot, query) ?? null,
    };
  };
}
