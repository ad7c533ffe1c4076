package io.balsa.raft.benchmarks.protobuf;

import io.balsa.raft.benchmarks.protobuf.ShopMessages.Change;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Find;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Order;
import io.balsa.raft.benchmarks.protobuf.ShopMessages.Receipt;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;

final class Shop extends TypedStateMachine<Change, Receipt, Find, Receipt> {

    static final Protocol<Change, Receipt, Find, Receipt> PROTOCOL =
            ProtobufCodec.protocol(Change.parser(), Receipt.parser(), Find.parser(), Receipt.parser());

    private final StateTable<Long, Order> orders =
            declareTable("orders", Codec.int64(), ProtobufCodec.of(Order.parser()));
    private final State<Long> lastId = state(0L, Codec.int64());

    Shop() {
        super(PROTOCOL);
    }

    @Override
    protected void check(Change change) {
        if (change.getKindCase() == Change.KindCase.KIND_NOT_SET) { // even zero bytes are a valid message
            throw new IllegalArgumentException("the change is empty");
        }
    }

    @Override
    protected Receipt execute(Change change) {
        return switch (change.getKindCase()) {
            case PLACE -> {
                orders.put(lastId.set(lastId.get() + 1), change.getPlace());
                yield receipt(lastId.get());
            }
            case CANCEL -> {
                Receipt cancelled = receipt(change.getCancel());
                orders.remove(change.getCancel());
                yield cancelled;
            }
            case KIND_NOT_SET -> Receipt.getDefaultInstance();
        };
    }

    @Override
    protected Receipt read(Find find) {
        return receipt(find.getId());
    }

    private Receipt receipt(long id) {
        Receipt.Builder receipt = Receipt.newBuilder().setId(id);
        orders.get(id).ifPresent(receipt::setOrder);
        return receipt.build();
    }
}
