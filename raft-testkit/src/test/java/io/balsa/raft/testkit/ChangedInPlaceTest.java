package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node cannot undo a change inside the object of a declared state, so every kind of test reports it. */
class ChangedInPlaceTest {

    private static final String FINDING = "a failed command has changed the object in the state of";
    private static final Codec<Long> LONG = Codec.int64();
    private static final Protocol<Long, Long, Long, Long> PROTOCOL = new Protocol<>(LONG, LONG, LONG, LONG);

    private enum Style {
        IN_PLACE,
        IN_PLACE_AND_SET,
        CHECKS_FIRST,
        SETS_A_COPY,
        TAKES_IT_BACK
    }

    private final AtomicLong encodings = new AtomicLong();

    /** Adds an amount, and fails if the balance would be negative. The codec passes the array through. */
    private final class Account extends TypedStateMachine<Long, Long, Long, Long> {
        private final State<byte[]> balance;
        private final Style style;

        Account(Style style) {
            this(style, Long.BYTES);
        }

        Account(Style style, int stateBytes) {
            super(PROTOCOL);
            this.style = style;
            balance = state(new byte[stateBytes], Codec.of(this::encode, byte[]::clone));
        }

        private byte[] encode(byte[] bytes) {
            encodings.incrementAndGet();
            return style == Style.IN_PLACE_AND_SET ? bytes : bytes.clone();
        }

        @Override
        protected Long execute(Long amount) {
            long next = read(0L) + amount;
            if (style == Style.SETS_A_COPY) {
                balance.set(balance.get().clone());
            }
            if (next >= 0 || style != Style.CHECKS_FIRST) {
                ByteBuffer.wrap(balance.get()).putLong(next);
            }
            if (style == Style.IN_PLACE_AND_SET) {
                balance.set(balance.get());
            }
            if (next < 0) {
                if (style == Style.TAKES_IT_BACK) {
                    ByteBuffer.wrap(balance.get()).putLong(next - amount);
                }
                throw new CommandFailedException(1, "overdrawn", null);
            }
            return next;
        }

        @Override
        protected Long read(Long unused) {
            return ByteBuffer.wrap(balance.get()).getLong();
        }

        void add(long amount) {
            var _ = apply(new Command(1, 1, ByteBuffer.wrap(LONG.encode(amount))));
        }
    }

    @Test
    void aUnitTestFailsExactlyIfTheChangeStays() {
        for (Style style : Style.values()) {
            Account account = new Account(style);
            account.add(100);

            var failure = assertThatThrownBy(() -> account.add(-160)).as("%s", style);

            if (style == Style.IN_PLACE || style == Style.IN_PLACE_AND_SET) {
                failure.isInstanceOf(AssertionError.class)
                        .hasMessageContaining(FINDING + " " + Account.class.getName());
            } else {
                failure.isInstanceOf(CommandFailedException.class);
                assertThat(account.read(0L)).isEqualTo(100);
            }
        }
    }

    @Test
    void aLongTestOfALargeStateEncodesOnlyItsBudget() {
        Account account = new Account(Style.CHECKS_FIRST, 1 << 20);

        for (int i = 0; i < 5_000; i++) {
            account.add(1);
        }

        assertThat(encodings).hasValueBetween(64, 72);
    }

    @Test
    @Tag("long")
    void aClusterFailsAtTheEndOfItsTest() {
        assertThatThrownBy(() -> overdrawCluster(Style.IN_PLACE)).hasMessageContaining(FINDING);
        assertThatCode(() -> overdrawCluster(Style.SETS_A_COPY)).doesNotThrowAnyException();
    }

    private void overdrawCluster(Style style) {
        RaftCluster<Account> cluster = RaftCluster.of(1, () -> new Account(style))
                .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES));
        cluster.beforeEach(null);
        try {
            assertThatThrownBy(PROTOCOL.client(cluster).propose(-1L)::join)
                    .hasRootCauseInstanceOf(CommandFailedException.class);
        } finally {
            cluster.afterEach(null);
        }
    }

    @Test
    @Tag("long")
    void aSimulationBlamesTheCommand() {
        assertThat(simulation(Style.IN_PLACE).run().failures()).singleElement().satisfies(failure -> {
            assertThat(failure.toString()).contains(FINDING);
            assertThat(failure.kind()).isEqualTo(SimulationFailure.Kind.EXCEPTION);
        });
        simulation(Style.SETS_A_COPY).run().assertPassed();
    }

    private Simulation<Account> simulation(Style style) {
        return Simulation.of(() -> new Account(style))
                .commands(random -> LONG.encode(random.nextLong(-100, 50)))
                .seeds(1, 1);
    }

    @Test
    void anOrdinaryNodeEncodesNothingForIt() {
        Account account = new Account(Style.IN_PLACE);
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("test")
                        .id(1)
                        .member(1, "local:1")
                        .stateMachine(account)
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build()) {
            node.start();
            node.awaitLeader().join();
            node.barrier().join(); // the node encodes the initial state once, before the first entry
            encodings.set(0);

            assertThatThrownBy(PROTOCOL.client(node).propose(-1L)::join)
                    .hasRootCauseInstanceOf(CommandFailedException.class);

            assertThat(encodings).hasValue(0);
        }
    }
}
