package io.balsa.raft.testkit.oracle;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Remembers, for every entry that any log has ever held, the hash of the log up to that entry. By log matching (S3),
 * index and term determine that hash. Most indexes only ever see one term.
 */
final class KnownEntries {

    private long[] terms = new long[64];
    private long[] hashes = new long[64];
    // by index: pairs of term and hash, for all terms but the first
    private long[] @Nullable [] otherTerms = new long[64][];

    /** Whether this hash matches the one known for this index and term. The first hash is recorded. */
    boolean recordOrMatch(long index, long term, long hash) {
        int at = (int) index - 1;
        ensureCapacity(at + 1);
        if (terms[at] == term) {
            return hashes[at] == hash;
        }
        if (terms[at] == 0) {
            terms[at] = term;
            hashes[at] = hash;
            return true;
        }
        return recordOrMatchOtherTerm(at, term, hash);
    }

    /** Whether any log has ever held this entry. */
    boolean has(long index, long term, long hash) {
        int at = (int) index - 1;
        if (at < 0 || at >= terms.length) {
            return index == 0;
        }
        boolean found = terms[at] == term && hashes[at] == hash;
        long[] pairs = otherTerms[at];
        for (int i = 0; pairs != null && i < pairs.length; i += 2) {
            found |= pairs[i] == term && pairs[i + 1] == hash;
        }
        return found;
    }

    private boolean recordOrMatchOtherTerm(int at, long term, long hash) {
        long[] pairs = otherTerms[at];
        int length = pairs == null ? 0 : pairs.length;
        for (int i = 0; i < length && pairs != null; i += 2) {
            if (pairs[i] == term) {
                return pairs[i + 1] == hash;
            }
        }
        long[] extended = pairs == null ? new long[2] : Arrays.copyOf(pairs, length + 2);
        extended[length] = term;
        extended[length + 1] = hash;
        otherTerms[at] = extended;
        return true;
    }

    private void ensureCapacity(int size) {
        if (size > terms.length) {
            int capacity = Math.max(size, 2 * terms.length);
            terms = Arrays.copyOf(terms, capacity);
            hashes = Arrays.copyOf(hashes, capacity);
            otherTerms = Arrays.copyOf(otherTerms, capacity);
        }
    }
}
