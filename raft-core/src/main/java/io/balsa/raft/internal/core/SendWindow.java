package io.balsa.raft.internal.core;

/**
 * The limits on unacknowledged replication to one follower (section 10.2.2).
 *
 * @param maxMessages the number of non-empty AppendEntries
 * @param maxEntries the number of entries in them
 * @param maxBytes their size; the last message may exceed it, so that an entry of any size fits
 */
public record SendWindow(int maxMessages, int maxEntries, long maxBytes) {}
