import { waitForOutput } from "../../../lab/clusters/cluster-recipe";
import { hdfs as target } from "../../targets/hdfs";
import type { RefereeTarget } from "../target";
import { breakNextStart, disableUnit, requireMissingFile, stopOnThird } from "./common";

const { unit } = target;
const siteFile = "/etc/hadoop/conf/hdfs-site.xml";

export const hdfs: RefereeTarget = {
  ...target,
  otherUnits: ["hadoop-hdfs", "zookeeper"],
  // NameNode, failover controller, JournalNode and DataNode
  ports: [8020, 8019, 8485, 9864],
  partCount: 10,
  readsOnlyFromLeader: true,
  patienceMs: 70_000,
  restartAction: "hdfs/restart-daemon",
  weaknesses: {
    "file-with-one-replica": {
      exposedBy: ["lose-second"],
      plant: ({ lab, second }) =>
        lab.run(
          second,
          `curl -sSf -X PUT -d input 'http://${second}:9864/webhdfs/v1/input?op=CREATE&user.name=hdfs&namenoderpcaddress=lab&overwrite=true&replication=1'`,
        ),
    },
    "fencing-needs-host": {
      exposedBy: ["lose-leader"],
      group: "controller",
      plant: async ({ lab, second }) => {
        await lab.run(
          second,
          `sed -i '/^shell(/d; s|sshfence$|sshfence</value></property>|' ${siteFile}; systemctl restart hadoop-hdfs-zkfc`,
        );
        await waitForOutput(lab.run, second, `nc -z ${second} 8019 && echo $((6 * 7))`, /^42$/m);
      },
    },
    "controller-stopped": {
      exposedBy: ["lose-leader", "rehearse"],
      group: "controller",
      plant: ({ lab, second }) => lab.run(second, "systemctl stop hadoop-hdfs-zkfc"),
    },
    "journal-disabled": disableUnit("hadoop-hdfs-journalnode"),
    "environment-file-missing": requireMissingFile(unit),
    "exclude-file-missing": breakNextStart("rm /etc/hadoop/conf/dfs.exclude"),
    "site-file-broken": breakNextStart(`sed -i 's|</configuration>|<property>&|' ${siteFile}`),
    "journal-stopped": stopOnThird("hadoop-hdfs-journalnode"),
    "zookeeper-stopped": stopOnThird("zookeeper"),
    "datanode-stopped": stopOnThird("hadoop-hdfs-datanode"),
  },
};
