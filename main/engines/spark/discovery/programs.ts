import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const sparkPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [
    { name: /^spark-(daemon|class)$/, sample: "/opt/spark/bin/spark-class" },
    { name: /^start-(master|worker|slave|history-server)$/, sample: "/opt/spark/sbin/start-worker.sh" },
  ],
  companions: [
    // An executor or a driver that a worker has started.
    { names: ["java"], words: ["spark://Worker@"], sample: "--worker-url spark://Worker@192.0.2.7:7078" },
  ],
  variables: [
    "SPARK_HOME",
    "SPARK_*_DIR",
    "SPARK_LOCAL_*",
    "SPARK_MASTER_*",
    "SPARK_WORKER_*",
    "SPARK_DAEMON_*",
    "SPARK_HISTORY_OPTS",
    "SPARK_IDENT_STRING",
    "SPARK_ENV_LOADED",
    "SPARK_SCALA_VERSION",
    "SPARK_PUBLIC_DNS",
    "SPARK_DIST_CLASSPATH",
  ],
});
