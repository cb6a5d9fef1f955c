#!/bin/bash
# Unpacks Debian's Prometheus exporters for a host and for PostgreSQL, without their units.
#   make.sh ROOT VERSION BASE
root=$1
downloads=$(mktemp -d)
trap 'rm -rf "$downloads"' EXIT
cd "$downloads"
apt-get download prometheus-node-exporter prometheus-postgres-exporter
for package in *.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar --extract --directory "$root" ./usr/bin
done
