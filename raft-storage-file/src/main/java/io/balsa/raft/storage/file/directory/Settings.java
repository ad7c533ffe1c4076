package io.balsa.raft.storage.file.directory;

/** The settings of a store. The storages' builders document them. */
public record Settings(int segmentBytes, int snapshotsToKeep, boolean repairFromPeers, long scrubBytesPerSecond) {}
