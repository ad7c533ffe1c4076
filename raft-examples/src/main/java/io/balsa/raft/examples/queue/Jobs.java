package io.balsa.raft.examples.queue;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.Returns;
import java.util.List;
import java.util.Optional;

/** The commands, queries and answers that the servers and their clients share. */
final class Jobs {

    static final Protocol<Change, Reply, Table, Rows> PROTOCOL =
            JacksonCodec.protocol(Change.class, Reply.class, Table.class, Rows.class);

    sealed interface Change {}

    /** Adds a job. The client chooses a unique id, because a counter would repeat its ids after a restore. */
    record Submit(String id, String payload, int delayMillis) implements Change, Returns<Reply> {}

    /** Takes the first ready job. Unless the job is completed within the lease, it becomes ready again or is parked. */
    record Claim(int leaseMillis) implements Change, Returns<Reply> {}

    /** Moves a job to the outbox, unless it has been claimed again since this attempt. */
    record Complete(String id, int attempt) implements Change, Returns<Reply> {}

    /** Removes jobs from the outbox. */
    record Delivered(List<Slot> slots) implements Change, Returns<Reply> {}

    /** Drops a job that is not complete. It needs application level 2. */
    record Cancel(String id) implements Change, Returns<Reply> {}

    /** Puts a parked job at the back of the queue, for one more attempt. It needs application level 3. */
    record Retry(String id) implements Change, Returns<Reply> {}

    /** The job that a command has acted on, if any. */
    record Reply(Optional<Job> job) {}

    /** A query names a table. */
    enum Table implements Returns<Rows> {
        JOBS,
        READY,
        OUTBOX,
        PARKED
    }

    /** A table's size. The outbox and the parked jobs also list their first rows. */
    record Rows(long count, List<Job> first) {}

    /** @param time the log time at which the job is due, or was completed */
    record Job(String id, String payload, int attempt, long time) {
        Slot slot() {
            return new Slot(time, id);
        }

        Job at(long newTime) {
            return new Job(id, payload, attempt, newTime);
        }
    }

    /** The key of the outbox. */
    record Slot(long time, String id) implements Comparable<Slot> {
        @Override
        public int compareTo(Slot other) {
            return time != other.time ? Long.compare(time, other.time) : id.compareTo(other.id);
        }
    }

    private Jobs() {}
}
