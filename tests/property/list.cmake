# SPDX-License-Identifier: BSD-2-Clause
ballast_properties(ganeti ballast_ganeti_cli allocator_fast=150 balance_fast balance_sample balance_screens=16 balance_threads capacity_fast=30
  capacity_thorough end_state failure_screen few_moves_oracle=5 improve=15 improve_oracle=8 level_unit limits order reboot_plan rule_prices=40
  rules=12 squeeze_fast=30 squeeze_plan storage_moves stream=40 stream_tools what_if)
ballast_properties(plans "ballast_fdb_cli;ballast_tidb_cli" fdb_assessments=12 fdb_conversions=120 fdb_edits fdb_mutations fdb_plans=80 fdb_states=6 packing_oracle
  plan_forms plan_json=100 tidb_failover=100 tidb_groups=50 tidb_plan=40 tidb_states=30)
ballast_prefer_inner_loops(properties_ganeti)
