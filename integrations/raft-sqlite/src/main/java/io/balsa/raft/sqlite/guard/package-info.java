/** Keeps a connection deterministic, by refusing, replacing or undoing what could differ between replicas. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.sqlite.guard;
