package io.balsa.raft.transport;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Carries frames between servers: one way, best effort. A transport never retransmits a frame, because Raft does that
 * itself.
 *
 * <p><b>Threads.</b> {@link #bind}, {@link #start}, {@link #advertise}, {@link #connectOnDemand}, {@link #members} and
 * {@link #close} are called by one thread at a time. {@link #send} and {@link #flush} are called concurrently and must not
 * block: on overflow, drop and count the frame. {@code send}, {@code flush}, {@code advertise}, {@code connectOnDemand} and
 * {@code members} may be called from within {@link Receiver#onFrame}, so do not hold a lock that they need while calling the
 * receiver.
 *
 * <p><b>Interrupts.</b> The thread that delivers a frame may run the node's consensus step, and so write to other
 * peers. An interrupt would close the connection being written to. So never interrupt a thread that calls the
 * {@link Receiver}, except at shutdown. This includes the threads of an application's HTTP server that hosts the
 * transport.
 *
 * <p>To wrap a transport, extend {@link ForwardingTransport}, which forwards the default methods too. The testkit's
 * {@code TransportConformance} checks an implementation against this contract.
 */
public interface Transport extends AutoCloseable {

    /**
     * Binds the listen address, if any, without serving yet. Called before the storage is opened, so that a failed bind
     * leaves no files behind.
     *
     * @throws TransportException with a message for operators, if the address is in use or not local; nothing is left
     *     open
     */
    default void bind() {}

    /**
     * Checks the form of a member's address before it enters a membership. Does no I/O and no name lookup. Called by any
     * thread, also before {@link #bind}. The default accepts every address.
     *
     * @throws IllegalArgumentException if this transport could never connect to it; the message names the address
     */
    default void checkAddress(String address) {}

    /**
     * Whether each address is a {@code host:port} at which a single node listens. Nodes then refuse a new address that is a
     * wildcard, or that another member has in any spelling. The default is false, for addresses that are opaque text. Called by any
     * thread, also before {@link #bind}.
     */
    default boolean hasSocketAddresses() {
        return false;
    }

    /**
     * The longest time that a running peer with the same settings may need to reach a server that has just started at
     * this address. It includes failing dials, the pauses between them, and cached name lookups. An empty self-managed
     * node listens for longer than this before it bootstraps, so that a node with data can object. Does no I/O and no
     * name lookup, and never throws for an unusable address. Called by any thread, also before {@link #bind}.
     *
     * @return zero by default, which suits a transport that reconnects within a few election timeouts
     */
    default Duration reconnectTime(String address) {
        return Duration.ZERO;
    }

    /**
     * The size of the largest frame that this transport carries in a lane; it drops larger ones. Constant once the transport is
     * started. The default is {@link Frame#MAX_BYTES}, which only {@link Lane#ENTRIES} may exceed. Called by any thread, also before
     * {@link #bind}.
     */
    default int maxFrameBytes(Lane lane) {
        return Frame.MAX_BYTES;
    }

    /**
     * Asks for frames of this size in {@link Lane#ENTRIES}, because {@code maxCommandBytes} is above 4 MiB. A transport that agrees
     * raises {@link #maxFrameBytes}, and must be able to queue one such frame beside the usual ones. Called before {@link #start}. The
     * default does nothing, so a node whose commands do not fit refuses to be built.
     */
    default void raiseFrameLimit(int bytes) {}

    /**
     * The size of the largest frame that a connected peer has said it receives in {@link Lane#ENTRIES}. A node refuses a command that
     * one of its members could not receive. Called by any thread; never blocks.
     *
     * @return empty by default, and if the peer is not connected
     */
    default OptionalInt peerFrameBytes(NodeId peer) {
        return OptionalInt.empty();
    }

    /**
     * Why this transport has failed permanently, for example because one of its threads died. Empty while it works,
     * before {@link #start} and after {@link #close}. An unreachable peer is not a failure. Called by any thread; never
     * blocks.
     */
    default Optional<String> failure() {
        return Optional.empty();
    }

    /**
     * One sentence for each second process that currently uses a peer's node id, and one if peers refuse this process
     * for that reason. Health reports them. Called by any thread; never blocks. The default detects none.
     */
    default List<String> duplicateIds() {
        return List.of();
    }

    /**
     * One sentence for each background task that keeps failing while the transport still works, such as the renewal of a
     * certificate. Health reports them. Called by any thread; never blocks. The default reports none.
     */
    default List<String> failingTasks() {
        return List.of();
    }

    /**
     * Starts receiving. Called after {@link #bind}; returns when peers can reach this server.
     *
     * @param self this server's identity; peers of other clusters must be rejected
     * @param receiver receives frames until {@link #close} returns
     * @throws TransportException with a message for operators, if startup fails; nothing is left running
     */
    void start(NodeIdentity self, Receiver receiver);

    /**
     * Sets the address at which peers reach this server. The transport passes the address to the peers that it sends
     * to, so that they can reply even if they missed the membership change that added or moved this server. A transport
     * must accept an advertised address only from the authenticated peer that owns it. Dial the membership's
     * address first, and switch between the two after each failure, because either can be stale.
     *
     * <p>Called after {@link #start}, once the address is known and whenever it changes. Never throws for an unusable
     * address. The default does nothing, which suffices only for a transport that can reply to any sender by other means.
     */
    default void advertise(String address) {}

    /**
     * Names the members with which this server rarely exchanges frames, such as a learner's fellow learners. A transport may
     * then connect to such a member only for a frame, which it must queue meanwhile, and may close the link when it is idle.
     * It should report that with {@link Receiver#onUnreachable}. The default ignores the hint, which costs only resources.
     *
     * @param peers replaces the earlier set, which is empty at first; a call of {@link #members} follows, and applies it
     */
    default void connectOnDemand(Set<NodeId> peers) {}

    /**
     * Sets the peers and their addresses. Called after {@link #start} and on every membership change. Links to removed
     * peers close, and a changed address applies from the next connection. A peer that has {@linkplain #advertise
     * advertised} its address is reachable without being listed. An unusable address makes its member unreachable and
     * must not cause an exception, because the address may come from a stored membership.
     *
     * @param peers all members except this server
     */
    void members(Collection<Member> peers);

    /**
     * Queues a frame, or drops it if the queue is full, the link is down or the peer is unknown. Never blocks or
     * throws. The frame may wait until {@link #flush}.
     */
    void send(NodeId to, Frame frame);

    /**
     * The approximate bytes queued for a peer in a lane; 0 if the peer is unknown or its frames are being dropped. Called
     * concurrently, like {@link #send}, and never blocks. A multi-group host uses it to share a congested link fairly.
     * With the default of 0, the host's frames queue in the order of arrival.
     */
    default long queuedBytes(NodeId to, Lane lane) {
        return 0;
    }

    /** Starts transmitting all queued frames. Called once after a batch of {@link #send}s. */
    void flush();

    /** Stops sending and receiving. Idempotent, bounded in time; afterwards no thread of the transport is left. */
    @Override
    void close();

    /**
     * Receives frames on any transport thread: concurrently for different peers, serially and in order for one peer and
     * lane. Never throws or blocks. See {@link Transport} for the rule about interrupts.
     */
    interface Receiver {

        /**
         * Delivers a frame.
         *
         * @param from the sender, as far as the transport could verify it
         * @param group the {@link Frame#group} it was sent with
         * @param payload all parts, from position to limit; the receiver takes ownership
         */
        void onFrame(NodeId from, int group, ByteBuffer payload);

        /** Reports that the link to a peer closed or could not be opened. Recent frames are probably lost. */
        void onUnreachable(NodeId peer);

        /**
         * Reports that a peer's process is dead: its link closed and reconnecting was refused. Call it once each time
         * the peer dies, after {@link #onUnreachable} and after delivering all frames from the dead process. If the
         * peer was leader, the others may hold an election without waiting for a timeout, unless they hear from it
         * again.
         *
         * <p>Silence, a timeout, an unreachable address or an error reply is not evidence of death. A transport that
         * cannot distinguish those from a refused connection must not call this method. A false report is safe: a
         * leader is replaced only if a majority votes for another.
         */
        default void onGone(NodeId peer) {}
    }
}
