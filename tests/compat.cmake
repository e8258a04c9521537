# SPDX-License-Identifier: BSD-2-Clause
# The documented commands of the current release, and the files that every release stored; see "Compatibility" in CONTRIBUTING.md.
ballast_script_test(compat/programs compat compat/run.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/inputs compat compat/saved_files.py --bin "${CMAKE_BINARY_DIR}/bin")
ballast_script_test(compat/stored-values compat compat/stored_values.py --bin "${CMAKE_BINARY_DIR}/bin")
