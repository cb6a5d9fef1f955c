#!/bin/bash
# Lays down Kafka as its own archive does, from Maven Central's jars: /opt/kafka-VERSION with libs, bin and config.
#   make.sh ROOT VERSION BASE
set -eu
root=$1 version=$2 base=$3
here=$(dirname "$(readlink -f "$0")")
home=$root/opt/kafka-$version
mkdir -p "$home/libs" "$home/bin" "$home/config" "$root/var/lib/kafka" "$root/var/log/kafka"

# The 3.9 line still logs with log4j 1 (reload4j), which is configured in a language of its own.
case $version in
  3.*) logger=reload4j quiet="-Dlog4j.configuration=file:/opt/kafka-$version/config/tools.properties" ;;
  *) logger=log4j2 quiet= ;;
esac
mvn -q -B -f "$here/pom.xml" -Dkafka="$version" -P "$logger" dependency:copy-dependencies \
  -DincludeScope=runtime -DoutputDirectory="$home/libs"
cp "$here/$logger.properties" "$home/config/"
echo log4j.rootLogger=OFF > "$home/config/tools.properties"

# The launchers of Kafka's archive are in no artifact; these have their names and take the same arguments.
cat > "$home/bin/kafka-run-class.sh" <<END
#!/bin/sh
exec java -XX:SharedArchiveFile=/opt/kafka-$version/classes.jsa -Xmx\${KAFKA_HEAP_MB:-96}m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 $quiet -cp "/opt/kafka-$version/libs/*" "\$@"
END
while read -r tool candidates; do
  for class in $candidates; do
    # A jar has the names of its files in clear text; which one has a tool's class differs by version.
    grep -qF "$class.class" "$home/libs/kafka-tools-$version.jar" "$home/libs/kafka_2.13-$version.jar" || continue
    printf '#!/bin/sh\nexec /opt/kafka-%s/bin/kafka-run-class.sh %s "$@"\n' "$version" "${class//\//.}" > "$home/bin/$tool.sh"
    break
  done
done <<END
kafka-topics org/apache/kafka/tools/TopicCommand
kafka-configs org/apache/kafka/tools/ConfigCommand kafka/admin/ConfigCommand
kafka-reassign-partitions org/apache/kafka/tools/reassign/ReassignPartitionsCommand
kafka-leader-election org/apache/kafka/tools/LeaderElectionCommand
kafka-metadata-quorum org/apache/kafka/tools/MetadataQuorumCommand
kafka-transactions org/apache/kafka/tools/TransactionsCommand
kafka-consumer-groups org/apache/kafka/tools/consumer/group/ConsumerGroupCommand
kafka-log-dirs org/apache/kafka/tools/LogDirsCommand
kafka-cluster org/apache/kafka/tools/ClusterTool kafka/tools/ClusterTool
kafka-features org/apache/kafka/tools/FeatureCommand
kafka-storage kafka/tools/StorageTool
kafka-dump-log org/apache/kafka/tools/DumpLogSegments kafka/tools/DumpLogSegments
kafka-console-producer org/apache/kafka/tools/ConsoleProducer kafka/tools/ConsoleProducer
kafka-console-consumer org/apache/kafka/tools/consumer/ConsoleConsumer
kafka-producer-perf-test org/apache/kafka/tools/ProducerPerformance
END
chmod 755 "$home"/bin/*.sh
bash "$here/../on-a-host.sh" "$root" "$base" "$home" "$here/archive.sh" "$version"
