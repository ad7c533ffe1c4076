package io.balsa.raft.testkit.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A wrapper encrypts snapshots, and reports the checksum of the stored bytes. Its sources are dynamic proxies, so they forward
 * {@link SnapshotSource#checksumCovers} to a storage that declares its checksum.
 */
@Timeout(60)
class EncryptedSnapshotTest {

    @TempDir
    private Path directory;

    @AutoClose
    private final CapturedLog log = CapturedLog.ofWarnings();

    @AutoClose
    private final Nodes nodes = new Nodes("encrypted")
            .config(config ->
                    config.snapshots(SnapshotConfig.builder().trailingEntries(0).build()));

    private static final class Encrypting extends ForwardingStorage {

        Encrypting(Storage storage) {
            super(storage);
        }

        @Override
        public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
            return encrypting(super.beginSnapshot(last, membershipIndex, membership));
        }

        @Override
        public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
            return encrypting(super.receiveSnapshot(announced));
        }

        @Override
        public Optional<SnapshotSource> openSnapshot(LogPosition last) {
            return super.openSnapshot(last)
                    .map(source -> intercept(SnapshotSource.class, source, "read", (arguments, read) -> {
                        int count = (int) read.call();
                        ByteBuffer into = (ByteBuffer) arguments[1];
                        invert(into.slice(into.position() - count, count));
                        return count;
                    }));
        }

        private static SnapshotSink encrypting(SnapshotSink sink) {
            return intercept(SnapshotSink.class, sink, "write", (arguments, write) -> {
                ByteBuffer plain = (ByteBuffer) arguments[0];
                arguments[0] =
                        invert(ByteBuffer.allocate(plain.remaining()).put(plain).flip());
                return write.call();
            });
        }

        private static ByteBuffer invert(ByteBuffer bytes) {
            for (int i = 0; i < bytes.limit(); i++) {
                bytes.put(i, (byte) ~bytes.get(i));
            }
            return bytes;
        }
    }

    private interface Around {
        Object run(Object[] arguments, Callable<Object> call) throws Exception;
    }

    private static <T> T intercept(Class<T> type, T target, String name, Around around) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    Callable<Object> call = () -> method.invoke(target, arguments);
                    try {
                        return method.getName().equals(name) ? around.run(arguments, call) : call.call();
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private RaftNode start(Counter counter, Storage plain) {
        return nodes.start(nodes.builder(1, 1).stateMachine(counter).storage(new Encrypting(plain)));
    }

    private static SnapshotInfo countAndSnapshot(RaftNode leader) {
        long index = leader.propose(new byte[1]).join().index();
        return leader.snapshots().covering(index).join();
    }

    @Test
    void aNodeRestartsFromItsSnapshotAndWarnsOnce() {
        start(new Counter(), FileStorage.open(directory));
        long index = countAndSnapshot(nodes.leader()).index();
        nodes.stop(1);
        Counter counter = new Counter();

        start(counter, FileStorage.open(directory)).awaitApplied(index).join();

        assertThat(counter.count).hasValue(1);
        assertThat(log.containing("cannot verify")).hasSize(1);
    }

    @Test
    void aHostRestartsFromItsSnapshot() {
        RaftHost first = startHost(new Counter());
        RaftNode replica = first.create(1, List.of(Member.of(1, "local:1"))).join();
        long index = countAndSnapshot(Nodes.leaderAmong(List.of(replica))).index();
        first.close();
        Counter counter = new Counter();

        startHost(counter).group(1).awaitApplied(index).join();

        assertThat(counter.count).hasValue(1);
    }

    private RaftHost startHost(Counter counter) {
        HostStorage storage = intercept(
                HostStorage.class,
                SharedFileStorage.open(directory),
                "group",
                (arguments, group) -> new Encrypting((Storage) group.call()));
        return nodes.start(nodes.hostBuilder(1).stateMachines(group -> counter).storage(storage));
    }

    @Test
    void aNewMemberInstallsTheLeadersSnapshot() {
        RaftNode leader = start(new Counter(), new MemoryStorage());
        long index = countAndSnapshot(nodes.leader()).index();
        await().until(() -> NodeAccess.of(leader).diagnosis().orElseThrow().firstLogIndex() > 1);
        Counter counter = new Counter();
        RaftNode learner = nodes.start(
                nodes.builder(2, 1).join().stateMachine(counter).storage(new Encrypting(FileStorage.open(directory))));

        leader.membership().addLearner(2, "local:2").join();

        learner.awaitApplied(index).join();
        assertThat(counter.count).hasValue(1);
        assertThat(log.containing("cannot verify")).hasSize(1);
    }

    @Test
    void aBackupSeedsAStoreThroughTheSameWrapper() throws IOException {
        RaftNode node = start(new Counter(), new MemoryStorage());
        SnapshotInfo taken = countAndSnapshot(nodes.leader());
        Path backup = directory.resolve("backup");
        node.snapshots().backup(taken.index(), backup).join();

        try (Storage seeded = new Encrypting(new MemoryStorage());
                InputStream in = Files.newInputStream(backup)) {
            seeded.open(node.identity(), taken.membership());
            SnapshotSink sink = seeded.receiveSnapshot(ExportedSnapshot.read(in).info());
            sink.write(ByteBuffer.wrap(in.readAllBytes()));

            assertThat(sink.commit()).isEqualTo(taken);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLibrarysStoragesDeclareTheirChecksumsButNotThroughAWrapper(boolean inFiles) {
        Storage plain = inFiles ? FileStorage.open(directory) : new MemoryStorage();
        start(new Counter(), plain);
        LogPosition last = countAndSnapshot(nodes.leader()).last();

        try (SnapshotSource own = plain.openSnapshot(last).orElseThrow();
                SnapshotSource wrapped =
                        new Encrypting(plain).openSnapshot(last).orElseThrow()) {
            assertThat(own.checksumCovers(own)).isTrue();
            assertThat(wrapped.checksumCovers(wrapped)).isFalse();
        }
    }
}
