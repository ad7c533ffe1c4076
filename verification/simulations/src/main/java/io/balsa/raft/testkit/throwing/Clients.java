package io.balsa.raft.testkit.throwing;

import io.balsa.raft.Applied;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One group's callers: bursts of plain commands, one session that retries, and linearizable reads on every replica. */
final class Clients {

    private static final long RETRY_NANOS = ThrowingRun.ELECTION_NANOS;

    private final Group group;
    private final ThrowingRun run;
    private long lastId;
    private long session; // 0 until it is open
    private long sequence = 1;
    private Order sessionOrder = new Order(0, Order.Kind.PLAIN);
    private boolean isStopped;

    Clients(Group group) {
        this.group = group;
        run = group.run;
    }

    void start() {
        repeat(run.draws.logUniform(RETRY_NANOS / 8, RETRY_NANOS), this::proposeBurst);
        repeat(RETRY_NANOS / 8, this::read);
        repeat(RETRY_NANOS, this::trySession);
    }

    /** Sends nothing further, except in {@link #propose}. */
    void stop() {
        isStopped = true;
    }

    private void repeat(long meanNanos, Runnable action) {
        run.world.in(run.draws.between(0, 2 * meanNanos), () -> {
            if (!isStopped) {
                action.run();
                repeat(meanNanos, action);
            }
        });
    }

    /** Mostly the leader. Another replica may forward the command, or still believe that it leads. */
    private Optional<Replica> target() {
        return run.draws.chance(0.8) ? group.leader() : run.pick(run.servers).replica(group);
    }

    private Order nextOrder() {
        boolean isOdd = run.draws.chance(group.design.oddShare());
        if (group.design.isTimed() && run.draws.chance(0.3)) {
            return new Order(++lastId, isOdd ? Order.Kind.ODD_TIMER : Order.Kind.TIMER);
        }
        return new Order(++lastId, isOdd ? Order.Kind.ODD : Order.Kind.PLAIN);
    }

    private void proposeBurst() {
        target().ifPresent(replica -> {
            for (long count = run.draws.logUniform(1, 6); count > 0; count--) {
                var _ = propose(replica, nextOrder());
            }
        });
    }

    /** Proposes a command that no build throws at. */
    CompletableFuture<Applied> propose(Replica replica) {
        return propose(replica, new Order(++lastId, Order.Kind.PLAIN));
    }

    void proposeOdd(Replica replica) {
        var _ = propose(replica, new Order(++lastId, Order.Kind.ODD));
    }

    private CompletableFuture<Applied> propose(Replica replica, Order order) {
        return replica.node.propose(order.encode()).whenComplete((applied, failure) -> {
            if (failure == null) {
                group.oracle.onSuccess(order, applied.result());
            } else if (isFailedCommand(failure)) {
                group.oracle.onFailure(order);
            }
        });
    }

    private static boolean isFailedCommand(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CommandFailedException.class::isInstance);
    }

    private void trySession() {
        long sent = sequence;
        Order order = sessionOrder;
        SessionRequest request = session == 0
                ? new SessionRequest.Open(1 << 20)
                : new SessionRequest.Command(session, sent, sent - 1, ByteBuffer.wrap(order.encode()));
        target().ifPresent(replica -> {
            var _ = replica.node.sessions().propose(request.encode()).whenComplete((reply, failure) -> {
                if (failure == null) {
                    onAnswer(sent, order, SessionAnswer.decode(reply));
                } else if (isFailedCommand(failure)) {
                    onAnswer(sent, order, new SessionAnswer.Failed(0));
                }
            });
        });
    }

    private void onAnswer(long sent, Order order, SessionAnswer answer) {
        switch (answer) {
            case SessionAnswer.Opened(long opened) -> {
                session = session == 0 ? opened : session;
                return;
            }
            case SessionAnswer.Executed executed -> group.oracle.onSuccess(order, executed.result());
            case SessionAnswer.Failed _ -> {
                group.oracle.onFailure(order);
                run.count(Sighting.FAILED_IN_SESSION);
            }
            default -> {
                return; // a late retry of an acknowledged command
            }
        }
        if (sent == sequence) {
            sequence++;
            sessionOrder = nextOrder();
        }
    }

    private void read() {
        run.pick(run.servers).replica(group).ifPresent(this::read);
    }

    void read(Replica replica) {
        if (!replica.server.isWitness) {
            ReadPolicy policy =
                    run.config.leaseReads() && run.draws.nextBoolean() ? ReadPolicy.LEASE : ReadPolicy.LINEARIZABLE;
            Consumer<BitSet> check = group.oracle.onRead(replica);
            var _ = replica.node.read(policy, replica.tally::effects).thenAccept(check);
        }
    }
}
