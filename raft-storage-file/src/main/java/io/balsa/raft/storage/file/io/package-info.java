/** Internal: disk access and its failures, independent of any storage format. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.io;
