package io.balsa.raft.benchmarks.edge;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.List;

/** A table of JSON rows with text keys. Each command is one row. */
final class Shipments extends TypedStateMachine<Shipments.Shipment, Boolean, String, Shipments.Shipment> {

    static final String TABLE = "shipments";
    static final Protocol<Shipment, Boolean, String, Shipment> PROTOCOL =
            JacksonCodec.protocol(Shipment.class, Boolean.class, String.class, Shipment.class);

    record Leg(String port, long day) {}

    record Shipment(String label, String customer, int kilograms, List<Leg> legs) {

        static Shipment of(int id) {
            return new Shipment(
                    "shipment/" + id,
                    "customer-" + id % 9973,
                    id % 20_000,
                    List.of(new Leg("port-" + id % 101, id), new Leg("port-" + id % 103, id + 12L)));
        }
    }

    private final StateTable<String, Shipment> rows =
            declareTable(TABLE, Codec.utf8(), JacksonCodec.canonical(Shipment.class));

    Shipments() {
        super(PROTOCOL);
    }

    @Override
    protected Boolean execute(Shipment shipment) {
        return rows.put(shipment.label(), shipment);
    }

    @Override
    protected Shipment read(String label) {
        return rows.get(label).orElseThrow();
    }
}
