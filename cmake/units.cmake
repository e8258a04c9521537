# SPDX-License-Identifier: BSD-2-Clause
# Which libraries are compiled together. Most compile time goes into templates and inline functions, which the compiler repeats
# in every translation unit, so a few large units cost far less than one for each directory.
#
# ballast_unit(KIND LIBRARY...): the archive of the first library holds the code of all. The kinds are:
#   HOT    the searches: without the assertions of the C++ library, and optimized even for the fuzzers
#   COLD   all other code
# Ninja starts the units in this order. The most expensive ones come first, so that the cheap ones keep the other cores busy at the end.
# tests/support/check_names.py also reads this table.
ballast_unit(COLD tidb_model tidb_backend tidb_simulation tidb_checks tidb_state tidb_engine tidb_cli)
ballast_unit(COLD kube operators_input operators_plan operators_rules operators_judge operators_state operators_engine operators_cli)
ballast_unit(COLD fdb_model fdb_backend fdb_simulation fdb_checks fdb_state fdb_engine fdb_cli)
ballast_unit(COLD repository kubectl)

# hbal needs only these four units.
ballast_unit(COLD ganeti_loading ganeti_planning ganeti_explain ganeti_engine ganeti_driver)
ballast_unit(COLD core plan doc report cli)
ballast_unit(HOT ganeti_model ganeti_score ganeti_failover ganeti_balance ganeti_allocate ganeti_optimizer)
# The backend cannot join the driver, because `Value` means json::Value in it and ballast::Value there.
ballast_unit(COLD ganeti_backend)

ballast_unit(COLD ganeti_maintenance ganeti_cli)
ballast_unit(HOT ganeti_capacity)
