package io.balsa.raft.coordination;

/**
 * The holder of a lock, as others see it. A holder that has died is listed until its lease expires.
 *
 * @param value what it passed to {@link Coordinator#lock}, such as its address
 * @param token its {@linkplain Hold#token fencing token}
 */
public record Holder(String value, long token) {}
