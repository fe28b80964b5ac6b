#!/bin/sh
# enter.sh ROOT USER COMMAND... runs a command in a folder as its root, after the mounts of ROOT/etc/fstab. It needs a private mount namespace.
set -eu
root=$1 user=$2
shift 2
mount --all --no-mtab --fstab "$root/etc/fstab"
exec chroot --userspec="$user:$user" --groups="$user" "$root" setpriv --pdeathsig KILL "$@"
