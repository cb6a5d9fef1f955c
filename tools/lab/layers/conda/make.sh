#!/bin/bash
# Installs one conda-forge server build in /opt/builds/PACKAGE-RELEASE, for releases that Debian 12 does not have.
#   make.sh ROOT PACKAGE-RELEASE
root=$1 build=$2
prefix=/opt/builds/$build
micromamba create --quiet --yes --override-channels --channel conda-forge \
  --prefix "$root$prefix" --relocate-prefix "$prefix" "${build%-*}=${build##*-}"
# Old PostgreSQL builds expect time zone data in their own prefix and do not depend on it.
if [ -x "$root$prefix/bin/postgres" ] && [ ! -e "$root$prefix/share/zoneinfo" ]; then
  ln -s /usr/share/zoneinfo "$root$prefix/share/zoneinfo"
fi
