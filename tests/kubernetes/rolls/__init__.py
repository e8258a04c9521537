# SPDX-License-Identifier: BSD-2-Clause
"""The node pool, the stand-ins and the budget cases of roll_test.py."""
