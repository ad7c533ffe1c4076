package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

@DisplayName("ClientPropertiesTest: The client's properties")
class ClientPropertiesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({"1.5s, PT1.5S", "1h30m, PT90M", "2 minutes, PT2M", "' 5s ', PT5S"})
    @DisplayName("take a timeout in Balsa's syntax")
    void parsesDurations(String text, Duration expected) {
        assertThat(binder("timeout", text)
                        .bind("client", RaftProperties.Client.class)
                        .get()
                        .timeoutDuration())
                .contains(expected);
    }

    @ParameterizedTest(name = "''{0}''")
    @ValueSource(strings = {"500", "+500", "1M", "1m", "30S", "100us", "2d", "PT30S", "pt1m", "+PT1S", ""})
    @DisplayName("keep the meaning of a timeout in Spring's syntax")
    void keepsSpringDurations(String text) {
        Binder binder = binder("timeout", text);

        Duration parsed = binder.bindOrCreate("client", RaftProperties.Client.class)
                .timeoutDuration()
                .orElse(null);

        assertThat(parsed)
                .isEqualTo(binder.bind("client.timeout", Duration.class).orElse(null));
    }

    @ParameterizedTest(name = "{0}={1}")
    @CsvSource(
            delimiter = '|',
            value = {"seeds|a:1,b:2", "seeds|a:1, b:2", "seeds|a:1 b:2", "seeds|a:1,b:2,", "seeds[0]|a:1 b:2"})
    @DisplayName("take seeds in Balsa's list syntax")
    void parsesLists(String name, String text) {
        assertThat(binder(name, text)
                        .bind("client", RaftProperties.Client.class)
                        .get()
                        .seedList())
                .containsExactly("a:1", "b:2");
    }

    private static Binder binder(String name, String text) {
        return new Binder(new MapConfigurationPropertySource(Map.of("client." + name, text)));
    }
}
