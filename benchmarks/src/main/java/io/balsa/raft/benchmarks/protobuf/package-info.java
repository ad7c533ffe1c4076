/** The manual's codec for Protobuf, which users copy and the {@code service} benchmark measures. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.protobuf;
