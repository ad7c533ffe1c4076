package io.balsa.raft.testkit.shrink;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.workload.ByteFormat;
import io.balsa.raft.testkit.workload.ClientOperation;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.workload.Workload;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A deliberate bug: a server miscounts from its third start on. */
final class MiscountingWorkload implements Workload {

    private static final int CORRECT_INCARNATIONS = 2;

    private final Ledger ledger = new Ledger(ByteFormat::of);
    private final Map<Integer, Integer> incarnations = new TreeMap<>();

    @Override
    public StateMachine machine(int server) {
        return new Counting(server, incarnations.merge(server, 1, Integer::sum) > CORRECT_INCARNATIONS);
    }

    private final class Counting implements StateMachine {

        private final int server;
        private final boolean miscounts;
        private long count;
        private long lastIndex;

        Counting(int server, boolean miscounts) {
            this.server = server;
            this.miscounts = miscounts;
        }

        @Override
        public byte[] apply(Command command) {
            count += miscounts ? 2 : 1;
            lastIndex = command.index();
            byte[] result = Long.toString(count).getBytes(StandardCharsets.UTF_8);
            ledger.onApplied(server, command, result);
            return result;
        }
    }

    @Override
    public void operate(ClientOperation call) {
        Counting machine = (Counting) call.machine();
        long minIndex = ledger.minVisibleIndex();
        if (call.draws().nextBoolean()) {
            var _ = call.node()
                    .read(ReadPolicy.LINEARIZABLE, () -> machine.lastIndex)
                    .whenComplete((Long index, @Nullable Throwable failure) -> {
                        if (failure == null) {
                            ledger.runRecordingViolation(() -> ledger.onRead(minIndex, index));
                        }
                        call.done().run();
                    });
            return;
        }
        byte[] command = ("count " + call.client() + "." + call.number()).getBytes(StandardCharsets.UTF_8);
        ledger.propose(command);
        var _ = call.node().propose(command.clone()).whenComplete((Applied done, @Nullable Throwable failure) -> {
            if (failure == null) {
                ledger.runRecordingViolation(() -> ledger.onAcknowledged(minIndex, command, done));
            } else {
                ledger.onFailed(command, failure);
            }
            call.done().run();
        });
    }

    @Override
    public void flood(ClientOperation call) {
        operate(call);
    }

    @Override
    public Object stateOf(StateMachine machine) {
        return ((Counting) machine).count;
    }

    @Override
    public Ledger ledger() {
        return ledger;
    }

    @Override
    public void finish() {
        ledger.finish();
    }
}
