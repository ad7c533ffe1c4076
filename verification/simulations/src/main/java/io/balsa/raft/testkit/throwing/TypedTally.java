package io.balsa.raft.testkit.throwing;

import io.balsa.raft.Command;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.LongConsumer;

/** A tally in a declared state, which the node undoes without a rebuild. */
final class TypedTally extends TypedStateMachine<Long, String, String, String> implements Tally {

    private final State<String> effects = state("", Codec.utf8());
    private final LongConsumer onOdd;

    /** @param onOdd gets the index of each odd command, and may throw */
    TypedTally(LongConsumer onOdd) {
        super(new Protocol<>(Codec.int64(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        this.onOdd = onOdd;
    }

    /** Replaces the order's id with the index, which {@link #execute} could not learn otherwise. */
    @Override
    public byte[] apply(Command command) {
        Order indexed =
                new Order(command.index(), Order.of(command.buffer().getLong()).kind());
        return super.apply(new Command(command.index(), command.term(), ByteBuffer.wrap(indexed.encode())));
    }

    @Override
    protected String execute(Long code) {
        Order order = Order.of(code);
        BitSet next = effects();
        next.set((int) order.id());
        effects.set(Tally.format(next));
        if (order.kind() == Order.Kind.ODD) {
            onOdd.accept(order.id());
        }
        return effects.get();
    }

    @Override
    protected String read(String query) {
        return effects.get();
    }

    @Override
    public BitSet effects() {
        return Tally.parse(effects.get());
    }
}
