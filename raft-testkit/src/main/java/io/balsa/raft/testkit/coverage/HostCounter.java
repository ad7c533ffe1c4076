package io.balsa.raft.testkit.coverage;

/** The events that runs of multi-group hosts count, with floors for {@value Counter#SEEDS} seeds. */
public enum HostCounter implements Floor {
    /** One for each seed. */
    RUNS("host runs", 1),
    /** A client received the result of a session command. */
    SESSION_COMMANDS("session commands acknowledged", 40_000),
    /** A client died while it waited for a result. */
    CLIENTS_KILLED_IN_FLIGHT("clients killed with requests in flight", 800),
    /** The sessions of dead clients reached a group's session limit. */
    SESSION_QUOTAS("session quotas filled by dead clients", 30),
    /** The unacknowledged results of dead clients reached a group's limit. */
    RESULT_QUOTAS("result quotas filled by dead clients", 120),
    /** Clients with short deadlines switched away from a leader that had stopped replying. */
    SILENT_HOSTS("silent leaders left by impatient clients", 200),
    /** All groups were restored from backups under running clients. */
    RESTORES("restores under running clients", 150),
    /** All groups were bootstrapped again under running clients. */
    NEW_BOOTSTRAPS("new bootstraps under running clients", 40),
    /** A minority of the hosts was stopped after all groups had recovered from the faults (L8). */
    MINORITY_STOPS("minorities stopped after settling", 1_000),
    /**
     * A minority of the hosts was stopped as soon as all reported clean health, before the groups had fully recovered
     * (L9).
     */
    EARLY_MINORITY_STOPS("minorities stopped on clean health, before settling", 800),
    /** An idle replica became quiescent: it stopped its heartbeat and election timers. */
    QUIESCED("replicas quiesced", 20_000),
    /** A quiescent replica restarted its timers. */
    RESUMED("replicas resumed", 20_000),
    /** A replica got its turn to campaign. Each host limits how many of its replicas campaign at once. */
    ELECTION_TURNS("election turns", 10_000),
    /** A quiescent group replaced its leader without any request. */
    IDLE_FAILOVERS("failovers without client traffic", 1_000),
    /** A group woke after several election timeouts and kept its leader. */
    CALM_WAKE_UPS("wake-ups that kept the leader", 1_000),
    /** A replica lengthened its heartbeat interval, because its host had many active replicas. */
    CROWDED("replicas on a crowded host", 10_000),
    /** A leader on a crowded host skipped a round of heartbeats, because its followers had acknowledged new entries. */
    SKIPPED_ROUNDS("heartbeat rounds skipped", 5_000),
    /** Leaders skipped heartbeats under a steady load, until the load stopped, the links filled, a disk slowed or faults began. */
    SKIPPING_INTERRUPTED("steady loads interrupted", 150),
    /** A host's consensus workers fell behind, and all groups kept their leaders. */
    BACKLOGS("backlogs that kept the leaders", 300),
    /** A replica failed on a live host. */
    REPLICAS_FAILED("replicas failed", 500),
    /** The log thread was blocked in a sync. */
    DISK_STALLS("shared disks stalled", 300),
    /** An apply thread was blocked. */
    APPLY_STALLS("state machines blocked", 300),
    /** A host lost power in a disk operation. */
    POWER_CUTS("power cuts", 500),
    /** A new replica's sync also made a later one durable. */
    BATCHED_CREATIONS("creations that shared a sync", 500),
    /** A host lost power while several new replicas waited for one sync. */
    INTERRUPTED_CREATIONS("batched creations cut by a power loss", 50),
    /** A restart finished the interrupted deletion of a replica. */
    DELETIONS_RESUMED("deletions finished after a crash", 50),
    /** A deleted replica came back with a new store. */
    REJOINS("replicas deleted and rejoined", 500),
    /** A replica was deleted as soon as its removal was reported to the operator. */
    PROMPT_DELETIONS("replicas deleted right after their removal", 50),
    /** A replica that was down during its removal learned of it later, and became quiescent. */
    MISSED_REMOVALS("replicas that missed their removal", 50),
    /** A host refused to delete an empty replica, because the replica was already a member of its group. */
    JOINERS_KEPT("deletions of a joining member refused", 50),
    /** A group dropped the entries that it normally keeps behind its snapshot, so that the shared log could shrink. */
    COMPACTIONS("compactions for the shared log", 10_000),
    /** A replica started without entries that it once had. */
    REPAIRS("replicas that lost entries to corruption", 40),
    /** A leader served a read from its lease. */
    LEASE_READS("lease reads", 500),
    /** A lease read was served, although the core had got no read since it began. */
    LEASE_READS_WITHOUT_CORE("reads: lease ok without the core", 30_000),
    /** A leader paused inside a duty cycle, after it had sent a message with a higher commit index. */
    PAUSES_AFTER_COMMITS("pauses after sending a commit index", 200),
    /** A leader paused inside a duty cycle, after it had sent TimeoutNow. */
    PAUSES_AFTER_TIMEOUT_NOW("pauses after sending TimeoutNow", 250),
    /** A query ran on a view. */
    QUERIES_ON_VIEWS("views: queries", 50_000),
    /** A query ran on a view again, so the node had discarded an answer. */
    ANSWERS_DISCARDED("views: answers discarded", 4_000),
    /** A snapshot was restored while a query ran on a view. */
    RESTORES_DURING_QUERIES("views: restores during a query", 800),
    /** A database was cleared while a query ran on a view. */
    CLEARS_DURING_QUERIES("views: clears during a query", 20),
    /** The application level changed while a query ran on a view. */
    LEVEL_CHANGES_DURING_QUERIES("views: level changes during a query", 400),
    /** A slow query was refused, because its node stopped meanwhile. */
    STOPS_DURING_QUERIES("views: stops during a query", 8),
    /** A replica continued from its database. */
    DATABASES_RESUMED("databases resumed", 3_000),
    /** A database was compared with a full replay. */
    DATABASES_COMPARED("databases compared with a replay", 10_000),
    /** A crash lost a database's latest transactions. */
    DATABASE_TAILS_LOST("database tails lost", 2_000),
    /** A database was deleted, or rebuilt on request. */
    DATABASES_DISCARDED("databases deleted or rebuilt", 40),
    /** A host lost power in a transaction or a restore. */
    CRASHES_IN_DATABASES("power cuts in a database", 30),
    /** A listener was notified that its replica had become leader. */
    LEADERSHIPS_GAINED("leaderships gained", 10_000),
    /** A listener was notified that its running replica had lost leadership. */
    LEADERSHIPS_LOST("leaderships lost", 2_000),
    /** A listener was notified of lost leadership after its replica had stopped. */
    LOSSES_AFTER_STOP("leaderships lost by a stopped replica", 400),
    /** A listener waited at least half an election timeout for a thread. */
    LATE_LISTENER_CALLS("late listener calls", 1_000),
    /** A leader was replaced before it had committed its last commands. */
    COMMANDS_INHERITED("failovers with uncommitted commands", 150),
    /** A later leader overwrote an entry that activates a feature level. */
    ACTIVATIONS_OVERWRITTEN("activations overwritten", 150),
    /** A quiescent group woke up for a deadline. */
    QUIESCENT_DEADLINES("deadlines of quiescent groups", 30),
    /** A leader paused between reading its clock and taking its batch, and a command arrived meanwhile. */
    PAUSES_IN_CYCLES("pauses inside duty cycles", 30),
    /** A stopped host lost a sector of its log. */
    SECTORS_LOST("log sectors lost", 80),
    /** A bit was flipped in the snapshot of an idle leader. */
    SNAPSHOTS_CORRUPTED("idle snapshots corrupted", 150),
    /** An idle replica replaced the snapshot that its scrubber found corrupt. */
    SNAPSHOTS_SCRUBBED("snapshots replaced after scrubbing", 30),
    /** A replica received a snapshot large enough to count against the host's limit on concurrent transfers. */
    LARGE_SNAPSHOTS("large snapshots received", 200),
    /** A host found a link congested, and held entries back in the queue that its groups share. */
    ENTRIES_HELD_BACK("checks that found a link congested", 50_000),
    /** A group committed promptly while another congested its links. */
    CONGESTED_WRITES("prompt writes on congested links", 200),
    /** A host or replica failed while its host-level liveness and quiescence messages were in flight. */
    FAILURES_BEFORE_SIGNALS("failures before the signals arrived", 150),
    /** A host or replica failed and restarted while its liveness and quiescence messages were in flight. */
    RESTARTS_BEFORE_SIGNALS("restarts before the signals arrived", 60),
    /** A watch that was parked on a quiescent group saw a change. */
    WATCHES_WOKEN("watches woken", 2_000),
    /** A group filled its links, and all groups kept their leaders and quiesced again. */
    FULL_LINKS("full links", 60),
    /** A group kept serving although its leader or all its replicas were too slow for the load. */
    OVERLOADS("overloads served", 60),
    /** A host lost its disk just after its groups were created. */
    WIPES_IN_BOOTSTRAP("wipes during a bootstrap", 100),
    /** Two of a group's three hosts were wiped, so that only the third had the whole log. */
    MAJORITIES_WIPED("majorities wiped", 300),
    /** The second host was wiped when the first had copied a part of the log. */
    WIPES_DURING_COPIES("wipes during a copy", 100),
    /** The only host that kept its disk still had all committed entries in the end. */
    LAST_COPIES_KEPT("last copies kept by a host", 200),
    /** A replica whose host had returned to an earlier image stored the start of a repair. */
    ROLLBACKS_NOTICED("rollbacks noticed by a replica", 200),
    /** A rolled-back replica knew of its loss before any leader had reached it, because its database was ahead of the log. */
    ROLLBACKS_BEHIND_DATABASES("rollbacks of a replica's log behind its database", 10),
    /** Two hosts were rolled back, and the third kept its entries across restarts. */
    CONTRADICTIONS_KEPT("contradictions kept by a host", 60),
    /** A peer was reported gone after it had restarted. */
    LATE_DEATH_REPORTS("deaths reported after the restart", 30);

    private final String label;
    private final long floor;

    HostCounter(String label, long floor) {
        this.label = label;
        this.floor = floor;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public long floorFor(long seeds) {
        return seeds < 100 ? 0 : floor * seeds / Counter.SEEDS;
    }
}
