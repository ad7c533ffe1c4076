package io.balsa.raft.examples.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.Returns;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the manual's example of a command that fails. */
class FailedDeliveryTest {

    private static final int OVERFLOW = 1;
    private static final Protocol<Delivery, Boolean, String, Long> PROTOCOL =
            JacksonCodec.protocol(Delivery.class, Boolean.class, String.class, Long.class);

    record Line(String item, long amount) {}

    record Delivery(List<Line> lines) implements Returns<Boolean> {}

    static final class Warehouse extends TypedStateMachine<Delivery, Boolean, String, Long> {

        private final StateTable<String, Long> counts = declareTable("counts", Codec.utf8(), Codec.int64());

        Warehouse() {
            super(PROTOCOL);
        }

        @Override
        protected Boolean execute(Delivery delivery) {
            for (Line line : delivery.lines()) {
                try {
                    counts.put(line.item(), Math.addExact(read(line.item()), line.amount()));
                } catch (ArithmeticException e) {
                    throw new CommandFailedException(OVERFLOW, "too many " + line.item(), e);
                }
            }
            return true;
        }

        @Override
        protected Long read(String item) {
            return counts.get(item).orElse(0L);
        }
    }

    @RegisterExtension
    final RaftCluster<Warehouse> cluster = RaftCluster.of(3, Warehouse::new);

    private final TypedClient<Delivery, Boolean, String, Long> stock = PROTOCOL.client(cluster);

    @Test
    void failedDeliveryChangesNoCountAndStopsNoNode() throws InterruptedException {
        deliver(new Delivery(List.of(new Line("pears", Long.MAX_VALUE))));

        String outcome = deliver(new Delivery(List.of(new Line("apples", 5), new Line("pears", 1))));

        assertThat(outcome).isEqualTo("failed with code 1: too many pears");
        assertThat(deliver(new Delivery(List.of(new Line("apples", 2))))).isEqualTo("delivered");
        assertThat(List.of(1, 2, 3))
                .map(id -> cluster.<Long>inspect(id, warehouse -> warehouse.read("apples")))
                .containsOnly(2L);
    }

    private String deliver(Delivery delivery) throws InterruptedException {
        try {
            stock.call(delivery);
            return "delivered";
        } catch (CommandFailedException failure) {
            return "failed with code " + failure.code() + ": " + failure.getMessage();
        }
    }
}
