package io.balsa.raft.remote.setting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.IdleStrategy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BuilderSettingTest {

    @ParameterizedTest
    @CsvSource({
        "everyEntries, 50000, 50000",
        "every-entries, 51200, 51200",
        "EVERY_ENTRIES, 50_000, 50000",
        "every.entries, 5e4, 50000",
        "everyentries, ' +50000.0 ', 50000"
    })
    void countHasManySpellings(String name, String text, long expected) {
        assertThat(with(SnapshotConfig.builder(), name, text).build().everyEntries())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "Yes, true", "ON, true", "1, true", "False, false", "no, false", "off, false", "0, false"
    })
    void switchHasSpringsSpellings(String text, boolean expected) {
        RaftConfig.Builder builder = RaftConfig.builder().forwardProposals(!expected);

        assertThat(with(builder, "forwardProposals", text).build().forwardProposals())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void constantIsSpelledLikeAName(IdleStrategy strategy) {
        String text = strategy.name().toLowerCase(Locale.ROOT).replace('_', '-');

        assertThat(with(RaftConfig.builder(), "idle-strategy", text).build().idleStrategy())
                .isEqualTo(strategy);
    }

    @ParameterizedTest
    @CsvSource({
        "electionTimeout, 500, is not a duration",
        "maxCommandBytes, 4097MiB, is more than 2147483647",
        "maxPendingReads, 10.000, is not a whole number",
        "resultsVersion, 1b, is not a whole number",
        "maxClockDrift, 5%, is not a number",
        "preVote, '', is not true or false",
        "idleStrategy, nap, is not one of"
    })
    void malformedValueIsNamed(String name, String text, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> with(RaftConfig.builder(), name, text))
                .withMessageStartingWith("'" + text + "' " + reason);
    }

    @Test
    void onlySingleValuesAreSettings() {
        assertThat(BuilderSetting.names(RaftConfig.builder()))
                .contains("election-timeout", "max-clock-drift")
                .doesNotContain("snapshots", "equals", "wait");
    }

    private static <B> B with(B builder, String name, String text) {
        BuilderSetting.find(builder, name).orElseThrow().set(builder, text);
        return builder;
    }
}
