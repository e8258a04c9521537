# SPDX-License-Identifier: BSD-2-Clause
"""Results of a release that were wrong and have been corrected. Each entry is a pattern for a line of run.py, and the reason."""

CORRECTED = {
}
