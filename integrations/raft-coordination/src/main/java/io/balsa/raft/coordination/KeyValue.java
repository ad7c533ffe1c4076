package io.balsa.raft.coordination;

/**
 * A key and its value.
 *
 * @param key the whole key, including any prefix that was asked for
 * @param value the value
 * @param revision the log index of the key's last write, for {@link Coordinator#compareAndSet}; positive. Every write raises it,
 *     also one that creates the key again
 */
public record KeyValue(String key, String value, long revision) {}
