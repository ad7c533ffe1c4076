package io.balsa.raft;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * The application's replicated state machine.
 *
 * <p>Every server applies the same commands in the same order, so {@code apply} must be deterministic: no clocks,
 * random numbers or unstable hash order. Put such inputs in the command. For deadlines, implement
 * {@link TimedStateMachine}.
 *
 * <p>Only {@link #apply} is required, so a lambda works, but without snapshots the log grows forever.
 *
 * <p>This state machine counts its commands:
 *
 * <pre>{@code
 * final class Counter implements StateMachine {
 *     long count;
 *
 *     public byte[] apply(Command command) {
 *         count++;
 *         return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
 *     }
 *
 *     public Optional<SnapshotWriter> snapshot() {
 *         long captured = count; // now, because the writer runs during later commands
 *         return Optional.of(out -> new DataOutputStream(out).writeLong(captured));
 *     }
 *
 *     public void restore(InputStream in) throws IOException {
 *         count = new DataInputStream(in).readLong();
 *     }
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> The node's apply thread calls all methods, one at a time; a {@link SnapshotWriter} runs on another
 * thread. No locks are needed if all reads use {@link RaftNode#read}, which also runs on the apply thread. A wrapper must call a typed
 * state machine or a database adapter on that same thread.
 */
@FunctionalInterface
public interface StateMachine {

    /**
     * Applies a committed command. A restart replays the commands after the latest snapshot, so a state machine must
     * start empty or from {@link #restore}. To keep data across restarts, implement {@link DurableStateMachine}.
     *
     * <p>Results are hashed and compared between servers, and a server whose results differ is {@linkplain Divergence quarantined}.
     * A build that changes any result, even the wording of a message, needs a new {@link RaftConfig#resultsVersion}.
     *
     * <p>Report an invalid command through the result, or undo its changes and throw {@link CommandFailedException}. Any other
     * exception is a bug. It fails the command for the whole group, unless another node has applied it; this node is then
     * {@linkplain RaftHealth.Kind#STUCK stuck}. Where the library cannot undo the command, it calls {@link #restore} and replays the log.
     * The node stops instead if the state machine takes no snapshots, below library level 8, and at any {@link Error} other than
     * {@link AssertionError} and {@link StackOverflowError}.
     *
     * @return the result for the proposer on this node; may be empty, never null. The node copies it, so the next call may reuse the array
     */
    byte[] apply(Command command);

    /**
     * Reports that the cluster's application level rose; see {@link FeatureAdmin}. Every node calls it at the same position in the
     * log, between two commands, and again when it replays that part. It is not called for changes that a restored snapshot
     * covers, so do not keep the level in a field: read {@link ApplicationLevel#current}. The level starts at 1.
     *
     * <p>It must be deterministic, and an exception stops the node.
     */
    default void levelChanged(int from, int to) {}

    /**
     * Captures exactly the state applied so far. Commands wait during this call, so keep it cheap: use a persistent
     * map, a copy-on-write view or a database checkpoint. The writer serializes the state later, in the background. Unless the state
     * machine is a database, the node also takes a snapshot before the first entry, at once and into memory. It ends that one after 4 KiB, and
     * then takes an ordinary one early.
     *
     * <p>If it throws, the node logs the failure and retries later.
     *
     * @return the writer; empty, the default, if this state machine takes no snapshots
     */
    default Optional<SnapshotWriter> snapshot() {
        return Optional.empty();
    }

    /**
     * Replaces all state with what a {@link SnapshotWriter} wrote on any server. Called before the first command, after
     * an exception in {@link #apply}, and whenever this server installs a snapshot from the leader. Commands and reads wait meanwhile.
     *
     * <p>An exception stops the node, because it has no other source for the state.
     *
     * <p>If other threads read the state, fill a new one and then swap it in; the heap must then hold both. Otherwise save that memory by
     * clearing the old state first.
     *
     * @param in exactly the bytes that were written; need not be read to its end, nor closed
     * @throws IOException if the bytes are unreadable or invalid; the default always throws
     */
    default void restore(InputStream in) throws IOException {
        throw new IOException("this state machine takes no snapshots, so it cannot restore one");
    }

    /**
     * Captures exactly the contents applied so far, so that {@code balsa verify} can compare them with those of other replicas.
     * Commands wait during this call, so keep it cheap, as for {@link #snapshot}. An exception fails only the comparison.
     *
     * @return the view; empty, the default, if this state machine cannot be compared
     * @throws IOException if the view cannot be created
     */
    default Optional<StateContents> captureContents() throws IOException {
        return Optional.empty();
    }
}
