import { mergePrograms, type VendorPrograms } from "../../api/programs";
import { javaPrograms } from "../../shared/process/java-programs";

export const searchPrograms: VendorPrograms = mergePrograms(javaPrograms, {
  launchers: [
    { name: /^(elastic|open)search$/, sample: "/usr/share/opensearch/bin/opensearch" },
    { name: /^systemd-entrypoint$/, sample: "/usr/share/elasticsearch/bin/systemd-entrypoint" },
  ],
  companions: [
    // The server's parent. Elasticsearch 9.4 uses the second class where its native launcher cannot run.
    {
      names: ["java"],
      words: [".launcher.CliToolLauncher", ".launcher.ServerLauncher"],
      sample: "org.elasticsearch.launcher.CliToolLauncher -p /var/run/elasticsearch/elasticsearch.pid --quiet",
    },
    // OpenSearch's images start this before they execute the server, which makes it the server's child.
    {
      names: ["java"],
      words: [".PerformanceAnalyzerApp"],
      sample: "org.opensearch.performanceanalyzer.PerformanceAnalyzerApp",
    },
  ],
  variables: ["ES_*", "OPENSEARCH_*"],
});
