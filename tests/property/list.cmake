# SPDX-License-Identifier: BSD-2-Clause
ballast_properties(ganeti ballast_ganeti allocator_fast balance_fast balance_sample balance_screens=16 balance_threads capacity_fast=80
  capacity_thorough end_state failure_screen few_moves_oracle=5 improve=40 improve_oracle=20 level_unit limits order reboot_plan rule_prices
  rules=24 squeeze_fast squeeze_plan storage_moves stream=80 stream_tools what_if)
ballast_properties(plans "ballast_fdb;ballast_tidb" fdb_assessments=12 fdb_conversions=120 fdb_edits fdb_mutations fdb_plans=250 fdb_states=20 packing_oracle
  plan_forms plan_json=100 tidb_failover tidb_groups=150 tidb_plan=120 tidb_states=100)
ballast_prefer_inner_loops(properties_ganeti)
target_compile_definitions(properties_ganeti PRIVATE BALLAST_LEAST_MOVES="${CMAKE_CURRENT_LIST_DIR}/few_moves_least.txt")
