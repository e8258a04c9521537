# SPDX-License-Identifier: BSD-2-Clause
"""Laws that the verdicts of hfdb and htidb obey on any cluster."""
