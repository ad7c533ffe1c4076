package io.balsa.raft.transport.http.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("LogDeduplicatorTest: A log deduplicator")
class LogDeduplicatorTest {

    @Test
    @DisplayName("reports only changes of a subject's state")
    void reportsOnlyChanges() {
        LogDeduplicator logged = new LogDeduplicator();

        assertThat(logged.hasChanged("n1", "down")).isTrue();
        assertThat(logged.hasChanged("n1", "down")).isFalse();
        assertThat(logged.hasChanged("n2", "down")).isTrue();
        assertThat(logged.hasChanged("n1", "up")).isTrue();
        logged.forget("n1");
        assertThat(logged.hasChanged("n1", "up")).isTrue();
    }
}
