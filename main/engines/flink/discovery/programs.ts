import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const flinkPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [
    {
      name: /^(flink-daemon|jobmanager|taskmanager|standalone-job|historyserver)$/,
      sample: "/opt/flink/bin/jobmanager.sh",
    },
  ],
  entryScriptWords: ["FLINK_PROPERTIES"],
  variables: ["FLINK_HOME", "FLINK_*_DIR"],
});
