package io.balsa.raft.storage.file;

/** The settings of a store. The storages' builders document them. */
record Settings(int segmentBytes, int snapshotsToKeep, boolean repairFromPeers, long scrubBytesPerSecond) {}
