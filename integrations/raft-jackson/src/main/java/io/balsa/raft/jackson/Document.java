package io.balsa.raft.jackson;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectMapper;

/**
 * A value's JSON, in which the arrays that come from sets are marked. Its texts do not depend on the order of sets and maps.
 *
 * @param classes the classes of the value and of the objects in it, which the JSON may not name
 * @param hasIds whether it has object ids, and so may hold the whole graph of objects
 */
record Document(String json, String classes, boolean hasIds) {

    /** The first element of a marked array. */
    private static final String MARK = "\0balsa-unordered";

    /** Stands for a value that Jackson can write only with the annotations of the property that holds it. */
    private static final Document UNKNOWN = new Document("", "", false);

    /** The paths, by property names and through arrays, at which some document has a marked array. */
    static final class SetPaths {

        private static final SetPaths NONE = new SetPaths(false);
        static final SetPaths ALL = new SetPaths(true);

        private final Map<String, SetPaths> below = new HashMap<>();
        private boolean isSet;

        SetPaths() {
            this(false);
        }

        private SetPaths(boolean isSet) {
            this.isSet = isSet;
        }

        private SetPaths at(String name) {
            return equals(ALL) ? ALL : below.getOrDefault(name, NONE);
        }

        private void add(List<String> path) {
            SetPaths paths = this;
            for (String name : path) {
                paths = paths.below.computeIfAbsent(name, _ -> new SetPaths());
            }
            paths.isSet = true;
        }
    }

    /** Writes within a list, because a sealed type that is declared as {@code Object} is written without its name. */
    static Document of(ObjectMapper mapper, @Nullable Object value) {
        StringWriter json = new StringWriter();
        Marking out = new Marking(mapper.createGenerator(json));
        out.note(value);
        try (out) {
            mapper.writeValue(out, Collections.singletonList(value));
        } catch (JacksonException _) {
            return UNKNOWN;
        }
        return new Document(json.toString(), out.classes.toString(), out.hasIds);
    }

    boolean isKnown() {
        return !json.isEmpty();
    }

    void addSetsTo(SetPaths paths, ObjectMapper mapper) {
        List<String> path = new ArrayList<>();
        try (JsonParser in = mapper.createParser(json)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isStructStart()) {
                    path.add("");
                } else if (token.isStructEnd()) {
                    path.removeLast();
                } else if (token == JsonToken.PROPERTY_NAME) {
                    path.set(path.size() - 1, in.currentName());
                } else if (isMark(in) && in.streamReadContext().inArray()) {
                    paths.add(path.subList(0, path.size() - 1));
                }
            }
        }
    }

    /** The text in which all objects, and the arrays at these paths, are sorted. Equal decimals have one form. */
    String text(SetPaths sorted, ObjectMapper mapper) {
        return text(sorted, mapper, Document::decimal);
    }

    /** Like {@link #text}, but it tells 1.0 from 1.00. Empty if there is no such number. */
    String digits(SetPaths sorted, ObjectMapper mapper) {
        return json.indexOf('.') < 0 ? "" : text(sorted, mapper, JsonParser::getString);
    }

    private String text(SetPaths sorted, ObjectMapper mapper, Function<JsonParser, String> decimals) {
        try (JsonParser in = mapper.createParser(json)) {
            return in.nextToken() == null ? "" : text(in, sorted, decimals);
        }
    }

    private static String text(JsonParser in, SetPaths sorted, Function<JsonParser, String> decimals) {
        JsonToken token = in.currentToken();
        if (!token.isStructStart()) {
            return token == JsonToken.VALUE_STRING
                    ? quoted(in.getString())
                    : token == JsonToken.VALUE_NUMBER_FLOAT ? decimals.apply(in) : in.getString();
        }
        List<String> members = new ArrayList<>();
        while (!in.nextToken().isStructEnd()) {
            if (token == JsonToken.START_OBJECT) {
                String name = in.currentName();
                in.nextToken();
                members.add(quoted(name) + text(in, sorted.at(name), decimals));
            } else if (!isMark(in)) {
                members.add(text(in, sorted.at(""), decimals));
            }
        }
        if (token == JsonToken.START_OBJECT || sorted.isSet) {
            members.sort(null);
        }
        return token.asString() + String.join(",", members) + in.currentToken().asString();
    }

    /** The length makes the text unambiguous. It comes last, so that texts sort as their strings do. */
    private static String quoted(String text) {
        return '"' + text + '"' + text.length() + ':';
    }

    private static String decimal(JsonParser in) {
        return in.isNaN() ? in.getString() : in.getDecimalValue().stripTrailingZeros() + "f";
    }

    private static boolean isMark(JsonParser in) {
        return in.hasToken(JsonToken.VALUE_STRING) && in.getString().equals(MARK);
    }

    private static final class Marking extends JsonGeneratorDelegate {

        private final StringBuilder classes = new StringBuilder();
        private boolean hasIds;

        Marking(JsonGenerator out) {
            super(out, false);
        }

        void note(@Nullable Object value) {
            if (value != null && !RoundTrip.isOfJdk(value.getClass())) {
                classes.append(value.getClass().getName()).append(' ');
            }
        }

        @Override
        public JsonGenerator writeStartObject(@Nullable Object value) {
            note(value);
            return super.writeStartObject(value);
        }

        @Override
        public JsonGenerator writeStartArray(@Nullable Object value) {
            super.writeStartArray(value);
            return Pairing.isUnordered(value) ? writeString(MARK) : this;
        }

        @Override
        public JsonGenerator writeStartArray(@Nullable Object value, int size) {
            return writeStartArray(value);
        }

        /** Jackson asks before it writes an id or a reference. */
        @Override
        public boolean canWriteObjectId() {
            hasIds = true;
            return super.canWriteObjectId();
        }
    }
}
