package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongBinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class UnsavedFieldsTest {

    private static final Codec<Long> LONG = Codec.int64();
    private static final Protocol<Long, Long, Long, Long> PROTOCOL = new Protocol<>(LONG, LONG, LONG, LONG);

    @Retention(RetentionPolicy.RUNTIME)
    private @interface Inject {}

    private abstract static class Plain extends TypedStateMachine<Long, Long, Long, Long> {
        Plain() {
            super(PROTOCOL);
        }

        @Override
        protected Long read(Long query) {
            return query;
        }
    }

    private abstract static class Orders extends Plain {
        final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);
    }

    private static void assertRefused(ThrowingCallable construction, String... findings) {
        assertThatThrownBy(construction)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("reset it: " + String.join("; ", findings) + ". Keep the value in a table")
                .hasMessageContainingAll("transient", "application level");
    }

    private static String changed(String field) {
        return "its field " + field + " changes";
    }

    private static long apply(Plain machine, long command) {
        return LONG.decode(machine.apply(new Command(1, 1, ByteBuffer.wrap(LONG.encode(command)))));
    }

    @Test
    void anIdBesideATableIsRefused() {
        class LastId extends Orders {
            private long lastId;

            @Override
            protected Long execute(Long order) {
                rows.put(++lastId, order);
                return lastId;
            }
        }

        assertRefused(LastId::new, changed("lastId"));
        assertRefused(() -> new LastId() {}, changed("lastId"));
    }

    @Test
    void aValueThatExpireSetsBesideAStateIsRefused() {
        class Alarm extends TimedTypedStateMachine<Long, Long, Long, Long> {
            private final State<Long> ringsAt = state(NO_DEADLINE, LONG);
            private boolean hasRung;

            Alarm() {
                super(PROTOCOL);
            }

            @Override
            protected Long execute(Long millis) {
                return ringsAt.set(now() + millis);
            }

            @Override
            public long nextDeadline() {
                return ringsAt.get();
            }

            @Override
            protected void expire() {
                hasRung = true;
            }

            @Override
            protected Long read(Long query) {
                return hasRung ? 1L : 0L;
            }
        }

        assertRefused(Alarm::new, changed("hasRung"));
    }

    @Test
    void aContainerFromAFactoryIsRefused() {
        class Seen extends Orders {
            private final Set<Long> byReference = ConcurrentHashMap.newKeySet();
            private final Set<Long> byArgument = Collections.synchronizedSet(new HashSet<>());

            @Override
            protected Long execute(Long order) {
                Stream.of(order).forEach(byReference::add);
                return Collections.addAll(byArgument, order) ? 1L : 0L;
            }
        }

        assertRefused(
                Seen::new,
                "its field byReference holds a mutable container",
                "its field byArgument holds a mutable container");
    }

    @Test
    void aContainerThatARestoreOnlyReadsIsRefused() {
        class Seen extends Orders {
            private final Set<Long> seen = new HashSet<>();

            @Override
            protected Long execute(Long order) {
                return seen.add(order) ? 1L : 0L;
            }

            @Override
            public void restore(InputStream in) throws IOException {
                super.restore(in);
                assertThat(seen.size()).isZero();
            }
        }

        assertRefused(Seen::new, changed("seen"));
    }

    @Test
    void aCounterInALambdaOfAQueryIsAccepted() {
        class Counting extends Orders {
            private final AtomicLong rowsRead = new AtomicLong();

            @Override
            protected Long execute(Long order) {
                return order;
            }

            @Override
            protected Long read(Long query) {
                rows.forEach(row -> rowsRead.incrementAndGet());
                return rowsRead.get();
            }
        }

        assertThat(apply(new Counting(), 3)).isEqualTo(3);
    }

    private interface Step {
        long applyTo(Indirect machine);
    }

    private record Count() implements Step {
        @Override
        public long applyTo(Indirect machine) {
            return ++machine.byCommand;
        }
    }

    private static final class Indirect extends Orders {
        private long bySetter;
        private long byHandler;
        private long byInner;
        private long byCommand;
        private long byLevel;
        private long afterSwitches;
        private final Step step = new Count();
        private final Map<Long, LongSupplier> handlers = Map.of(1L, this::handle, 2L, new LongSupplier() {
            @Override
            public long getAsLong() {
                return ++byInner;
            }
        });

        void setBySetter(long value) {
            bySetter = value;
        }

        private long handle() {
            return ++byHandler;
        }

        @Override
        public void levelChanged(int from, int to) {
            byLevel = to;
        }

        @Override
        protected Long execute(Long command) {
            setBySetter(bySetter + byLevel);
            int dense = switch (command.intValue()) {
                case 1, 2, 3 -> 4;
                default -> 5;
            };
            dense += 1_000; // a wide instruction
            afterSwitches += switch (dense) {
                case 1, 1_000, 1_000_000 -> 2.5e10 > command ? 1 : 0;
                default -> 5_000_000_000L;
            };
            return handlers.get(command).getAsLong() + step.applyTo(this) + afterSwitches;
        }
    }

    @Test
    void anIndirectChangeIsRefused() {
        assertRefused(
                Indirect::new,
                Stream.of("bySetter", "byHandler", "byInner", "byCommand", "byLevel", "afterSwitches")
                        .map(UnsavedFieldsTest::changed)
                        .toArray(String[]::new));
    }

    @Test
    void aContainerThatCommandsChangeIsRefusedWhereverItComesFrom() {
        class Passed extends Orders {
            private final Set<Long> seen = ConcurrentHashMap.newKeySet();
            private final Map<Long, String> names;
            private final long[] totals;
            private final AtomicLong ids;

            Passed(Map<Long, String> names, long[] totals, AtomicLong ids) {
                this.names = names;
                this.totals = totals;
                this.ids = ids;
            }

            Set<Long> seen() {
                return seen;
            }

            @Override
            protected Long execute(Long key) {
                seen().add(key * 2);
                names.put(key, key > 0 ? "order " + key : new String(new char[] {'-'}));
                totals[0] += key;
                return ids.incrementAndGet();
            }
        }

        assertRefused(
                () -> new Passed(new HashMap<>(), new long[1], new AtomicLong()),
                changed("seen"),
                changed("names"),
                changed("totals"),
                changed("ids"));
    }

    @Test
    void aMutableContainerOfItsOwnIsRefusedBecauseAnAliasCanChangeIt() {
        class Own extends Orders {
            private final List<Long> recent = new ArrayList<>();
            private final Random random = new Random(1);

            @Override
            protected Long execute(Long key) {
                Collections.addAll(recent, key);
                Collections.shuffle(recent, random);
                return recent.get(0);
            }
        }

        assertRefused(
                Own::new, "its field recent holds a mutable container", "its field random holds a mutable container");
    }

    private static final class Working extends Orders {
        private final long limit = 100;
        private final LongBinaryOperator add = Math::addExact;
        private final Set<Long> reserved = Set.of(7L);
        private final List<Long> copied = List.copyOf(new ArrayList<>(List.of(1L)));
        private final List<Long> passed;
        private final transient LongAdder applied = new LongAdder();
        private transient long scratch;
        private long fee;
        private long derived;
        private final AtomicLong queries = new AtomicLong();
        private List<Long> bound = new ArrayList<>();

        @Inject
        private List<Long> injected = new ArrayList<>();

        Working(List<Long> passed) {
            this.passed = passed;
            derive();
        }

        private void derive() {
            derived = limit / 2;
        }

        void configure(long newFee, List<Long> newBound) {
            fee = newFee;
            bound = newBound;
        }

        @Override
        protected Long execute(Long key) {
            applied.increment();
            scratch = fee + derived;
            List<Long> all = new ArrayList<>(copied);
            all.add(passed.get(0));
            all.addAll(bound);
            all.addAll(injected);
            all.removeAll(reserved);
            return add.applyAsLong(scratch, all.size());
        }

        @Override
        protected Long read(Long query) {
            return queries.incrementAndGet();
        }
    }

    @Test
    void settingsHelpersAndTransientFieldsAreAccepted() {
        Working machine = new Working(new ArrayList<>(List.of(2L)));
        machine.configure(3, List.of(7L, 8L));

        assertThat(apply(machine, 1)).isEqualTo(3 + 50 + 3);
    }

    private static class Cached extends Orders {
        private final Map<Long, Long> cache = new HashMap<>();

        @Override
        protected Long execute(Long key) {
            rows.put(key, key);
            cache.put(key, key);
            return (long) cache.size();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            rows.forEach(row -> cache.put(row.getKey(), row.getValue()));
        }
    }

    @Test
    void onlyTheFieldsThatRestoreUsesAreAccepted() {
        class Forgetful extends Cached {
            private long count;

            @Override
            protected Long execute(Long key) {
                return super.execute(key) + count++;
            }
        }

        assertThat(apply(new Cached(), 5)).isOne();
        assertRefused(Forgetful::new, changed("count"));
    }

    @Test
    void aClassWhoseSnapshotsTheLibraryDoesNotWriteIsAccepted() {
        class Replayed extends Plain {
            long total;

            @Override
            protected Long execute(Long amount) {
                total += amount;
                return total;
            }
        }
        class SelfSaving extends Replayed {
            private final State<Long> base = state(1L, LONG);

            @Override
            public Optional<SnapshotWriter> snapshot() {
                long sum = base.get() + total;
                return Optional.of(out -> new DataOutputStream(out).writeLong(sum));
            }

            @Override
            public void restore(InputStream in) throws IOException {
                base.set(new DataInputStream(in).readLong());
            }
        }

        assertThat(apply(new Replayed(), 5)).isEqualTo(5);
        assertThat(apply(new SelfSaving(), 5)).isEqualTo(5);
    }
}
