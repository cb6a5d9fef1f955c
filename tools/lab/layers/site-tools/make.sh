#!/bin/bash
# Unpacks the Debian packages that surround a database at real sites: Docker, keepalived, PgBouncer and Patroni's ZooKeeper client.
# Also adds the zh_CN locale, with the message catalogues of the programs whose output Evenkeel reads.
#   make.sh ROOT VERSION BASE
root=$1 base=$3
downloads=$(mktemp -d)
trap 'rm -rf "$downloads"' EXIT
cd "$downloads"

mapfile -t missing < <(apt-get --simulate --no-install-recommends -o Dir::State::status="$base/var/lib/dpkg/status" \
  install docker.io iptables keepalived pgbouncer python3-kazoo locales | sed -n 's/^Inst \([^ ]*\).*/\1/p')
apt-get download "${missing[@]}"
# The hosts have a merged /usr, so a directory /lib or /sbin in a layer would hide their links.
mkdir -p "$root"/usr/{bin,sbin,lib/locale}
for directory in bin sbin lib; do ln -s "usr/$directory" "$root/$directory"; done
for package in *.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory "$root"
  rm "$package"
done
rm "$root"/{bin,sbin,lib}
ln -s iptables-nft "$root/usr/sbin/iptables"

I18NPATH=$root/usr/share/i18n localedef --inputfile zh_CN --charmap UTF-8 "$root/usr/lib/locale/zh_CN.utf8"
apt-get download postgresql-15 postgresql-client-15 bash coreutils sudo systemd
for package in *.deb; do
  dpkg-deb --fsys-tarfile "$package" | tar --extract --directory "$root" --wildcards './usr/share/locale/zh_CN/*'
done
