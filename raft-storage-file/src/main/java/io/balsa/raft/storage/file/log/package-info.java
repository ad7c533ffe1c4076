/**
 * Internal: the log and hard state of a single group (formats 1 and 2), and their recovery and repair.
 *
 * <p>A <em>log offset</em> addresses a byte across all segments: it is the segment's base plus the position in its
 * file. A record's <em>chain value</em> is its header checksum, which the next record repeats. A <em>CONTINUED</em>
 * record ends a segment and points to the next one. A log is <em>restarted</em> when all its entries are dropped, so
 * that it begins after a snapshot. After corruption, the <em>promised</em> position is where the log ended before the
 * loss.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.log;
