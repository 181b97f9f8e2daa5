#!/bin/sh
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Takes the place of CRI-O's pinns in the lab: creates the namespaces of a pod, and mounts each at FOLDER/KINDns/NAME.
# usage: pinns -d FOLDER -f NAME [-s SYSCTL=VALUE]... [--ipc[=host]] [--net[=host]] [--uts[=host]]
set -eu

settings="" new=""
while [ $# -gt 0 ]; do
    case $1 in
        -d) folder=$2 && shift ;;
        -f) name=$2 && shift ;;
        -s) settings=$(printf '%s\n%s' "$settings" "$2") && shift ;;
        --ipc | --net | --uts | --ipc=host | --net=host | --uts=host)
            kind=${1#--} && kind=${kind%=host}
            file=$folder/${kind}ns/$name
            mkdir -p "${file%/*}"
            touch "$file"
            case $1 in
                *=host) mount --bind "/proc/$$/ns/$kind" "$file" ;;
                *) unshare "--$kind=$file" true; new="$new --$kind=$file" ;;
            esac
            ;;
        *) echo "The pinns of the lab does not support $1. Pods with user namespaces need the official CRI-O." >&2 && exit 2 ;;
    esac
    shift
done

# shellcheck disable=SC2086 # one argument for each namespace
[ -z "$settings" ] || echo "$settings" | nsenter $new sysctl --quiet --load=-
