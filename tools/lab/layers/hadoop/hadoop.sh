#!/bin/bash
# The `hdfs` and the `yarn` of Hadoop's archive are in no artifact. This one has their names and takes the same words, and starts a daemon with the
# names that the archive's give it in its arguments and environment.
home=$(dirname "$(dirname "$(readlink -f "$0")")")
export HADOOP_HOME=$home HADOOP_CONF_DIR=${HADOOP_CONF_DIR:-/etc/hadoop/conf} MALLOC_ARENA_MAX=1
# The jars come first: Java takes its archive of classes only for a class path that begins as the archive's does.
export CLASSPATH="$home/lib/*:$HADOOP_CONF_DIR:$home/pages"
word=$1 heap=96
shift
case $word in
  namenode) class=hdfs.server.namenode.NameNode ;;
  datanode) class=hdfs.server.datanode.DataNode ;;
  journalnode) class=hdfs.qjournal.server.JournalNode heap=64 ;;
  zkfc) class=hdfs.tools.DFSZKFailoverController heap=48 ;;
  haadmin) class=hdfs.tools.DFSHAAdmin ;;
  dfsadmin) class=hdfs.tools.DFSAdmin ;;
  fsck) class=hdfs.tools.DFSck ;;
  dfs) class=fs.FsShell ;;
  balancer) class=hdfs.server.balancer.Balancer ;;
  diskbalancer) class=hdfs.tools.DiskBalancerCLI ;;
  resourcemanager) class=yarn.server.resourcemanager.ResourceManager heap=128 ;;
  nodemanager) class=yarn.server.nodemanager.NodeManager ;;
  rmadmin) class=yarn.client.cli.RMAdminCLI ;;
  node) class=yarn.client.cli.NodeCLI ;;
  application) class=yarn.client.cli.ApplicationCLI && set -- "$word" "$@" ;;
  *) echo "The lab's ${0##*/} has no command \"$word\"." >&2 && exit 1 ;;
esac
options=("-Dproc_$word" "-Xmx${heap}m" -Xss512k -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dhadoop.home.dir=$home")
# YARN's web servers make classes through Java's own, which Java 17 closes.
options+=(--add-opens=java.base/java.lang=ALL-UNNAMED)
[ ! -e "$home/classes.jsa" ] || options+=("-XX:SharedArchiveFile=$home/classes.jsa")
case "$word $*" in
  "namenode " | "datanode " | "journalnode " | "zkfc " | "resourcemanager " | "nodemanager ")
    options+=(-Dhadoop.log.dir=/var/log/hadoop -Dyarn.log.dir=/var/log/hadoop "-Dhadoop.log.file=hadoop-$USER-$word-$HOSTNAME.log" -Dhadoop.root.logger=INFO,RFA) ;;
esac
# shellcheck disable=SC2086
exec java "${options[@]}" $HADOOP_OPTS "org.apache.hadoop.$class" "$@"
