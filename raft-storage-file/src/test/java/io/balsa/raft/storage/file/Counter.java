package io.balsa.raft.storage.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

    /** A state machine that counts its commands. */
    final class Counter implements StateMachine {

        final AtomicLong count = new AtomicLong();

        @Override
        public byte[] apply(Command command) {
            return Long.toString(count.incrementAndGet()).getBytes(UTF_8);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            long captured = count.get();
            return Optional.of(out -> out.write(Long.toString(captured).getBytes(UTF_8)));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count.set(Long.parseLong(new String(in.readAllBytes(), UTF_8)));
        }
    }
