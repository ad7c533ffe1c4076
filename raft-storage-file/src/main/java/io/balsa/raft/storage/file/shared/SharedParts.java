package io.balsa.raft.storage.file.shared;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.directory.FileWatch;
import io.balsa.raft.storage.file.directory.Settings;

/** The directory of a shared store, with its owner, settings and health. */
public record SharedParts(Disk disk, NodeIdentity host, Settings settings, FailureLatch latch, FileWatch watch) {}
