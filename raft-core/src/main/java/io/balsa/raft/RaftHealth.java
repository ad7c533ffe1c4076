package io.balsa.raft;

import java.util.List;
import java.util.Objects;

/**
 * A node's liveness and readiness, for load balancers and supervisors. Peer problems reflect this node's view.
 *
 * @param live whether the node is running; if not, restart it
 * @param ready whether it can serve: it is a member, knows a leader, has caught up since it started, lags by less than
 *     {@link RaftConfig#silenceThreshold}, is not in quarantine or stuck, has its vote back if it lost data, is not contradicted,
 *     is not a restored or forced sole voter beside a leader of another history, and its disk and its
 *     consensus, apply and load threads make progress
 * @param problems conditions that need an operator's attention; empty if healthy
 */
public record RaftHealth(boolean live, boolean ready, List<Problem> problems) {

    /** The kinds of problem. */
    public enum Kind {
        /** The node was not started, has failed, or is closed. */
        STOPPED,
        /** The node knows no leader. */
        NO_LEADER,
        /** The node has not joined yet, or was removed. */
        NO_MEMBER,
        /** The disk is full, so the node accepts no commands. Or the node has just refused a large command that does not fit. */
        DISK_FULL,
        /** A disk write has stalled. */
        DISK_STALLED,
        /** The node is quarantined; see {@link Divergence}. */
        DIVERGED,
        /**
         * The node is catching up after a start, lags by {@link RaftConfig#silenceThreshold} or more, or a snapshot is being
         * received or restored or cannot be stored.
         */
        BEHIND,
        /** A peer has been silent too long. Reported by the leader. */
        PEER_SILENT,
        /** A peer's log is far behind, or the peer cannot receive or store commands. Reported by the leader. */
        PEER_LAGS,
        /** This node and a peer hold data of different bootstraps, so they refuse each other's messages. */
        FOREIGN_HISTORY,
        /** This node or a peer cannot run at the cluster's feature levels, or a peer runs a release that is too old. */
        LEVEL_NOT_SUPPORTED,
        /**
         * One of its threads has made no progress for {@link RaftConfig#silenceThreshold}.
         *
         * <p>The node is not ready and a leader transfers its leadership, unless only the snapshot thread has stalled. A node whose
         * concurrent queries keep all others from starting for that long reports this too, and stays ready.
         */
        STALLED,
        /** A member's address is unusable or overridden, or, while no leader is known, differs from the configured one. */
        ADDRESS,
        /** Sessions have nearly used up their shared limit on results, which library level 3 would reclaim. */
        SESSIONS_FULL,
        /**
         * The node lost entries or its disk, and takes no part in elections until it has caught up with a leader. The
         * leader also reports a follower that lost its disk. An empty node reports this if it refuses to bootstrap because
         * another member has the group's data.
         */
        CANNOT_VOTE,
        /** The stored log, a snapshot or the database is corrupt, and has not been replaced yet. */
        STORE_CORRUPT,
        /** The {@link TimedStateMachine} has a deadline that cannot pass until library level 3 is activated. */
        TIME_INACTIVE,
        /**
         * The first election of a new cluster, or after a forced membership, waits for the voters that the sentence names. A
         * self-managed node with no entries, or only the first ones, also waits for initial members to say what data they have.
         */
        AWAITS_MEMBERS,
        /** The {@link MembershipPolicy} is going to change the membership, or lacks what it needs to. Reported by the leader. */
        POLICY_PENDING,
        /** The {@link MembershipPolicy} is {@linkplain MembershipAdmin#pausePolicy paused}. */
        POLICY_PAUSED,
        /** Two processes use this node's id or a peer's. Reported by the refused process and by the nodes that refuse it. */
        DUPLICATE_ID,
        /** The node is empty, and waits for a leader or for {@link MembershipAdmin#bootstrap}. */
        AWAITS_BOOTSTRAP,
        /**
         * Release 8 or earlier started the cluster without some voter, which has not run since. Until it does, the node's log does not
         * name that voter's store, and could not tell that the voter has lost a disk.
         */
        BOOTSTRAP_INCOMPLETE,
        /**
         * A background task has failed repeatedly, such as taking snapshots, renewing certificates or writing the event log.
         *
         * <p>A snapshot, the announcement of an address, an event logger and a leader's job count after two failures in a row, and a snapshot that
         * frees a host's shared log after five. A renewed certificate counts after two checks, or at once if the peer certificate in
         * use is invalid. A host's {@code onDelete} counts at once.
         */
        TASK_FAILING,
        /** The coordination state of all nodes in this JVM takes more than a quarter of the heap. The node stays ready. */
        HEAP_LOW,
        /**
         * Commands arrive faster than the group can take them, so they wait long or are refused; see {@link RaftConfig#maxQueueDelay}.
         * An endpoint also reports this while it refuses watches because of a limit. The node stays ready.
         *
         * <p>Commands count once they have waited for a second, and a refused watch counts for ten seconds.
         */
        OVERLOADED,
        /**
         * Replicas have returned different results, and no majority agrees. Or, from library level 7, they have written different data to
         * tables or RocksDB. The nodes stay ready.
         */
        REPLICAS_DIFFER,
        /** Members differ in their {@link DurableStateMachine#engineVersion} or in the declared version of their results. They stay ready. */
        VERSIONS_DIFFER,
        /** The node was started with the setting that skips a command. It stays ready. */
        COMMAND_SKIPPED,
        /** A leader has contradicted the node's committed entries. The node keeps them, and neither votes nor serves. */
        CONTRADICTED,
        /**
         * A {@linkplain RaftNode.Builder#witness witness} has to keep a growing log, cannot bring a replica up to date, or is the group's
         * second witness. The leader also reports a witness beside a single full voter.
         */
        WITNESS,
        /**
         * A codec has changed a value where it could not refuse it, as below library level 7. The node stays ready.
         *
         * <p>The problem ends when that level is activated, or with a snapshot that loses nothing.
         */
        LOSSY_VALUE,
        /** The function of a table's index has thrown for a stored row, so every read of that index throws. The node stays ready. */
        UNREADABLE_INDEX,
        /** The state machine has thrown at an entry, and the group has not decided for an election timeout whether that entry fails. */
        AWAITS_VERDICT,
        /** The state machine has thrown at an entry that another node has applied. The node votes, but serves nothing until it runs a corrected build. */
        STUCK,
        /** The state is being rebuilt from a snapshot and the log, because a failed command may have changed it. The node stays ready unless that takes long. */
        REBUILDING,
        /** The {@link TimedStateMachine} has thrown while it ran its timers, so timers and log time have stopped. The node stays ready. */
        TIMERS_STOPPED,
        /**
         * The state machine keeps state in a field, has a deadline that stays due, or is wrapped so that its deadline never passes. The
         * sentence says which. The node stays ready.
         */
        STATE_MACHINE_BUG
    }

    /**
     * A health problem.
     *
     * @param sentence a description for operators
     */
    public record Problem(Kind kind, String sentence) {

        /** Rejects null components. */
        public Problem {
            Objects.requireNonNull(kind, "kind");
            Objects.requireNonNull(sentence, "sentence");
        }
    }

    /** Copies the problem list. */
    public RaftHealth {
        problems = List.copyOf(problems);
    }

    /** Whether this is among the problems. */
    public boolean has(Kind kind) {
        return problems.stream().anyMatch(problem -> problem.kind() == kind);
    }
}
