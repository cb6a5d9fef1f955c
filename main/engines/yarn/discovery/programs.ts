import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const yarnPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [{ name: /^yarn(-daemon)?$/, sample: "/opt/hadoop/sbin/yarn-daemon.sh" }],
  variables: ["HADOOP_*", "YARN_*"],
});
