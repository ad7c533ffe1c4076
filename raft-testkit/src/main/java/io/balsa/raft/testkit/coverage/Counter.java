package io.balsa.raft.testkit.coverage;

import java.util.Locale;

/**
 * The events that a sweep counts, each with its floor: its minimum for {@value #SEEDS} seeds. Sweeps print the names
 * and labels, so those must not change.
 *
 * <p>Only actual effects in the nodes, storage and network count. A planned fault that had no effect is not counted.
 * {@link CoverageWatch} derives most counters, and the simulator counts the rest itself.
 */
public enum Counter {
    /** A server became leader. */
    ELECTIONS_WON("elections won", 5_000),
    /** A candidacy ended without a win. */
    ELECTIONS_LOST("elections lost", 2_000),
    /** In a term without a leader, a voter refused because it had voted for another candidate. */
    SPLIT_VOTES("split votes", 500),
    /** A leader was elected while its predecessor had uncommitted commands. */
    LEADER_CHANGES_IN_FLIGHT("leader changes while proposals in flight", 2_000),
    /** A leader stepped down in its own term because it lost contact with a majority. */
    CHECK_QUORUM_STEP_DOWNS("leader stepped down by check-quorum", 300),
    /** A pre-vote was refused only because the leader was alive. */
    PRE_VOTES_REFUSED_LEADER_ALIVE("pre-vote rejected because leader alive", 300),
    /** A pre-vote was refused because the candidate's log was behind. */
    PRE_VOTES_REFUSED_LOG_BEHIND("pre-vote rejected because log behind", 300),
    /** A follower truncated conflicting entries. */
    TRUNCATIONS("followers truncated conflicting suffix", 1_000),
    /** A follower truncated ten or more entries at once. */
    LONG_TRUNCATIONS("followers truncated conflicting suffix, >= 10", 50),
    /** A truncation reverted to the previous membership (section 4.1). */
    TRUNCATIONS_OF_MEMBERSHIP("truncation that removed a config entry", 50),
    /** An entry of an earlier term was committed along with one of the leader's own term. */
    COMMITTED_INDIRECTLY("entries of previous term committed indirectly", 1_000),
    /** An entry that was durable on a majority was overwritten. */
    FIGURE_8("Figure-8 situation", 10),

    /** A local snapshot became durable. */
    SNAPSHOTS_TAKEN("snapshots taken", 2_000),
    /** A leader sent the last chunk of a snapshot. */
    SNAPSHOTS_SENT("snapshots sent", 500),
    /** A snapshot replaced a log. */
    SNAPSHOTS_INSTALLED("snapshots installed", 500),
    /**
     * A snapshot chunk was stale: the receiver had already committed the entries that it covers, or was in a later
     * term.
     */
    SNAPSHOTS_STALE("snapshot install rejected as stale", 50),
    /** The current leader's snapshot chunk arrived after the receiver had acknowledged entries beyond that snapshot. */
    SNAPSHOTS_BEHIND_TAIL("snapshot chunk behind the acknowledged tail", 2_000),
    /**
     * Like {@link #SNAPSHOTS_BEHIND_TAIL}, but the snapshot ended above the receiver's commit index. The receiver then
     * keeps its later entries only because its log has the snapshot's last entry.
     */
    SNAPSHOTS_INSIDE_TAIL("snapshot chunk inside the uncommitted, acked tail", 200),
    /** A snapshot transfer resumed, using data that was received from another leader or before a crash. */
    SNAPSHOTS_RESUMED("snapshot interrupted and resumed", 50),
    /** A snapshot was received by a server whose log extended beyond it. */
    SNAPSHOTS_ON_LONGER_LOG("snapshot install on a node with a longer log", 20),
    /** A snapshot was received by a server whose log conflicted with the committed log. */
    SNAPSHOTS_ON_CONFLICTING_LOG("snapshot install with conflicting log", 20),
    /** A snapshot was received by a server whose log had an uncommitted membership. */
    SNAPSHOTS_ON_MEMBERSHIP("snapshot install with uncommitted config entry", 10),

    /** A membership change was committed without a joint phase, and did more than record a store id. */
    SIMPLE_CHANGES("simple config changes committed", 500),
    /** A joint membership was committed. */
    JOINT_ENTERED("joint entered", 300),
    /** The membership after a joint one was committed. */
    JOINT_LEFT("joint left", 300),
    /** A joint phase was ended by a different leader than the one that began it. */
    JOINT_SURVIVED("joint survived leader change", 50),
    /** An operator repeated a change, and it succeeded. */
    CHANGES_REPEATED("changes repeated", 200),
    /**
     * An operator withdrew the addition of a voter, by removing that server or changing its address while it was still
     * a learner.
     */
    CHANGES_WITHDRAWN("changes withdrawn", 20),
    /** A server was added again within a second of the request to remove it. */
    MEMBERS_ADDED_AGAIN("members added again", 5),
    /** An operator removed a voter while an earlier change was still waiting for a new server to catch up. */
    CHANGES_PASSED("changes that passed a waiting one", 10),
    /** A committed membership promoted a learner. */
    LEARNERS_PROMOTED("learner promoted", 100),
    /** A committed membership demoted a voter. */
    VOTERS_DEMOTED("voter demoted", 50),
    /** A leader committed its own removal or demotion. */
    LEADERS_REMOVED("leader removed itself", 50),
    /** A removed server requested votes or pre-votes. */
    REMOVED_SHOUTED("removed node kept shouting", 50),
    /** A member got a heartbeat from a leader that is not in its membership. Counted once per term. */
    LEADERS_UNKNOWN_TO_MEMBER("member met a leader outside its membership", 70),
    /** A joining node got a heartbeat from a leader that is not among the members that it was configured to contact. */
    LEADERS_UNKNOWN_TO_JOINER("joiner met a leader outside its seeds", 200),

    /** A server restarted. */
    RESTARTS("restarts", 3_000),
    /** A restart truncated a torn tail. */
    RESTARTS_TORN_TAIL("restarts with torn tail truncated", 300),
    /** A restart lost entries that were written but not synced. */
    RESTARTS_LOST_SUFFIX("restarts with lost un-synced suffix", 500),
    /** A partly written term-and-vote file was found. */
    RESTARTS_HALF_METADATA("restarts with half-written metadata file", 100),
    /** A crash came between the hard state and the entries of one batch. */
    CRASHES_BETWEEN_WRITES("crash between log write and metadata write", 100),
    /** A crash came after a snapshot was durable and before the log was compacted. */
    CRASHES_BEFORE_LOG_TRUNCATION("crash between snapshot rename and log truncation", 50),
    /** A sync failed, and the node stopped. */
    SYNC_FAILURES("fsync EIO => fail-stop", 50),
    /**
     * The sync that publishes a received snapshot failed. The node stopped at once, without waiting for an append to
     * fail.
     */
    RECEPTION_SYNC_FAILURES("fsync EIO of a received snapshot => fail-stop", 100),
    /** The disk was full, and the node resumed by itself once space was free. */
    DISK_FULL_RECOVERED("ENOSPC recovered", 50),
    /** A leader refused a command while a majority of the disks was full, and reads went on. */
    REFUSED_FOR_FULL_QUORUM("refused for a full quorum", 10),
    /** Corrupt bytes were detected. */
    BIT_ROT_DETECTED("bit rot detected", 50),
    /**
     * A corrupt record was followed by synced ones. The server either refused to start, or truncated the log and
     * recorded where it had ended.
     */
    CRC_FAILURES_REFUSED("CRC failure in the middle of the log refused", 20),
    /** A leader restored the entries lost to corruption, and the server votes again. */
    LOGS_MENDED("corrupt logs repaired by a leader", 20),
    /** The newest snapshot was corrupt, and a leader sent a replacement and the later entries. */
    SNAPSHOTS_MENDED("corrupt snapshots repaired by a leader", 5),
    /** A server restarted before its repair was complete. */
    MENDING_INTERRUPTED("restarts during a repair", 5),

    /** A message was dropped at random or by a cut link. */
    MESSAGES_DROPPED("messages dropped", 100_000),
    /** A message arrived again. */
    MESSAGES_DUPLICATED("messages duplicated", 50_000),
    /** A message arrived after one that was sent later. */
    MESSAGES_REORDERED("messages reordered", 50_000),
    /** A message arrived at a server in a later term. */
    MESSAGES_A_TERM_LATE("messages delivered >= 1 term late", 5_000),
    /** A message arrived at a server that was two or more terms ahead. */
    MESSAGES_TERMS_LATE("messages delivered >= 2 terms late", 500),
    /** A heartbeat arrived an election timeout or more after the newest round of its term. */
    HEARTBEATS_OUTDATED("outdated heartbeats", 100),
    /** A link let messages through in one direction and stopped some in the other. */
    ONE_WAY_PARTITIONS("one-way partitions", 100),
    /** The network was partitioned into two halves that share one server. */
    BRIDGES("bridge", 100),
    /** The network was partitioned so that every server reaches a different majority. */
    RINGS("majorities ring", 100),
    /** A leader could neither send nor receive. */
    LEADERS_ISOLATED("leader isolated alone", 100),

    /** A follower received a true report that its leader's process was gone. */
    LEADERS_GONE("leader reported gone", 2_000),
    /** A follower received a false report that its leader's process was gone. */
    LEADERS_FALSELY_GONE("leader falsely reported gone", 5_000),

    /** A leader paused for longer than an election timeout. */
    LEADER_PAUSES("pauses longer than an election timeout of a leader", 200),
    /** A server paused until all its timers had expired. */
    LATE_TIMERS("burst of late timers", 200),

    /** A leader served a read. */
    READS_BY_INDEX("reads: ReadIndex ok", 10_000),
    /** A leader served a read from its lease. */
    READS_BY_LEASE("reads: lease ok", 5_000),
    /** A follower served a read. */
    READS_BY_FOLLOWERS("reads: follower read ok", 2_000),
    /** A leader held a read until it had committed an entry of its own term. */
    READS_BEFORE_OWN_COMMIT("reads: refused, no own-term commit yet", 200),
    /** A client retried a read under a new leader. */
    READS_RETRIED("reads: retried after leader change", 200),
    /** A query threw, and the client got its exception. */
    QUERIES_THROWN("reads: query threw", 10_000),
    /** A lease read was served, although the core had got no read since it began. */
    LEASE_READS_WITHOUT_CORE("reads: lease ok without the core", 30_000),
    /** A leader paused inside a duty cycle, after it had sent a message with a higher commit index. */
    PAUSES_AFTER_COMMITS("pauses after sending a commit index", 300),
    /** A leader paused inside a duty cycle, after it had sent TimeoutNow. */
    PAUSES_AFTER_TIMEOUT_NOW("pauses after sending TimeoutNow", 150),
    /** A query ran on a view. */
    QUERIES_ON_VIEWS("views: queries", 100_000),
    /** A query ran on a view again, so the node had discarded an answer. */
    ANSWERS_DISCARDED("views: answers discarded", 1_000),
    /** A snapshot was restored while a query ran on a view. */
    RESTORES_DURING_QUERIES("views: restores during a query", 200),
    /** A database was cleared while a query ran on a view. */
    CLEARS_DURING_QUERIES("views: clears during a query", 15),
    /** The application level changed while a query ran on a view. */
    LEVEL_CHANGES_DURING_QUERIES("views: level changes during a query", 60),
    /** A slow query was refused, because its node was quarantined meanwhile. */
    QUARANTINES_DURING_QUERIES("views: quarantines during a query", 10),
    /** A slow query was refused, because its node stopped meanwhile. */
    STOPS_DURING_QUERIES("views: stops during a query", 100),

    /** An operation was acknowledged. */
    OPERATIONS_OK("client ops ok", 100_000),
    /** An operation's outcome was unknown. */
    OPERATIONS_UNKNOWN("client ops unknown", 1_000),
    /** An operation was reported as not applied. */
    OPERATIONS_FAILED("client ops definitely failed", 1_000),
    /** A compare-and-set succeeded. */
    CAS_SUCCEEDED("CAS success", 1_000),
    /** A compare-and-set found a different value. */
    CAS_FAILED("CAS failure", 1_000),
    /** A duplicate command was not applied again. */
    DUPLICATES_SUPPRESSED("session duplicates suppressed", 200),
    /** A follower forwarded a proposal and received the leader's reply. */
    PROPOSALS_FORWARDED("proposals forwarded and answered", 20_000),
    /** A follower forwarded a proposal again, after a leader had refused it. */
    PROPOSALS_RESENT("refused proposals forwarded again", 50),
    /** A leadership transfer succeeded. */
    TRANSFERS("leadership transfers ok", 200),
    /** A leadership transfer did not complete in time. */
    TRANSFERS_ABORTED("leadership transfers aborted", 50),

    /** A node with data from another cluster of the same name was refused, and kept its data. */
    FOREIGN_HISTORIES_REFUSED("foreign histories refused", 100),
    /** A server lost its disk before a membership entry was committed. */
    WIPES_IN_BOOTSTRAP("wipes during a bootstrap", 40),
    /** A majority lost its disks, and did not bootstrap over the survivor's data. */
    SECOND_BOOTSTRAPS_REFUSED("second bootstraps refused", 20),
    /** Disks were wiped and partly copied until only one intact copy was left, and that copy survived. */
    LAST_COPIES_KEPT("last copies kept", 100),
    /** A server whose disk had returned to an earlier image stored the start of a repair. */
    ROLLBACKS_NOTICED("rollbacks noticed", 100),
    /** A disk returned to an image with entries that a later leader had replaced. */
    ROLLBACKS_TO_CONFLICTS("rollbacks to a conflicting tail", 40),
    /** A rolled-back server knew of its loss before any leader had reached it, because its database was ahead of the log. */
    ROLLBACKS_BEHIND_DATABASES("rollbacks of a log behind its database", 3),
    /** A server restarted during the repair of a rollback. */
    ROLLBACK_REPAIRS_RESUMED("restarts during the repair of a rollback", 40),
    /** A majority was rolled back, and the third server kept its entries across restarts. */
    CONTRADICTIONS_KEPT("contradictions kept", 50),
    /** A membership change succeeded after it had waited for its new voter, and another change had passed it. */
    PASSED_CHANGES_COMPLETED("passed changes completed", 100),
    /** A learner was promoted only after a restore that took seconds. */
    RESTORES_AWAITED("restores awaited", 50),
    /** A rolling upgrade ended with all nodes at the new levels. */
    LEVELS_ACTIVATED("feature levels activated", 50),
    /** A command was refused because the application level that it needs was not active. */
    EARLY_COMMANDS_REFUSED("early commands refused", 50),
    /** A command that needs a new application level was acknowledged. */
    NEW_COMMANDS_APPLIED("commands of a new level applied", 50),

    /** A durable state machine continued from the applied index in its database. */
    DATABASES_RESUMED("databases resumed at startup", 500),
    /**
     * A database was ahead of a corrupt log. The node used it only after the repaired log had confirmed its applied
     * index.
     */
    DATABASES_HELD("databases resumed after a log repair", 10),
    /** A crash lost a database's latest committed transactions, whether or not the log lost entries. */
    DATABASE_TAILS_LOST("databases that lost transactions", 300),
    /**
     * A database was refused and left unchanged: it belonged to another store, was ahead of the log, or conflicted with
     * it.
     */
    DATABASES_REFUSED("mismatched databases refused", 50),
    /** A database reported corruption when it was opened. */
    CORRUPTION_AT_OPEN("corrupt databases found at startup", 5),
    /** A database reported corruption from a command or a commit. */
    CORRUPTION_IN_TRANSACTIONS("corrupt databases found by a transaction", 30),
    /** A snapshot failed the database's check. */
    CORRUPTION_IN_CHECKS("corrupt databases found by a snapshot", 30),
    /** A query on a view found its database corrupt. */
    CORRUPTION_IN_QUERIES("views: corruption found by a query", 20),
    /** A database refused to be restored from a snapshot. */
    SNAPSHOTS_REJECTED("corrupt snapshots rejected", 20),
    /** A database was restored from the replacement of a snapshot that it had rejected. */
    SNAPSHOTS_REPLACED("rejected snapshots replaced", 10),
    /** A divergence survived restarts, and a rebuild removed it. */
    DATABASES_QUARANTINED("diverged databases rebuilt", 20),
    /** After builds with different results had been mixed, a real divergence was found. */
    DIVERGENCES_AFTER_DEPLOYMENTS("divergences found after deployments", 20),
    /** A session's retry got the failure of an earlier attempt. */
    FAILURES_REPEATED("failed commands retried", 100),
    /** A crash came after entries were applied to a database and before their transaction committed. */
    CRASHES_IN_TRANSACTION("crash in a database transaction", 50),
    /** A crash in a restore left the database with its old data and Raft records. */
    CRASHES_BEFORE_RESTORE("crash in a restore: nothing changed yet", 50),
    /** A crash in a restore left the database with its old data and no Raft records. */
    CRASHES_WITHOUT_RECORDS("crash in a restore: records dropped", 50),
    /** A crash in a restore left the database with its new data, but without the new Raft records. */
    CRASHES_WITH_RESTORED_DATA("crash in a restore: data replaced", 50),
    /** A crash came after a restore had stored the new data and Raft records, and before the node continued. */
    CRASHES_AFTER_RESTORE("crash in a restore: records committed", 50),
    /** One call applied several commands. */
    BATCHES_APPLIED("batches applied", 1_000),
    /** A state machine produced the files of a snapshot. */
    FILE_SETS_CAPTURED("file sets captured", 1_000),
    /** A state machine was restored from the files of a snapshot. */
    FILE_SETS_RESTORED("file sets restored", 200),
    /** A restore hard-linked a stored file. */
    FILES_LINKED("snapshot files restored by link", 200),
    /** A snapshot transfer skipped files that the receiver already had. */
    FILES_SKIPPED("snapshot transfers that skipped files", 30),
    /** The proposer's own node refused a command. */
    INVALID_REFUSED("invalid commands refused locally", 1_000),
    /** The leader refused a command that a follower had accepted. */
    INVALID_FORWARDED("invalid commands refused after forwarding", 100),
    /** A state machine expired a timer. */
    TIMERS_EXPIRED("timers expired", 10_000),
    /** A server paused between reading its clock and taking its batch, and a command arrived meanwhile. */
    PAUSES_IN_CYCLES("pauses inside duty cycles", 500),
    /** A node refused a client's time entry. */
    FORGED_TIME_REFUSED("time entries of clients refused", 200),
    /** A cluster whose servers had lacked the level of log time activated it. */
    TIME_ACTIVATED("log time activated after an upgrade", 30),
    /** A deadline passed on time without client traffic. */
    IDLE_DEADLINES("deadlines passed in an idle cluster", 60),
    /** A deadline passed without client traffic, although the leader changed every few seconds. */
    DEADLINES_ACROSS_ELECTIONS("deadlines passed across elections", 40),
    /** A watch ended with a new answer. */
    WATCHES_CHANGED("watches that saw a change", 20_000),
    /** A watch ended after its longest wait. */
    WATCHES_RENEWED("watches that ended unchanged", 2_000),
    /** A subscriber got an error because no server had confirmed its watch. */
    WATCHES_TIMED_OUT("subscriptions that timed out", 30),
    /** A query blocked the apply thread while other events ran. */
    SLOW_WATCHED_QUERIES("slow queries of watchers", 2_000),
    /** Commands took time to apply while faults were injected. */
    LOADS_WITH_FAULTS("overloads with faults", 40),
    /** Equally slow nodes kept their leader and answered reads during an overload (O3). */
    EQUAL_LOADS("equal overloads", 20),
    /** With {@code maxQueueDelay}, an overloaded cluster used its capacity for writes that met their deadline (O4). */
    LOADS_SHED("overloads with a queue limit", 8),
    /** Full service returned after the leader had become slow (O2). */
    SLOW_LEADERS_REPLACED("slow leaders replaced", 20),
    /** Commands filled a leader's links, and it stayed (O5). */
    LINKS_FILLED("links filled with commands", 20),
    /** A snapshot or a catch-up sent each byte about once, and used most of its link (O6, O7). */
    TRANSFERS_MEASURED("catch-ups over limited links", 50),
    /** A node that had answered no read for long reported that it was behind (O1). */
    LAG_REPORTED("polls of nodes too far behind to read", 50),
    /** A leader that had acknowledged no new write for long reported a problem (O1). */
    WAITING_WRITES_REPORTED("polls of leaders whose writes waited long", 15),
    /** After the faults had ended, a minority of the voters was stopped and the others served (L8). */
    MINORITIES_STOPPED("minorities stopped after recovery", 500),
    /** A minority of the voters was stopped as soon as all nodes reported clean health, and the others served (L9). */
    MINORITIES_STOPPED_ON_HEALTH("minorities stopped on clean health", 200),
    /**
     * A liveness phase ran: the fault-free end of a run, in which the cluster must make progress. Each seed has one.
     */
    LIVENESS_RUN("liveness phases run", Counter.SEEDS),
    /** Liveness phases in which no progress was possible; must be fewer than one per hundred seeds. */
    LIVENESS_INCONCLUSIVE("liveness phases legit-inconclusive", 20, true);

    /** The number of seeds for which the floors are stated. */
    public static final long SEEDS = 2_000;

    /** A scaled floor below this is not enforced. */
    private static final long MIN_SCALED_BOUND = 5;

    private final String label;
    private final long bound;
    private final boolean isCeiling;

    Counter(String label, long floor) {
        this(label, floor, false);
    }

    Counter(String label, long bound, boolean isCeiling) {
        this.label = label;
        this.bound = bound;
        this.isCeiling = isCeiling;
    }

    /** The label in reports. */
    public String label() {
        return label;
    }

    /** The counter's key in a seed's summary line. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether its bound is a ceiling rather than a floor. */
    public boolean isCeiling() {
        return isCeiling;
    }

    /** The bound scaled to this many seeds, rounded up. A ceiling allows a few occurrences even in a small sweep. */
    public long boundFor(long seeds) {
        long scaled = (bound * seeds + SEEDS - 1) / SEEDS;
        return isCeiling ? Math.max(MIN_SCALED_BOUND, scaled) : scaled;
    }

    /** Whether this many seeds are too few to enforce the bound. */
    public boolean isOnlyReported(long seeds) {
        return bound * seeds < MIN_SCALED_BOUND * SEEDS && !isCeiling;
    }

    /** Whether this count meets the bound for this many seeds. */
    public boolean isMetBy(long count, long seeds) {
        return isCeiling ? count < boundFor(seeds) : isOnlyReported(seeds) || count >= boundFor(seeds);
    }
}
