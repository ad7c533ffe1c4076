package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;

/** An {@link Optional}, which is written as its content. */
final class OptionalShape extends Shape {

    private final Shape content;

    OptionalShape(Shape content) {
        require(content.absent() == null); // JSON cannot tell which of two nested ones is empty
        this.content = content;
    }

    @Override
    Object read(JsonParser in) throws ReflectiveOperationException {
        return Optional.of(content.read(in));
    }

    @Override
    boolean isImmutable() {
        return content.isImmutable();
    }

    @Override
    Object absent() {
        return Optional.empty();
    }

    @Override
    Object copy(Object value) throws ReflectiveOperationException {
        return Optional.ofNullable(content.copyNullable(contentOf(value)));
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException {
        content.compareNullable(contentOf(value), contentOf(copy), likeness);
    }

    private static @Nullable Object contentOf(Object optional) {
        return ((Optional<?>) optional).orElse(null);
    }
}
