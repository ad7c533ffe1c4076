/** What tables, codecs and databases share with their node: the scope of a change, its writes, and the tree that holds rows. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.adapter;
