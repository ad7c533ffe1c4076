package io.balsa.raft.typed;

import static io.balsa.raft.typed.TableMachines.restored;
import static io.balsa.raft.typed.TableMachines.saved;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.typed.TableMachines.OneTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TableKeysTest {

    @Test
    void anyTextSurvivesAndWellFormedTextKeepsItsBytes() {
        SplittableRandom random = new SplittableRandom(1);
        String units = "a?\u00eb\ud7ff\ud800\ud83d\udbff\udc00\udcf7\udfff\ue000\uffff";
        for (int round = 0; round < 5_000; round++) {
            StringBuilder built = new StringBuilder();
            random.ints(random.nextInt(6), 0, units.length()).forEach(at -> built.append(units.charAt(at)));
            String text = built.toString();

            byte[] bytes = Utf8Codecs.LOSSLESS.encode(text);

            assertThat(Utf8Codecs.LOSSLESS.decode(bytes)).isEqualTo(text);
            if (UTF_8.newEncoder().canEncode(text)) {
                assertThat(bytes).isEqualTo(text.getBytes(UTF_8));
            }
        }
    }

    @Test
    void otherMalformedBytesAreStillRefused() {
        for (String hex : List.of("ff", "eda0", "eda041", "eda080ff", "c080")) {
            assertThatThrownBy(() -> Utf8Codecs.LOSSLESS.decode(HexFormat.of().parseHex(hex)))
                    .hasMessage("not UTF-8 text");
        }
    }

    @Test
    void unpairedSurrogatesMatchTheGoldenFile() throws IOException {
        byte[] golden = Files.readAllBytes(Path.of("src", "test", "resources", "tables", "v1-surrogate-keys.bin"));
        List<String> keys = List.of("photo ?", "photo \ud83d", "photo \ud83d\udcf7", "\udcf7");
        OneTable<String, Long> machine = new OneTable<>(Codec.utf8(), Codec.int64());

        keys.forEach(key -> machine.rows.put(key, 1L));

        assertThat(saved(machine)).isEqualTo(golden);
        assertThat(restored(new OneTable<>(Codec.utf8(), Codec.int64()), golden)
                        .rows
                        .range()
                        .keys())
                .containsExactlyElementsOf(keys);
    }

    @Test
    void restoreWarnsOnceIfTheOrderOfTheKeysHasChanged() throws IOException {
        OneTable<String, Long> texts = new OneTable<>(Codec.utf8(), Codec.int64());
        List.of("1", "10", "2", "20", "3").forEach(key -> texts.rows.put(key, 1L));
        Codec<Long> decimal = Codec.of(key -> key.toString().getBytes(UTF_8), b -> Long.valueOf(new String(b, UTF_8)));
        OneTable<Long, Long> numbers = new OneTable<>(decimal, Codec.int64());

        try (CapturedLog log = new CapturedLog()) {
            restored(texts, saved(texts));
            restored(numbers, saved(texts));

            assertThat(log.containing("sorts them"))
                    .singleElement()
                    .asString()
                    .contains("key 10 of table rows before key 2");
        }
        assertThat(numbers.rows.range().keys()).containsExactly(1L, 2L, 3L, 10L, 20L);
    }
}
