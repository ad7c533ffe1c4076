package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.NodeIdentity;

/** The directory of a shared store, with its owner, settings and health. */
record SharedParts(Disk disk, NodeIdentity host, Settings settings, FailureLatch latch, FileWatch watch) {}
