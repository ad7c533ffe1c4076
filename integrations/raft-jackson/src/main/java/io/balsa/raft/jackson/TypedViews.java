package io.balsa.raft.jackson;

import tools.jackson.core.TokenStreamFactory;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.GeneratorSettings;
import tools.jackson.databind.cfg.SerializationContexts;
import tools.jackson.databind.ser.SerializationContextExt;
import tools.jackson.databind.ser.SerializerCache;
import tools.jackson.databind.ser.SerializerFactory;
import tools.jackson.databind.type.MapLikeType;

/**
 * Gives a view, such as a map's key set, the element type of its declaration. Jackson loses that type for an inner class without type
 * parameters, and would leave out the names of sealed types.
 */
final class TypedViews extends SerializationContexts {

    private static final long serialVersionUID = 1L;

    TypedViews() {}

    private TypedViews(TokenStreamFactory streams, SerializerFactory serializers, SerializerCache cache) {
        super(streams, serializers, cache);
    }

    /** Whether this is a container class that says nothing about its elements. */
    static boolean isErased(JavaType type) {
        return (type.isCollectionLikeType() || type.isMapLikeType())
                && type.getBindings().isEmpty()
                && type.getContentType().isJavaLangObject();
    }

    @Override
    protected SerializationContexts forMapper(
            Object mapper, TokenStreamFactory streams, SerializerFactory serializers, SerializerCache cache) {
        return new TypedViews(streams, serializers, cache);
    }

    @Override
    public SerializationContextExt createContext(SerializationConfig config, GeneratorSettings settings) {
        return new SerializationContextExt(_streamFactory, config, settings, _serializerFactory, _cache) {
            @Override
            public JavaType constructSpecializedType(JavaType declared, Class<?> actual) {
                JavaType type = super.constructSpecializedType(declared, actual);
                if (!declared.isContainerType() || !isErased(type)) {
                    return type;
                }
                JavaType typed = type.withContentType(declared.getContentType());
                return typed instanceof MapLikeType map ? map.withKeyType(declared.getKeyType()) : typed;
            }
        };
    }
}
