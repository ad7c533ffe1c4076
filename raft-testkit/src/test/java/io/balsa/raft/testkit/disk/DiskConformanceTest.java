package io.balsa.raft.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.storage.file.NioDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that {@link SimulatedDisk} behaves like {@link NioDisk}, with a shared contract and with the same random calls
 * on both.
 */
@DisplayName("DiskConformanceTest: The simulated and the real disk")
class DiskConformanceTest {

    @TempDir
    private Path directory;

    private final SimulatedDisk simulated = new SimulatedDisk("disk", SimulatedDisk.Faults.NONE);

    abstract static class Contract {

        abstract Disk disk();

        @Test
        void rejectsAClosedHandle() throws IOException {
            DiskFile file = disk().create("a");

            file.close();
            file.close();

            assertThatThrownBy(() -> file.write(ByteBuffer.allocate(1), 0)).isInstanceOf(ClosedChannelException.class);
            assertThatThrownBy(file::force).isInstanceOf(ClosedChannelException.class);
        }

        @Test
        void reportsMissingAndExistingFilesByType() throws IOException {
            disk().create("a").close();

            assertThatThrownBy(() -> disk().create("a")).isInstanceOf(FileAlreadyExistsException.class);
            assertThatThrownBy(() -> disk().open("b")).isInstanceOf(NoSuchFileException.class);
        }

        @Test
        void rejectsNegativeOffsets() throws IOException {
            try (DiskFile file = disk().create("a")) {
                ByteBuffer buffer = ByteBuffer.allocate(1);

                assertThatThrownBy(() -> file.read(buffer, -1)).isInstanceOf(IllegalArgumentException.class);
                assertThatThrownBy(() -> file.write(buffer, -1)).isInstanceOf(IllegalArgumentException.class);
                assertThatThrownBy(() -> file.truncate(-1)).isInstanceOf(IllegalArgumentException.class);
            }
        }

        @Test
        void doesNotTruncateOffsetsTo32Bits() throws IOException {
            try (DiskFile file = disk().create("a")) {
                file.preallocate(8);

                assertThat(file.read(ByteBuffer.allocate(1), 1L << 32)).isEqualTo(-1);
            }
        }

        @Test
        void aFileKeepsItsKeyWhenRenamed() throws IOException {
            try (DiskFile replaced = disk().create("a");
                    DiskFile moved = disk().create("b")) {
                Object before = disk().fileKey("a").orElseThrow();
                Object key = disk().fileKey("b").orElseThrow();

                disk().rename("b", "a");
                moved.preallocate(8);

                assertThat(disk().fileKey("a").orElseThrow()).isEqualTo(key).isNotEqualTo(before);
                assertThat(replaced.size()).isZero();
            }
        }

        @Test
        void keepsALockWhenAnEarlierOwnerClosesTwice() throws IOException {
            Closeable first = disk().lock("lock").orElseThrow();
            first.close();
            Closeable second = disk().lock("lock").orElseThrow();

            try (second) {
                first.close();

                assertThat(disk().lock("lock")).isEmpty();
                assertThat(disk().list()).containsExactly("lock");
            }
        }
    }

    @Nested
    class Real extends Contract {
        @Override
        Disk disk() {
            return new NioDisk(directory);
        }
    }

    @Nested
    class Simulated extends Contract {
        @Override
        Disk disk() {
            return simulated;
        }

        @Test
        void freesADeletedFileOnlyWhenItIsClosed() throws IOException {
            simulated.capacity(8);
            try (DiskFile file = simulated.create("a")) {
                file.preallocate(8);
                simulated.delete("a");

                assertThatThrownBy(() -> simulated.create("b")).hasMessage("No space left on device");
            }
            assertThat(simulated.usedBytes()).isZero();
        }

        @Test
        void doesNotSortItsListing() throws IOException {
            List<String> names = List.of("log-1", "log-2", "log-3", "log-4");
            for (String name : names) {
                simulated.create(name).close();
            }

            assertThat(simulated.list()).hasSameElementsAs(names).isNotEqualTo(names);
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void agreeOnRandomCalls(long seed) throws IOException {
        try (RandomCalls expected = new RandomCalls(new NioDisk(directory), seed);
                RandomCalls actual = new RandomCalls(simulated, seed)) {
            for (int step = 0; step < 1500; step++) {
                assertThat(actual.next()).as("step %d", step).isEqualTo(expected.next());
            }
        }
    }

    private enum Call {
        CREATE,
        OPEN,
        RENAME,
        DELETE,
        LIST,
        LOCK,
        UNLOCK,
        READ,
        WRITE,
        PREALLOCATE,
        TRUNCATE,
        FORCE,
        CLOSE
    }

    /** Makes valid and invalid calls, and describes each with its result. */
    private static final class RandomCalls implements Closeable {

        private final Disk disk;
        private final Random random;
        private final List<DiskFile> files = new ArrayList<>();
        private final List<Closeable> locks = new ArrayList<>();

        RandomCalls(Disk disk, long seed) throws IOException {
            this.disk = disk;
            random = new Random(seed);
            files.add(disk.create("first"));
            locks.add(disk.lock("first").orElseThrow());
        }

        String next() {
            Call call = List.of(Call.values()).get(random.nextInt(Call.values().length));
            String name = "file-" + random.nextInt(3);
            int offset = random.nextInt(24);
            String description = call + " " + name + " " + offset + ": ";
            try {
                return description + perform(call, name, offset);
            } catch (IOException e) {
                return description + e.getClass();
            }
        }

        private List<Object> perform(Call call, String name, int offset) throws IOException {
            DiskFile file = oneOfTheLastTwo(files);
            byte[] bytes = new byte[random.nextInt(16)];
            random.nextBytes(bytes);
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            Object result = "done";
            switch (call) {
                case CREATE -> files.add(disk.create(name));
                case OPEN -> files.add(disk.open(name));
                case RENAME -> disk.rename(name, "file-" + random.nextInt(3));
                case DELETE -> disk.delete(name);
                case LIST -> result = new TreeSet<>(disk.list());
                case LOCK -> result = disk.lock(name).map(locks::add);
                case UNLOCK -> oneOfTheLastTwo(locks).close();
                case READ -> result = List.of(file.read(buffer, offset), file.size());
                case WRITE -> result = file.write(buffer, offset);
                case PREALLOCATE -> file.preallocate(offset);
                case TRUNCATE -> file.truncate(offset);
                case FORCE -> file.force();
                case CLOSE -> file.close();
            }
            return List.of(result, buffer.position(), Arrays.toString(bytes));
        }

        private <T> T oneOfTheLastTwo(List<T> opened) {
            return opened.get(Math.max(0, opened.size() - 1 - random.nextInt(2)));
        }

        @Override
        public void close() throws IOException {
            for (Closeable opened :
                    Stream.concat(files.stream(), locks.stream()).toList()) {
                opened.close();
            }
        }
    }
}
