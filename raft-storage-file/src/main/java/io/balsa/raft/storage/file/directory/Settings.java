package io.balsa.raft.storage.file.directory;

/** The settings of a store. {@code FileStorage.Builder} documents them. */
public record Settings(int segmentBytes, int snapshotsToKeep, boolean repairFromPeers, long scrubBytesPerSecond) {}
