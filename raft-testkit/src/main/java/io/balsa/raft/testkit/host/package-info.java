/** Simulated runs of multi-group hosts, as a sequence of fault episodes. {@link io.balsa.raft.testkit.host.HostRun} is the entry point. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.host;
