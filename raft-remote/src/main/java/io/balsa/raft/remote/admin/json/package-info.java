/** Internal: JSON bodies of the admin API, shared by its server, its client and the command line. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.admin.json;
