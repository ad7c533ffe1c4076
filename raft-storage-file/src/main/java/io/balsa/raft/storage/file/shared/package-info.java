/** Internal: the write-ahead log and catalog that all groups of a host share (format 3). */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.shared;
