# SPDX-License-Identifier: BSD-2-Clause
include(units)

# Each module, with the modules and outside libraries that it may use. tests/support/check_includes.py reads this table. A search links no JSON,
# YAML or option library, so it cannot parse or print.
ballast_library(core core fmt::fmt range-v3::range-v3)
ballast_library(plan plan ballast_core)
ballast_library(doc doc ballast_core nlohmann_json::nlohmann_json yaml-cpp tomlplusplus::tomlplusplus)
ballast_library(report report ballast_plan ballast_doc)
ballast_library(cli cli ballast_report CLI11::CLI11 tomlplusplus::tomlplusplus)

ballast_library(ganeti_model ganeti/model ballast_core)
ballast_library(ganeti_loading ganeti/loading ballast_ganeti_model)
ballast_library(ganeti_backend ganeti/backend ballast_ganeti_loading ballast_doc CURL::libcurl)
ballast_library(ganeti_score ganeti/score ballast_ganeti_model ballast_plan)
ballast_library(ganeti_failover ganeti/failover ballast_ganeti_model)
ballast_library(ganeti_balance ganeti/balance ballast_ganeti_score ballast_ganeti_failover Threads::Threads)
ballast_library(ganeti_allocate ganeti/allocate ballast_ganeti_balance)
ballast_library(ganeti_capacity ganeti/capacity ballast_ganeti_allocate)
ballast_library(ganeti_planning ganeti/planning ballast_ganeti_allocate)
ballast_library(ganeti_optimizer ganeti/optimizer ballast_ganeti_planning Threads::Threads)
ballast_library(ganeti_maintenance ganeti/maintenance ballast_ganeti_optimizer)
ballast_library(ganeti_explain ganeti/explain ballast_ganeti_loading ballast_ganeti_optimizer)
ballast_library(ganeti_engine ganeti/engine ballast_ganeti_explain)
ballast_library(ganeti_driver ganeti/driver ballast_ganeti_backend ballast_ganeti_engine ballast_cli nlohmann_json::nlohmann_json)
ballast_library(ganeti_cli ganeti/cli ballast_ganeti_driver ballast_ganeti_capacity ballast_ganeti_maintenance)

ballast_library(kube kube ballast_doc)
ballast_library(operators_input operators/input ballast_kube nlohmann_json::nlohmann_json)
ballast_library(operators_plan operators/plan ballast_doc ballast_plan)
ballast_library(operators_rules operators/rules ballast_operators_input ballast_operators_plan ballast_report)
ballast_library(operators_judge operators/judge ballast_operators_input ballast_operators_plan ballast_report)
ballast_library(operators_state operators/state ballast_operators_input ballast_report)
ballast_library(operators_engine operators/engine ballast_operators_state ballast_operators_judge ballast_operators_rules)
ballast_library(operators_cli operators/cli ballast_operators_engine ballast_cli)

ballast_library(fdb_model fdb/model ballast_kube)
ballast_library(fdb_backend fdb/backend ballast_fdb_model ballast_operators_input)
ballast_library(fdb_simulation fdb/simulation ballast_fdb_model ballast_operators_input ballast_operators_plan)
ballast_library(fdb_checks fdb/checks ballast_fdb_simulation ballast_operators_engine)
ballast_library(fdb_state fdb/state ballast_fdb_simulation ballast_fdb_backend ballast_operators_state ballast_report)
ballast_library(fdb_engine fdb/engine ballast_fdb_checks ballast_fdb_state ballast_operators_engine)
ballast_library(fdb_cli fdb/cli ballast_fdb_engine ballast_operators_cli)

ballast_library(tidb_model tidb/model ballast_kube)
ballast_library(tidb_backend tidb/backend ballast_tidb_model ballast_operators_input)
ballast_library(tidb_simulation tidb/simulation ballast_tidb_model ballast_operators_rules ballast_operators_judge)
ballast_library(tidb_checks tidb/checks ballast_tidb_simulation ballast_tidb_backend ballast_operators_engine)
ballast_library(tidb_state tidb/state ballast_tidb_checks ballast_operators_state)
ballast_library(tidb_engine tidb/engine ballast_tidb_state ballast_operators_engine nlohmann_json::nlohmann_json)
ballast_library(tidb_cli tidb/cli ballast_tidb_engine ballast_operators_cli)

ballast_library(repository repository ballast_kube yaml-cpp)
ballast_library(kubectl kubectl ballast_repository ballast_fdb_cli ballast_tidb_cli CLI11::CLI11)

# The targets of the API.
ballast_api(ganeti ballast_ganeti_cli)
ballast_api(fdb ballast_fdb_cli)
ballast_api(tidb ballast_tidb_cli)

target_link_libraries(ballast_core PRIVATE ZLIB::ZLIB sodium::sodium)
target_include_directories(ballast_core SYSTEM PRIVATE "${UTFCPP_INCLUDE_DIR}")
if(APPLE)  # See core/numbers.hpp.
  find_path(FAST_FLOAT_INCLUDE_DIR fast_float/fast_float.h REQUIRED)
  target_include_directories(ballast_core SYSTEM PUBLIC "$<BUILD_INTERFACE:${FAST_FLOAT_INCLUDE_DIR}>")
endif()
target_compile_definitions(${archive_of_ballast_cli} PRIVATE
  BALLAST_COMPILER="${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}"
  BALLAST_PROCESSOR="${CMAKE_SYSTEM_PROCESSOR}")

# These files are compiled into the programs; see core/embedded.hpp.
file(GLOB code_tables CONFIGURE_DEPENDS report/systems/*.tsv)
list(FILTER code_tables EXCLUDE REGEX "/evidence.tsv$")
file(GLOB setting_tables CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/data/settings/*.tsv")
file(GLOB schemas CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/data/operators/*.json")
ballast_embed(ballast_report kCodeTables ${code_tables})
ballast_embed(ballast_report kReportFiles report/systems/evidence.tsv report/html/report.css report/html/report.js)
ballast_embed(ballast_report kRollScript
  report/shell/roll/actions.sh report/shell/roll/processes.sh report/shell/roll/record.sh report/shell/roll/waves.sh report/shell/roll/main.sh)
ballast_embed(ballast_operators_input kOperatorFiles ${schemas} "${PROJECT_SOURCE_DIR}/data/operators/releases.tsv")
ballast_embed(ballast_operators_rules kSettingTables ${setting_tables})
include("${PROJECT_SOURCE_DIR}/cmake/operators.cmake")
ballast_operator_releases(ballast_kube)

ballast_ganeti_tools(ballast_ganeti_cli hbal hail hspace hcheck hinfo hroller hsqueeze hscan)
ballast_ganeti_tools_alone(ballast_ganeti_driver hbal)
ballast_ganeti_tools_alone(ballast_ganeti_cli hail hspace hcheck hinfo hscan hroller hsqueeze)
ballast_tools(ballast_fdb_cli hfdb)
ballast_tools(ballast_tidb_cli htidb)
ballast_tools(ballast_kubectl kubectl-ballast)
ballast_tools("ballast_ganeti_cli;ballast_fdb_cli;ballast_tidb_cli" hplan)
ballast_no_source_forgotten()

# The inner loops: vectorised, and without the traps and errno that nothing here reads (a root is then one instruction for several
# lanes). Values stay the same. Functions that are worth a second version are marked BALLAST_WIDE_VECTORS.
# The JSON parser is here because it takes most of the time for a large input.
ballast_compile_libraries(HOT_LOOPS
  doc/json_tokens.cpp doc/json_reader.cpp
  ganeti/score/kernels.cpp ganeti/balance/kernels.cpp ganeti/allocate/class_bounds.cpp ganeti/allocate/failure_arrays.cpp
  ganeti/optimizer/end_state.cpp ganeti/optimizer/occupancy.cpp ganeti/optimizer/annealing.cpp
  tidb/simulation/pd/balancer.cpp tidb/simulation/pd/replica_layout.cpp tidb/simulation/pd/replica_moves.cpp)
