/** The permissions of new files, for the file storage, the database adapters and backups. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.permission;
