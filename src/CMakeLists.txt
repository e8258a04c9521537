# SPDX-License-Identifier: BSD-2-Clause
# folder -> what it may use; tests/support/check_includes.py reads this table. Outside libraries are listed where they are allowed: a search that
# links no JSON, YAML or option library cannot parse or print.
ballast_library(core core fmt::fmt tl::expected range-v3::range-v3)
target_link_libraries(ballast_core PRIVATE ZLIB::ZLIB)
if(APPLE)  # See core/numbers.hpp.
  find_path(FAST_FLOAT_INCLUDE_DIR fast_float/fast_float.h REQUIRED)
  target_include_directories(ballast_core SYSTEM PUBLIC "$<BUILD_INTERFACE:${FAST_FLOAT_INCLUDE_DIR}>")
endif()
ballast_library(plan plan ballast_core)
ballast_library(ganeti_metrics ganeti/metrics ballast_core)  # a table: who explains the score's metrics reads it too
# YAML and JSON documents with positions; what Kubernetes makes of them.
ballast_library(doc doc ballast_core yaml-cpp)
ballast_library(doc_toml doc/toml ballast_doc tomlplusplus::tomlplusplus)
ballast_library(kube kube ballast_doc)
# Words and figures of a plan, and a room for each kind of form.
ballast_library(report_words report ballast_plan)
ballast_subdirectories(report_words report systems)
file(GLOB code_tables CONFIGURE_DEPENDS report/systems/*.tsv)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${code_tables})
file(READ report/systems/evidence.tsv rows)
file(CONFIGURE OUTPUT embedded/evidence.inc CONTENT "R\"evidence(\n@rows@)evidence\"\n" @ONLY)
list(FILTER code_tables EXCLUDE REGEX "/evidence.tsv$")
set(rows "")
foreach(table IN LISTS code_tables)  # The programs need neither the heading nor the last column, which is for the manual.
  file(READ "${table}" content)
  string(REGEX REPLACE "^code\t[^\n]*\n" "" content "${content}")
  string(REGEX REPLACE "\t[^\t\n]*\n" "\n" content "${content}")
  string(APPEND rows "${content}")
endforeach()
file(CONFIGURE OUTPUT embedded/codes.inc CONTENT "R\"codes(\n@rows@)codes\"\n" @ONLY)
target_include_directories(${archive_of_ballast_report_words} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/embedded")
ballast_library(report_json report/json ballast_report_words ballast_doc)
ballast_library(report_text report/text ballast_report_words)
ballast_library(report_html report/html ballast_report_words ballast_ganeti_metrics)
foreach(asset report.css report.js)  # each becomes a string literal that report/html/page.cpp includes
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "report/html/${asset}")
  file(READ "report/html/${asset}" content)
  file(CONFIGURE OUTPUT "embedded/${asset}.inc" CONTENT "R\"asset(\n@content@)asset\"\n" @ONLY)
endforeach()
target_include_directories(${archive_of_ballast_report_html} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/embedded")
ballast_library(report_metrics report/metrics ballast_report_words)
ballast_library(report_check report/check ballast_report_json)
ballast_bundle(report ballast_report_text ballast_report_html ballast_report_metrics ballast_report_check)
ballast_library(cli cli ballast_report ballast_core CLI11::CLI11 tomlplusplus::tomlplusplus)
target_compile_definitions(${archive_of_ballast_cli} PRIVATE
  BALLAST_COMPILER="${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}"
  BALLAST_PROCESSOR="${CMAKE_SYSTEM_PROCESSOR}")

# What planners of operators share: reading, plans, command lines.
ballast_library(operators_input operators/input ballast_kube)
ballast_library(operators_settings operators/settings ballast_doc)
foreach(table fdbserver pd tikv tidb relations series)  # Each becomes a string literal in operators/settings/tables.cpp.
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/data/settings/${table}.tsv")
  file(READ "${PROJECT_SOURCE_DIR}/data/settings/${table}.tsv" content)
  file(CONFIGURE OUTPUT "embedded/${table}_table.inc" CONTENT "R\"table(@content@)table\"\n" @ONLY)
endforeach()
target_include_directories(${archive_of_ballast_operators_settings} PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/embedded")
ballast_library(operators_plan operators/plan ballast_plan)
ballast_library(operators_diff operators/diff ballast_kube ballast_operators_settings ballast_report_words)
ballast_library(operators_cli operators/cli ballast_operators_input ballast_operators_plan ballast_cli)

# What there is, what administrators forbid, what a move does to it, and how a snapshot becomes all that.
ballast_library(ganeti_model ganeti/model ballast_core)
ballast_library(ganeti_rules ganeti/rules ballast_ganeti_model)
ballast_library(ganeti_moves ganeti/moves ballast_ganeti_rules)
ballast_library(ganeti_loading ganeti/loading ballast_ganeti_moves)
ballast_library(ganeti_shown ganeti/shown ballast_ganeti_model)
ballast_library(ganeti_words ganeti/words ballast_ganeti_rules)
ballast_library(ganeti_score ganeti/score ballast_ganeti_moves ballast_ganeti_metrics)

# Bytes to model and back: one folder a format. The first three serve the others.
ballast_library(ganeti_json ganeti/backend/json ballast_core)
ballast_library(ganeti_objects ganeti/backend/objects ballast_ganeti_json ballast_ganeti_model)
ballast_library(ganeti_transport ganeti/backend/transport ballast_core CURL::libcurl)
ballast_library(ganeti_text ganeti/backend/text ballast_ganeti_json ballast_ganeti_model)
ballast_library(ganeti_iallocator ganeti/backend/iallocator ballast_ganeti_objects ballast_ganeti_loading)
ballast_library(ganeti_luxi ganeti/backend/luxi ballast_ganeti_objects ballast_ganeti_transport)
ballast_library(ganeti_rapi ganeti/backend/rapi ballast_ganeti_objects ballast_ganeti_transport)
ballast_library(ganeti_simulate ganeti/backend/simulate ballast_ganeti_json ballast_ganeti_model)
ballast_library(ganeti_mond ganeti/backend/mond ballast_ganeti_objects ballast_ganeti_transport)
ballast_library(ganeti_storage ganeti/backend/storage ballast_ganeti_luxi ballast_ganeti_rapi)
ballast_library(ganeti_rules_file ganeti/backend/rules ballast_ganeti_simulate ballast_ganeti_json ballast_ganeti_model ballast_doc)
ballast_bundle(ganeti_backend ballast_ganeti_rules_file ballast_ganeti_text ballast_ganeti_iallocator ballast_ganeti_simulate ballast_ganeti_mond
  ballast_ganeti_storage)

# The questions that planners answer: one folder a question, on kernel, balance and planning.
ballast_library(ganeti_kernel ganeti/search/kernel ballast_ganeti_score)
ballast_library(ganeti_limits ganeti/search/limits ballast_ganeti_model)
ballast_library(ganeti_balance ganeti/search/balance ballast_ganeti_score ballast_ganeti_limits Threads::Threads)
ballast_subdirectories(ganeti_balance ganeti/search/balance arrays cache chords evacuation finder short_way)
ballast_library(ganeti_planning ganeti/search/planning ballast_ganeti_balance ballast_ganeti_words ballast_plan)
ballast_library(ganeti_redundancy ganeti/search/redundancy ballast_ganeti_kernel ballast_ganeti_balance)
ballast_library(ganeti_allocate ganeti/search/allocate ballast_ganeti_redundancy ballast_ganeti_shown)
ballast_library(ganeti_capacity ganeti/search/capacity ballast_ganeti_allocate)
ballast_library(ganeti_room ganeti/search/room ballast_ganeti_allocate)
ballast_library(ganeti_bound ganeti/search/bound ballast_ganeti_balance)
ballast_library(ganeti_ends ganeti/search/ends ballast_ganeti_balance)
ballast_library(ganeti_walk ganeti/search/walk ballast_ganeti_ends)
ballast_library(ganeti_draft ganeti/search/draft ballast_ganeti_walk)
ballast_library(ganeti_order ganeti/search/order ballast_ganeti_ends)
ballast_library(ganeti_improve ganeti/search/improve ballast_ganeti_draft ballast_ganeti_order ballast_ganeti_planning ballast_ganeti_bound Threads::Threads)
ballast_library(ganeti_mend ganeti/search/mend ballast_ganeti_planning)
ballast_library(ganeti_reboot ganeti/search/reboot ballast_ganeti_planning)
ballast_library(ganeti_squeeze ganeti/search/squeeze ballast_ganeti_planning)
ballast_bundle(ganeti_search ballast_ganeti_capacity ballast_ganeti_room ballast_ganeti_improve ballast_ganeti_mend ballast_ganeti_reboot
  ballast_ganeti_squeeze)

# What the answers say to people.
ballast_library(ganeti_explain ganeti/report/explain ballast_ganeti_loading ballast_ganeti_room ballast_ganeti_planning ballast_ganeti_bound)
ballast_library(ganeti_doctor ganeti/report/doctor ballast_ganeti_explain)
ballast_bundle(ganeti_report ballast_ganeti_doctor)
ballast_library(ganeti_embedding ganeti/embedding ballast_ganeti_planning ballast_ganeti_loading ballast_ganeti_text ballast_cli)
ballast_bundle(ganeti ballast_ganeti_embedding ballast_ganeti_search ballast_ganeti_report ballast_ganeti_backend)  # all that a program needs to embed them
# What the Ganeti tools share: words and tables, options, sources of snapshots, delivery of plans.
ballast_library(ganeti_tables ganeti/cli/tables ballast_ganeti_balance ballast_cli)
ballast_library(ganeti_options ganeti/cli/options ballast_ganeti_loading ballast_ganeti_tables ballast_ganeti_rules_file ballast_ganeti_transport)
ballast_library(ganeti_sources ganeti/cli/sources ballast_ganeti_options ballast_ganeti_allocate ballast_ganeti_backend)
ballast_library(ganeti_delivery ganeti/cli/delivery ballast_ganeti_sources ballast_ganeti_planning)
ballast_library(ganeti_execute ganeti/cli/execute ballast_ganeti_sources ballast_ganeti_planning nlohmann_json::nlohmann_json)
# A room for each kind of answer draws in what it asks and no more: who builds one tool alone waits for no other.
ballast_library(ganeti_answer_balance ganeti/cli/balance ballast_ganeti_delivery ballast_ganeti_execute ballast_ganeti_explain ballast_ganeti_improve ballast_ganeti_mend)
ballast_library(ganeti_answer_allocate ganeti/cli/allocate ballast_ganeti_delivery ballast_ganeti_explain)
ballast_library(ganeti_answer_capacity ganeti/cli/capacity ballast_ganeti_answer_allocate ballast_ganeti_capacity)
ballast_library(ganeti_answer_health ganeti/cli/health ballast_ganeti_delivery ballast_ganeti_doctor ballast_ganeti_mend)
ballast_library(ganeti_answer_maintenance ganeti/cli/maintenance ballast_ganeti_delivery ballast_ganeti_execute ballast_ganeti_reboot ballast_ganeti_squeeze ballast_ganeti_redundancy)
ballast_bundle(ganeti_cli ballast_ganeti_answer_balance ballast_ganeti_answer_capacity ballast_ganeti_answer_health
  ballast_ganeti_answer_maintenance)

ballast_library(fdb_model fdb/model ballast_kube)
ballast_library(fdb_backend fdb/backend ballast_fdb_model ballast_operators_input)
# One room for each idea of how a plan comes about; what stands lower may use what stands higher.
ballast_library(fdb_step fdb/search/step ballast_fdb_model ballast_operators_plan)
ballast_library(fdb_spread fdb/search/spread ballast_fdb_model)
ballast_library(fdb_moments fdb/search/moments ballast_fdb_step ballast_fdb_spread)
ballast_library(fdb_world fdb/search/world ballast_fdb_step ballast_fdb_spread)
ballast_library(fdb_check fdb/search/check ballast_fdb_world ballast_fdb_moments)
ballast_library(fdb_pass fdb/search/pass ballast_fdb_world)
ballast_library(fdb_simulate fdb/search/simulate ballast_fdb_pass)
ballast_library(fdb_warn fdb/search/warn ballast_fdb_simulate ballast_fdb_moments ballast_operators_diff)
ballast_library(fdb_remedy fdb/search/remedy ballast_fdb_simulate)
ballast_library(fdb_plan fdb/search/plan ballast_fdb_warn ballast_fdb_remedy ballast_fdb_check)
ballast_library(fdb_ask fdb/search/ask ballast_fdb_simulate ballast_fdb_moments)
ballast_bundle(fdb_search ballast_fdb_plan ballast_fdb_ask)
ballast_library(fdb_cli fdb/cli ballast_fdb_search ballast_fdb_backend ballast_operators_cli)
ballast_bundle(fdb ballast_fdb_cli)

ballast_library(tidb_table tidb/components ballast_core)
ballast_library(tidb_model tidb/model ballast_tidb_table ballast_kube)
ballast_library(tidb_backend tidb/backend ballast_tidb_model ballast_operators_input ballast_doc_toml)
ballast_subdirectories(tidb_backend tidb/backend edits fields live manifests spec writers)
# What the operator does: one pass after the other (engine, operator 1.x), or by groups (operator 2); then ways out, and replay.
ballast_library(tidb_basis tidb/search/basis ballast_tidb_model ballast_operators_plan ballast_operators_diff)
ballast_library(tidb_placement tidb/search/placement ballast_tidb_basis)
ballast_library(tidb_simulation tidb/search/simulation ballast_tidb_placement)
ballast_library(tidb_components tidb/search/components ballast_tidb_simulation)
ballast_library(tidb_engine tidb/search/engine ballast_tidb_components)
ballast_library(tidb_groups tidb/search/groups ballast_tidb_components)
ballast_library(tidb_steps tidb/search/steps ballast_tidb_engine ballast_tidb_groups)
ballast_library(tidb_remedy tidb/search/remedy ballast_tidb_steps)
ballast_library(tidb_answer tidb/search/answer ballast_tidb_remedy)
ballast_library(tidb_replay tidb/search/replay ballast_tidb_basis)
ballast_bundle(tidb_search ballast_tidb_answer ballast_tidb_replay)
ballast_library(tidb_rules tidb/rules ballast_tidb_placement ballast_tidb_backend)
ballast_library(tidb_cli tidb/cli ballast_tidb_rules ballast_tidb_search ballast_tidb_backend ballast_operators_cli)
ballast_bundle(tidb ballast_tidb_cli)

# The kubectl plugin reads a live cluster and runs the planner for its kind.
ballast_library(kubectl kubectl ballast_fdb_cli ballast_tidb_cli CLI11::CLI11)

ballast_ganeti_tools(ballast_ganeti_cli hbal hail hspace hcheck hinfo hroller hsqueeze hscan)
ballast_ganeti_tools_alone(ballast_ganeti_answer_balance hbal)
ballast_ganeti_tools_alone(ballast_ganeti_answer_capacity hail hspace)
ballast_ganeti_tools_alone(ballast_ganeti_answer_health hcheck hinfo hscan)
ballast_ganeti_tools_alone(ballast_ganeti_answer_maintenance hroller hsqueeze)
ballast_tools(ballast_fdb_cli hfdb)
ballast_tools(ballast_tidb_cli htidb)
ballast_tools(ballast_kubectl kubectl-ballast)
ballast_tools("ballast_ganeti_cli;ballast_fdb_cli;ballast_tidb_cli" hplan)
ballast_no_source_forgotten()

# The inner loops: vectorised, and without the traps and errno that nothing here reads (a root is then one instruction for several
# lanes). Values stay the same. Functions that are worth a second version are marked BALLAST_WIDE_VECTORS.
ballast_hot_loops(ganeti/score/panel.cpp ganeti/score/column_deviations.cpp ganeti/search/balance/arrays/fast_kernels.cpp
  ganeti/search/balance/cache/gain_kernels.cpp ganeti/search/balance/evacuation/column_kernels.cpp
  ganeti/search/allocate/class_bounds.cpp
  ganeti/search/ends/end_state.cpp ganeti/score/sheet_each.cpp ganeti/search/redundancy/failure_arrays.cpp)
