package io.balsa.raft.coordination;

import java.util.List;

/**
 * Keeps a key written while one lease lasts. It watches the key, and writes it again whenever the key is absent. The key can disappear
 * despite a valid lease: a late write of an earlier attempt or process may move the key to a lease that then expires.
 *
 * <p>Only the first write replaces another value, so two processes that register one key do not overwrite each other for ever.
 */
final class RegisteredKey {

    private final Registration.Attempt attempt;
    private final Lease lease;
    private final Connection connection;
    private final String key;
    private final String value;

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
                onAnswer(Listing.encode(List.of(new KeyValue(key, value, reply.number()))));
            } else {
                attempt.await(connection.read(new Query.Get(key)), this::onAnswer);
            }
        });
    }

    private void onAnswer(byte[] answer) {
        List<KeyValue> found = Listing.decode(answer);
        if (found.isEmpty()) {
            attempt.inactive("the key was deleted, and is being written again");
            write(0);
            return;
        }
        if (found.get(0).value().equals(value)) {
            attempt.activeWhile(lease::isValid);
        } else {
            attempt.inactive("another write has replaced its value; give each process a key of its own");
        }
        attempt.await(connection.awaitChange(new Query.Get(key), answer, Exchange.FOREVER), this::onAnswer);
    }
}
