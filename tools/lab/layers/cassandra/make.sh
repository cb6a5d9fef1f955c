#!/bin/bash
# Lays down Cassandra as its own archive does, from Maven Central's jars: /opt/cassandra-VERSION with lib, bin and conf.
#   make.sh ROOT VERSION BASE
set -eu
root=$1 version=$2
here=$(dirname "$(readlink -f "$0")")
home=$root/opt/cassandra-$version
mkdir -p "$home/lib" "$home/bin" "$home/conf" "$root/var/lib/cassandra" "$root/var/log/cassandra"
mvn -q -B -f "$here/pom.xml" -Dcassandra="$version" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$home/lib"
# Native code for other systems.
rm -f "$home"/lib/*-{osx,windows}-* "$home"/lib/*-linux-{aarch_64,riscv64}.jar
cp "$here/logback.xml" "$home/conf/"

# What Cassandra looks into that Java 17 keeps closed.
cat > "$home/conf/jvm17.options" <<'END'
-Djdk.attach.allowAttachSelf=true
--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED
--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED
--add-exports=java.base/jdk.internal.util=ALL-UNNAMED
--add-exports=java.base/sun.nio.ch=ALL-UNNAMED
--add-exports=java.management.rmi/com.sun.jmx.remote.internal.rmi=ALL-UNNAMED
--add-exports=java.rmi/sun.rmi.registry=ALL-UNNAMED
--add-exports=java.rmi/sun.rmi.server=ALL-UNNAMED
--add-opens=java.base/java.io=ALL-UNNAMED
--add-opens=java.base/java.lang=ALL-UNNAMED
--add-opens=java.base/java.lang.module=ALL-UNNAMED
--add-opens=java.base/java.lang.reflect=ALL-UNNAMED
--add-opens=java.base/java.math=ALL-UNNAMED
--add-opens=java.base/java.net=ALL-UNNAMED
--add-opens=java.base/java.nio=ALL-UNNAMED
--add-opens=java.base/java.util=ALL-UNNAMED
--add-opens=java.base/java.util.concurrent=ALL-UNNAMED
--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED
--add-opens=java.base/jdk.internal.loader=ALL-UNNAMED
--add-opens=java.base/jdk.internal.math=ALL-UNNAMED
--add-opens=java.base/jdk.internal.module=ALL-UNNAMED
--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED
--add-opens=java.base/jdk.internal.reflect=ALL-UNNAMED
--add-opens=java.base/jdk.internal.util.jar=ALL-UNNAMED
--add-opens=java.base/sun.nio.ch=ALL-UNNAMED
--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED
END

# The launchers of Cassandra's archive are in no artifact.
cat > "$home/bin/nodetool" <<END
#!/bin/sh
exec java -Xmx96m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 @/opt/cassandra-$version/conf/jvm17.options \\
  -Dlogback.configurationFile=/opt/cassandra-$version/conf/logback-tools.xml -Dcassandra.storagedir=/tmp \\
  -cp "/opt/cassandra-$version/conf:/opt/cassandra-$version/lib/*" org.apache.cassandra.tools.NodeTool "\$@"
END
echo '<configuration><root level="ERROR"/></configuration>' > "$home/conf/logback-tools.xml"
chmod 755 "$home/bin/nodetool"
