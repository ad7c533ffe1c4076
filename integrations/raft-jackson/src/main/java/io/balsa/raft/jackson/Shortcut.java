package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.util.LookupCache;
import tools.jackson.databind.util.SimpleLookupCache;

/**
 * Decodes and checks the usual values of a plain type by its {@link Shape}. It only ever succeeds: at anything unusual the codec starts
 * again with Jackson's mapper and {@link RoundTrip}, which give every refusal and warning (ADR 175). Thread-safe.
 */
final class Shortcut {

    /** What {@link #read} returns if the mapper must decide. Null is a value. */
    static final Object UNDECIDED = new Object();

    private static final int MAX_CACHED = 2000;

    /** By mapper and type, because an application may create a codec for each call. */
    private static final LookupCache<List<Object>, Optional<Shape>> SHAPES = new SimpleLookupCache<>(16, MAX_CACHED);

    private final ObjectMapper mapper;
    private final Lazy<Optional<Shape>> shape;

    private Shortcut(ObjectMapper mapper, Supplier<Optional<Shape>> shape) {
        this.mapper = mapper;
        this.shape = new Lazy<>(shape);
    }

    /** @param mappers the library's own, without modules or settings of the application */
    static Shortcut of(Mappers mappers, JavaType type) {
        return new Shortcut(mappers.current(), () -> shapeOf(mappers.current(), type));
    }

    /** One that is never taken. */
    static Shortcut none(Mappers mappers) {
        return new Shortcut(mappers.current(), Optional::empty);
    }

    private static Optional<Shape> shapeOf(ObjectMapper mapper, JavaType type) {
        List<Object> key = List.of(mapper, type);
        return Objects.requireNonNullElseGet(SHAPES.get(key), () -> {
            Shapes.Order order =
                    mapper.equals(Mappers.REQUESTS.current()) ? Shapes.Order.KEPT : Shapes.Order.MAY_CHANGE;
            Optional<Shape> derived = Shapes.of(mapper, order, type);
            SHAPES.put(key, derived);
            return derived;
        });
    }

    /** The decoded value, or {@link #UNDECIDED}. The parser is the mapper's own, and has its limits. */
    @Nullable
    Object read(String json) {
        Optional<Shape> root = shape.get();
        if (root.isEmpty()) {
            return UNDECIDED;
        }
        try (JsonParser in = mapper.createParser(json)) {
            in.nextToken();
            Object value = root.get().readNullable(in);
            return in.nextToken() == null ? value : UNDECIDED;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return UNDECIDED;
        }
    }

    /** Whether the value's {@code toString} is its JSON. Many results are such values, for which a generator is most of the cost. */
    boolean isLiteral(@Nullable Object value) {
        return (value instanceof Boolean || value instanceof Number)
                && shape.get().orElse(null) instanceof LeafShape leaf
                && leaf.isLiteral(value);
    }

    /** Whether every value of the type is known to be immutable, even one that the mapper decodes. */
    boolean isImmutable() {
        Optional<Shape> root = shape.get();
        return root.isPresent() && root.get().isImmutable();
    }

    /** Whether the value is known to come back alike from its JSON. */
    boolean survives(Object value, Likeness likeness) {
        Optional<Shape> root = shape.get();
        try {
            return root.isPresent() && isAlike(value, root.get().copy(value), likeness);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return false;
        }
    }

    /** Whether {@link RoundTrip} is known to find no difference. */
    boolean isAlike(Object value, @Nullable Object copy, Likeness likeness) {
        Optional<Shape> root = shape.get();
        if (root.isEmpty()) {
            return false;
        }
        try {
            root.get().compareNullable(value, copy, likeness);
            return true;
        } catch (ReflectiveOperationException | RuntimeException | LinkageError _) {
            return false;
        }
    }
}
