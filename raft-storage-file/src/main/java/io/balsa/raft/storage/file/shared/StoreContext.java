package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.directory.Settings;

/** The objects that all classes of an open shared store use: its directory, owner, settings and failure detection. */
public record StoreContext(Disk disk, NodeIdentity host, Settings settings, FailureLatch latch, FileWatch watch) {}
