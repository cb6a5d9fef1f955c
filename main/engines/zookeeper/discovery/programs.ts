import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const zookeeperPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [
    { name: /^zkServer$/, sample: "/usr/share/zookeeper/bin/zkServer.sh" },
    { name: /^zookeeper-server-start$/, sample: "/opt/kafka/bin/zookeeper-server-start.sh" },
  ],
  entryScriptWords: ["ZOO_MY_ID"],
  variables: ["ZOO*", "ZK_*", "SERVER_JVMFLAGS"],
});
