# Run with "promtool test rules". Each case lists every alert that fired at any time.
rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - name: a healthy single node raises nothing
    interval: 30s
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1+0x30}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 0+30x30}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 1+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples: []

  - name: another cluster's leader does not hide an outage
    interval: 30s
    input_series:
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 0+0x30}
      - {series: 'raft_has_leader{job="ledger", instance="b"}', values: 1+0x30}
      - {series: 'raft_peer_lag_entries{job="ledger", instance="b"}', values: 0+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftNoLeader", instance="a"}', value: 1}

  - name: a lasting problem without a rule of its own is reported
    interval: 1m
    input_series:
      - {series: 'raft_problem{job="ledger", instance="a", kind="duplicate_id"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="c", kind="behind"}', values: 1x5 0x24}
      - {series: 'raft_problem{job="ledger", instance="c", kind="command_skipped"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftProblem", instance="a"}', value: 1}

  - name: an election raises nothing
    interval: 30s
    input_series:
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 1 0 1+0x28}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples: []

  - name: a Raft node is down, and other targets are ignored, also in its job
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 0x29}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 5 stale}
      - {series: 'up{job="ledger", instance="b"}', values: 1x30}
      - {series: 'raft_uptime_seconds{job="ledger", instance="b"}', values: 0+60x30}
      - {series: 'up{job="ledger", instance="webshop"}', values: 0x30}
      - {series: 'up{job="web", instance="c"}', values: 0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftServerDown", instance="a"}', value: 1}

  - name: all nodes are down, and another target of their job is up
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 0x29}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 5 stale}
      - {series: 'up{job="ledger", instance="webshop"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftServerDown", instance="a"}', value: 1}
          - {labels: '{alertname="RaftClusterDown"}', value: 1}

  - name: a bootstrap that is awaited or incomplete for long is reported, and so is lost data
    interval: 30s
    input_series:
      - {series: 'raft_problem{job="ledger", instance="a", kind="awaits_bootstrap"}', values: 1+0x30}
      - {series: 'raft_problem{job="ledger", instance="b", kind="bootstrap_incomplete"}', values: 1+0x30}
      - {series: 'raft_problem{job="ledger", instance="c", kind="cannot_vote"}', values: 1+0x30}
      - {series: 'raft_problem{job="ledger", instance="d", kind="awaits_bootstrap"}', values: 1 0+0x29}
      - {series: 'raft_problem{job="ledger", instance="d", kind="bootstrap_incomplete"}', values: 0 1 0+0x28}
      - {series: 'raft_problem{job="ledger", instance="d", kind="policy_paused"}', values: 1+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftAwaitsBootstrap", instance="a"}', value: 1}
          - {labels: '{alertname="RaftBootstrapIncomplete", instance="b"}', value: 1}
          - {labels: '{alertname="RaftCannotVote", instance="c"}', value: 1}

  - name: a node is quarantined
    interval: 30s
    input_series:
      - {series: 'raft_quarantined{job="ledger", instance="a"}', values: 0 1+0x29}
      - {series: 'raft_quarantined{job="ledger", instance="b"}', values: 0+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftQuarantined", instance="a"}', value: 1}

  - name: leadership is unstable
    interval: 30s
    input_series:
      - {series: 'raft_leader_changes_total{job="ledger", instance="a"}', values: 0+1x30}
      - {series: 'raft_leader_changes_total{job="ledger", instance="b"}', values: 1+0x15 2+0x14}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftLeaderChangesOften", instance="a"}', value: 1}

  - name: only lasting lag is reported
    interval: 1m
    input_series:
      - {series: 'raft_peer_lag_entries{job="ledger", instance="a", peer="2"}', values: 20000x30}
      - {series: 'raft_committed_entries_total{job="ledger", instance="a"}', values: 0+6000x30}
      - {series: 'raft_peer_lag_entries{job="ledger", instance="b", peer="2"}', values: 20000x5 0x24}
      - {series: 'raft_committed_entries_total{job="ledger", instance="b"}', values: 0+6000x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftFollowerLags", instance="a"}', value: 1}

  - name: only a lasting apply backlog is reported
    interval: 1m
    input_series:
      - {series: 'raft_entries_to_apply{job="ledger", instance="a"}', values: 20000x30}
      - {series: 'raft_applied_entries_total{job="ledger", instance="a"}', values: 7x30}
      - {series: 'raft_entries_to_apply{job="ledger", instance="b"}', values: 20000 0x29}
      - {series: 'raft_applied_entries_total{job="ledger", instance="b"}', values: 7x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftStateMachineLags", instance="a"}', value: 1}

  - name: lasting lag, queueing and overload are reported, but not a burst
    interval: 1m
    input_series:
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="a"}', values: 6x70}
      - {series: 'raft_host_apply_lag_seconds{job="ledger", instance="b"}', values: 6x70}
      - {series: 'raft_queue_delay_seconds{job="ledger", instance="c"}', values: 0+15x70}
      - {series: 'raft_host_queue_delay_seconds{job="ledger", instance="d"}', values: 0+15x70}
      - {series: 'raft_problem{job="ledger", instance="e", kind="overloaded"}', values: 1x70}
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="f"}', values: 6 0.25x69}
      - {series: 'raft_queue_delay_seconds{job="ledger", instance="f"}', values: 6 1x69}
      - {series: 'raft_problem{job="ledger", instance="f", kind="overloaded"}', values: 1 0x69}
      - {series: 'raft_host_problem{job="shop", instance="g", kind="overloaded"}', values: 1x70}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="RaftApplyLagHigh", instance="a"}', value: 1}
          - {labels: '{alertname="RaftApplyLagHigh", instance="b"}', value: 1}
          - {labels: '{alertname="RaftQueueDelayHigh", instance="c"}', value: 1}
          - {labels: '{alertname="RaftQueueDelayHigh", instance="d"}', value: 1}
          - {labels: '{alertname="RaftOverloaded", instance="e"}', value: 1}
          - {labels: '{alertname="RaftOverloaded", instance="g"}', value: 1}

  - name: differing replicas and an unfinished deployment are reported, but not a deployment or a skipped command
    interval: 1m
    input_series:
      - {series: 'raft_first_differing_index{job="ledger", instance="a"}', values: 0 12345678+0x70}
      - {series: 'raft_host_first_differing_index{job="shop", instance="b"}', values: 0+0x10 7+0x60}
      - {series: 'raft_problem{job="ledger", instance="c", kind="versions_differ"}', values: 1+0x70}
      - {series: 'raft_host_problem{job="shop", instance="d", kind="versions_differ"}', values: 1+0x30 0+0x40}
      - {series: 'raft_host_problem{job="shop", instance="d", kind="command_skipped"}', values: 1+0x70}
    alert_rule_test:
      - alertname: RaftReplicasDiffer
        eval_time: 2m
        exp_alerts:
          - exp_labels: {job: ledger, instance: a, severity: critical}
            exp_annotations:
              summary: Replicas differ in their writes or results from index 12345678 on; run balsa doctor.
              runbook: docs/operating/recovery.md#replicas-differ
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="RaftReplicasDiffer", instance="a"}', value: 1}
          - {labels: '{alertname="RaftReplicasDiffer", instance="b"}', value: 1}
          - {labels: '{alertname="RaftVersionsDiffer", instance="c"}', value: 1}

  - name: a disk stalls, and one slow write is ignored
    interval: 1m
    input_series:
      - {series: 'raft_oldest_write_seconds{job="ledger", instance="a"}', values: 0 2+60x29}
      - {series: 'raft_oldest_write_seconds{job="ledger", instance="b"}', values: 0.01 2 0.01x28}
      - {series: 'raft_host_oldest_write_seconds{job="ledger", instance="c"}', values: 0 2+60x29}
      - {series: 'raft_host_problem{job="shop", instance="d", kind="disk_stalled"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftDiskStalls", instance="a"}', value: 1}
          - {labels: '{alertname="RaftDiskStalls", instance="c"}', value: 1}
          - {labels: '{alertname="RaftDiskStalls", instance="d"}', value: 1}

  - name: only repeated refusals are reported, and no failed commands
    interval: 1m
    input_series:
      - {series: 'raft_refused_total{job="ledger", instance="a", reason="OVERLOADED"}', values: 0+5x30}
      - {series: 'raft_refused_total{job="ledger", instance="b", reason="OVERLOADED"}', values: 0 0 3x28}
      - {series: 'raft_refused_total{job="ledger", instance="c", reason="INVALID"}', values: 0+5x30}
      - {series: 'raft_refused_total{job="ledger", instance="c", reason="TOO_LARGE"}', values: 0+5x30}
      - {series: 'raft_refused_total{job="ledger", instance="c", reason="WRONG_TERM"}', values: 0+5x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftRefuses", instance="a"}', value: 1}

  - name: a dead host and a lasting problem are reported, but not an election
    interval: 1m
    input_series:
      - {series: 'raft_host_problem{job="shop", instance="a", kind="no_leader"}', values: 0 1x29}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="no_leader"}', values: 0 1 0x28}
      - {series: 'raft_host_groups{job="shop", instance="b"}', values: 100x30}
      - {series: 'up{job="shop", instance="b"}', values: 1x30}
      - {series: 'raft_host_groups{job="shop", instance="c"}', values: 100 stale}
      - {series: 'up{job="shop", instance="c"}', values: 1 0x29}
      - {series: 'raft_host_problem{job="shop", instance="d", kind="peer_silent"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftNoLeader", instance="a"}', value: 1}
          - {labels: '{alertname="RaftHostDown", instance="c"}', value: 1}
          - {labels: '{alertname="RaftHostProblem", instance="d"}', value: 1}

  - name: a replica that waits to be added has no leader, which pages no one
    interval: 1m
    input_series:
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 0x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="no_member"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="no_leader"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="no_member"}', values: 1x30}
      - {series: 'raft_host_leaderless_groups{job="shop", instance="b"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftProblem", instance="a"}', value: 1}
          - {labels: '{alertname="RaftHostProblem", instance="b"}', value: 1}

  - name: a problem with a rule of its own raises only that rule, on a node and on a host
    interval: 1m
    input_series:
      - {series: 'raft_problem{job="ledger", instance="a", kind="stopped"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="contradicted"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="disk_full"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="task_failing"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="heap_low"}', values: 1x30}
      - {series: 'raft_problem{job="ledger", instance="a", kind="store_corrupt"}', values: 1x30}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 0x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="stopped"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="contradicted"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="disk_full"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="task_failing"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="heap_low"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="store_corrupt"}', values: 1x30}
      - {series: 'raft_host_quarantined_groups{job="shop", instance="b"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="diverged"}', values: 1x30}
      - {series: 'raft_host_problem{job="shop", instance="c", kind="diverged"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftStopped", instance="a"}', value: 1}
          - {labels: '{alertname="RaftContradicted", instance="a"}', value: 1}
          - {labels: '{alertname="RaftDiskFull", instance="a"}', value: 1}
          - {labels: '{alertname="RaftTaskFailing", instance="a"}', value: 1}
          - {labels: '{alertname="RaftHeapLow", instance="a"}', value: 1}
          - {labels: '{alertname="RaftStoreCorrupt", instance="a"}', value: 1}
          - {labels: '{alertname="RaftStopped", instance="b"}', value: 1}
          - {labels: '{alertname="RaftContradicted", instance="b"}', value: 1}
          - {labels: '{alertname="RaftDiskFull", instance="b"}', value: 1}
          - {labels: '{alertname="RaftTaskFailing", instance="b"}', value: 1}
          - {labels: '{alertname="RaftHeapLow", instance="b"}', value: 1}
          - {labels: '{alertname="RaftStoreCorrupt", instance="b"}', value: 1}
          - {labels: '{alertname="RaftQuarantined", instance="b"}', value: 1}

  - name: a node keeps crashing
    interval: 1m
    input_series:
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 70 10 70 10 70 10 70 10 70 10}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="RaftRestartsOften", instance="a"}', value: 1}

  - name: a rolling restart that takes three minutes for each node raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1x4 0x2 1x22}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 9000+60x4 stale _x2 10+60x22}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 1x4 stale _x2 0 1x21}
      - {series: 'up{job="ledger", instance="b"}', values: 1x8 0x2 1x18}
      - {series: 'raft_uptime_seconds{job="ledger", instance="b"}', values: 9000+60x8 stale _x2 10+60x18}
      - {series: 'up{job="ledger", instance="c"}', values: 1x12 0x2 1x14}
      - {series: 'raft_uptime_seconds{job="ledger", instance="c"}', values: 9000+60x12 stale _x2 10+60x14}
      - {series: 'raft_uptime_seconds{job="ledger", instance="d"}', values: 9000+60x30}
      - {series: 'raft_leader_changes_total{job="ledger", instance="d"}', values: 1x4 2x2 3 4x2 5 6x2 7x14}
      - {series: 'raft_refused_total{job="ledger", instance="d", reason="TRANSFER_IN_PROGRESS"}', values: 0x4 9x3 20x3 31x17}
      - {series: 'raft_peer_lag_entries{job="ledger", instance="d", peer="1"}', values: 0x4 50000+50000x2 0x22}
      - {series: 'raft_committed_entries_total{job="ledger", instance="d"}', values: 0+50000x30}
      - {series: 'raft_problem{job="ledger", instance="d", kind="peer_silent"}', values: 0x4 1x10 0x14}
      - {series: 'raft_host_problem{job="shop", instance="e", kind="peer_silent"}', values: 0x4 1x10 0x14}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples: []

  - name: a batch job of 45 minutes raises nothing
    interval: 1m
    input_series:
      - {series: 'raft_queue_delay_seconds{job="ledger", instance="a"}', values: 0 30x44 0x24}
      - {series: 'raft_problem{job="ledger", instance="a", kind="overloaded"}', values: 0 1x44 0x24}
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="a"}', values: 0 0.3x44 0x24}
      - {series: 'raft_entries_to_apply{job="ledger", instance="a"}', values: 0 50000x44 0x24}
      - {series: 'raft_applied_entries_total{job="ledger", instance="a"}', values: 0+9000000x45 405000000x24}
      - {series: 'raft_peer_lag_entries{job="ledger", instance="a", peer="2"}', values: 0 50000x44 0x24}
      - {series: 'raft_committed_entries_total{job="ledger", instance="a"}', values: 0+9000000x45 405000000x24}
      - {series: 'raft_host_queue_delay_seconds{job="shop", instance="b"}', values: 0 30x44 0x24}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="overloaded"}', values: 0 1x44 0x24}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 70m
        exp_samples: []

  - name: all nodes vanish from service discovery
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1x9 stale}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 9000+60x9 stale}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftClusterDown"}', value: 1}

  - name: all hosts get new addresses, and never start
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1x9 stale}
      - {series: 'raft_host_groups{job="ledger", instance="a"}', values: 3x9 stale}
      - {series: 'up{job="ledger", instance="b"}', values: _x10 0x20}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftClusterDown"}', value: 1}

  - name: joining groups hide no other group that lacks a leader
    interval: 1m
    input_series:
      - {series: 'raft_host_problem{job="ledger", instance="a", kind="no_leader"}', values: 1x10}
      - {series: 'raft_host_problem{job="ledger", instance="a", kind="no_member"}', values: 1x10}
      - {series: 'raft_host_leaderless_groups{job="ledger", instance="a"}', values: 2x10}
      - {series: 'raft_host_joining_groups{job="ledger", instance="a"}', values: 1x10}
      - {series: 'raft_host_problem{job="ledger", instance="b", kind="no_leader"}', values: 1x10}
      - {series: 'raft_host_problem{job="ledger", instance="b", kind="no_member"}', values: 1x10}
      - {series: 'raft_host_leaderless_groups{job="ledger", instance="b"}', values: 2x10}
      - {series: 'raft_host_joining_groups{job="ledger", instance="b"}', values: 2x10}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="RaftNoLeader", instance="a"}', value: 1}

  - name: a node that keeps restarting hides no constant leader changes
    interval: 1m
    input_series:
      - {series: 'raft_leader_changes_total{job="ledger", instance="a"}', values: 0+1x23}
      - {series: 'raft_uptime_seconds{job="ledger", instance="b"}', values: 5+60x11 5+60x11}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="RaftLeaderChangesOften", instance="a"}', value: 1}

  - name: refusals are reported only if they last for more than 15 minutes
    interval: 1m
    input_series:
      - {series: 'raft_refused_total{job="ledger", instance="a", reason="OVERLOADED"}', values: 0x4 100+100x16 1700x20}
      - {series: 'raft_refused_total{job="ledger", instance="b", reason="OVERLOADED"}', values: 0x4 100+100x14 1500x22}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="RaftRefuses", instance="a"}', value: 1}

  - name: a crash loop beside a leader is a warning, even if each process is scraped only once or no scrape fails
    interval: 30s
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 12 stale 9 stale 7 stale 25 stale 20 stale 14 stale 11 stale 8 stale}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 0 stale 0 stale 0 stale 0 stale 0 stale 0 stale 0 stale 0 stale}
      - {series: 'raft_has_leader{job="ledger", instance="b"}', values: 1x15}
      - {series: 'up{job="shop", instance="c"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_host_uptime_seconds{job="shop", instance="c"}', values: 12 stale 9 stale 7 stale 25 stale 20 stale 14 stale 11 stale 8 stale}
      - {series: 'raft_host_groups{job="shop", instance="c"}', values: 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale}
      - {series: 'raft_host_problem{job="shop", instance="c", kind="no_leader"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
      - {series: 'up{job="shop", instance="d"}', values: 1x15}
      - {series: 'raft_host_groups{job="shop", instance="d"}', values: 3x15}
      - {series: 'raft_host_sync_duration_seconds_count{job="shop", instance="d"}', values: 5 900 5 900 5 900 5 900 5 900 5 900 5 900 5 900}
      - {series: 'raft_host_problem{job="shop", instance="d", kind="no_leader"}', values: 0x15}
      - {series: 'raft_uptime_seconds{job="ledger", instance="b"}', values: 9000+30x15}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 450s
        exp_samples:
          - {labels: '{alertname="RaftRestartsOften", instance="a"}', value: 1}
          - {labels: '{alertname="RaftRestartsOften", instance="c"}', value: 1}
          - {labels: '{alertname="RaftRestartsOften", instance="d"}', value: 1}

  - name: a crash loop is critical if the cluster has a leader only now and then, whatever other jobs have
    interval: 30s
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale}
      - {series: 'up{job="shop", instance="b"}', values: 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0 1 1 0}
      - {series: 'raft_host_uptime_seconds{job="shop", instance="b"}', values: 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale 5 35 stale}
      - {series: 'raft_host_groups{job="shop", instance="b"}', values: 3 3 stale 3 3 stale 3 3 stale 3 3 stale 3 3 stale 3 3 stale 3 3 stale 3 3 stale}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="no_leader"}', values: 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale 0 1 stale}
      - {series: 'raft_has_leader{job="other", instance="c"}', values: 1x23}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="RaftRestartsOften", instance="a"}', value: 1}
          - {labels: '{alertname="RaftRestartsOften", instance="b"}', value: 1}
          - {labels: '{alertname="RaftNoLeader", instance="a"}', value: 1}
          - {labels: '{alertname="RaftNoLeader", instance="b"}', value: 1}

  - name: failed scrapes are no restarts of a process that keeps running, or of another application
    interval: 30s
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 9000 stale 9060 stale 9120 stale 9180 stale 9240 stale 9300 stale 9360 stale 9420 stale}
      - {series: 'up{job="ledger", instance="webshop"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'up{job="shop", instance="b"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_host_groups{job="shop", instance="b"}', values: 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale}
      - {series: 'raft_host_sync_duration_seconds_count{job="shop", instance="b"}', values: 1 stale 2 stale 3 stale 4 stale 5 stale 6 stale 7 stale 8 stale}
      - {series: 'up{job="idle", instance="just-deployed"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_host_groups{job="idle", instance="just-deployed"}', values: 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale 3 stale}
      - {series: 'raft_host_uptime_seconds{job="idle", instance="just-deployed"}', values: 5 stale 65 stale 125 stale 185 stale 245 stale 305 stale 365 stale 425 stale}
      - {series: 'up{job="shop", instance="restarted-once"}', values: 1x2 0 1x2 0 1x2 0 1x2 0}
      - {series: 'raft_host_groups{job="shop", instance="restarted-once"}', values: 3x2 stale 3x2 stale 3x2 stale 3x2 stale}
      - {series: 'raft_host_sync_duration_seconds_count{job="shop", instance="restarted-once"}', values: 90x2 stale 1x2 stale 2x2 stale 3x2 stale}
      - {series: 'up{job="ledger", instance="restarted-once"}', values: 1x2 0 1x2 0 1x2 0 1x2 0}
      - {series: 'raft_uptime_seconds{job="ledger", instance="restarted-once"}', values: 9000+30x2 stale 5+30x2 stale 125+30x2 stale 245+30x2 stale}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 450s
        exp_samples: []

  - name: a failed scrape does not restart the wait for a lasting problem
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1x2 0 1x2 0 1x2 0 1x2 0 1x2 0 1x2 0 1x2 0}
      - {series: 'raft_problem{job="ledger", instance="a", kind="duplicate_id"}', values: 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale 1x2 stale}
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="a"}', values: 6x2 stale 6x2 stale 6x2 stale 6x2 stale 6x2 stale 6x2 stale 6x2 stale}
      - {series: 'raft_entries_to_apply{job="ledger", instance="a"}', values: 20000x2 stale 20000x2 stale 20000x2 stale 20000x2 stale 20000x2 stale 20000x2 stale 20000x2 stale}
      - {series: 'raft_applied_entries_total{job="ledger", instance="a"}', values: 7x2 stale 7x2 stale 7x2 stale 7x2 stale 7x2 stale 7x2 stale 7x2 stale}
      - {series: 'up{job="shop", instance="b"}', values: 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="stopped"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="peer_lags"}', values: 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1 stale}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 27m
        exp_samples:
          - {labels: '{alertname="RaftProblem", instance="a"}', value: 1}
          - {labels: '{alertname="RaftApplyLagHigh", instance="a"}', value: 1}
          - {labels: '{alertname="RaftStateMachineLags", instance="a"}', value: 1}
          - {labels: '{alertname="RaftStopped", instance="b"}', value: 1}
          - {labels: '{alertname="RaftHostProblem", instance="b"}', value: 1}

  - name: a restart that is scraped while it stops and while it starts raises nothing, and neither does a removal
    interval: 1m
    input_series:
      - {series: 'up{job="shop", instance="a"}', values: 1x10 0x2 1x16}
      - {series: 'raft_host_groups{job="shop", instance="a"}', values: 3x10 stale _x2 3x16}
      - {series: 'raft_host_sync_duration_seconds_count{job="shop", instance="a"}', values: 900+9x10 stale _x2 0+9x16}
      - {series: 'raft_host_problem{job="shop", instance="a", kind="stopped"}', values: 0x9 1 stale _x2 1 0x15}
      - {series: 'up{job="shop", instance="b"}', values: 1x30}
      - {series: 'raft_host_groups{job="shop", instance="b"}', values: 3x30}
      - {series: 'up{job="shop", instance="c"}', values: 1 stale}
      - {series: 'raft_host_groups{job="shop", instance="c"}', values: 3 stale}
      - {series: 'raft_host_problem{job="shop", instance="c", kind="stopped"}', values: 1 stale}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples: []

  # Evaluating a whole day takes too long, so the case begins when only the earlier alerts are left.
  - name: what is down for more than a day keeps its alert until its target is removed
    interval: 1m
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 0x10}
      - {series: 'ALERTS{job="ledger", instance="a", alertname="RaftServerDown"}', values: 1 stale}
      - {series: 'up{job="shop", instance="b"}', values: 0x10}
      - {series: 'ALERTS{job="shop", instance="b", alertname="RaftHostDown"}', values: 1 stale}
      - {series: 'up{job="retired", instance="c"}', values: 0x7 stale}
      - {series: 'ALERTS{job="retired", instance="c", alertname="RaftServerDown"}', values: 1 stale}
    promql_expr_test:
      - expr: group by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="RaftServerDown", job="ledger"}', value: 1}
          - {labels: '{alertname="RaftClusterDown", job="ledger"}', value: 1}
          - {labels: '{alertname="RaftHostDown", job="shop"}', value: 1}
          - {labels: '{alertname="RaftClusterDown", job="shop"}', value: 1}

  - name: a healthy witness, whose log grows and is compacted, raises nothing, and neither does a replica's restart
    interval: 1m
    input_series:
      - {series: 'raft_witness_free_bytes{job="ledger", instance="a"}', values: 4e9-1e8x9 4e9-1e8x9 4e9-1e8x10}
      - {series: 'raft_witness_held_entries{job="ledger", instance="a"}', values: 0x4 9000x3 0x21}
      - {series: 'raft_problem{job="ledger", instance="a", kind="witness"}', values: 0x4 1x3 0x21}
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 1x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples: []

  # Each minute, a and b lose 60 MB. That leaves a under 3 hours, and b more than a day.
  - name: a witness is reported hours before its held log stops writes, despite a failed scrape, and when little space is left
    interval: 1m
    input_series:
      - {series: 'raft_witness_free_bytes{job="ledger", instance="a"}', values: 10e9-6e7x3 stale 9.7e9-6e7x25}
      - {series: 'raft_witness_held_entries{job="ledger", instance="a"}', values: 6e4+6e4x3 stale 36e4+6e4x25}
      - {series: 'raft_witness_free_bytes{job="ledger", instance="b"}', values: 100e9-6e7x30}
      - {series: 'raft_witness_held_entries{job="ledger", instance="b"}', values: 6e4+6e4x30}
      - {series: 'raft_witness_free_bytes{job="ledger", instance="c"}', values: 9e8x30}
      - {series: 'raft_witness_held_entries{job="ledger", instance="c"}', values: 0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="RaftWitnessDiskLow", instance="a"}', value: 1}
          - {labels: '{alertname="RaftWitnessDiskLow", instance="c"}', value: 1}

  - name: one exception is reported, and so is a lasting wait, but not the nodes that are stuck during a quick deployment
    interval: 30s
    input_series:
      - {series: 'raft_thrown_entries_total{job="ledger", instance="a"}', values: 0x10 1x49}
      - {series: 'raft_host_thrown_entries_total{job="shop", instance="b"}', values: 7x10 8x49}
      - {series: 'raft_thrown_entries_total{job="ledger", instance="c"}', values: 7x10 0x49}
      - {series: 'raft_problem{job="ledger", instance="c", kind="stuck"}', values: 1x8 0x51}
      - {series: 'raft_problem{job="ledger", instance="d", kind="stuck"}', values: 1x60}
      - {series: 'raft_host_problem{job="shop", instance="e", kind="awaits_verdict"}', values: 1x60}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="RaftStateMachineThrows", instance="a"}', value: 1}
          - {labels: '{alertname="RaftStateMachineThrows", instance="b"}', value: 1}
          - {labels: '{alertname="RaftStuck", instance="d"}', value: 1}
          - {labels: '{alertname="RaftAwaitsVerdict", instance="e"}', value: 1}
