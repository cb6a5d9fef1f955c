import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const kafkaPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [{ name: /^kafka-(server-start|run-class)$/, sample: "/opt/kafka/bin/kafka-server-start.sh" }],
  launcherPaths: ["/etc/kafka/docker/run", "/etc/confluent/docker/run"],
  tools: [{ name: /^kafka-storage\.sh$/, sample: "/opt/kafka/bin/kafka-storage.sh" }],
  variables: ["KAFKA_*", "LOG_DIR"],
});
