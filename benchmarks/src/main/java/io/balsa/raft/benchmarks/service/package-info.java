/** An order service that is written as the tutorial teaches, and its loads. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.service;
