/** Finds where the API differs from that of the latest release, and which differences the changelog excuses. */
package io.balsa.raft.compatibility.changes;
