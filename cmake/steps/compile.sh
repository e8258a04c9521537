#!/bin/sh
# SPDX-License-Identifier: BSD-2-Clause
# compile.sh ROOT COMPILER ARG...: the compiler launcher. It keeps two choices out of the compile commands, because a changed
# command is compiled again:
# - It uses ccache if that is installed. Paths below ROOT count as relative, so all checkouts share the cached objects.
# - It saves the compiler's messages in OBJECT.log, so that CI can reject warnings without -Werror.
export CCACHE_BASEDIR="$1"
shift

previous='' log=''
for word; do
  [ "$previous" != -o ] || log=$word.log
  previous=$word
done

if command -v ccache >/dev/null; then set -- ccache "$@"; fi
"$@" 2>"${log:?the command has no -o}"
status=$?
cat "$log" >&2
exit "$status"
