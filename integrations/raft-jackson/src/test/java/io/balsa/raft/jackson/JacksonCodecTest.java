package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;

final class JacksonCodecTest {

    sealed interface Op {}

    sealed interface Admin extends Op {}

    record Deposit(String account, long amount) implements Op {
        public boolean isLarge() {
            return amount > 100;
        }
    }

    record Batch(List<Op> ops, Optional<String> note) implements Op {}

    @JsonTypeName("Lock")
    record Freeze() implements Admin {}

    enum Mode implements Admin {
        OPEN
    }

    record Report(Map<String, Long> totals, Set<Op> ops) {}

    sealed interface Ambiguous {
        record Same() implements Ambiguous {}
    }

    record Same() implements Ambiguous {}

    static final class Books {
        private final Map<String, BigDecimal> balances = new LinkedHashMap<>();
        private final List<ZonedDateTime> times = new ArrayList<>();
    }

    private static final Protocol<Op, Report, String, Long> PROTOCOL =
            JacksonCodec.protocol(Op.class, Report.class, String.class, Long.class);
    private static final Codec<Op> COMMANDS = PROTOCOL.commands();

    @Test
    void storedFormatIsStable() {
        Op batch = new Batch(List.of(new Deposit("a", 5), new Freeze(), Mode.OPEN), Optional.of("n"));
        byte[] stored = json(
                "{'@type':'Batch','ops':[{'@type':'Deposit','account':'a','amount':5},{'@type':'Lock'},['Mode','OPEN']],'note':'n'}");

        assertThat(COMMANDS.encode(batch)).asString(UTF_8).isEqualTo(new String(stored, UTF_8));
        assertThat(COMMANDS.decode(stored)).isEqualTo(batch);
    }

    @Test
    void optionalComponentsMayBeMissing() {
        Op batch = new Batch(List.of(), Optional.empty());

        assertThat(COMMANDS.decode(json("{'@type':'Batch','ops':[]}"))).isEqualTo(batch);
        assertThat(COMMANDS.decode(COMMANDS.encode(batch))).isEqualTo(batch);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "{}",
                "{'@type':'java.util.HashMap'}",
                "{'@type':'Lock'} 1",
                "{'@type':'Lock','extra':1}",
                "{'@type':'Deposit','amount':5}",
                "{'@type':'Deposit','account':'a'}",
                "{'@type':'Deposit','account':null,'amount':5}",
                "{'@type':'Deposit','account':'a','amount':1.5}"
            })
    void invalidCommandsAreRejected(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> COMMANDS.validate(json(text)))
                .withMessageStartingWith("cannot decode Op: ");
    }

    @Test
    void equalResultsHaveEqualBytes() {
        Report one = report("a", "b");

        byte[] bytes = PROTOCOL.results().encode(one);

        assertThat(bytes).isEqualTo(PROTOCOL.results().encode(report("b", "a")));
        assertThat(bytes)
                .isEqualTo(PROTOCOL.results().encode(new Report(Map.copyOf(one.totals()), Set.copyOf(one.ops()))));
        assertThat(PROTOCOL.results().decode(bytes)).isEqualTo(one);
    }

    @Test
    void resultsMayBeNullOrComeFromANewerServer() {
        assertThat(PROTOCOL.queryResults().decode(PROTOCOL.queryResults().encode(null)))
                .isNull();
        assertThat(PROTOCOL.results().decode(json("{'totals':{},'ops':[],'extra':1}")))
                .isEqualTo(report());
    }

    @Test
    void stateIsRestoredExactly() {
        Codec<List<Books>> codec = JacksonCodec.of(new TypeReference<>() {});
        Books books = new Books();
        books.balances.put("z".repeat(60_000), new BigDecimal("1.50"));
        books.balances.put("a" + Character.MIN_HIGH_SURROGATE, BigDecimal.TEN.pow(2000));
        books.balances.put("\\uD800 \\" + Character.MIN_LOW_SURROGATE + Character.toString(0x1F600), BigDecimal.ONE);
        books.times.add(ZonedDateTime.parse("2020-01-01T10:00+01:00[Europe/Paris]"));

        Books restored = codec.decode(codec.encode(List.of(books))).get(0);

        assertThat(restored.balances).containsExactlyEntriesOf(books.balances);
        assertThat(restored.times).isEqualTo(books.times);
    }

    @Test
    void subtypesWithOneNameAreRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JacksonCodec.of(Ambiguous.class).encode(new Same()))
                .withMessageContaining("share the name Same");
    }

    private static Report report(String... accounts) {
        Report report = new Report(new LinkedHashMap<>(), new LinkedHashSet<>());
        for (String account : accounts) {
            report.totals().put(account, 1L);
            report.ops().add(new Deposit(account, 1));
        }
        return report;
    }

    private static byte[] json(String text) {
        return text.replace("'", "\"").getBytes(UTF_8);
    }
}
