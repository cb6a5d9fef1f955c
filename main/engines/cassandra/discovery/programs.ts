import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const cassandraPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [{ name: /^cassandra$/, sample: "/usr/sbin/cassandra" }],
  entryScriptWords: ["set -- cassandra"],
  variables: ["CASSANDRA_*", "MAX_HEAP_SIZE", "HEAP_NEWSIZE", "LOCAL_JMX"],
});
