/** The release's number, and the check that all Balsa libraries have one version. Internal. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.version;
