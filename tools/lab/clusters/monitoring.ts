import type { ClusterRecipe } from "./cluster-recipe";

/** A host with Prometheus, Alertmanager and an SMTP server installed and not started, on which a scenario runs `evenkeel watch`. */
export const monitoring: ClusterRecipe = {
  name: "monitoring",
  hosts: [{ name: "watcher", lastNumber: 250, memoryMb: 1536, disks: [] }],
  layers: [{ name: "monitoring", version: "1" }],
  prepare: () => "useradd --create-home evenkeel",
  bringUp: () => Promise.resolve(),
};
