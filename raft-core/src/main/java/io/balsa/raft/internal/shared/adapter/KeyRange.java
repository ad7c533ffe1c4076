package io.balsa.raft.internal.shared.adapter;

import org.jspecify.annotations.Nullable;

/**
 * The keys that a scan of a {@link RowTree} visits, and its direction.
 *
 * @param low null if there is no lower bound
 * @param high null if there is no upper bound
 */
public record KeyRange<K extends Comparable<? super K>>(
        @Nullable Bound<K> low, @Nullable Bound<K> high, boolean descending) {

    /** One end of a range. */
    public record Bound<K>(K key, boolean inclusive) {}

    public static <K extends Comparable<? super K>> KeyRange<K> all() {
        return new KeyRange<K>(null, null, /* descending= */ false);
    }

    public static <K extends Comparable<? super K>> KeyRange<K> only(K key) {
        Bound<K> bound = new Bound<>(key, /* inclusive= */ true);
        return new KeyRange<>(bound, bound, /* descending= */ false);
    }

    public static KeyRange<String> startingWith(String prefix) {
        int last = prefix.length() - 1;
        while (last >= 0 && prefix.charAt(last) == Character.MAX_VALUE) {
            last--;
        }
        Bound<String> high = last < 0
                ? null
                : new Bound<>(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1), /* inclusive= */ false);
        return new KeyRange<>(new Bound<>(prefix, /* inclusive= */ true), high, /* descending= */ false);
    }

    /** The part of this range that also meets a lower bound. */
    public KeyRange<K> above(Bound<K> bound) {
        return meets(bound.key, low, 1) ? new KeyRange<>(bound, high, descending) : this;
    }

    /** The part of this range that also meets an upper bound. */
    public KeyRange<K> below(Bound<K> bound) {
        return meets(bound.key, high, -1) ? new KeyRange<>(low, bound, descending) : this;
    }

    /** The part of this range that a scan visits after this key, if there is one. */
    public KeyRange<K> behind(@Nullable K key) {
        if (key == null) {
            return this;
        }
        Bound<K> bound = new Bound<>(key, /* inclusive= */ false);
        return descending ? below(bound) : above(bound);
    }

    public KeyRange<K> reversed() {
        return new KeyRange<>(low, high, !descending);
    }

    @Nullable
    Bound<K> start() {
        return descending ? high : low;
    }

    /** Whether a scan that has started reaches this key before it ends. */
    boolean reaches(K key) {
        return descending ? meets(key, low, 1) : meets(key, high, -1);
    }

    /** @param side 1 for a lower bound, and -1 for an upper bound */
    static <K extends Comparable<? super K>> boolean meets(K key, @Nullable Bound<K> bound, int side) {
        if (bound == null) {
            return true;
        }
        int order = Integer.signum(key.compareTo(bound.key));
        return order == side || (order == 0 && bound.inclusive);
    }
}
