/** Internal: what a store's directory has in every format: file names, the identity, the lock and reserved space. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.directory;
