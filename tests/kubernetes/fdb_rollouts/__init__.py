# SPDX-License-Identifier: BSD-2-Clause
"""The parts of fdb_operator_test.py, which compares plans with what the FoundationDB operator does to real servers."""
