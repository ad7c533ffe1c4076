# Page for the severity "critical", and open a ticket for "warning". "runbook" is a section of the manual in Balsa's repository.
groups:
  - name: raft
    rules:
      # The current problems of nodes and hosts. A failed scrape ends a target's series, which would restart every "for". So a problem
      # lasts through failed scrapes if every scrape that succeeded within 5 minutes showed it. That leaves out the moments around a restart.
      # A peer's silence does not last, because a slow rolling restart shows it without a pause.
      - record: raft:problem
        expr: |
          raft_problem == 1 or raft_host_problem == 1
          or ((min_over_time(raft_problem{kind!="peer_silent"}[5m]) == 1 or min_over_time(raft_host_problem{kind!="peer_silent"}[5m]) == 1)
            and on (job, instance) up == 0)
      # A job or a target counts as Raft's if it has reported Raft metrics within a day, or has been down since. A job may hold other
      # applications too, and its targets may vanish or change their addresses.
      - alert: RaftClusterDown
        expr: |
          group by (job) (
            last_over_time(raft_uptime_seconds[1d]) or last_over_time(raft_host_groups[1d]) or ALERTS{alertname=~"Raft(Server|Host)Down"})
          unless on (job) (raft_uptime_seconds or raft_host_groups)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape any node or host of the job.
          runbook: docs/operating/troubleshooting.md#a-node-does-not-start
      # Per node, so that one cluster's leader cannot hide another cluster's outage. A replica that waits to be added has no leader either.
      # A host of an earlier release does not count such replicas, and is taken to have one if it reports their problem.
      # A process in a crash loop never reports for long enough, so it counts if its job had no leader for half of the last 5 minutes.
      - alert: RaftNoLeader
        expr: |
          (raft_has_leader == 0 unless ignoring (kind) raft_problem{kind=~"stopped|no_member|awaits_bootstrap|awaits_members"} == 1)
          or (raft_host_problem{kind="no_leader"} == 1 unless ignoring (kind) raft_host_leaderless_groups <= (
            raft_host_joining_groups or max without (kind) (raft_host_problem{kind=~"no_member|awaits_bootstrap"})))
          or (group without (alertname, alertstate, severity) (ALERTS{alertname="RaftRestartsOften"})
            and on (job) avg_over_time((max by (job) (
              raft_has_leader
              or (1 - raft_host_problem{kind="no_leader"} unless ignoring (kind) raft_host_problem{kind="stopped"} == 1)
              or 0 * up))[5m:]) <= 0.5)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The node, or a group on the host, knows no leader, or the process keeps restarting while its cluster has none.
          runbook: docs/operating/troubleshooting.md#there-is-no-leader
      - alert: RaftStopped
        expr: raft:problem{kind="stopped"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The process runs, but its node or one of its groups has stopped; its health has the reason.
          runbook: docs/operating/troubleshooting.md#the-state-machine-throws
      - alert: RaftAwaitsVerdict
        expr: raft:problem{kind="awaits_verdict"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A command has thrown, and the group applies nothing until it is decided; run balsa doctor.
          runbook: docs/operating/recovery.md#the-group-waits-for-a-verdict
      # The nodes that still run the old build are stuck while a corrected one is deployed.
      - alert: RaftStuck
        expr: raft:problem{kind="stuck"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The state machine has thrown at a command that another node has applied, so it serves nothing; run balsa doctor.
          runbook: docs/operating/recovery.md#stuck-nodes
      - alert: RaftContradicted
        expr: raft:problem{kind="contradicted"}
        labels: {severity: critical}
        annotations:
          summary: A leader has contradicted committed entries. Do not wipe the node.
          runbook: docs/operating/recovery.md#contradicted-node
      - alert: RaftAwaitsBootstrap
        expr: raft:problem{kind="awaits_bootstrap"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The node is empty and no leader has reached it. Unless the cluster is new, data was lost; run balsa doctor.
          runbook: docs/operating/bootstrap.md#explicit-bootstrap
      - alert: RaftQuarantined
        expr: raft_quarantined == 1 or raft_host_quarantined_groups > 0
        labels: {severity: critical}
        annotations:
          summary: The state machine has diverged from the majority.
          runbook: docs/operating/recovery.md#diverged-state-machines
      - alert: RaftReplicasDiffer
        expr: raft_first_differing_index > 0 or raft_host_first_differing_index > 0
        labels: {severity: critical}
        annotations:
          summary: 'Replicas differ in their writes or results from index {{ $value | printf "%.0f" }} on; run balsa doctor.'
          runbook: docs/operating/recovery.md#replicas-differ
      - alert: RaftDiskFull
        expr: raft:problem{kind="disk_full"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The disk is full, so the node refuses commands.
          runbook: docs/operating/recovery.md#full-disk
      # A witness stops writes at 256 MiB. The trend counts only while the log is held back, because a healthy log also grows between
      # compactions. Both gauges keep their last value for 2 minutes, so that a failed scrape does not restart the wait.
      - alert: RaftWitnessDiskLow
        expr: |
          last_over_time(raft_witness_free_bytes[2m]) < 2^30
          or (last_over_time(raft_witness_free_bytes[2m])
            and predict_linear(raft_witness_free_bytes[10m], 4 * 3600) < 256 * 2^20
            and last_over_time(raft_witness_held_entries[2m]) > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The witness has less than 1 GiB free, or its log will stop writes within 4 hours; run balsa doctor.
          runbook: docs/operating/witness.md#size-the-disk
      # A restart takes less time than these two rules wait. Each reads its own alert, so that it lasts until the target is up or removed.
      - alert: RaftServerDown
        expr: up == 0 and on (job, instance) (last_over_time(raft_uptime_seconds[1d]) or last_over_time(ALERTS{alertname="RaftServerDown"}[1d]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the node.
          runbook: docs/operating/troubleshooting.md#a-node-does-not-start
      - alert: RaftHostDown
        expr: up == 0 and on (job, instance) (last_over_time(raft_host_groups[1d]) or last_over_time(ALERTS{alertname="RaftHostDown"}[1d]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the multi-group host.
          runbook: docs/operating/troubleshooting.md#a-node-does-not-start
      # A process that ends before its first scrape is not counted; RaftServerDown or RaftHostDown reports it.
      # A host of an earlier release has no uptime, so its count of log writes stands in.
      - alert: RaftRestartsOften
        expr: |
          resets(raft_uptime_seconds[30m]) > 3 or resets(raft_host_uptime_seconds[30m]) > 3
          or resets(raft_host_sync_duration_seconds_count[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: The node or host has restarted more than 3 times in 30 minutes.
          runbook: docs/operating/recovery.md#if-the-processes-exit-or-restart
      # A restart can change the leader several times, so each node that has restarted raises the limit.
      - alert: RaftLeaderChangesOften
        expr: |
          increase(raft_leader_changes_total[15m]) > 5
          unless increase(raft_leader_changes_total[15m]) <= on (job) group_left ()
            (5 + 5 * count by (job) (group by (job, instance) (raft_uptime_seconds < 15 * 60)))
        labels: {severity: warning}
        annotations:
          summary: The leader changed more than 5 times in 15 minutes, beyond 5 changes for each restarted node.
          runbook: docs/operating/troubleshooting.md#there-is-no-leader
      - alert: RaftStateMachineThrows
        expr: increase(raft_thrown_entries_total[15m]) > 0 or increase(raft_host_thrown_entries_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: The state machine has thrown at a command or in its timers; the leader's log has the stack.
          runbook: docs/operating/recovery.md#poison-commands
      - alert: RaftBootstrapIncomplete
        expr: raft:problem{kind="bootstrap_incomplete"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: An initial voter has not taken part since the bootstrap; start or remove it.
          runbook: CHANGELOG.md#bootstraps-of-older-releases
      - alert: RaftCannotVote
        expr: raft:problem{kind="cannot_vote"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node or one of its followers has lost data and has not caught up; run balsa doctor.
          runbook: docs/operating/recovery.md#corrupt-files
      - alert: RaftStoreCorrupt
        expr: raft:problem{kind="store_corrupt"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The node has corrupt data that no snapshot has replaced yet; check its disk.
          runbook: docs/operating/recovery.md#corrupt-files
      - alert: RaftDiskStalls
        expr: |
          raft_oldest_write_seconds > 1 or raft_host_oldest_write_seconds > 1
          or ignoring (kind) raft:problem{kind="disk_stalled"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Log writes stay pending for more than a second; check the disk.
          runbook: docs/operating/troubleshooting.md#problems
      - alert: RaftTaskFailing
        expr: raft:problem{kind="task_failing"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Snapshots, certificate renewal, an event log or the leader's job keep failing; the node's health has the reason.
          runbook: docs/operating/troubleshooting.md#failing-tasks
      - alert: RaftHeapLow
        expr: raft:problem{kind="heap_low"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The coordination state takes more than a quarter of the heap; delete keys or raise the heap.
          runbook: docs/reference/limits.md#heap
      # Versions differ during a rolling deployment.
      - alert: RaftVersionsDiffer
        expr: raft:problem{kind="versions_differ"}
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Members differ in their SQLite or results versions; finish the deployment or roll it back.
          runbook: docs/operating/application.md#changing-results
      # A batch job has many entries in flight, so these two rules compare the backlog with a minute's throughput.
      # Here and below, a gauge keeps its last value for 2 minutes, so that a failed scrape does not restart the wait.
      - alert: RaftFollowerLags
        expr: |
          (last_over_time(raft_peer_lag_entries[2m]) > 10000)
          > ignoring (peer) group_left 60 * rate(raft_committed_entries_total[5m])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A follower is more than 10,000 entries and a minute behind.
          runbook: docs/operating/troubleshooting.md#problems
      - alert: RaftStateMachineLags
        expr: (last_over_time(raft_entries_to_apply[2m]) > 10000) > 60 * rate(raft_applied_entries_total[5m])
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 10,000 committed entries, and more than a minute's work, are not applied.
          runbook: docs/operating/troubleshooting.md#problems
      - alert: RaftApplyLagHigh
        expr: last_over_time(raft_apply_lag_seconds[2m]) > 2 or last_over_time(raft_host_apply_lag_seconds[2m]) > 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A state machine is more than 2 seconds behind, so reads on this node are slow or stale.
          runbook: docs/operating/troubleshooting.md#problems
      # The other reasons are failed commands, mistakes of the caller, and leadership transfers. A refusal stays in the window for 5
      # minutes, so the rule fires once refusals have gone on for more than 15.
      - alert: RaftRefuses
        expr: rate(raft_refused_total{reason=~"OVERLOADED|DISK_FULL|TIMED_OUT"}[5m]) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "The node keeps refusing requests as {{ $labels.reason }}."
          runbook: docs/operating/troubleshooting.md#requests-fail
      # A batch job fills the queue on purpose. Only its duration tells it from a lack of capacity.
      - alert: RaftQueueDelayHigh
        expr: last_over_time(raft_queue_delay_seconds[2m]) > 2 or last_over_time(raft_host_queue_delay_seconds[2m]) > 2
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Commands wait more than 2 seconds to be appended; reduce the load, or set maxQueueDelay.
          runbook: docs/operating/overload.md#limit-the-wait
      # A leader that sheds load keeps its queue delay short.
      - alert: RaftOverloaded
        expr: raft:problem{kind="overloaded"}
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Commands arrive faster than the group can take them; reduce the load, or make the state machine faster.
          runbook: docs/operating/overload.md#limit-the-wait
      # These two rules leave out the problems that another rule covers, and those that an operator or the membership policy intends.
      # They wait long, because some peer is silent or behind throughout a rolling restart.
      - alert: RaftProblem
        expr: |
          raft:problem{kind!~"no_leader|stopped|contradicted|awaits_bootstrap|disk_full|disk_stalled|diverged|replicas_differ|bootstrap_incomplete|cannot_vote|task_failing|heap_low|store_corrupt|versions_differ|overloaded|command_skipped|policy_paused|policy_pending|awaits_verdict|stuck"}
          and last_over_time(raft_problem[5m]) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The node reports {{ $labels.kind }}; run balsa doctor."
          runbook: docs/operating/troubleshooting.md#problems
      - alert: RaftHostProblem
        expr: |
          raft:problem{kind!~"no_leader|stopped|contradicted|awaits_bootstrap|disk_full|disk_stalled|diverged|replicas_differ|bootstrap_incomplete|cannot_vote|task_failing|heap_low|store_corrupt|versions_differ|overloaded|command_skipped|policy_paused|policy_pending|awaits_verdict|stuck"}
          and last_over_time(raft_host_problem[5m]) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A group on the host reports {{ $labels.kind }}; run balsa group list --problems."
          runbook: docs/operating/troubleshooting.md#problems
