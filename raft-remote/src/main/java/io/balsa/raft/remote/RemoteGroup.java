package io.balsa.raft.remote;

import io.balsa.raft.Applied;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftSession;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.ResultDroppedException;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SessionExpiredException;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.typed.FollowUp;
import io.balsa.raft.typed.ServiceChannel;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One Raft group of a {@link RaftClient}. A cheap, thread-safe handle whose methods do not block.
 *
 * <p>A request that took no effect fails with a {@link ProposalRefusedException} (too large, invalid, timed out, or too
 * many are pending), a {@link RequestRejectedException}, or a {@link NodeStoppedException} if the client is closed.
 * Cancelling a future stops the retries, but a command that was already sent may still be applied.
 */
@SuppressWarnings("exports") // the superclass has no accessible member
public final class RemoteGroup extends ContextLoader.Owner implements ServiceChannel {

    private final RaftClient client;
    private final ClientCore core;
    private final int id;
    private final Completion completion;

    RemoteGroup(RaftClient client, ClientCore core, int id, Completion completion) {
        super(client.loader());
        this.client = client;
        this.core = core;
        this.id = id;
        this.completion = completion;
    }

    /** The group's id. */
    public int id() {
        return id;
    }

    /**
     * Proposes a command and retries it through a session until the client's timeout. If the future succeeds, the
     * command was applied exactly once; it is never applied twice. Concurrent commands may be applied in any order.
     *
     * @param command copied before the call returns
     * @return the result; or, besides the failures above, an {@link OutcomeUnknownException},
     *     {@link SessionExpiredException} or {@link ResultDroppedException}. Check {@link RaftException#outcome}
     */
    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return deliver(
                core.propose(id, Objects.requireNonNull(command, "command").clone(), completion.forCaller()));
    }

    /** Like {@link #propose}, but overtakes the commands that wait in this client, and may use the reserve beyond its limits. */
    @Override
    public CompletableFuture<Applied> proposeRenewal(byte[] command) {
        return deliver(core.proposeRenewal(
                id, Objects.requireNonNull(command, "command").clone(), completion.forCaller()));
    }

    /** Only the {@linkplain #direct direct view} sends follow-ups, which wait for up to 250 ms at the endpoint. */
    @Override
    public CompletableFuture<Applied> proposeAndFollow(byte[] command, FollowUp followUp) {
        Objects.requireNonNull(command, "command");
        Objects.requireNonNull(followUp, "followUp");
        return completion.forCaller() == Completion.DIRECT
                ? core.proposeAndFollow(id, command.clone(), followUp)
                : ServiceChannel.super.proposeAndFollow(command, followUp);
    }

    /**
     * A view whose futures complete on the client's own threads, so their callbacks must never block. Its requests are counted
     * with those of coordinators against {@link RaftClient.Builder#maxPending}.
     */
    @Override
    public Optional<ServiceChannel> direct() {
        return Optional.of(new RemoteGroup(client, core, id, Completion.DIRECT));
    }

    /**
     * Runs a query on any node that can satisfy the policy, and retries it until the client's timeout.
     *
     * <p>The node stops the query about half a second after its caller times out, cancels or disconnects. If the client is partitioned, the
     * query stops a second after the client's timeout.
     */
    @Override
    public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
        return read(policy, 0, query);
    }

    /**
     * Runs a query once the node has applied {@code minIndex}, such as the {@link Applied#index} of a command. If the group
     * has left the {@linkplain #historyOf history of that index}, the read fails with
     * {@link RequestRejectedException.Reason#OTHER_HISTORY}.
     */
    public CompletableFuture<byte[]> read(ReadPolicy policy, long minIndex, byte[] query) {
        long history = minIndex == 0 ? Item.UNBOUND : core.origins().historyOf(id, minIndex);
        return deliver(core.send(
                new Item(Item.Kind.of(policy), id, minIndex, query.clone(), history), completion.forCaller()));
    }

    /**
     * Like {@link #read(ReadPolicy, long, byte[])}, for an index that was stored or comes from another client.
     *
     * @param historyId what {@link #historyOf} returned when the index was received
     * @throws IllegalArgumentException if that is not 16 hexadecimal digits
     */
    public CompletableFuture<byte[]> read(ReadPolicy policy, String historyId, long minIndex, byte[] query) {
        if (historyId.length() != 2 * Long.BYTES) {
            throw new IllegalArgumentException("a history id has 16 hexadecimal digits, not '" + historyId + "'");
        }
        long history = HexFormat.fromHexDigitsToLong(historyId);
        return deliver(core.send(
                new Item(Item.Kind.of(policy), id, minIndex, query.clone(), history), completion.forCaller()));
    }

    /**
     * Runs a linearizable query and waits while its answer equals {@code known}. The wait survives the loss of nodes, and
     * fails only if no node has answered for the client's timeout. If no endpoint can hold the query, the client polls.
     * Cancelling the future withdraws the query.
     *
     * <p>An unanswered wait fails one such timeout after it should have ended.
     *
     * @param query at most 64 KiB; copied before the call returns
     * @param known must not be modified until the future completes
     * @param maxWait 0 to 1 hour. The client may wait up to an eighth longer, and at most 0.3 s, to renew watches together
     * @return the first answer that differs, or the unchanged answer after {@code maxWait}
     * @throws IllegalArgumentException if {@code maxWait} is out of range
     */
    @Override
    public CompletableFuture<byte[]> awaitChange(byte[] query, byte[] known, Duration maxWait) {
        return deliver(core.awaitChange(
                id,
                Objects.requireNonNull(query, "query").clone(),
                Objects.requireNonNull(known, "known").clone(),
                maxWait,
                completion.forCaller()));
    }

    /**
     * The history in which {@link #propose} returned this index. Indexes repeat after a restore, a forced membership or a
     * new bootstrap, and the latest history then counts: to keep an index for long, store this id with it at once.
     *
     * @return empty if the index is outside the range that this client has received, or the endpoint named no history. It may
     *     also be empty once the group was deleted
     */
    public Optional<String> historyOf(long index) {
        long history = core.origins().historyOf(id, index);
        return history == Item.UNBOUND
                ? Optional.empty()
                : Optional.of(HexFormat.of().toHexDigits(history));
    }

    /**
     * A channel for a {@link RaftSession} with its own {@link SessionRetry}, which can resolve commands after a timeout
     * or a restart. Each call finds the leader and appends at most once.
     */
    public SessionChannel sessions() {
        return new Sessions();
    }

    private final class Sessions extends ContextLoader.Owner implements SessionChannel {

        Sessions() {
            super(client.loader());
        }

        @Override
        public CompletableFuture<byte[]> propose(byte[] request) {
            CurrentCaller.onSessionRequest(client.sessionQueues());
            return deliver(core.send(Item.session(id, request.clone()), completion.forCaller()));
        }
    }

    /** A new, blocking admin client for the endpoints known now, with this client's credentials and timeout. */
    public AdminClient admin() {
        return client.admin(id);
    }

    private <T> CompletableFuture<T> deliver(CompletableFuture<T> request) {
        return completion.forCaller() == Completion.DIRECT ? request : client.deliver(request);
    }
}
