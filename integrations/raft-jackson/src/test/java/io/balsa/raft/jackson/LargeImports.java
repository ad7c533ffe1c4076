package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.internal.shared.adapter.HeapShortageException;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The kinds of command in the manual's table of heap factors, and a program that validates one. */
enum LargeImports {
    BYTES(Bytes.class),
    STRING(Text.class),
    NUMBERS(Numbers.class),
    RECORDS(Records.class),
    MAPS(Maps.class),
    TREE(Tree.class);

    @SuppressWarnings("ArrayRecordComponent") // applications declare them
    record Bytes(byte[] rows) {}

    record Text(String rows) {}

    record Numbers(List<Long> rows) {}

    record Row(String id, String name, String price) {}

    record Records(List<Row> rows) {}

    record Maps(List<Map<String, String>> rows) {}

    record Tree(JsonNode rows) {}

    final Class<?> type;

    LargeImports(Class<?> type) {
        this.type = type;
    }

    /** Takes a kind and a size in MiB, and prints the outcome. */
    public static void main(String[] arguments) {
        LargeImports kind = valueOf(arguments[0]);
        byte[] proposed = kind.json(Integer.parseInt(arguments[1]) << 20);
        byte[] copy = proposed.clone(); // as a typed state machine makes one
        try {
            CodecComparison.codecsOf(kind.type).get(0).validate(copy);
            System.out.println("valid");
        } catch (HeapShortageException e) {
            System.out.println(e.reason() + ": " + e.getMessage());
        } finally {
            Reference.reachabilityFence(proposed);
            Reference.reachabilityFence(copy);
        }
    }

    byte[] json(int sizeBytes) {
        if (this == BYTES || this == STRING) {
            return ("{\"rows\":\"" + "abcd".repeat(sizeBytes / 4) + "\"}").getBytes(UTF_8);
        }
        StringBuilder json = new StringBuilder(sizeBytes + 100).append("{\"rows\":[");
        for (int i = 0; json.length() < sizeBytes; i++) {
            json.append(i == 0 ? "" : ",")
                    .append(
                            this == NUMBERS
                                    ? Integer.toString(1_000_000 + i)
                                    : "{\"id\":\"" + i + "\",\"name\":\"item " + i + "\",\"price\":\"" + i % 1000
                                            + "\"}");
        }
        return json.append("]}").toString().getBytes(UTF_8);
    }
}
