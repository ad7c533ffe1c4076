package io.balsa.raft.compatibility.names;

import java.util.SortedSet;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/** The paths of the fields in JSON text, such as {@code members[].id}. */
final class JsonFields {

    static final JsonMapper MAPPER = new JsonMapper();

    private JsonFields() {}

    /** The fields of all values in the text, which may hold one on each line. */
    static SortedSet<String> of(String text) {
        SortedSet<String> fields = new TreeSet<>();
        try (MappingIterator<JsonNode> values =
                MAPPER.readerFor(JsonNode.class).readValues(MAPPER.createParser(text))) {
            values.forEachRemaining(value -> add("", value, fields));
        }
        return fields;
    }

    private static void add(String path, JsonNode value, SortedSet<String> fields) {
        if (value.isArray()) {
            value.forEach(element -> add(path + "[]", element, fields));
        }
        value.properties().forEach(field -> {
            String key = field.getKey().startsWith("http://") ? "URL" : field.getKey();
            String name = path.isEmpty() ? key : path + "." + key;
            fields.add(name);
            add(name, field.getValue(), fields);
        });
    }
}
