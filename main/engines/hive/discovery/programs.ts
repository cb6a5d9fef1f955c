import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const hivePrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [{ name: /^hive$/, sample: "/opt/hive/bin/hive" }],
  variables: ["HADOOP_*", "HIVE_*", "METASTORE_*"],
});
