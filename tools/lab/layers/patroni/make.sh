#!/bin/bash
# Lays down Patroni's own package from PyPI in /opt/patroni; what it needs comes with Debian's. Needs pip.
#   make.sh ROOT VERSION BASE
set -eu
pip install --quiet --no-deps --only-binary :all: --target "$1/opt/patroni" "patroni==$2"
