/**
 * Contract tests for SPI implementations: {@link io.balsa.raft.testkit.conformance.StorageConformance},
 * {@link io.balsa.raft.testkit.conformance.TransportConformance} and
 * {@link io.balsa.raft.testkit.conformance.DatabaseConformance}. Each takes an adapter whose name ends in
 * {@code UnderTest}.
 *
 * <p>The storage suite calls a rule of the contract a <em>promise</em>. A <em>store</em> is the persistent data, and a
 * <em>storage</em> is the object that opens it. A <em>run</em> is an {@link io.balsa.raft.storage.EntryRun}:
 * consecutive entries of one term and kind. A log's <em>base</em> is the position just before its first entry. In
 * method names, <em>room</em> means free disk space. A transport's <em>lanes</em> are its traffic classes, each with
 * its own queue.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.conformance;
