package io.balsa.raft.jackson;

import io.balsa.raft.internal.shared.call.Call;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/**
 * Ignores an unknown property that is null while a snapshot is restored. A later build writes its empty optional fields in that way
 * (ADR 180). Thread-safe.
 */
final class UnknownNulls extends DeserializationProblemHandler {

    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context, JsonParser in, ValueDeserializer<?> reader, Object owner, String name) {
        if (!in.hasToken(JsonToken.VALUE_NULL)
                || !context.isEnabled(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                || !Call.current().isRestore()) {
            return false;
        }
        // Jackson asks the newest handler first, but one of the application's may give the property a meaning.
        for (var link = context.getConfig().getProblemHandlers(); link != null; link = link.next()) {
            DeserializationProblemHandler other = link.value();
            if (!(other instanceof UnknownNulls) && other.handleUnknownProperty(context, in, reader, owner, name)) {
                return true;
            }
        }
        Call.countIgnoredField();
        return true;
    }
}
