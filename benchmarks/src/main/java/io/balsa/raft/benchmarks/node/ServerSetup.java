package io.balsa.raft.benchmarks.node;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.benchmarks.measure.SyncMeter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The configuration of a process under test.
 *
 * @param id the process's id, counted from 1
 * @param ports the loopback port of each process, including this process
 * @param dir the process's own directory
 * @param config the settings of a Balsa node or host
 * @param meter measures the process's syncs
 */
public record ServerSetup(
        int id, List<Integer> ports, Path dir, RaftConfig config, SyncMeter meter, Set<NodeOption> options) {}
