package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.coordination.CoordinationStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The coordination service, with keys, a held lock, a waiter, an expired lease and a revoked one. The commands are encoded here, because a
 * {@code Coordinator} draws random ids, renews its leases, and sends no command that the cluster's level lacks.
 */
final class Leases implements Application, TimedStateMachine {

    private static final int GRANT = 1;
    static final int PUT = 4;
    static final int DELETE = 5;
    private static final int ACQUIRE = 6;
    private static final int RELEASE = 7;
    private static final int END_RENEWALS = 8;
    private static final int GET = 65;
    static final int SCAN = 66;
    private static final int HOLDER_OF = 67;
    private static final int REQUEST_STATUS = 68;

    static final long NO_LEASE = 0;
    private static final long HOLDER = 1;
    private static final long WAITER = 2;
    private static final long REVOKED = 3;
    private static final long BRIEF = 4;
    static final long ANY_REVISION = -1;
    private static final long REQUEST = 1;
    private static final long LONG_MILLIS = Duration.ofDays(1).toMillis();
    private static final long BRIEF_MILLIS = 500;

    private final CoordinationStateMachine service = new CoordinationStateMachine();

    /** This wrapper hides the service's validator, so that a command which the release does not know reaches the log. */
    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return List.of(
                message(GRANT, HOLDER, LONG_MILLIS),
                message(GRANT, WAITER, LONG_MILLIS),
                message(GRANT, REVOKED, LONG_MILLIS),
                message(GRANT, BRIEF, BRIEF_MILLIS),
                message(PUT, "brief", "expires", BRIEF, ANY_REVISION),
                message(PUT, "plain", "round " + number, NO_LEASE, ANY_REVISION),
                message(PUT, "held/" + number, "zoë", HOLDER, ANY_REVISION),
                message(PUT, "revoked/" + number, "until the deadline", REVOKED, ANY_REVISION),
                message(END_RENEWALS, REVOKED),
                message(ACQUIRE, HOLDER, REQUEST, "lock", "holder"),
                message(ACQUIRE, WAITER, REQUEST, "lock", "waiter"));
    }

    @Override
    public List<byte[]> sequel() {
        return List.of(message(RELEASE, HOLDER, REQUEST), message(DELETE, "plain", ANY_REVISION));
    }

    @Override
    public List<String> state() {
        return List.of(
                "keys " + ask(SCAN, "held/"),
                "keys " + ask(SCAN, "revoked/"),
                "key " + ask(GET, "plain"),
                "holder " + ask(HOLDER_OF, "lock"),
                "waiter " + ask(REQUEST_STATUS, WAITER, REQUEST));
    }

    @Override
    public boolean isSettled() {
        return ask(GET, "brief").equals(ask(GET, "absent"));
    }

    private String ask(int type, Object... fields) {
        return Texts.shown(service.query(message(type, fields)));
    }

    /** Version 1 of the service's format. A field is a {@code Long} or a {@code String}. */
    static byte[] message(int type, Object... fields) {
        ByteBuffer out = ByteBuffer.allocate(256).put((byte) 1).put((byte) type);
        for (Object field : fields) {
            if (field instanceof Long number) {
                out.putLong(number);
            } else {
                out.putInt(Texts.bytes(field).length).put(Texts.bytes(field));
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    @Override
    public byte[] apply(Command command) {
        return service.apply(command);
    }

    @Override
    public long nextDeadline() {
        return service.nextDeadline();
    }

    @Override
    public void advance(long now) {
        service.advance(now);
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        return service.snapshot();
    }

    @Override
    public void restore(InputStream in) throws IOException {
        service.restore(in);
    }
}
