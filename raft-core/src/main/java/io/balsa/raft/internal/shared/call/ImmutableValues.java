package io.balsa.raft.internal.shared.call;

/** A codec of the library that may know its decoded values to be immutable, so that a table's indexes can share one (ADR 277). */
public interface ImmutableValues {

    /** Whether nothing can change a decoded value, or any object in it. False if that is not certain. */
    boolean decodesImmutableValues();

    static boolean areDecodedBy(Object codec) {
        return codec instanceof ImmutableValues known && known.decodesImmutableValues();
    }
}
