/**
 * Internal: the write-ahead log (WAL) and catalog that all groups of a host share (format 3, specified in
 * {@code docs/internals/storage-shared.md}). {@code SharedStore} is the entry point.
 *
 * <p>Each log record holds one <em>run</em> of a group's entries, and a <em>label</em> that names the group and the
 * entries. A run is <em>live</em> until it is truncated or compacted, and the <em>collector</em> frees old segments by
 * copying their live runs to the end of the log. A segment is <em>sealed</em> once it is no longer written to. The
 * <em>catalog</em> holds each group's term, vote and <em>base</em>, the position before its first entry. After
 * corruption the catalog also holds the <em>promised</em> position, where the group's log ended before the loss. A
 * <em>summary</em> record repeats the labels of the runs since the previous summary. A <em>mark</em> is a point between
 * two records. A group's <em>epoch</em> increases when its whole log is dropped, and records of other epochs are
 * ignored. A <em>tombstone</em> is the catalog entry of a deleted group. A group's <em>synced snapshot</em> is the
 * index of a snapshot whose file name is known to be durable. An <em>image</em> is the catalog's whole contents, as
 * opposed to a batch of changes.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.shared;
