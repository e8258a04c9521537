# SPDX-License-Identifier: BSD-2-Clause
"""The parts of the tests against a real TiKV. tikv_live.py describes how they work together."""
