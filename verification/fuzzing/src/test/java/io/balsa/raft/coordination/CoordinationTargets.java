package io.balsa.raft.coordination;

import io.balsa.raft.fuzzing.Bytes;
import io.balsa.raft.fuzzing.Target;
import java.io.IOException;
import java.util.List;

/** The parsers of the coordination service. */
public final class CoordinationTargets {

    private static final List<Operation> CREATIONS = List.of(
            new Operation.Grant(1, 1000),
            new Operation.Grant(2, 2000),
            new Operation.Put("a", "é", 1, 0),
            new Operation.Put("b", "", Operation.NO_LEASE, Operation.ANY_REVISION),
            new Operation.Acquire(1, 1, "lock", "x"),
            new Operation.Acquire(2, 1, "lock", "y"));

    private CoordinationTargets() {}

    public static List<Target<?>> protocol() {
        return List.of(
                Target.ofBuffer("coordination-command", Operation::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(Operation::encode)
                        .checking((input, operation) -> machine().execute(operation, 10, 2))
                        .seededWith(CREATIONS.stream().map(Operation::encode))
                        .seededWith(
                                new Operation.Renew(1).encode(),
                                new Operation.Revoke(1).encode(),
                                new Operation.EndRenewals(1).encode(),
                                new Operation.Delete("a", 3).encode(),
                                new Operation.Release(1, 1).encode()),
                Target.ofBuffer("coordination-query", Query::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(Query::encode)
                        .checking((input, query) -> machine().query(input))
                        .seededWith(
                                new Query.Get("a").encode(),
                                new Query.Scan("").encode(),
                                new Query.HolderOf("lock").encode(),
                                new Query.KeysAfter("", "a").encode(),
                                new Query.LeasesBetween(1, 2).encode(),
                                new Query.RequestsAfter("l", "lock", 5).encode(),
                                new Query.RequestStatus(1, 1).encode()),
                Target.ofBytes("coordination-reply", Reply::decode)
                        .throwing(IllegalStateException.class)
                        .canonical(Reply::encode)
                        .seededWith(new Reply(Status.HELD, 5).encode()),
                Target.ofBytes("coordination-listing", Listing::decode)
                        .throwing(IllegalStateException.class)
                        .throwing(CoordinationException.class)
                        .canonical(Listing::encode)
                        .seededWith(machine().query(new Query.Scan("").encode())));
    }

    public static Target<?> snapshot() {
        return Target.ofStream("coordination-snapshot", in -> {
                    CoordinationStateMachine machine = new CoordinationStateMachine();
                    machine.restore(in);
                    return machine;
                })
                .throwing(IOException.class)
                .roundTrip(CoordinationTargets::encode)
                .checking((input, machine) -> machine.advance(Long.MAX_VALUE))
                .seededWith(encode(machine()));
    }

    private static byte[] encode(CoordinationStateMachine machine) {
        return Bytes.written(machine.snapshot().orElseThrow()::writeTo);
    }

    private static CoordinationStateMachine machine() {
        CoordinationStateMachine machine = new CoordinationStateMachine();
        for (int i = 0; i < CREATIONS.size(); i++) {
            machine.execute(CREATIONS.get(i), i + 1L, 1);
        }
        return machine;
    }
}
