/**
 * Advanced: {@link io.balsa.raft.assembly.RaftApplication} is optional, minimal dependency injection for a node and its
 * services. Spring, Guice, CDI or a {@code main} method can call the library's constructors and builders directly
 * instead.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.assembly;
