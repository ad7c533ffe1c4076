groups:
  - name: raft
    rules:
      # Covers every job that has reported Raft metrics within a day.
      - alert: RaftServerDown
        expr: up == 0 and on (job) last_over_time(raft_uptime_seconds[1d])
        for: 1m
        annotations:
          summary: Prometheus cannot scrape the node.
      # Per node, so that one cluster's leader cannot hide another cluster's outage.
      - alert: RaftNoLeader
        expr: raft_has_leader == 0
        for: 30s
        annotations:
          summary: The node knows no leader.
      - alert: RaftAwaitsBootstrap
        expr: raft_problem{kind="awaits_bootstrap"} == 1
        for: 1m
        annotations:
          summary: The node is empty and no leader has reached it. Unless the cluster is new, data was lost; run balsa doctor.
      - alert: RaftBootstrapIncomplete
        expr: raft_problem{kind="bootstrap_incomplete"} == 1
        for: 1m
        annotations:
          summary: An initial voter has not taken part since the bootstrap; start or remove it.
      - alert: RaftCannotVote
        expr: raft_problem{kind="cannot_vote"} == 1
        for: 5m
        annotations:
          summary: The node or one of its followers has lost data and has not caught up; run balsa doctor.
      - alert: RaftTaskFailing
        expr: raft_problem{kind="task_failing"} == 1
        for: 5m
        annotations:
          summary: Snapshots, certificate renewal or an event log keep failing; the node's health has the reason.
      - alert: RaftHeapLow
        expr: raft_problem{kind="heap_low"} == 1
        for: 1m
        annotations:
          summary: The coordination state takes more than a quarter of the heap; delete keys or raise the heap.
      - alert: RaftStoreCorrupt
        expr: raft_problem{kind="store_corrupt"} == 1
        for: 5m
        annotations:
          summary: The node has corrupt data that no snapshot has replaced yet; check its disk.
      - alert: RaftQuarantined
        expr: raft_quarantined == 1
        annotations:
          summary: The state machine has diverged from the majority.
      - alert: RaftReplicasDiffer
        expr: raft_first_differing_index > 0 or raft_host_first_differing_index > 0
        annotations:
          summary: 'Results differ from index {{ $value | printf "%.0f" }} on, and no majority agrees; run balsa doctor.'
      # Versions differ during a rolling deployment.
      - alert: RaftVersionsDiffer
        expr: raft_problem{kind="versions_differ"} == 1 or raft_host_problem{kind="versions_differ"} == 1
        for: 1h
        annotations:
          summary: Members differ in their SQLite or results versions; finish the deployment or roll it back.
      - alert: RaftLeaderChangesOften
        expr: increase(raft_leader_changes_total[15m]) > 5
        annotations:
          summary: The leader changed more than 5 times in 15 minutes.
      - alert: RaftFollowerLags
        expr: raft_peer_lag_entries > 10000
        for: 5m
        annotations:
          summary: A follower is more than 10,000 entries behind.
      - alert: RaftStateMachineLags
        expr: raft_entries_to_apply > 10000
        for: 1m
        annotations:
          summary: More than 10,000 committed entries are not applied.
      - alert: RaftApplyLagHigh
        expr: raft_apply_lag_seconds > 2 or raft_host_apply_lag_seconds > 2
        for: 1m
        annotations:
          summary: A state machine is more than 2 seconds behind, so reads on this node are slow or stale.
      - alert: RaftQueueDelayHigh
        expr: raft_queue_delay_seconds > 2 or raft_host_queue_delay_seconds > 2
        for: 1m
        annotations:
          summary: Commands wait more than 2 seconds to be appended; reduce the load, or set maxQueueDelay.
      # A leader that sheds load keeps its queue delay short.
      - alert: RaftOverloaded
        expr: raft_problem{kind="overloaded"} == 1
        for: 1m
        annotations:
          summary: Commands arrive faster than the group can take them; reduce the load, or make the state machine faster.
      - alert: RaftDiskStalls
        expr: raft_oldest_write_seconds > 1
        annotations:
          summary: A log write has been pending for more than a second.
      - alert: RaftRefuses
        expr: rate(raft_refused_total[5m]) > 0
        for: 5m
        annotations:
          summary: The node keeps refusing requests.
      # Leaves out the problems that another rule covers, and those that an operator or the membership policy intends.
      - alert: RaftProblem
        expr: raft_problem{kind!~"awaits_bootstrap|bootstrap_incomplete|cannot_vote|task_failing|heap_low|store_corrupt|diverged|replicas_differ|versions_differ|overloaded|no_leader|disk_stalled|command_skipped|policy_paused|policy_pending"} == 1
        for: 5m
        annotations:
          summary: "The node reports {{ $labels.kind }}; run balsa doctor."
      - alert: RaftHostDown
        expr: up == 0 and on (job) last_over_time(raft_host_groups[1d])
        for: 1m
        annotations:
          summary: Prometheus cannot scrape the multi-group host.
      - alert: RaftHostProblem
        expr: raft_host_problem{kind!~"replicas_differ|versions_differ|command_skipped"} == 1
        for: 1m
        annotations:
          summary: "A group on the host reports {{ $labels.kind }}; run balsa group list --problems."
