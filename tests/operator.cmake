# SPDX-License-Identifier: BSD-2-Clause
ballast_script_test(operator/fdb operator operator/fdb_test.py --bin "${CMAKE_BINARY_DIR}/bin")
# Independent models of the operators' plans; longer with BALLAST_LONG=1.
foreach(name replay_operator_plans operator_mutants)
  ballast_script_test(model/${name} model model/${name}.py --bin "${CMAKE_BINARY_DIR}/bin")
endforeach()
ballast_script_test(operator/remedies operator operator/follow_remedies.py --bin "${CMAKE_BINARY_DIR}/bin")
# Starts a real Kubernetes control plane; scripts/test-kubernetes runs the long form.
ballast_script_test(kubernetes/control-plane kubernetes kubernetes/run.py --bin "${CMAKE_BINARY_DIR}/bin")
set_tests_properties(kubernetes/control-plane PROPERTIES TIMEOUT 900 PROCESSORS 2)
foreach(name save status deletions clusters drain comparison action)
  ballast_script_test(kubernetes/${name} kubernetes kubernetes/${name}_test.py --bin "${CMAKE_BINARY_DIR}/bin")
endforeach()
# Skips unless BALLAST_TIDB_OPERATOR names the operator's program.
ballast_script_test(kubernetes/operator kubernetes kubernetes/operator_test.py --bin "${CMAKE_BINARY_DIR}/bin")
set_tests_properties(kubernetes/operator PROPERTIES TIMEOUT 1800 PROCESSORS 2)
ballast_script_test(kubernetes/spellings kubernetes kubernetes/spellings.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/fdb-fields operator operator/fdb_fields_test.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/fdb-crd operator operator/fdb_fields_test.py --bin "${CMAKE_BINARY_DIR}/bin" --crd)
ballast_script_test(operator/differences operator operator/differences_test.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/fdb-clients operator operator/fdb_clients_test.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/fdb-watch operator operator/fdb_watch_test.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/evidence operator operator/evidence_test.py --bin "${CMAKE_BINARY_DIR}/bin")
