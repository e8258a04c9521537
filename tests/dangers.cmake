# SPDX-License-Identifier: BSD-2-Clause
# These tests log the dangers and blocks that the programs report to them. docs/dangers runs after them, and demands every code.
set(logs "")
foreach(test kubernetes/repository operator/advice operator/answers operator/conditions operator/dangers operator/fdb-fixes operator/fdb-load
    operator/fdb-manifest operator/outages operator/prerequisites operator/replacements operator/rules operator/samples operator/stages
    operator/successors operator/tikv-space tidb/edits tidb/pd-model tidb/replacement tidb/running-state)
  string(MAKE_C_IDENTIFIER ${test} name)
  set(log "${CMAKE_CURRENT_BINARY_DIR}/findings/${name}")
  set_tests_properties(${test} PROPERTIES ENVIRONMENT "BALLAST_FINDINGS=${log}" FIXTURES_SETUP findings)
  list(APPEND logs "${log}")
endforeach()
ballast_script_test(docs/dangers docs support/check_dangers.py --plans "${golden_plans}" ${logs})
set_tests_properties(docs/dangers PROPERTIES FIXTURES_REQUIRED "golden_plans;findings")
