import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const hdfsPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [
    { name: /^hdfs$/, sample: "/opt/hadoop/bin/hdfs", answers: true },
    { name: /^hadoop-daemon$/, sample: "/opt/hadoop/sbin/hadoop-daemon.sh" },
  ],
  variables: ["HADOOP_*", "HDFS_*"],
});
