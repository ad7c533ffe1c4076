/** Starts a cluster from an existing database; see {@link io.balsa.raft.imports.DatabaseImport}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.imports;
