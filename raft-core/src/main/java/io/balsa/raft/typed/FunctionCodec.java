package io.balsa.raft.typed;

import java.util.Optional;
import java.util.function.Function;

/** A codec made of two functions. */
record FunctionCodec<T>(Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder, boolean isCanonical)
        implements Codec<T> {

    @Override
    public byte[] encode(T value) {
        return encoder.apply(value);
    }

    @Override
    public T decode(byte[] bytes) {
        return decoder.apply(bytes);
    }

    @Override
    public Optional<byte[]> canonicalForm(T value) {
        return isCanonical ? Optional.of(encode(value)) : Optional.empty();
    }
}
