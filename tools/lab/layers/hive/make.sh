#!/bin/bash
# Installs Hive in /opt/hive-VERSION from Maven Central's jars, with a stand-in for bin/hive.
#   make.sh ROOT VERSION
root=$1 version=$2
here=$(dirname "$(readlink -f "$0")")
home=$root/opt/hive-$version
mkdir -p "$home"/{bin,logging}
mvn -q -B -f "$here/pom.xml" -Dhive="$version" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$home/lib"
mv "$home"/lib/log4j-* "$home/logging/"
# Only the standalone metastore's archive has the schema and a JDBC driver.
mvn -q -B dependency:copy -Dartifact="org.apache.hive:hive-standalone-metastore-server:$version:tar.gz:bin" -DoutputDirectory="$root/download"
tar -xf "$root"/download/*.tar.gz -C "$root/download" --strip-components=1
mv "$root"/download/lib/mysql-connector-*.jar "$home/lib/"
mv "$root/download/scripts/metastore/upgrade/mysql/hive-schema-${version%.*}.0.mysql.sql" "$home/schema.sql"
rm -r "$root/download"
install -m 755 "$here/hive.sh" "$home/bin/hive"
