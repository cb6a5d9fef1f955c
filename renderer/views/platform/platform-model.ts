import type { ClusterHosts, Platform } from "../../../contract/logic/platform";

export interface DiagramCell {
  readonly clusterId: string;
  /** 0 for a cluster that relies on no other. A cluster stands to the right of everything that it relies on. */
  readonly column: number;
  readonly row: number;
}

/** Places the clusters on a grid. A column that an arrow crosses leaves its first row free for that arrow. */
export function layOutPlatform({ clusters, dependencies }: Platform<ClusterHosts>): readonly DiagramCell[] {
  // The engines' dependencies form no cycle, so the recursion ends.
  const getDepth = (clusterId: string): number =>
    Math.max(0, ...dependencies.filter(({ from }) => from === clusterId).map(({ on }) => 1 + getDepth(on)));
  const columns = clusters.map(({ clusterId }) => getDepth(clusterId));
  const isSkipped = (column: number): boolean =>
    dependencies.some(({ from, on }) => getDepth(on) < column && column < getDepth(from));
  return clusters.map(({ clusterId }, at) => {
    const column = columns[at] ?? 0;
    const above = columns.slice(0, at).filter((one) => one === column).length;
    return { clusterId, column, row: above + Number(isSkipped(column)) };
  });
}
