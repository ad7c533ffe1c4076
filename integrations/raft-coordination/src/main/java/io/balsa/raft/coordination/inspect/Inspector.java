package io.balsa.raft.coordination.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.typed.ServiceChannel;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A blocking client that lists a group's tables and revokes leases. Each page of a listing is one linearizable read, so a row that
 * exists throughout is listed exactly once. A failure of the channel is thrown as a {@code CompletionException}.
 */
public final class Inspector {

    /** The start of every page, "BCOOPAGE". The first query does not contain it, so a state machine that echoes is not mistaken. */
    public static final long PAGE_MAGIC = 0x42434f4f50414745L;

    // The types and status codes of the format, whose classes are private to the exported package.
    private static final byte VERSION = 1;
    private static final byte END_RENEWALS = 8;
    private static final byte KEYS_AFTER = 69;
    private static final byte LEASES_BETWEEN = 70;
    private static final byte REQUESTS_AFTER = 71;
    private static final byte OK = 0;
    private static final byte LEASE_ENDED = 6;

    private static final Duration LONGEST_WATCH = Duration.ofMinutes(1);

    /** A key, whose lease is 0 if it has none. */
    public record KeyEntry(String key, String value, long revision, long lease) {}

    /** A lease, with the numbers of its keys and lock requests. */
    public record LeaseEntry(long id, long timeToLiveMillis, long keys, long lockRequests, boolean revoked) {}

    /** A request that holds a lock or waits for it. */
    public record RequestEntry(String lock, String value, long token, long lease, boolean holds) {}

    private final ServiceChannel channel;

    private Inspector(ServiceChannel channel) {
        this.channel = channel;
    }

    /** Identifies the state machine with a query, because a foreign command could stop another one. Empty if it is another one. */
    public static Optional<Inspector> of(ServiceChannel channel) {
        Inspector inspector = new Inspector(channel);
        return isEmptyPage(inspector.read(leasesBetween(0, 0))) ? Optional.of(inspector) : Optional.empty();
    }

    /** Lists the keys with a prefix, in order. */
    public void keys(String prefix, Consumer<KeyEntry> sink) {
        list(
                keysAfter(prefix, ""),
                in -> new KeyEntry(readText(in), readText(in), in.getLong(), in.getLong()),
                last -> keysAfter(prefix, last.key()),
                sink);
    }

    /** Lists the leases by id. */
    public void leases(Consumer<LeaseEntry> sink) {
        list(
                leasesBetween(0, Long.MAX_VALUE),
                in -> new LeaseEntry(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.get() != 0),
                last -> leasesBetween(last.id() + 1, Long.MAX_VALUE),
                sink);
    }

    /** Lists the requests for the locks with a prefix, by name and then in the order of the queue. */
    public void requests(String prefix, Consumer<RequestEntry> sink) {
        list(
                requestsAfter(prefix, "", 0),
                in -> new RequestEntry(readText(in), readText(in), in.getLong(), in.getLong(), in.get() != 0),
                last -> requestsAfter(prefix, last.lock(), last.token()),
                sink);
    }

    /**
     * Makes the servers refuse the renewals of a lease.
     *
     * @return the log time until it expires; empty if there is no such lease
     * @throws UnsupportedOperationException below library level 4
     */
    public Optional<Duration> revoke(long lease) {
        byte[] command = message(END_RENEWALS, Long.BYTES).putLong(lease).array();
        ByteBuffer reply = ByteBuffer.wrap(channel.propose(command).join().result());
        return switch (reply.get()) {
            case OK -> Optional.of(Duration.ofMillis(reply.getLong()));
            case LEASE_ENDED -> Optional.empty();
            default -> throw new UnsupportedOperationException("revoking a lease needs library level 4");
        };
    }

    /** Waits until a lease is gone, with its keys and holds. */
    public void awaitEnd(long lease) {
        byte[] page = read(leasesBetween(lease, lease));
        while (!isEmptyPage(page)) {
            page = channel.awaitChange(leasesBetween(lease, lease), page, LONGEST_WATCH)
                    .join();
        }
    }

    private <T> void list(byte[] first, Function<ByteBuffer, T> reader, Function<T, byte[]> next, Consumer<T> sink) {
        byte[] query = first;
        while (true) {
            ByteBuffer page = ByteBuffer.wrap(read(query));
            if (page.remaining() <= Long.BYTES || page.getLong() != PAGE_MAGIC) {
                throw new IllegalStateException("the reply is not from a CoordinationStateMachine");
            }
            T last = null;
            while (page.remaining() > 1) {
                last = reader.apply(page);
                sink.accept(last);
            }
            if (last == null || page.get() == 0) {
                return;
            }
            query = next.apply(last);
        }
    }

    private byte[] read(byte[] query) {
        return channel.read(ReadPolicy.LINEARIZABLE, query).join();
    }

    private static boolean isEmptyPage(byte[] answer) {
        return Arrays.equals(
                answer, ByteBuffer.allocate(Long.BYTES + 1).putLong(PAGE_MAGIC).array());
    }

    private static byte[] keysAfter(String prefix, String key) {
        return withTexts(KEYS_AFTER, prefix, key, 0).array();
    }

    private static byte[] leasesBetween(long first, long last) {
        return message(LEASES_BETWEEN, 2 * Long.BYTES)
                .putLong(first)
                .putLong(last)
                .array();
    }

    private static byte[] requestsAfter(String prefix, String lock, long token) {
        return withTexts(REQUESTS_AFTER, prefix, lock, Long.BYTES)
                .putLong(token)
                .array();
    }

    private static ByteBuffer withTexts(byte type, String prefix, String name, int furtherBytes) {
        byte[] first = prefix.getBytes(UTF_8);
        byte[] second = name.getBytes(UTF_8);
        return message(type, 2 * Integer.BYTES + first.length + second.length + furtherBytes)
                .putInt(first.length)
                .put(first)
                .putInt(second.length)
                .put(second);
    }

    private static ByteBuffer message(byte type, int bodyBytes) {
        return ByteBuffer.allocate(2 + bodyBytes).put(VERSION).put(type);
    }

    private static String readText(ByteBuffer in) {
        int size = in.getInt();
        if (size < 0 || size > in.remaining()) {
            throw new IllegalStateException("the page is truncated");
        }
        byte[] bytes = new byte[size];
        in.get(bytes);
        return new String(bytes, UTF_8);
    }
}
