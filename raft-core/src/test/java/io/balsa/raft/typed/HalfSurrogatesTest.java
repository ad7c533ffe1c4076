package io.balsa.raft.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("HalfSurrogatesTest: Codec.utf8 and half a surrogate pair")
final class HalfSurrogatesTest {

    private static final Codec<String> TEXT = Codec.utf8();
    private static final String HALF = "a\uD83D";
    private static final byte[] WTF8 = HexFormat.of().parseHex("61eda0bd");

    private static final class Texts extends TypedStateMachine<String, String, String, String> {
        final StateTable<String, String> rows = declareTable("rows", TEXT, TEXT);

        Texts() {
            super(new Protocol<>(TEXT, TEXT, TEXT, TEXT));
        }

        @Override
        protected String execute(String command) {
            return command;
        }

        @Override
        protected String read(String key) {
            return rows.get(key).orElseThrow();
        }
    }

    @Test
    void aCallerCannotEncodeItButCanReadIt() {
        assertThatIllegalArgumentException().isThrownBy(() -> TEXT.encode(HALF)).withMessageContaining("surrogate");
        assertThat(TEXT.decode(WTF8)).isEqualTo(HALF);
    }

    @Test
    void aWholePairHasOnlyItsBytesOfUtf8() {
        assertThat(TEXT.encode("\uD83D\uDE00")).asHexString().isEqualTo("F09F9880");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TEXT.decode(HexFormat.of().parseHex("eda0bdedb880")));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND", "TIME", "LEVEL_CHANGE", "QUERY", "CAPTURE", "WRITE", "RESTORE"})
    void aStateMachineKeepsItFromLevel7(Call.Kind kind) {
        Call call = Call.of(kind, ValueFormat.at(7), 1);

        assertThat(call.run(() -> TEXT.encode(HALF))).isEqualTo(WTF8);
        assertThat(call.run(() -> TEXT.decode(WTF8))).isEqualTo(HALF);
    }

    @Test
    void belowLevel7ACommandDoesWhatItAlwaysDid() {
        assertThat(Call.ofCommand(6).run(() -> TEXT.encode(HALF))).asString().isEqualTo("a?");
        assertThatIllegalArgumentException().isThrownBy(() -> Call.ofCommand(6).run(() -> TEXT.decode(WTF8)));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Call.ofValidation(6).run(() -> TEXT.validate(WTF8)));
    }

    @Test
    void aUnitTestStoresRestoresAndQueriesIt() throws IOException {
        Texts first = new Texts();
        first.rows.put("key", HALF);
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        first.snapshot().orElseThrow().writeTo(saved);
        Texts second = new Texts();

        second.restore(new ByteArrayInputStream(saved.toByteArray()));

        assertThat(second.query(TEXT.encode("key"))).isEqualTo(WTF8);
    }
}
