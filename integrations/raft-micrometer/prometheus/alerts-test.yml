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
    interval: 30s
    input_series:
      - {series: 'raft_problem{job="ledger", instance="a", kind="contradicted"}', values: 1+0x30}
      - {series: 'raft_problem{job="ledger", instance="b", kind="disk_full"}', values: 1+0x30}
      - {series: 'raft_problem{job="ledger", instance="c", kind="behind"}', values: 1+0x5 0+0x24}
      - {series: 'raft_problem{job="ledger", instance="c", kind="command_skipped"}', values: 1+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftProblem", instance="a"}', value: 1}
          - {labels: '{alertname="RaftProblem", instance="b"}', value: 1}

  - name: an election raises nothing
    interval: 30s
    input_series:
      - {series: 'raft_has_leader{job="ledger", instance="a"}', values: 1 0 1+0x28}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples: []

  - name: a Raft node is down, and an unrelated job is ignored
    interval: 30s
    input_series:
      - {series: 'up{job="ledger", instance="a"}', values: 1 0+0x29}
      - {series: 'raft_uptime_seconds{job="ledger", instance="a"}', values: 5 stale}
      - {series: 'up{job="web", instance="b"}', values: 0+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftServerDown", instance="a"}', value: 1}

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
    interval: 30s
    input_series:
      - {series: 'raft_peer_lag_entries{job="ledger", instance="a"}', values: 20000+0x30}
      - {series: 'raft_peer_lag_entries{job="ledger", instance="b"}', values: 20000+0x5 NaN 0+0x23}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftFollowerLags", instance="a"}', value: 1}

  - name: only a lasting apply backlog is reported
    interval: 30s
    input_series:
      - {series: 'raft_entries_to_apply{job="ledger", instance="a"}', values: 20000+0x30}
      - {series: 'raft_entries_to_apply{job="ledger", instance="b"}', values: 20000 0+0x29}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftStateMachineLags", instance="a"}', value: 1}

  - name: lasting lag, queueing and overload are reported, but not a burst
    interval: 30s
    input_series:
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="a"}', values: 6+0x30}
      - {series: 'raft_host_apply_lag_seconds{job="ledger", instance="b"}', values: 6+0x30}
      - {series: 'raft_queue_delay_seconds{job="ledger", instance="c"}', values: 0+15x30}
      - {series: 'raft_host_queue_delay_seconds{job="ledger", instance="d"}', values: 0+15x30}
      - {series: 'raft_problem{job="ledger", instance="e", kind="overloaded"}', values: 1+0x30}
      - {series: 'raft_apply_lag_seconds{job="ledger", instance="f"}', values: 6 0.25+0x29}
      - {series: 'raft_queue_delay_seconds{job="ledger", instance="f"}', values: 6 1+0x29}
      - {series: 'raft_problem{job="ledger", instance="f", kind="overloaded"}', values: 1 0+0x29}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftApplyLagHigh", instance="a"}', value: 1}
          - {labels: '{alertname="RaftApplyLagHigh", instance="b"}', value: 1}
          - {labels: '{alertname="RaftQueueDelayHigh", instance="c"}', value: 1}
          - {labels: '{alertname="RaftQueueDelayHigh", instance="d"}', value: 1}
          - {labels: '{alertname="RaftOverloaded", instance="e"}', value: 1}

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
          - exp_labels: {job: ledger, instance: a}
            exp_annotations:
              summary: Results differ from index 12345678 on, and no majority agrees; run balsa doctor.
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="RaftReplicasDiffer", instance="a"}', value: 1}
          - {labels: '{alertname="RaftReplicasDiffer", instance="b"}', value: 1}
          - {labels: '{alertname="RaftVersionsDiffer", instance="c"}', value: 1}

  - name: a disk stalls
    interval: 30s
    input_series:
      - {series: 'raft_oldest_write_seconds{job="ledger", instance="a"}', values: 0 2+30x29}
      - {series: 'raft_oldest_write_seconds{job="ledger", instance="b"}', values: 0.01+0x30}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftDiskStalls", instance="a"}', value: 1}

  - name: only repeated refusals are reported
    interval: 30s
    input_series:
      - {series: 'raft_refused_total{job="ledger", instance="a"}', values: 0+5x30}
      - {series: 'raft_refused_total{job="ledger", instance="b"}', values: 0 0 3+0x28}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftRefuses", instance="a"}', value: 1}

  - name: a dead host and a lasting problem are reported, but not an election
    interval: 30s
    input_series:
      - {series: 'raft_host_problem{job="shop", instance="a", kind="no_leader"}', values: 0 1+0x29}
      - {series: 'raft_host_problem{job="shop", instance="b", kind="no_leader"}', values: 0 1 0+0x28}
      - {series: 'raft_host_groups{job="shop", instance="c"}', values: 100 stale}
      - {series: 'up{job="shop", instance="c"}', values: 1 0+0x29}
    promql_expr_test:
      - expr: group by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="RaftHostProblem", instance="a"}', value: 1}
          - {labels: '{alertname="RaftHostDown", instance="c"}', value: 1}
