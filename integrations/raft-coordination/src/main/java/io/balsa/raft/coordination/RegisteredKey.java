package io.balsa.raft.coordination;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a key written while one lease lasts. The key can disappear despite a valid lease, because a late write of an earlier attempt or
 * process may move the key to a lease that then expires. The key is therefore read regularly, and written again if it is absent. A
 * watch would notice sooner, but endpoints serve only a limited number of watching clients.
 *
 * <p>Only the first write replaces another value, so two processes that register one key do not alternate their values for ever.
 */
final class RegisteredKey {

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Registration.Attempt attempt;
    private final Lease lease;
    private final Connection connection;
    private final String key;
    private final String value;
    private long revision; // of the last own write; used by one step of the attempt at a time

    private RegisteredKey(Registration.Attempt attempt, Lease lease, String key, String value) {
        this.attempt = attempt;
        this.lease = lease;
        this.key = key;
        this.value = value;
        connection = lease.connection();
    }

    static void keep(Registration.Attempt attempt, Lease lease, String key, String value) {
        new RegisteredKey(attempt, lease, key, value).write(Operation.ANY_REVISION);
    }

    private void write(long expectedRevision) {
        Operation put = new Operation.Put(key, value, lease.id(), expectedRevision);
        attempt.await(connection.propose(put, Exchange.Kind.IDEMPOTENT, Exchange.FOREVER), reply -> {
            if (reply.matched()) {
                revision = reply.number();
                attempt.activeWhile(lease::isValid);
            }
            checkLater();
        });
    }

    /** The read has no timeout, because the lease may outlast an outage. */
    private void checkLater() {
        attempt.after(CHECK_NANOS, () -> attempt.await(connection.readPatiently(new Query.Get(key)), this::onAnswer));
    }

    private void onAnswer(byte[] answer) {
        List<KeyValue> found = Listing.decode(answer);
        if (found.isEmpty()) {
            attempt.inactive("the key was deleted, and is being written again");
            write(0);
            return;
        }
        KeyValue stored = found.getFirst();
        if (stored.revision() == revision) {
            attempt.activeWhile(lease::isValid);
        } else if (stored.value().equals(value)) {
            write(stored.revision()); // the other write may have no lease, and the key would then outlive this process
            return;
        } else {
            attempt.inactive("another write has replaced its value; give each process a key of its own");
        }
        checkLater();
    }
}
