package io.balsa.raft.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.admin.json.StrictJson;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RowLineTest {

    @Test
    void writesEveryCharacterAsTheMapperDoes() {
        assertThat(IntStream.concat(IntStream.range(0, 0x3000), IntStream.of(0xFFFD, 0xFFFF, 0x1F600))
                        .mapToObj(Character::toString))
                .allSatisfy(text -> {
                    RowLine row = new RowLine();
                    row.putString("keyText", text);
                    assertThat(row.end()).isEqualTo(StrictJson.line(Map.of("keyText", text)));
                });
    }
}
