package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Clients of an earlier release's endpoint, which names no history and gives every client the id 2, as restores can. */
final class SessionNumbersTest implements Environment {

    private final ScriptedEndpoints time = new ScriptedEndpoints();
    private final List<Long> sequences = new ArrayList<>();

    @Test
    void twoClientsWithOneSessionIdUseNumbersFarApart() {
        long second = TimeUnit.SECONDS.toNanos(1);
        ClientSettings settings =
                new ClientSettings("shop", List.of(URI.create("http://endpoint.invalid")), second, second, 9, 99, 99);

        for (int client = 0; client < 2; client++) {
            var applied = new ClientCore(settings, this).propose(0, new byte[1], Completion.ON_EXECUTOR);
            time.finish(applied);
            assertThat(applied.join().index()).isEqualTo(3);
        }

        assertThat(Math.abs(sequences.get(0) - sequences.get(1))).isGreaterThan(1L << 40);
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        time.schedule(delayNanos, task);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        List<Item> items = Batch.decode(batch).items();
        time.in(1, () -> {
            if (!items.isEmpty()) {
                onReplies.accept(List.of(
                        Reply.of(1, Reply.Status.INVALID, "unknown session request version 0"),
                        new Reply(0, Reply.Status.OK, resultOf(items.get(0).payload()))));
            }
            onEnd.accept(new Ending(Ending.Kind.COMPLETE, ""));
        });
        return () -> {};
    }

    private byte[] resultOf(byte[] request) {
        boolean opens = request[1] == 1;
        if (opens) {
            return ByteBuffer.allocate(10).putShort((short) 0x0101).putLong(2).array();
        }
        sequences.add(ByteBuffer.wrap(request).getLong(10));
        return ByteBuffer.allocate(18)
                .putShort((short) 0x0104)
                .putLong(3)
                .putLong(1)
                .array();
    }
}
