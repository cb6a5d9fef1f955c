import type { ClusterHostsAndDependencies, RelatedClusterGroup } from "../../../contract/logic/platform";

export interface ClusterGridPosition {
  readonly clusterId: string;
  /**
   * The cluster's column in the dependency diagram. A cluster without dependencies is in column 0; any other is to the
   * right of all clusters that it depends on.
   */
  readonly column: number;
  readonly row: number;
}

/**
 * Assigns each cluster a column and row in the dependency diagram. If an arrow passes through a column, the first row
 * of that column is left empty for the arrow.
 */
export function layOutDependencyDiagram({
  clusters,
  dependencies,
}: RelatedClusterGroup<ClusterHostsAndDependencies>): readonly ClusterGridPosition[] {
  // Returns the length of a cluster's longest dependency chain. The recursion ends because dependencies between engines
  // have no cycles.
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
