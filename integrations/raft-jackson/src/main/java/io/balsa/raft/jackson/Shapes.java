package io.balsa.raft.jackson;

import static io.balsa.raft.jackson.Shape.present;
import static io.balsa.raft.jackson.Shape.require;

import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.io.SerializedString;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.util.ClassUtil;

/**
 * One derivation of a {@link Shape}. Names, members, constructors and collection classes come from Jackson's own serializers and
 * deserializers. A recursive type has no shape, so no value of a shape comes near a limit on nesting.
 */
final class Shapes {

    private static final int MAX_DEPTH = 32;

    /** A type is visited once for each path to it, and paths can multiply. */
    private static final int MAX_VISITS = 10_000;

    /** The order in which a codec writes sets and maps, and in which a constructor therefore gets their copies. */
    enum Order {
        KEPT,
        MAY_CHANGE;

        boolean keeps(int elements) {
            return this == KEPT || elements < 2;
        }
    }

    /** What a derivation starts from. That of a permitted record starts later, below the types that enclose it. */
    private record Start(ObjectMapper mapper, Order order, List<JavaType> path) {

        <S extends Shape> Optional<S> derive(Function<Shapes, S> step) {
            try (JsonParser parser = mapper.createParser("")) {
                return Optional.of(RoundTrip.withContext(
                        mapper, writing -> step.apply(new Shapes(this, writing, Shape.contextOf(parser)))));
            } catch (RuntimeException | LinkageError _) {
                return Optional.empty(); // Jackson maps the type, or reports why it cannot
            }
        }
    }

    private final ObjectMapper mapper;
    private final Order order;
    private final List<JavaType> path;
    private final SerializationContext writing;
    private final DeserializationContext reading;
    private int visits;

    private Shapes(Start start, SerializationContext writing, DeserializationContext reading) {
        mapper = start.mapper;
        order = start.order;
        path = new ArrayList<>(start.path);
        this.writing = writing;
        this.reading = reading;
    }

    /** @param mapper one of the library's own, without modules or settings of the application */
    static Optional<Shape> of(ObjectMapper mapper, Order order, JavaType type) {
        return hasUsualLimits(mapper)
                ? new Start(mapper, order, List.of()).derive(shapes -> shapes.visit(type))
                : Optional.empty();
    }

    /** An application can lower Jackson's default limits for its whole JVM, and a copy passes no parser that would apply them. */
    private static boolean hasUsualLimits(ObjectMapper mapper) {
        StreamReadConstraints limits = mapper.tokenStreamFactory().streamReadConstraints();
        return !limits.hasMaxDocumentLength()
                && !limits.hasMaxTokenCount()
                && limits.getMaxNameLength() >= MapShape.MAX_KEY_LENGTH
                && limits.getMaxNumberLength() >= LeafShape.MAX_NUMBER_LENGTH
                && limits.getMaxNestingDepth() > MAX_DEPTH
                && mapper.tokenStreamFactory().streamWriteConstraints().getMaxNestingDepth() > MAX_DEPTH;
    }

    private Shape visit(JavaType type) {
        visits++;
        require(!path.contains(type) && path.size() < MAX_DEPTH && visits <= MAX_VISITS);
        path.add(type);
        Shape shape = shapeOf(type);
        path.removeLast();
        return shape;
    }

    private Shape shapeOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (LeafShape.covers(raw)) {
            return new LeafShape(type, mapper, reading);
        }
        if (!RoundTrip.isOfJdk(raw)) {
            return raw.isRecord() ? recordOf(type) : sealedOf(type);
        }
        Shape content = visit(present(type.getContentType()));
        if (raw == Optional.class) {
            return new OptionalShape(content);
        }
        if (type.isCollectionLikeType()) {
            return new CollectionShape(type, decodedClassOf(type), content, order);
        }
        require(type.isMapLikeType() && MapShape.KEYS.contains(type.getKeyType().getRawClass()));
        return new MapShape(
                type, decodedClassOf(type), reading.findKeyDeserializer(type.getKeyType(), null), content, order);
    }

    private Class<?> decodedClassOf(JavaType container) {
        return reading.findRootValueDeserializer(container).handledType();
    }

    private RecordShape recordOf(JavaType type) {
        require(PlainTypes.isPlain(type.getRawClass()));
        // The components come first, so that Jackson meets a type that it cannot map only where it reports that.
        List<JavaType> types = new ArrayList<>();
        List<Shape> shapes = new ArrayList<>();
        for (RecordComponent declared : type.getRawClass().getRecordComponents()) {
            JavaType resolved =
                    reading.getTypeFactory().resolveMemberType(declared.getGenericType(), type.getBindings());
            types.add(resolved);
            shapes.add(visit(resolved));
        }
        BeanDeserializerBase reader = (BeanDeserializerBase) reading.findRootValueDeserializer(type);
        Map<String, SettableBeanProperty> parameters = new HashMap<>();
        reader.creatorProperties().forEachRemaining(parameter -> parameters.put(parameter.getName(), parameter));
        boolean allowsNull = !reading.isEnabled(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);
        List<RecordShape.Component> components = new ArrayList<>();
        ((BeanSerializerBase) writing.findValueSerializer(type)).properties().forEachRemaining(property -> {
            String name = property.getName();
            SettableBeanProperty parameter = present(parameters.remove(name));
            int index = parameter.getCreatorIndex();
            require(isPlainName(name)
                    && parameter.getType().equals(types.get(index))
                    && property.getType().equals(types.get(index)));
            components.add(new RecordShape.Component(
                    new SerializedString(name), opened(property.getMember()), index, shapes.get(index), allowsNull));
        });
        require(parameters.isEmpty() && components.size() == types.size());
        return new RecordShape(constructorOf(reader.getValueInstantiator()), components);
    }

    /** The parser does not apply its limit on names to one that it was told to expect. */
    private static boolean isPlainName(String name) {
        return name.length() <= MapShape.MAX_KEY_LENGTH && !name.equals(SealedShape.TYPE_PROPERTY.getValue());
    }

    private static Constructor<?> constructorOf(ValueInstantiator creators) {
        require(!creators.canCreateUsingDelegate() && !creators.canCreateUsingArrayDelegate());
        return (Constructor<?>) opened(
                creators.canCreateFromObjectWith() ? creators.getWithArgsCreator() : creators.getDefaultCreator());
    }

    /** A named module has opened its package only to Jackson. */
    private static Member opened(AnnotatedMember annotated) {
        Member member = annotated.getMember();
        ClassUtil.checkAndFixAccess(member, /* evenIfAlreadyPublic= */ true);
        return member;
    }

    private SealedShape sealedOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        require(raw.isInterface()
                && SealedTypes.isHierarchy(raw)
                && raw.getTypeParameters().length == 0
                && PlainTypes.isPlain(raw));
        require(reading.findRootValueDeserializer(type) != null);
        TypeIdResolver written = writing.findTypeSerializer(type).getTypeIdResolver();
        TypeIdResolver read = reading.findTypeDeserializer(type).getTypeIdResolver();
        Start below = new Start(mapper, order, List.copyOf(path));
        List<SealedShape.Subtype> subtypes = new ArrayList<>();
        for (Class<?> permitted : recordsOf(raw)) {
            String name = written.idFromValueAndType(writing, null, permitted);
            JavaType named = read.typeFromId(reading, name);
            if (named != null && named.hasRawClass(permitted) && permitted.getTypeParameters().length == 0) {
                subtypes.add(new SealedShape.Subtype(
                        name, permitted, new Lazy<>(() -> below.derive(shapes -> shapes.recordOf(named)))));
            }
        }
        return new SealedShape(subtypes);
    }

    private static List<Class<?>> recordsOf(Class<?> sealed) {
        List<Class<?>> records = new ArrayList<>();
        for (Class<?> permitted : sealed.getPermittedSubclasses()) {
            if (permitted.isRecord()) {
                records.add(permitted);
            } else if (SealedTypes.isHierarchy(permitted)) {
                records.addAll(recordsOf(permitted));
            }
        }
        return records;
    }
}
