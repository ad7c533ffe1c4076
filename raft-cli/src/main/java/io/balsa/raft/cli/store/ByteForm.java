package io.balsa.raft.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.common.Printer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.util.RawValue;

/**
 * How a row's key or value is printed. The name of the JSON field says which form it has, and the bytes can always be recovered.
 * Bytes that do not fit the chosen form are printed in Base64.
 */
enum ByteForm {
    /** The first that fits of JSON, text without binary control characters, and int64. */
    AUTO,
    TEXT,
    /** A string of digits, because many JSON tools round large numbers. */
    INT64,
    BASE64;

    private static final Pattern BINARY = Pattern.compile("[\\p{Cc}&&[^\\t\\n\\r]]");
    private static final Pattern LAYOUT = Pattern.compile("[\\t\\n\\r]");

    /** The parser needs about 60 bytes of heap for each level. */
    private static final int MAX_DEPTH = 100_000;

    /** Only the depth is limited, because the codecs of stored values have no limits on lengths either. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    /** As it is typed on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Adds the bytes to the row, in a field whose name starts with this one. */
    void put(Map<String, Object> row, String name, byte[] bytes) throws TableReader.RowRefused {
        Optional<String> text = this == AUTO || this == TEXT ? decode(bytes) : Optional.empty();
        if (this == AUTO && text.isPresent() && isJson(name, text.get())) {
            String line = LAYOUT.matcher(text.get()).replaceAll(" ").trim(); // JSON has these only between tokens
            row.put(name, new RawValue(line));
            if (!line.equals(text.get()) || !Printer.isPrintable(line)) {
                row.put(name + "Text", text.get());
            }
        } else if (text.isPresent()
                && (this == TEXT || !BINARY.matcher(text.get()).find())) {
            row.put(name + "Text", text.get());
        } else if ((this == AUTO || this == INT64) && bytes.length == Long.BYTES) {
            row.put(name + "Int64", Long.toString(ByteBuffer.wrap(bytes).getLong()));
        } else {
            row.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Empty unless the bytes are strict UTF-8. Most JSON tools would replace an unpaired surrogate. */
    private static Optional<String> decode(byte[] bytes) {
        try {
            return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    private static boolean isJson(String name, String text) throws TableReader.RowRefused {
        // Jackson refuses the escape of an unpaired surrogate in a name, although it writes one, and JSON allows it.
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), text.replace("\\uD", "\\u0"))) {
            if (in.nextToken() == null) {
                return false;
            }
            in.skipChildren();
            return in.nextToken() == null;
        } catch (StreamConstraintsException e) {
            throw new TableReader.RowRefused(
                    "its " + name + " is nested more than " + MAX_DEPTH + " levels deep; use --" + name + "s text");
        } catch (JacksonException e) {
            return false;
        }
    }
}
