#!/bin/bash
# Lays down HDFS and YARN as their own archive does, from Maven Central's jars: /opt/hadoop-VERSION with lib and bin.
#   make.sh ROOT VERSION BASE
set -eu
root=$1 version=$2 base=$3
here=$(dirname "$(readlink -f "$0")")
home=$root/opt/hadoop-$version
mkdir -p "$home/bin" "$root/var/lib/hadoop" "$root/data/1" "$root/data/2"
mvn -q -B -f "$here/pom.xml" -Dhadoop="$version" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$home/lib"
install -m 755 "$here/hadoop.sh" "$home/bin/hdfs"
ln -s hdfs "$home/bin/yarn"
cp "$here/log4j.properties" "$home/"
# The pages of the web servers are in no artifact. Each wants a directory of its name on the class path, and then tells /jmx.
mkdir -p "$home"/pages/webapps/{hdfs,datanode,journal,cluster,node,static}
# The key with which a failover controller logs in to end the other host's NameNode.
ssh-keygen -q -t ecdsa -m PEM -N "" -C fencing -f "$home/fencing"
bash "$here/../on-a-host.sh" "$root" "$base" "$home" "$here/first-run.sh" "$version"
