/** Lets a replica find out from its peers that it was removed from its group (ADR 102). */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.removal;
