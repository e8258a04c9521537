# SPDX-License-Identifier: BSD-2-Clause
"""The parts of fdb_live.py. As a regular package, it takes precedence over an installed Python binding of the same name."""
