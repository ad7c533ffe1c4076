package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;

/**
 * The structure of a plain type, by which the {@link Shortcut} reads, copies and compares its usual values. A method that returns has
 * done what Jackson and {@link RoundTrip} would do. An exception of any class means only that they must decide. Thread-safe.
 */
abstract sealed class Shape permits LeafShape, OptionalShape, CollectionShape, MapShape, RecordShape, SealedShape {

    /** Has no stack trace, because it is never reported. */
    static final class Unusual extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unusual() {
            super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
        }
    }

    /** Reads the value that begins at the current token, which is not null, and stops at its last token. */
    abstract Object read(JsonParser in) throws ReflectiveOperationException;

    /** What decoding the encoded value would give. It calls the records' constructors, and shares the immutable leaves. */
    abstract Object copy(Object value) throws ReflectiveOperationException;

    /** Returns if {@link RoundTrip} would find no difference, and would not warn of a message. */
    abstract void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException;

    /** Whether the type alone shows that nothing can change a value, or any object in it. */
    boolean isImmutable() {
        return false;
    }

    /** What a null or a missing component is read as. */
    @Nullable
    Object absent() {
        return null;
    }

    final @Nullable Object readNullable(JsonParser in) throws ReflectiveOperationException {
        return in.currentToken() == JsonToken.VALUE_NULL ? absent() : read(in);
    }

    final @Nullable Object copyNullable(@Nullable Object value) throws ReflectiveOperationException {
        return value == null ? absent() : copy(value);
    }

    @SuppressWarnings("ReferenceEquality") // an object, or null, needs no comparison with itself
    final void compareNullable(@Nullable Object value, @Nullable Object copy, Likeness likeness)
            throws ReflectiveOperationException {
        if (value != copy) {
            compare(present(value), present(copy), likeness);
        }
    }

    static void require(boolean isUsual) {
        if (!isUsual) {
            throw new Unusual();
        }
    }

    static <T> T present(@Nullable T value) {
        if (value == null) {
            throw new Unusual();
        }
        return value;
    }

    /** A mapper gives each of its parsers a context. */
    static DeserializationContext contextOf(JsonParser in) {
        return (DeserializationContext) in.objectReadContext();
    }
}
