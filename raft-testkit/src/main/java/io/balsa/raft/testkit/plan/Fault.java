package io.balsa.raft.testkit.plan;

/** The kinds of injected faults. Each seed enables some of them. */
public enum Fault {
    /** A machine or process dies between two duty cycles of its agents. */
    CRASH,
    /** An operator closes a node and starts it again. */
    RESTART,
    /** The power fails during a disk operation, in the middle of a duty cycle. */
    POWER_CUT,
    /** A sync fails. Its data stays readable, but is lost at the next machine crash. */
    SYNC_FAILURE,
    /** A read or a write fails. */
    IO_ERROR,
    /** The disk is full for a while. */
    DISK_FULL,
    /** A bit of synced data flips while the machine is down. A quorum always stays intact. */
    BIT_ROT,
    /**
     * A disk is wiped while the machine is down. A quorum always stays intact, and only a store whose id the cluster
     * has recorded is wiped.
     */
    WIPE,
    /** One sync takes a very long time. */
    STALL,
    /** A process pauses, as in a long garbage collection, while its sockets keep accepting data. */
    PAUSE,
    /**
     * A leader is partitioned from its peers and pauses, while several other servers lead in turn. When it resumes, it
     * receives all their messages at once.
     */
    OVERSLEEP,
    /** The servers are split into two halves, or into a minority and a majority. */
    SPLIT,
    /** One server can neither send nor receive. */
    ISOLATION,
    /** One server can send but not receive. */
    DEAFNESS,
    /** One server can receive but not send. */
    MUTENESS,
    /** Two halves cannot reach each other, and one server reaches both. */
    BRIDGE,
    /** Each server reaches only its neighbours in a ring, so each sees a different majority. */
    RING,
    /** Random links are cut, in random directions. */
    HOLES,
    /** A server is repeatedly partitioned and reconnected. */
    FLAPPING,
    /** A link holds all messages for a while, and then delivers them. */
    CLOG,
    /** Each new leader is partitioned or crashes soon after its election. */
    HUNT,
    /** Two leaders alternate, to provoke the situation in figure 8 of the paper (figure 3.7 of the dissertation). */
    FIGURE_8,
    /** A transport falsely reports that a peer is unreachable. */
    FALSE_ALARM,
    /**
     * A transport falsely reports that a peer's process is gone, often the leader's. Much more frequent than other
     * faults.
     */
    FALSE_DEATH,
    /** A random set of servers cannot send to the others. */
    ONE_WAY_SPLIT,
    /** A server is partitioned several times, each time for nearly as long as the membership policy tolerates. */
    ABSENCES,
    /** All servers crash at once. */
    BLACKOUT,
    /** A machine never returns. */
    LOSS,
    /** A voter returns with an empty disk, and crashes again as soon as it is demoted. */
    WIPE_AND_ABANDON,
    /** All initial members but one or two lose their disks. It happens at most once, late in the chaos phase. */
    WIPE_MAJORITY;

    /** Whether only runs of self-managed nodes have this fault. */
    public boolean needsPolicy() {
        return compareTo(ONE_WAY_SPLIT) >= 0;
    }

    /** Whether it cuts links between servers. */
    public boolean isPartition() {
        return switch (this) {
            case SPLIT, ISOLATION, DEAFNESS, MUTENESS, BRIDGE, RING, HOLES, FLAPPING, ONE_WAY_SPLIT -> true;
            default -> false;
        };
    }

    /** Whether it takes a server down. */
    public boolean isCrash() {
        return switch (this) {
            case CRASH, RESTART, POWER_CUT, SYNC_FAILURE, IO_ERROR, DISK_FULL, BIT_ROT, WIPE -> true;
            default -> false;
        };
    }

    /** Whether it is a network fault. */
    public boolean isNetworkFault() {
        return isPartition() || this == CLOG;
    }
}
