package io.balsa.raft.compatibility.archive;

import static io.balsa.raft.compatibility.archive.Leases.ANY_REVISION;
import static io.balsa.raft.compatibility.archive.Leases.NO_LEASE;
import static io.balsa.raft.compatibility.archive.Leases.PUT;
import static io.balsa.raft.compatibility.archive.Leases.SCAN;
import static io.balsa.raft.compatibility.archive.Leases.message;

import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationStateMachine;
import java.util.List;

/** The coordination service behind a wrapper that forwards only commands, so that its log has no time. */
final class PlainCoordination implements Application {

    private static final long ABSENT = 0;

    private final CoordinationStateMachine service = new CoordinationStateMachine();

    @Override
    @SuppressWarnings("UnnecessaryMethodReference") // it hides the other interfaces
    public StateMachine machine() {
        return service::apply;
    }

    @Override
    public List<byte[]> round(long number) {
        return List.of(
                message(PUT, "names/first", "round " + number, NO_LEASE, ABSENT),
                message(PUT, "names/last", "round " + number, NO_LEASE, ANY_REVISION));
    }

    @Override
    public List<byte[]> sequel() {
        return List.of(message(Leases.DELETE, "names/last", ANY_REVISION));
    }

    @Override
    public List<String> state() {
        return List.of("keys " + Texts.shown(service.query(message(SCAN, "names/"))));
    }

    @Override
    public boolean takesSnapshots() {
        return false;
    }
}
