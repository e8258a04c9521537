# SPDX-License-Identifier: BSD-2-Clause
ballast_script_test(tidb/examples golden tidb/examples.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/tidb operator operator/tidb/run.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(operator/tidb_groups operator operator/tidb/groups.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(tidb/edits golden tidb/edits.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(tidb/crd_fields golden tidb/crd_fields.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(tidb/mutations golden tidb/crd_fields.py --bin "${CMAKE_BINARY_DIR}/bin" --mutations 200)
ballast_script_test(tidb/components golden tidb/components.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(tidb/several_sets golden tidb/several_sets.py --bin "${CMAKE_BINARY_DIR}/bin")
