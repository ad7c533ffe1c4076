package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JmhArgumentsTest {

    @ParameterizedTest
    @CsvSource({
        "CoreStep, CoreStep",
        ".*Codec.* -f 1, .*Codec.* -f 1",
        "-l, -l",
        "-f 1, -f 1",
        "jmh CoreStep, CoreStep",
        "jmh --help, -h"
    })
    void theFormsOfAnyJmhJarGoToJmh(String line, String expected) {
        assertThat(Benchmarks.jmhArguments(words(line))).contains(words(expected));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster --help", "failover", "groups", "-h", "--help", "clustr", "*"})
    void commandsHelpAndTyposDoNot(String line) {
        assertThat(Benchmarks.jmhArguments(words(line))).isEmpty();
    }

    private static List<String> words(String line) {
        return List.of(line.split(" ", -1));
    }
}
