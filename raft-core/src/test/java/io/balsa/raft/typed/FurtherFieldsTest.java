package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.internal.shared.adapter.UnsavedFields;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State in helpers and static fields, and sound programs that look like that. */
final class FurtherFieldsTest {

    private static final Codec<Long> LONG = Codec.int64();

    private abstract static class Orders extends TypedStateMachine<Long, Long, Long, Long> {
        final StateTable<Long, Long> rows = declareTable("rows", LONG, LONG);

        Orders() {
            super(new Protocol<>(LONG, LONG, LONG, LONG));
        }

        @Override
        protected Long read(Long query) {
            return query;
        }
    }

    private static final class Sequence implements LongSupplier {
        private long last;

        @Override
        public long getAsLong() {
            return ++last;
        }

        long peek() {
            return last;
        }
    }

    // --- sound ---

    private static final class Fees extends Orders {
        private final Map<TimeUnit, Long> fees = new EnumMap<>(Map.of(TimeUnit.DAYS, 5L));

        @Override
        protected Long execute(Long order) {
            return fees.getOrDefault(TimeUnit.DAYS, order);
        }
    }

    private static final class Limits extends Orders {
        private final long[] limits = {10, 100};

        @Override
        protected Long execute(Long order) {
            for (long limit : limits) {
                rows.put(limit, order);
            }
            return limits[limits.length - 1];
        }
    }

    private static final class Handlers extends Orders {
        private final Map<Long, LongUnaryOperator> handlers = new HashMap<>();

        Handlers() {
            handlers.put(1L, order -> order + rows.size());
        }

        @Override
        protected Long execute(Long order) {
            return handlers.get(1L).applyAsLong(order);
        }
    }

    private static final class ScratchBuffer extends Orders {
        private final transient StringBuilder scratch = new StringBuilder();
        private final ByteBuffer bytes = ByteBuffer.allocate(8);

        @Override
        protected Long execute(Long order) {
            scratch.setLength(0);
            return scratch.append(order).length() + bytes.putLong(0, order).getLong(0);
        }
    }

    private static final class StaticMetric extends Orders {
        private static final transient AtomicLong EXECUTED = new AtomicLong();

        @Override
        protected Long execute(Long order) {
            EXECUTED.incrementAndGet();
            return order;
        }
    }

    private static final class Libraries extends Orders {
        private static final Logger LOG = LoggerFactory.getLogger(Libraries.class);
        private static final Pattern DIGITS = Pattern.compile("[0-9]+");
        private static final Map<Long, Long> RATES = new HashMap<>(Map.of(1L, 2L));

        @Override
        protected Long execute(Long order) {
            LOG.debug("order {}", order);
            return DIGITS.matcher("1").matches() ? RATES.get(1L) : order;
        }
    }

    private static final class ReadHelper extends Orders {
        private final Sequence settings = new Sequence();

        @Override
        protected Long execute(Long order) {
            return settings.peek() + new Sequence().getAsLong();
        }
    }

    private static final class HelperOnTables extends Orders {
        private record Repository(StateTable<Long, Long> table) {
            long add(long order) {
                table.put(table.size(), order);
                return table.size();
            }
        }

        private final Repository orders = new Repository(rows);

        @Override
        protected Long execute(Long order) {
            return orders.add(order);
        }
    }

    private static final class HelperOfQueries extends Orders {
        private final Sequence reads = new Sequence();

        @Override
        protected Long execute(Long order) {
            return order;
        }

        @Override
        protected Long read(Long query) {
            return reads.getAsLong();
        }
    }

    private static final class TransientHelper extends Orders {
        private final transient Sequence executed = new Sequence();

        @Override
        protected Long execute(Long order) {
            return Math.min(order, executed.getAsLong());
        }
    }

    private static final class SharedConstant extends Orders {
        private static final Sequence NONE = new Sequence();

        @Override
        protected Long execute(Long order) {
            Sequence own = new Sequence();
            own.last = NONE.last + List.of(NONE).size();
            return own.last + new SameSignature().peek();
        }
    }

    private static final class SameSignature {
        long peek() {
            return 1;
        }
    }

    private static final class Unrelated {
        private static long calls;

        long peek() {
            return ++calls;
        }
    }

    @Test
    void anUnrelatedMethodOfTheSameSignatureIsNotBlamed() {
        assertThat(new Unrelated().peek()).isPositive();
        assertThat(UnsavedFields.checkBesideTables(SharedConstant.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Fees.class,
                Limits.class,
                Handlers.class,
                ScratchBuffer.class,
                StaticMetric.class,
                Libraries.class,
                ReadHelper.class,
                HelperOnTables.class,
                HelperOfQueries.class,
                TransientHelper.class
            })
    void aSoundProgramPasses(Class<?> program) {
        assertThat(UnsavedFields.checkBesideTables(program)).isEmpty();
    }

    // --- unsound ---

    private static final class InHelper extends Orders {
        private final Sequence ids = new Sequence();

        @Override
        protected Long execute(Long order) {
            return ids.getAsLong();
        }
    }

    private static final class BehindInterface extends Orders {
        private final LongSupplier ids = new Sequence();

        @Override
        protected Long execute(Long order) {
            return ids.getAsLong();
        }
    }

    private static final class InHelpersHelper extends Orders {
        private record Book(Sequence inner) {
            long next() {
                return inner.getAsLong();
            }
        }

        private final Book ids = new Book(new Sequence());

        @Override
        protected Long execute(Long order) {
            return ids.next();
        }
    }

    private static final class InHelpersField extends Orders {
        private final Sequence ids = new Sequence();

        @Override
        protected Long execute(Long order) {
            return ++ids.last;
        }
    }

    private static final class InStatic extends Orders {
        private static long ids;

        @Override
        protected Long execute(Long order) {
            return ++ids;
        }
    }

    private static final class BehindBusinessRestore extends Orders {
        private long ids;

        @Override
        protected Long execute(Long order) {
            return restore(order);
        }

        private long restore(long order) {
            rows.put(++ids, order);
            return ids;
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                InHelper.class,
                BehindInterface.class,
                InHelpersHelper.class,
                InHelpersField.class,
                InStatic.class,
                BehindBusinessRestore.class
            })
    void stateIsFoundButTheClassCanBeConstructed(Class<?> program) {
        assertThat(UnsavedFields.checkBesideTables(program).orElseThrow()).contains("ids changes", "transient");
    }

    @Test
    void aMapThatIsOnlyReadIsRefusedIfItsValuesCanChange() {
        class Nested extends Orders {
            private final Map<Long, List<Long>> lists = new HashMap<>(Map.of(1L, new ArrayList<>()));

            @Override
            protected Long execute(Long order) {
                lists.get(1L).add(order);
                return order;
            }
        }

        assertThatThrownBy(Nested::new).hasMessageContaining("its field lists holds a mutable container");
    }
}
