package io.balsa.raft.internal.feature.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.Levels;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.agent.Probe;
import io.balsa.raft.internal.runtime.agent.TimeBudget;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.read.ReadSlots;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.internal.shared.call.ValueFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A state machine and its watches on the test's thread. The sweep sees a new index only after {@link #startSweep}. */
final class WatchedNode implements AutoCloseable {

    private static final ValueFormat FORMAT = ValueFormat.at(Levels.LATEST_LIBRARY);

    final Application application;
    final ParkedReads watches;
    long nowNanos;
    private long index;
    private final QueryHandler handler;
    private final WatchSlots slots;

    WatchedNode(StateMachine machine, QueryHandler handler) {
        this.handler = handler;
        application = new Application(machine);
        application.start();
        application.setState(FORMAT, 1, /* isForked= */ false);
        watches = new ParkedReads(
                new WatchPace(() -> nowNanos, new TimeBudget()),
                new WatchPace(() -> nowNanos, new TimeBudget()),
                () -> index,
                new Completer(Completer.DIRECT, Probe.NONE),
                new CallbackRequests(new Inbox<>()),
                () -> {},
                failure -> false);
        slots = new WatchSlots(new ReadSlots(10_000, () -> {}), watches::onCancelled);
    }

    void apply(String command) {
        try {
            var _ = application.apply(new Command(1, 1, 1, ByteBuffer.wrap(command.getBytes(UTF_8))), (at, thrown) -> {
                var unusedToo = application.changes().undo();
                return (RuntimeException) thrown;
            });
        } catch (CommandFailedException undone) {
            // An outcome like any other.
        }
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotContent.write(out, false, List.of(), application.capture(false).orElseThrow());
        return out.toByteArray();
    }

    void restore(byte[] snapshot) throws IOException {
        try (SnapshotContent.Opened content = SnapshotContent.open(new ByteArrayInputStream(snapshot))) {
            application.restore(FORMAT, 1, content, null, () -> {}, () -> {});
        }
    }

    String read(String query) {
        return new String(application.query(handler, query.getBytes(UTF_8), () -> false), UTF_8);
    }

    Watch<String> watch(String query, String known) {
        Watch<String> watch = slots.acquire(new Watch.Request<>(
                new WatchedQuery(handler, query.getBytes(UTF_8)),
                WatchDigest.of(known.getBytes(UTF_8)),
                nowNanos + TimeUnit.HOURS.toNanos(1),
                answer -> new String(answer, UTF_8),
                "unchanged",
                Completion.ON_EXECUTOR));
        watches.add(watch);
        return watch;
    }

    void startSweep() {
        index++;
    }

    void serveOnce() {
        watches.collect();
        var _ = watches.serve(application);
    }

    /** Works until only the ends of the waits are left. */
    void work() {
        watches.collect();
        while (watches.nanosToDeadline() < TimeUnit.MINUTES.toNanos(1)) {
            nowNanos += watches.nanosToDeadline();
            serveOnce();
        }
    }

    @Override
    public void close() {
        application.changes().release();
    }
}
