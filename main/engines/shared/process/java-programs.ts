import type { VendorPrograms } from "../../api/programs";

export const javaPrograms: VendorPrograms = {
  launchers: [{ name: /^java$/, sample: "/usr/bin/java" }],
  entryScriptWords: ["USE_SYSTEM_CA_CERTS"],
  serverNames: ["java"],
  variables: ["CLASSPATH", "JAVA_*", "JDK_*", "JRE_*", "JVM*", "JMX*"],
};
