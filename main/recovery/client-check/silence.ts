// Lets an engine's snapshot see what the canary knows, because its silence is evidence in a failover.
import type { Cluster } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";

interface CanaryView {
  isInstalled(): boolean;
  measureSilenceMs(tester: string, node: string): number;
}

export function addCanaryToSnapshots(engine: AnyEngine, { nodes }: Cluster, canary: CanaryView): AnyEngine {
  const listSilences = (tester: string): Readonly<Record<string, number>> =>
    Object.fromEntries(nodes.map(({ node }) => [node, canary.measureSilenceMs(tester, node)]));
  return {
    ...engine,
    open: (use) =>
      engine.open((opened) => {
        if (opened.clients?.canary === undefined) return use(opened);
        return use({
          ...opened,
          reading: {
            ...opened.reading,
            snapshot: (members) => {
              if (!canary.isInstalled()) return opened.reading.snapshot(members);
              return opened.reading.snapshot(
                members.map((one) => ({ ...one, canary: { unansweredMs: listSilences(one.memberConfig.node) } })),
              );
            },
          },
        });
      }),
  };
}
