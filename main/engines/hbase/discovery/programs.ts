import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const hbasePrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [{ name: /^hbase(-daemon)?$/, sample: "/usr/lib/hbase/bin/hbase-daemon.sh" }],
  variables: ["HADOOP_*", "HBASE_*"],
});
