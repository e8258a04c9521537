# SPDX-License-Identifier: BSD-2-Clause
# Which libraries are compiled together. Most compile time goes into templates and inline functions, which the compiler repeats
# in every translation unit, so a few large units cost far less than one for each directory.
#
# ballast_unit(KIND LIBRARY...): the archive of the first library holds the code of all. The kinds are:
#   HOT    the searches: -O1 with BALLAST_QUICK_BUILD, except for ballast_hot_loops, and without the assertions of the C++ library
#   COLD   all other code: -Og with BALLAST_QUICK_BUILD
# tests/support/check_names.py also reads this table.

# hbal needs only these units.
ballast_unit(COLD core plan doc report_words report_json report_text report_html report_metrics report_check cli)
if(NOT BALLAST_QUICK_BUILD)
  # A program that links only the base libraries should not have to build or link the reports.
  ballast_unit(COLD report_words report_json report_text report_html report_metrics report_check cli)
endif()
ballast_unit(HOT ganeti_model ganeti_rules ganeti_moves ganeti_score ganeti_kernel ganeti_balance ganeti_redundancy ganeti_allocate
  ganeti_ends ganeti_walk ganeti_draft ganeti_order ganeti_bound ganeti_improve)
ballast_unit(COLD ganeti_loading ganeti_shown ganeti_words ganeti_planning ganeti_room ganeti_mend)
# The backends cannot join the next unit, because `Value` means json::Value in them and ballast::Value there.
ballast_unit(COLD ganeti_json ganeti_objects ganeti_transport ganeti_text ganeti_iallocator ganeti_luxi ganeti_rapi ganeti_simulate
  ganeti_mond ganeti_storage ganeti_rules_file)
ballast_unit(COLD ganeti_explain ganeti_embedding ganeti_tables ganeti_options ganeti_sources ganeti_delivery ganeti_execute
  ganeti_answer_balance)

ballast_unit(HOT ganeti_capacity)
ballast_unit(COLD ganeti_reboot ganeti_squeeze ganeti_doctor ganeti_answer_allocate ganeti_answer_capacity ganeti_answer_health
  ganeti_answer_maintenance)
ballast_unit(COLD doc_toml kube operators_input operators_settings operators_plan operators_diff operators_cli)
ballast_unit(COLD fdb_model fdb_backend fdb_step fdb_spread fdb_moments fdb_world fdb_check fdb_pass fdb_simulate fdb_warn fdb_remedy
  fdb_plan fdb_ask fdb_cli)
ballast_unit(COLD tidb_model tidb_backend tidb_basis tidb_placement tidb_simulation tidb_components tidb_engine tidb_groups tidb_steps
  tidb_remedy tidb_answer tidb_replay tidb_rules tidb_cli)
ballast_unit(COLD kubectl)
