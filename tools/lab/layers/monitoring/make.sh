#!/bin/bash
# Unpacks Debian's Prometheus, Alertmanager and the SMTP server aiosmtpd.
#   make.sh ROOT VERSION BASE
root=$1
downloads=$(mktemp -d)
trap 'rm -rf "$downloads"' EXIT
cd "$downloads"
apt-get download prometheus prometheus-alertmanager python3-aiosmtpd python3-public python3-attr
for package in *.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar --extract --directory "$root" ./usr
done
