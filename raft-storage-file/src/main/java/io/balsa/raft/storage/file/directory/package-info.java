/**
 * Internal: the parts of a store's directory that all formats share: file names, the identity, the lock and reserved
 * space.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.directory;
