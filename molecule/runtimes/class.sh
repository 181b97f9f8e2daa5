#!/bin/sh
# An OCI runtime for a runtime class, in place of gVisor or Kata. It records its calls, and runs runc.
echo "$*" >>/run/class.log
PATH=/opt/class:$PATH exec /usr/local/bin/runc.sh "$@"
