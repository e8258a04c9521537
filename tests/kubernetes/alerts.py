# SPDX-License-Identifier: BSD-2-Clause
"""Evaluates Prometheus rules with promtool, on metrics that the plugin wrote."""
import json
import pathlib
import subprocess
import tempfile


def expect_alerts(rules, metrics, minutes, expected):
    """After the text `metrics` was pushed unchanged for `minutes`, exactly the `expected` pairs of alert and cluster must fire."""
    repeats = minutes // 5
    samples = [line.rsplit(" ", 1) for line in metrics.splitlines() if line.startswith("ballast_")]
    series = [{"series": name, "values": f"{value}+0x{repeats}"} for name, value in samples]
    series.append({"series": 'push_time_seconds{job="ballast"}', "values": f"0+300x{repeats}"})
    query = {"expr": 'max by (alertname, cluster) (ALERTS{alertstate="firing"})', "eval_time": f"{minutes}m",
             "exp_samples": [{"labels": f'{{alertname="{alert}", cluster="{cluster}"}}', "value": 1} for alert, cluster in expected]}
    test = {"rule_files": ["rules.yaml"], "evaluation_interval": "5m", "tests": [{"interval": "5m", "input_series": series, "promql_expr_test": [query]}]}

    with tempfile.TemporaryDirectory() as directory:
        pathlib.Path(directory, "rules.yaml").write_text(rules)
        pathlib.Path(directory, "test.yaml").write_text(json.dumps(test))
        done = subprocess.run(["promtool", "test", "rules", "test.yaml"], cwd=directory, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr + metrics
