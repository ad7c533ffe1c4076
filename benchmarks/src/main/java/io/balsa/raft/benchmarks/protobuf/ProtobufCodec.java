package io.balsa.raft.benchmarks.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Encodes messages deterministically, and refuses to decode what this build's schema does not know. */
public final class ProtobufCodec<M extends Message> implements Codec<M> {

    // A command may be stored inside a row, so a row must be able to nest deeper than any command.
    private static final int MAX_COMMAND_DEPTH = 100;
    private static final int MAX_DEPTH = 150;

    private final Parser<M> parser;
    private final Map<Descriptor, FieldDescriptor[]> nestedFields = new ConcurrentHashMap<>();

    private ProtobufCodec(Parser<M> parser) {
        this.parser = parser;
    }

    /** A codec for table rows and other stored values. */
    public static <M extends Message> Codec<M> of(Parser<M> parser) {
        return new ProtobufCodec<>(parser);
    }

    /** A service's codecs. Results may have unknown fields, so that old clients can read those of new nodes. */
    public static <C extends Message, R extends Message, Q extends Message, A extends Message>
            Protocol<C, R, Q, A> protocol(Parser<C> commands, Parser<R> results, Parser<Q> queries, Parser<A> answers) {
        return new Protocol<>(of(commands), lenient(results), of(queries), lenient(answers));
    }

    private static <M extends Message> Codec<M> lenient(Parser<M> parser) {
        ProtobufCodec<M> codec = new ProtobufCodec<>(parser);
        return Codec.of(codec::encode, bytes -> codec.parse(bytes, MAX_DEPTH));
    }

    @Override
    public byte[] encode(M message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization(); // toByteArray writes a map in the order in which it was filled
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }

    @Override
    public Optional<byte[]> canonicalForm(M message) {
        return Optional.of(encode(message));
    }

    @Override
    public M decode(byte[] bytes) {
        return parseKnown(bytes, MAX_DEPTH);
    }

    @Override
    public M validate(byte[] bytes) {
        return parseKnown(bytes, MAX_COMMAND_DEPTH);
    }

    private M parseKnown(byte[] bytes, int maxDepth) {
        M message = parse(bytes, maxDepth);
        requireKnown(message);
        return message;
    }

    private M parse(byte[] bytes, int maxDepth) {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        in.setRecursionLimit(maxDepth);
        try {
            M message = parser.parseFrom(in);
            in.checkLastTagWas(0); // a stray end of a group would hide the remaining bytes
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a Protobuf message: " + e.getMessage(), e);
        }
    }

    /** A node that ignored a new field would apply the command differently from the nodes that know the field. */
    private void requireKnown(Object value) {
        if (value instanceof Message message) {
            Descriptor type = message.getDescriptorForType();
            if (message.getUnknownFields().getSerializedSize() > 0) {
                var numbers = message.getUnknownFields().asMap().keySet();
                throw new IllegalArgumentException(type.getFullName() + " has unknown fields " + numbers);
            }
            for (FieldDescriptor field : nestedFields.computeIfAbsent(type, ProtobufCodec::messagesAndEnums)) {
                if (field.isRepeated()) {
                    List<?> elements = (List<?>) message.getField(field);
                    for (int i = 0; i < elements.size(); i++) {
                        requireKnown(elements.get(i));
                    }
                } else if (message.hasField(field)) {
                    requireKnown(message.getField(field));
                }
            }
        } else if (value instanceof EnumValueDescriptor constant
                && constant.getType().findValueByNumber(constant.getNumber()) == null) {
            throw new IllegalArgumentException(
                    constant.getType().getFullName() + " has no value " + constant.getNumber());
        }
    }

    private static FieldDescriptor[] messagesAndEnums(Descriptor type) {
        return type.getFields().stream()
                .filter(field -> field.getJavaType() == JavaType.MESSAGE || field.getJavaType() == JavaType.ENUM)
                .toArray(FieldDescriptor[]::new);
    }
}
