# SPDX-License-Identifier: BSD-2-Clause
"""The sizes, times and knobs that make a database of a few megabytes behave like a large one. All ratios keep their defaults."""

VALUE_BYTES = 32_000  # FoundationDB samples every value of this size, so the stored bytes in the status are exact.
VALUES = 500
DATA_BYTES = VALUES * VALUE_BYTES
SMALL_PAIRS = 30_000  # The memory engine's overhead is per pair, so its scenarios have these besides the large values.
MEMORY_BYTES = DATA_BYTES + 170 * SMALL_PAIRS  # About what one replica takes in that engine.
WAL_BYTES = 512 * 1024  # About what a write-ahead log reaches while shards move.
LARGE_DISK_KIB = 256 * 1024

REACTION_SECONDS = 12  # The data distributor gives up on a storage server after this time, instead of 60 s.
SPEEDUP = 60 / REACTION_SECONDS

KNOBS = {
    # tmpfs has no direct I/O.
    "disable_posix_kernel_aio": 1,
    # A shard is a few percent of a server's data.
    "min_shard_bytes": 150_000,
    "shard_bytes_per_sqrt_bytes": 0,
    # Files grow in small steps, write-ahead logs stay short, and free pages are returned soon.
    "min_available_space": 100_000,
    "sqlite_chunk_size_pages": 16,
    "fetch_block_bytes": 100_000,
    "storage_fetch_bytes": 100_000,
    "storage_commit_bytes": 200_000,
    "spring_cleaning_vacuum_interval": 0.5,
    "spring_cleaning_min_vacuum_pages": 50,
    "spring_cleaning_max_vacuum_pages": 50,
    "disk_queue_file_extension_bytes": 65_536,
    "disk_queue_file_shrink_bytes": 262_144,
    "redwood_pagefile_growth_size_pages": 8,
    "redwood_default_extent_size": 65_536,
    "redwood_default_extent_read_size": 65_536,
    "redwood_remap_cleanup_window_bytes": 65_536,
    # Timers.
    "data_distribution_failure_reaction_time": REACTION_SECONDS,
    "initial_failure_reaction_delay": 6,
    "check_team_delay": 6,
    "perpetual_wiggle_delay": 4,
    "storage_recruitment_delay": 2,
    "debounce_recruiting_delay": 1,
    "dd_team_pivot_update_delay": 1,
    "storage_metrics_polling_delay": 1,
    "bg_rebalance_max_polling_interval": 4,
    "min_delay_cc_worst_fit_candidacy_seconds": 2,
    "max_delay_cc_worst_fit_candidacy_seconds": 4,
    # Each move of a shard lasts until the fetched version is durable.
    "max_read_transaction_life_versions": 2_000_000,
    "max_commit_batch_interval": 0.5,
    # A server fetches about one shard per second. Otherwise most of the data would be in flight, and so stored twice.
    "storage_fetch_keys_delay": 0.4,
    # The status follows the faster movement.
    "storage_logging_delay": 2.5,
    "dd_queue_logging_interval": 2,
    "data_distribution_logging_interval": 2,
    # Idle servers use little CPU, and a busy machine does not look like a failure.
    "run_loop_profiling_interval": 0,
    "sqlite_reader_threads": 4,
    "metric_update_rate": 0.5,
    "start_transaction_batch_interval_min": 0.03,
    "start_transaction_batch_interval_max": 0.03,
    "commit_transaction_batch_interval_min": 0.04,
    "commit_transaction_batch_interval_max": 0.04,
    "base_second_request_time": 0.5,
    "sample_poll_time": 1,
    "update_delay": 0.02,
    "start_transaction_batch_queue_check_interval": 0.05,
    "connection_monitor_loop_time": 3,
    "connection_monitor_timeout": 8,
    "trace_flush_interval": 2,
    "policy_rating_tests": 10,
    "policy_generations": 10,
}

# A log keeps only a small share of its disk's size in memory. Otherwise the ratekeeper would stop the commits when the disk is half full.
LOAD_KNOBS = {"tlog_spill_threshold": 500_000, "reference_spill_update_storage_byte_limit": 100_000}
