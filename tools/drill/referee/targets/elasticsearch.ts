import { ask, elasticsearch as target } from "../../targets/elasticsearch";
import type { EventName, RefereeTarget, Weakness } from "../target";
import { breakNextStart, disableUnit, hostLosses, requireMissingFile, stopOnThird } from "./common";

const { unit } = target;
const file = "/etc/elasticsearch/elasticsearch.yml";

function putSettings(exposedBy: readonly EventName[], path: string, settings: object): Weakness {
  return { exposedBy, plant: ({ lab, leader }) => ask(lab.host(leader).address, "PUT", path, [settings], 60_000) };
}

export const elasticsearch: RefereeTarget = {
  ...target,
  ports: [9200],
  partCount: 6,
  patienceMs: 70_000,
  // Three checks of 11 s give up on the master, and three more remove its shards. The client's own timeout adds 8 s.
  healsWithinMs: 80_000,
  restartAction: "elasticsearch/restart-node",
  weaknesses: {
    "no-replicas": {
      ...putSettings([...hostLosses, "restart-second"], "drill-*/_settings", { number_of_replicas: 0 }),
      group: "copies",
    },
    "writes-need-all-copies": {
      ...putSettings(hostLosses, "drill-*/_settings", { number_of_replicas: 2, "write.wait_for_active_shards": "all" }),
      group: "copies",
    },
    "allocation-off": putSettings(["reboot-second", "lose-second", "rehearse"], "_cluster/settings", {
      persistent: { "cluster.routing.allocation.enable": "none" },
    }),
    "voters-excluded": {
      exposedBy: ["lose-leader", "rehearse"],
      plant: ({ lab, leader, second, third }) =>
        lab.run(leader, `api POST '_cluster/voting_config_exclusions?node_names=${second},${third}'`),
    },
    "unit-disabled": disableUnit(unit),
    "environment-file-missing": requireMissingFile(unit),
    "duplicate-setting": breakNextStart(`echo 'cluster.name: lab' >> ${file}`),
    "other-cluster-next": breakNextStart(`sed -i 's/^cluster.name:.*/cluster.name: other/' ${file}`),
    "third-stopped": stopOnThird(unit),
  },
};
