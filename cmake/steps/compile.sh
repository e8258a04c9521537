#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# compile.sh ROOT COMPILER ARG...: the compiler launcher. It keeps two choices out of the compile commands, because a changed
# command is compiled again:
# - It uses ccache if that is installed. Paths below ROOT count as relative, so all checkouts share the cached objects.
# - It saves the compiler's messages in OBJECT.log, so that CI can reject warnings without -Werror.
export CCACHE_BASEDIR="$1"
shift

previous='' object=''
for word; do
  [ "$previous" != -o ] || object=$word
  previous=$word
done
touch "${object:?the command has no -o}.started"

if command -v ccache >/dev/null; then set -- ccache "$@"; fi
"$@" 2>"$object.log"
status=$?
cat "$object.log" >&2

# A source that was saved during the compilation must be newer than the object, or ninja would miss the edit.
[ "$status" -ne 0 ] || touch -c -r "$object.started" "$object"
exit "$status"
