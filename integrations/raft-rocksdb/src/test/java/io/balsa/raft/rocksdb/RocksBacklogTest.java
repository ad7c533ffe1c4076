package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rollback indexes the whole open transaction again, so a replay must not roll back one long transaction many times. */
@Tag("long")
final class RocksBacklogTest {

    private static final int COMMANDS = 2_000;

    @TempDir
    private Path directory;

    private final AtomicInteger commandsInTransaction = new AtomicInteger();
    private final AtomicInteger commandsIndexedAgain = new AtomicInteger();

    private RocksStateMachine database(String name) {
        return new RocksStateMachine(directory.resolve(name), (batch, command) -> {
            commandsInTransaction.incrementAndGet();
            batch.put(command.data(), new byte[2_000]);
            batch.scan(command.data(), (key, value) -> false);
            if (command.buffer().getInt() % 5 == 4) {
                commandsIndexedAgain.addAndGet(commandsInTransaction.get());
                throw new CommandFailedException(1, "refused", null);
            }
            return new byte[0];
        });
    }

    private RaftNode start(RocksStateMachine database, LocalNetwork network) {
        DurableStateMachine counting = (DurableStateMachine) Proxy.newProxyInstance(
                getClass().getClassLoader(), RocksStateMachine.class.getInterfaces(), (_, method, arguments) -> {
                    if (method.getName().equals("commit")) {
                        commandsInTransaction.set(0);
                    }
                    try {
                        return method.invoke(database, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        RaftNode node = RaftNode.builder()
                .cluster("backlog")
                .id(1)
                .member(1, "a")
                .stateMachine(counting)
                .storage(FileStorage.open(directory.resolve("log")))
                .transport(network.transport())
                .build();
        node.start();
        node.awaitLeader().join();
        return node;
    }

    @Test
    void aReplayIndexesEachCommandAgainOnlyOnce() {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = start(database("first"), network)) {
            CompletableFuture.allOf(IntStream.range(0, COMMANDS)
                            .mapToObj(i -> node.propose(
                                            ByteBuffer.allocate(4).putInt(i).array())
                                    .handle((applied, failure) -> true))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
        commandsIndexedAgain.set(0);
        RocksStateMachine replayed = database("second");

        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = start(replayed, network)) {
            AtomicInteger rows = new AtomicInteger();
            node.read(
                            ReadPolicy.LINEARIZABLE,
                            () -> replayed.query(view -> {
                                view.scan(new byte[0], (key, value) -> rows.incrementAndGet() > 0);
                                return true;
                            }))
                    .join();

            assertThat(rows).hasValue(COMMANDS / 5 * 4);
            assertThat(commandsIndexedAgain.get()).isBetween(COMMANDS / 5, COMMANDS);
        }
    }
}
