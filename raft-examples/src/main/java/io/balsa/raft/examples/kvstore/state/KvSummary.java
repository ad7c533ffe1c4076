package io.balsa.raft.examples.kvstore.state;

/**
 * Key and byte counts of a store.
 *
 * @param keys the number of keys
 * @param expiring the number of keys with an expiry
 * @param valueBytes the total length of the values
 * @param timeMillis the log time, in milliseconds since 1970; 0 before the first stamped command
 */
public record KvSummary(long keys, long expiring, long valueBytes, long timeMillis) {}
