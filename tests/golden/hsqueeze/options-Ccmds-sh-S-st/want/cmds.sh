#!/bin/sh

# Auto-generated script for executing cluster rebalancing

# To stop, touch the file /tmp/stop-htools

set -e

check() {
  if [ -f /tmp/stop-htools ]; then
    echo 'Stop requested, exiting'
    exit 0
  fi
}


echo jobset 1, 1 jobs
  echo job 1/1
  check
  gnt-instance migrate -f -n one d.farm

echo Tagging Commands
  gnt-node add-tags two htools:standby:auto
  gnt-node add-tags three htools:standby:auto

echo Offline Commands
  test "$(gnt-node list --no-headers --separator=: -o pinst_cnt,sinst_cnt two.farm)" = 0:0 && gnt-node modify --drained=yes --auto-promote two && test "$(gnt-node list --no-headers --separator=: -o pinst_cnt,sinst_cnt two.farm)" = 0:0 && gnt-node modify --offline=yes --auto-promote two
  test "$(gnt-node list --no-headers --separator=: -o pinst_cnt,sinst_cnt three.farm)" = 0:0 && gnt-node modify --drained=yes --auto-promote three && test "$(gnt-node list --no-headers --separator=: -o pinst_cnt,sinst_cnt three.farm)" = 0:0 && gnt-node modify --offline=yes --auto-promote three

echo Power Commands
  gnt-node power -f off two
  gnt-node power -f off three
