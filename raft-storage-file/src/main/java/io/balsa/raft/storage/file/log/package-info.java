/** Internal: the log and hard state of a single group (formats 1 and 2), and their recovery and repair. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.log;
